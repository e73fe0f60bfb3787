using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Forwards each call to the current <see cref="ShardIncarnation"/>, which holds the shard's state and is replaced if it runs out of
/// memory. A call that has begun stays with its incarnation even then.
/// </content>
public sealed partial class Shard
{
    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        _current.SubmitAsync(commands, submitOptions, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        _current.RunAsync(operation, cancellationToken);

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
