using Riok.Mapperly.Abstractions;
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

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class ResultConverters :
    IGeneratedConverter<EntryPlace, EntryPlaceSurrogate>,
    IGeneratedConverter<Refusal, RefusalSurrogate>,
    IGeneratedConverter<CommandResult.Done, DoneSurrogate>,
    IGeneratedConverter<CommandResult.Refused, RefusedSurrogate>,
    IGeneratedConverter<CommandResult.Previewed, PreviewedSurrogate>,
    IGeneratedConverter<CommandResult.Failed, FailedSurrogate>,
    IGeneratedConverter<LedgerCreation, LedgerCreationSurrogate>,
    IGeneratedConverter<ResultRun, ResultRunSurrogate>,
    IConverter<CommandResults, CommandResultsSurrogate>
{
    public partial EntryPlace FromSurrogate(EntryPlaceSurrogate surrogate);
    public partial EntryPlaceSurrogate ToSurrogate(EntryPlace value);

    public partial Refusal FromSurrogate(RefusalSurrogate surrogate);

    [MapperIgnoreSource(nameof(Refusal.MayPass))]
    public partial RefusalSurrogate ToSurrogate(Refusal value);

    public partial CommandResult.Done FromSurrogate(DoneSurrogate surrogate);
    public partial DoneSurrogate ToSurrogate(CommandResult.Done value);

    public partial CommandResult.Refused FromSurrogate(RefusedSurrogate surrogate);
    public partial RefusedSurrogate ToSurrogate(CommandResult.Refused value);

    [MapProperty(nameof(PreviewedSurrogate.IsPending), nameof(CommandResult.Previewed.Reserves))]
    public partial CommandResult.Previewed FromSurrogate(PreviewedSurrogate surrogate);

    [MapProperty(nameof(CommandResult.Previewed.Reserves), nameof(PreviewedSurrogate.IsPending))]
    public partial PreviewedSurrogate ToSurrogate(CommandResult.Previewed value);

    public partial CommandResult.Failed FromSurrogate(FailedSurrogate surrogate);
    public partial FailedSurrogate ToSurrogate(CommandResult.Failed value);

    public partial LedgerCreation FromSurrogate(LedgerCreationSurrogate surrogate);
    public partial LedgerCreationSurrogate ToSurrogate(LedgerCreation value);

    public partial ResultRun FromSurrogate(ResultRunSurrogate surrogate);

    [MapperIgnoreSource(nameof(ResultRun.Count))]
    public partial ResultRunSurrogate ToSurrogate(ResultRun value);

    public CommandResults ConvertFromSurrogate(in CommandResultsSurrogate surrogate) => CommandResults.Of(surrogate.Runs);

    public CommandResultsSurrogate ConvertToSurrogate(in CommandResults value) => new([.. value.ToRuns()]);
}
