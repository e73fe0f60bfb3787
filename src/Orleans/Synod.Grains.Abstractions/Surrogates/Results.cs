using Synod.Proofs;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.EntryPlace")]
internal record struct EntryPlaceSurrogate(int Shard, ulong Height, ulong Index, Timestamp Timestamp);

[GenerateSerializer, Immutable, Alias("synod.Refusal")]
internal record struct RefusalSurrogate(
    RefusalCode Code, string Detail, AccountId? Held, int? Item, string? Explanation, AccountId? Lacking, TransactionId? ReplacedBy,
    Amount[]? Remaining, AccountDebitLimit? DebitLimit);

[GenerateSerializer, Immutable, Alias("synod.Done")]
internal record struct DoneSurrogate(EntryPlace Place, bool IsRepeat, Hash256 Leaf, TransactionView? Transaction);

[GenerateSerializer, Immutable, Alias("synod.Refused")]
internal record struct RefusedSurrogate(Refusal Why);

[GenerateSerializer, Immutable, Alias("synod.Previewed")]
internal record struct PreviewedSurrogate(
    Transfer[] Transfers, ListedAccount[] Accounts, bool IsRepeat, GrantChange[]? GrantChanges, bool IsPending, ListedGrant[]? Lapses);

[GenerateSerializer, Immutable, Alias("synod.Failed")]
internal record struct FailedSurrogate(Exception Why);

[GenerateSerializer, Immutable, Alias("synod.LedgerCreation")]
internal record struct LedgerCreationSurrogate(LedgerInfo? Ledger, CommandResult Result);

[GenerateSerializer, Immutable, Alias("synod.ResultRun")]
internal record struct ResultRunSurrogate(EntryPlace First, ReadOnlyMemory<byte> Leaves, CommandResult? Other);

[GenerateSerializer, Immutable, Alias("synod.CommandResults")]
internal record struct CommandResultsSurrogate(ResultRun[] Runs);

[RegisterConverter]
internal sealed class ResultConverters :
    IConverter<EntryPlace, EntryPlaceSurrogate>,
    IConverter<Refusal, RefusalSurrogate>,
    IConverter<CommandResult.Done, DoneSurrogate>,
    IConverter<CommandResult.Refused, RefusedSurrogate>,
    IConverter<CommandResult.Previewed, PreviewedSurrogate>,
    IConverter<CommandResult.Failed, FailedSurrogate>,
    IConverter<LedgerCreation, LedgerCreationSurrogate>,
    IConverter<ResultRun, ResultRunSurrogate>,
    IConverter<CommandResults, CommandResultsSurrogate>
{
    public EntryPlace ConvertFromSurrogate(in EntryPlaceSurrogate surrogate) =>
        new(surrogate.Shard, surrogate.Height, surrogate.Index, surrogate.Timestamp);

    public EntryPlaceSurrogate ConvertToSurrogate(in EntryPlace value) =>
        new(value.Shard, value.Height, value.Index, value.Timestamp);

    public Refusal ConvertFromSurrogate(in RefusalSurrogate surrogate) => new(surrogate.Code, surrogate.Detail)
    {
        Held = surrogate.Held,
        Item = surrogate.Item,
        Explanation = surrogate.Explanation,
        Lacking = surrogate.Lacking,
        ReplacedBy = surrogate.ReplacedBy,
        Remaining = surrogate.Remaining is { } remaining ? new ValueList<Amount>(remaining) : null,
        DebitLimit = surrogate.DebitLimit,
    };

    public RefusalSurrogate ConvertToSurrogate(in Refusal value) => new(
        value.Code, value.Detail, value.Held, value.Item, value.Explanation, value.Lacking, value.ReplacedBy, value.Remaining?.ToArray(),
        value.DebitLimit);

    public CommandResult.Done ConvertFromSurrogate(in DoneSurrogate surrogate) =>
        new(surrogate.Place, surrogate.IsRepeat) { Leaf = surrogate.Leaf, Transaction = surrogate.Transaction };

    public DoneSurrogate ConvertToSurrogate(in CommandResult.Done value) =>
        new(value.Place, value.IsRepeat, value.Leaf, value.Transaction);

    public CommandResult.Refused ConvertFromSurrogate(in RefusedSurrogate surrogate) => new(surrogate.Why);

    public RefusedSurrogate ConvertToSurrogate(in CommandResult.Refused value) => new(value.Why);

    public CommandResult.Previewed ConvertFromSurrogate(in PreviewedSurrogate surrogate) =>
        new(surrogate.Transfers, surrogate.Accounts, surrogate.IsRepeat)
        {
            GrantChanges = surrogate.GrantChanges,
            Reserves = surrogate.IsPending,
            Lapses = surrogate.Lapses,
        };

    public PreviewedSurrogate ConvertToSurrogate(in CommandResult.Previewed value) => new(
        [.. value.Transfers], [.. value.Accounts], value.IsRepeat, value.GrantChanges?.ToArray(), value.Reserves, value.Lapses?.ToArray());

    public CommandResult.Failed ConvertFromSurrogate(in FailedSurrogate surrogate) => new(surrogate.Why);

    public FailedSurrogate ConvertToSurrogate(in CommandResult.Failed value) => new(value.Why);

    public LedgerCreation ConvertFromSurrogate(in LedgerCreationSurrogate surrogate) =>
        new(surrogate.Ledger, surrogate.Result);

    public LedgerCreationSurrogate ConvertToSurrogate(in LedgerCreation value) => new(value.Ledger, value.Result);

    public ResultRun ConvertFromSurrogate(in ResultRunSurrogate surrogate) => new(surrogate.First, surrogate.Leaves, surrogate.Other);

    public ResultRunSurrogate ConvertToSurrogate(in ResultRun value) => new(value.First, value.Leaves, value.Other);

    public CommandResults ConvertFromSurrogate(in CommandResultsSurrogate surrogate) => CommandResults.Of(surrogate.Runs);

    public CommandResultsSurrogate ConvertToSurrogate(in CommandResults value) => new([.. value.ToRuns()]);
}
