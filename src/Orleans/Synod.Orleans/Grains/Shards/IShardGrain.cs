using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>The grain interface of a shard, which offers <see cref="IShard"/> to all silos. The key is "ledger/shard".</summary>
/// <remarks>
/// Every call may interleave with every other, and with the shard's own loop (see <see cref="ShardGrain"/>).
/// </remarks>
[Alias("synod.IShardGrain")]
internal interface IShardGrain : IGrainWithStringKey
{
    /// <summary>Executes commands. If there is only one command, its result includes the affected transaction.</summary>
    [Alias("submit")]
    Task<Immutable<IReadOnlyList<CommandResult>>> SubmitAsync(
        [Immutable] IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken);

    /// <summary>Starts a batch of calls from several callers, in the given order. Each call succeeds or fails on its own.</summary>
    [Alias("call-all")]
    Task<Immutable<CallOutcome[]>> CallAllAsync([Immutable] ShardCall[] calls);

    /// <summary>
    /// Reserves transaction ids in the register that keeps them unique across a ledger's shards. Only shard 0 hosts that register.
    /// </summary>
    [Alias("claim")]
    Task<IdClaim> ClaimAsync([Immutable] IdsAndHomes ids, CancellationToken cancellationToken);

    [Alias("release")]
    Task ReleaseAsync([Immutable] IdRelease release);

    [Alias("ask")]
    Task<T> AskAsync<T>([Immutable] ShardQuery<T> question, CancellationToken cancellationToken);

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

    [Alias("hold")]
    Task<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken);

    [Alias("decisions")]
    Task<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, [Immutable] IReadOnlyList<Hold> holds, CancellationToken cancellationToken);

    [Alias("last-abort")]
    Task<IReadOnlyList<int>> LastAbortsAsync(
        [Immutable] IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken);

    [Alias("erase-metadata")]
    Task<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken);
}
