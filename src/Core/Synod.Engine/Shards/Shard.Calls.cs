using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Forwards each call to the current <see cref="ShardIncarnation"/>, which holds the shard's state and is replaced if it runs out of
/// memory. A call that has begun stays with its incarnation even then.
/// </content>
public sealed partial class Shard
{
    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        _current.SubmitAsync(commands, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        _current.SubmitAsync(commands, validity, cancellationToken);

    /// <inheritdoc/>
    public ValueTask ConfirmAsync(CancellationToken cancellationToken) => _current.ConfirmAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) => _current.ReachAsync(time, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => _current.AcceptClockAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken) =>
        _current.AskAsync(question, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken) => _current.HeadAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) =>
        _current.LedgersAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerInfo?> FindListedAsync(LedgerName name, CancellationToken cancellationToken) =>
        _current.FindListedAsync(name, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _current.FindTransactionAsync(id, consistency, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken) =>
        _current.SettingsAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken) =>
        _current.KnownAmongAsync(ids, height, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        _current.AssetsAsync(accounts, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        _current.ReadAccountsAsync(accounts, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        _current.FindHoldAsync(id, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken) =>
        _current.DecisionsAsync(participant, holds, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<int>> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) =>
        _current.LastAbortsAsync(ids, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        _current.EraseMetadataAsync(owner, cancellationToken);

    /// <inheritdoc cref="ShardIncarnation.FindHoldersAsync"/>
    internal static ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<Shard> shards, IReadOnlyList<TransactionId> ids, IReadOnlyList<ulong> heights, CancellationToken cancellationToken) =>
        ShardIncarnation.FindHoldersAsync([.. shards.Select(shard => shard._current)], ids, heights, cancellationToken);

    /// <inheritdoc cref="ShardIncarnation.CheckpointAsync"/>
    internal ValueTask<string> CheckpointAsync(CancellationToken cancellationToken) => _current.CheckpointAsync(cancellationToken);

    /// <inheritdoc cref="ShardIncarnation.ForgetDamage"/>
    internal void ForgetDamage(ulong height) => _current.ForgetDamage(height);

    /// <inheritdoc cref="ShardIncarnation.NoteRound"/>
    internal void NoteRound(BackgroundWork work, string? failure, Exception? cause = null) => _current.NoteRound(work, failure, cause);

    /// <inheritdoc cref="ShardIncarnation.OfferSleepAsync"/>
    internal Task OfferSleepAsync(ulong size) => _current.OfferSleepAsync(size);

    /// <inheritdoc cref="ShardIncarnation.DeleteTimersAsync"/>
    internal Task DeleteTimersAsync(Timestamp due, CancellationToken cancellationToken) =>
        _current.DeleteTimersAsync(due, cancellationToken);

    /// <inheritdoc cref="ShardIncarnation.AwaitTimedWorkAsync"/>
    internal Task AwaitTimedWorkAsync(Timestamp time, CancellationToken cancellationToken) =>
        _current.AwaitTimedWorkAsync(time, cancellationToken);

    /// <inheritdoc cref="ShardIncarnation.RestoreAlarmAsync"/>
    internal Task<bool> RestoreAlarmAsync(CancellationToken cancellationToken) => _current.RestoreAlarmAsync(cancellationToken);
}
