using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Forwards each call to the current <see cref="LoadedShard"/>, which holds the shard's state and is replaced if it runs out of memory. A
/// call that has begun stays with its loaded shard even then.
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

    /// <inheritdoc cref="LoadedShard.FindHoldersAsync"/>
    internal static ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<Shard> shards, IReadOnlyList<TransactionId> ids, IReadOnlyList<ulong> heights, CancellationToken cancellationToken) =>
        LoadedShard.FindHoldersAsync([.. shards.Select(shard => shard._current)], ids, heights, cancellationToken);

    /// <inheritdoc cref="LoadedShard.CheckpointAsync"/>
    internal ValueTask<string> CheckpointAsync(CancellationToken cancellationToken) => _current.CheckpointAsync(cancellationToken);

    /// <inheritdoc cref="LoadedShard.ForgetDamage"/>
    internal void ForgetDamage(ulong height) => _current.ForgetDamage(height);

    /// <inheritdoc cref="LoadedShard.NoteRound"/>
    internal void NoteRound(BackgroundWork work, string? failure, Exception? cause = null) => _current.NoteRound(work, failure, cause);

    /// <inheritdoc cref="LoadedShard.OfferSleepAsync"/>
    internal Task OfferSleepAsync(ulong size) => _current.OfferSleepAsync(size);

    /// <inheritdoc cref="LoadedShard.DeleteTimersAsync"/>
    internal Task DeleteTimersAsync(Timestamp due, CancellationToken cancellationToken) =>
        _current.DeleteTimersAsync(due, cancellationToken);

    /// <inheritdoc cref="LoadedShard.AwaitTimedWorkAsync"/>
    internal Task AwaitTimedWorkAsync(Timestamp time, CancellationToken cancellationToken) =>
        _current.AwaitTimedWorkAsync(time, cancellationToken);

    /// <inheritdoc cref="LoadedShard.RestoreAlarmAsync"/>
    internal Task<bool> RestoreAlarmAsync(CancellationToken cancellationToken) => _current.RestoreAlarmAsync(cancellationToken);
}
