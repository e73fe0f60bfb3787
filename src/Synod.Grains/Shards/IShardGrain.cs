using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>A shard: <see cref="IShard"/> across the cluster. The key is "ledger/shard".</summary>
/// <remarks>
/// Every call may interleave with every other, and with the shard's own loop (see <see cref="ShardGrain"/>).
/// </remarks>
[Alias("synod.IShardGrain")]
internal interface IShardGrain : IGrainWithStringKey
{
    /// <summary>Executes commands; the answer to a single one carries the transaction that it is about.</summary>
    [Alias("submit")]
    Task<Immutable<IReadOnlyList<CommandResult>>> SubmitAsync(
        [Immutable] IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken);

    /// <summary>Begins the calls of several callers in their order. Each has its own outcome.</summary>
    [Alias("call-all")]
    Task<Immutable<CallOutcome[]>> CallAllAsync([Immutable] ShardCall[] calls);

    /// <summary>Asks the ledger's register of ids, which shard 0 has.</summary>
    [Alias("claim")]
    Task<IdClaim> ClaimAsync([Immutable] IdsAndHomes ids, CancellationToken cancellationToken);

    [Alias("release")]
    Task ReleaseAsync([Immutable] IdRelease release);

    [Alias("ask")]
    Task<T> AskAsync<T>([Immutable] ShardQuestion<T> question, CancellationToken cancellationToken);

    /// <returns>The shard's height afterwards.</returns>
    [Alias("confirm")]
    Task<ulong> ConfirmAsync(CancellationToken cancellationToken);

    [Alias("accept-clock")]
    Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken);

    [Alias("head")]
    Task<ShardHead> HeadAsync(CancellationToken cancellationToken);

    [Alias("ledgers")]
    Task<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken);

    [Alias("transaction")]
    Task<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken);

    [Alias("has")]
    Task<IReadOnlyList<TransactionId>> KnownAmongAsync(
        [Immutable] IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken);

    [Alias("assets")]
    Task<IReadOnlyList<Asset?>> AssetsAsync([Immutable] IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    [Alias("accounts")]
    Task<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        [Immutable] IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    /// <returns>The shard's height afterwards.</returns>
    [Alias("reach")]
    Task<ulong> ReachAsync(Timestamp time, CancellationToken cancellationToken);

    [Alias("settings")]
    Task<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken);

    [Alias("holds-of")]
    Task<IReadOnlyList<Hold>> HoldsOfAsync([Immutable] IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    [Alias("hold")]
    Task<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken);

    [Alias("holds")]
    Task<IReadOnlyList<Hold>> HoldsAsync(CancellationToken cancellationToken);

    [Alias("decisions")]
    Task<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, [Immutable] IReadOnlyList<Hold> holds, CancellationToken cancellationToken);

    [Alias("last-abort")]
    Task<IReadOnlyList<int>> LastAbortsAsync(
        [Immutable] IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken);

    [Alias("erase-metadata")]
    Task<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken);
}
