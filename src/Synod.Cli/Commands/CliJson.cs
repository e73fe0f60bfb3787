using System.Globalization;
using System.Text.Json.Serialization;
using Synod.Engine.Repair;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The JSON that <c>--json</c> prints where it is not the API's own (docs/reference/cli.md).</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ImportReport))]
[JsonSerializable(typeof(SuggestReport))]
[JsonSerializable(typeof(UndoReport))]
[JsonSerializable(typeof(ReceiptFile))]
[JsonSerializable(typeof(BalanceReceiptFile))]
[JsonSerializable(typeof(BatchReport))]
[JsonSerializable(typeof(LimitsReport))]
[JsonSerializable(typeof(ReceiptReport))]
[JsonSerializable(typeof(SavedStatement))]
[JsonSerializable(typeof(SavedCheckpoint))]
[JsonSerializable(typeof(StatementReport))]
[JsonSerializable(typeof(ExportReport))]
[JsonSerializable(typeof(MirrorReport))]
[JsonSerializable(typeof(AuditSummary))]
[JsonSerializable(typeof(OldIndexReport))]
[JsonSerializable(typeof(StoreUpgradeReport))]
[JsonSerializable(typeof(FormatReport))]
[JsonSerializable(typeof(ConfirmationReport))]
[JsonSerializable(typeof(SchemaReport))]
[JsonSerializable(typeof(RebuiltIndex))]
[JsonSerializable(typeof(System.Text.Json.Nodes.JsonObject))]
[JsonSerializable(typeof(BackupReport))]
[JsonSerializable(typeof(VerifiedBackup))]
[JsonSerializable(typeof(KeyUpgradeReport))]
[JsonSerializable(typeof(AcceptorsReport))]
[JsonSerializable(typeof(CompletionReport))]
[JsonSerializable(typeof(HealthReport))]
[JsonSerializable(typeof(RepairReport))]
[JsonSerializable(typeof(ClockReport))]
[JsonSerializable(typeof(IReadOnlyList<Client.SubscriptionDetails>))]
[JsonSerializable(typeof(IReadOnlyList<Client.ResumedSubscriptions>))]
[JsonSerializable(typeof(MemberLineReport))]
[JsonSerializable(typeof(JoinReport))]
[JsonSerializable(typeof(EvidenceReport))]
[JsonSerializable(typeof(ErasureReport))]
[JsonSerializable(typeof(AuthorErasureReport))]
[JsonSerializable(typeof(BenchReport))]
[JsonSerializable(typeof(IReadOnlyList<ListedSigningKey>))]
[JsonSerializable(typeof(KeyHistoryReport))]
[JsonSerializable(typeof(PromotionReport))]
[JsonSerializable(typeof(KeyChangesReport))]
internal sealed partial class CliJson : JsonSerializerContext;

/// <summary>A suggested mapping, with its open questions or, if there are none, the result of a dry run.</summary>
internal sealed record SuggestReport(
    string File, string Map, IReadOnlyList<string> Questions, IReadOnlyList<OpenQuestion> Open, ImportReport? DryRun);

/// <summary>A receipt that was fetched.</summary>
internal sealed record ReceiptFile(string Transaction, string? File, string Receipt);

/// <summary>The receipt of a closed balance, and where it was written.</summary>
internal sealed record BalanceReceiptFile(string Account, string? File, string Receipt);

/// <summary>The contents of a verified receipt; for a transaction across shards with the legs of the other shards.</summary>
internal sealed record ReceiptReport(
    bool Verified, string Ledger, string Shard, ulong Index, ulong TreeSize, string Timestamp, string? Transaction, string Says,
    IReadOnlyList<TransferReport> Transfers, string? Reference, string SignedBy, ulong CheckpointHeight, string Root,
    ReceiptPartReport? Reservation, IReadOnlyList<ReceiptPartReport>? Legs, IReadOnlyList<VersionReport>? Versions,
    IReadOnlyList<CosignatureReport>? Witnesses)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Timeline { get; init; }

    public IReadOnlyList<GrantChangeReport>? GrantChanges { get; init; }
}

/// <summary>A transfer's effect on a grant, as a receipt proves it. The expiry is the grant's original one.</summary>
internal sealed record GrantChangeReport(
    int Transfer, string Kind, string Transaction, string ExpiresAt, string Giver, string Amount, bool? Pending)
{
    public static GrantChangeReport[]? Of(Entry entry) => entry.Additions?.GrantChanges?
        .Select(change => new GrantChangeReport(
            change.Transfer, Texts.Of(change.Kind), change.Transaction.Value, change.ExpiresAt.ToString(), change.Giver.Value,
            change.Amount.ToString(), entry is TransactionReserved ? true : null))
        .ToArray();
}

/// <summary>A version of metadata that a receipt proves: its salted hash, and its pairs if they were given and match the hash.</summary>
internal sealed record VersionReport(int Revision, ulong Index, string Timestamp, string? Commitment, Metadata? Metadata);

/// <summary>One more part of a verified receipt.</summary>
internal sealed record ReceiptPartReport(
    string Shard, ulong Index, ulong TreeSize, string Timestamp, string Says, IReadOnlyList<TransferReport> Transfers,
    string SignedBy, ulong CheckpointHeight, string Root, IReadOnlyList<CosignatureReport>? Witnesses)
{
    public IReadOnlyList<GrantChangeReport>? GrantChanges { get; init; }
}

/// <summary>A fetched statement: the file that it was written to, and its text unless that is over 16 MiB.</summary>
internal sealed record SavedStatement(string Account, string? File, string? Statement);

/// <summary>The contents of a verified statement. Amounts are in minor units.</summary>
/// <param name="Postings">Null if there are too many to list.</param>
internal sealed record StatementReport(
    bool Verified, string Ledger, string Shard, string Account, string Asset, StatedBalance? Begin, IReadOnlyList<ProvenPosting>? Postings,
    long PostingCount, StatedBalance End, string SignedBy, IReadOnlyList<CosignatureReport>? Witnesses);

/// <summary>A balance, and the entry that proves it.</summary>
/// <param name="EffectiveBefore">The date of a closed period's balance; null for a balance as recorded.</param>
internal sealed record StatedBalance(ulong Index, string Timestamp, string? EffectiveBefore, string Balance);

/// <summary>An entry's posting to the account of a statement.</summary>
internal sealed record ProvenPosting(ulong Index, string Timestamp, string EffectiveAt, string Transaction, string Debits, string Credits);

/// <summary>How much was written to bring a mirror up to date.</summary>
/// <param name="Problems">For a pattern, the ledgers that could not be copied, each with the reason; null for a named ledger.</param>
internal sealed record MirrorReport(
    string Ledger, string To, long Blocks, long Accounts, long Transactions, IReadOnlyDictionary<string, string>? Problems);

/// <summary>The result of an export.</summary>
internal sealed record ExportReport(string Ledger, string File, int Shards, ulong Blocks, long Bytes);

/// <summary>Whether an old index was found and deleted.</summary>
internal sealed record OldIndexReport(bool Deleted);

/// <summary>The result of <c>synod store upgrade</c>: <c>ready</c>, <c>upgraded</c> or <c>already-upgraded</c>.</summary>
internal sealed record StoreUpgradeReport(string State);

/// <summary>The result of <c>synod store raise-format</c>.</summary>
internal sealed record FormatReport(int Format);

/// <summary>The size of an index that was rebuilt.</summary>
internal sealed record RebuiltIndex(string Ledger, int Shards, ulong Blocks);

/// <summary>The result of an audit.</summary>
internal sealed record AuditSummary(
    bool Sound, IReadOnlyList<ShardReport> Shards, IReadOnlyList<LedgerReport> Ledgers, IReadOnlyList<string> Findings,
    IReadOnlyList<string> Notes);

/// <summary>The result of auditing a ledger's shards together. A fault names its shard.</summary>
internal sealed record LedgerReport(
    string Ledger, bool? Complete, ulong? TransactionsAcrossShards, ulong? HoldsUndecided, ulong? HoldsReserved, ulong? HoldsUnsettled,
    IReadOnlyList<AssetReport>? Assets, int? Shard, AuditFault? Fault)
{
    public static LedgerReport From(LedgerVerdict verdict)
    {
        var report = verdict.Report;
        return new LedgerReport(
            verdict.Ledger.Value, report?.IsComplete, report?.Transactions, report?.UndecidedHolds, report?.ReservedHolds,
            report?.UnsettledHolds, report is null ? null : [.. report.Assets.Select(AssetReport.From)], verdict.Shard?.Number,
            verdict.Fault);
    }
}

/// <summary>The result of auditing a shard.</summary>
internal sealed record ShardReport(
    string Ledger, int Shard, bool TrustedKey, ulong? Blocks, ulong? Entries, ulong? Transactions, int? Accounts,
    int? Checkpoints, ulong? SignedHeight, string? HeadHash, string? Root, string? StateDigest,
    IReadOnlyList<AssetReport>? Assets, AuditFault? Fault)
{
    public static ShardReport From(AuditVerdict verdict)
    {
        var report = verdict.Report;
        return new ShardReport(
            verdict.Shard.Ledger.Value, verdict.Shard.Number, verdict.IsPinned, report?.Blocks, report?.Entries,
            report?.Transactions, report?.Accounts, report?.CheckpointsVerified, report?.SignedHeight,
            report?.HeadHash.ToString(), report?.TreeRoot.ToString(), report?.StateDigest.ToString(),
            report is null ? null : [.. report.Assets.Select(AssetReport.From)], verdict.Fault);
    }
}

/// <summary>The sums of the debits of all accounts of an asset, in minor units. Over all shards, the credits have the same sums.</summary>
internal sealed record AssetReport(string Asset, int Accounts, string Posted, string Pending)
{
    public static AssetReport From(AssetTotals totals) => new(
        totals.Asset.Value,
        totals.Accounts,
        totals.Posted.ToString(CultureInfo.InvariantCulture),
        totals.Pending.ToString(CultureInfo.InvariantCulture));
}

/// <summary>How far the ledgers' time went ahead.</summary>
internal sealed record ClockReport(long Seconds);

/// <summary>The erased metadata, and the places that may still have it.</summary>
internal sealed record ErasureReport(
    string Erased, int Entries, IReadOnlyList<int> MissingAcceptors, IReadOnlyList<string> Elsewhere);

/// <summary>The erased name of a key, and the acceptors that may still have it.</summary>
internal sealed record AuthorErasureReport(string Erased, IReadOnlyList<int> MissingAcceptors);

/// <summary>The keys that verify every receipt of a ledger.</summary>
internal sealed record KeyHistoryReport(string? File, string Keys);

/// <summary>The signed changes of a ledger's keys.</summary>
internal sealed record KeyChangesReport(string? File, string Changes);
