using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// A request to a shard other than commands: its arguments, its execution, and the properties that tell a transport how to treat it. It may
/// be sent to another silo, and is sent again if its response is lost, so it must be safe to repeat.
/// </summary>
/// <remarks>
/// The record needs a <see cref="WireNameAttribute"/>, and each parameter a <see cref="FieldAttribute"/>. An argument that has its default
/// value is not sent, so an older silo refuses only the calls that use a new parameter (docs/internals/orleans.md, "Mixed versions").
/// </remarks>
public abstract record ShardOperation
{
    /// <summary>True if the operation may read many blocks. A silo then cancels it after <see cref="ShardOptions.ReadTimeout"/>.</summary>
    public virtual bool ReadsHistory => false;

    /// <summary>
    /// True if the operation and its result are small, and it ends soon without being cancelled. A silo then sends it over a
    /// <see cref="ShardLink"/>, and not in a message of its own.
    /// </summary>
    public virtual bool IsSmall => false;

    /// <summary>
    /// True if the operation counts as use of the ledger, which keeps the ledger awake. False for the operations of background tasks and
    /// read replicas: they wake a sleeping ledger, but do not keep it awake.
    /// </summary>
    public virtual bool IsUse => true;

    /// <summary>
    /// True if the operation writes to the store. A silo then refuses it, like a command, once another cluster has taken over the store.
    /// </summary>
    public virtual bool ObeysFence => false;

    /// <summary>
    /// True if the result is a height at which the shard has confirmed its leadership. A caller on a silo sends that height with its later
    /// operations, so that none of them reads an older state.
    /// </summary>
    public virtual bool ConfirmsHeight => false;

    /// <summary>
    /// True if a store's failure reaches the caller even while the shard is unavailable. Otherwise the caller gets the shard's reason.
    /// </summary>
    internal virtual bool ReportsStoreFailure => false;
}

/// <summary>An operation of a shard, with the type of its result.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
public abstract record ShardOperation<T> : ShardOperation
{
    /// <summary>Executes the operation in the process that hosts the shard, concurrently with the shard's loop.</summary>
    internal abstract ValueTask<T> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken);
}
