using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>A query to a shard, which may be on another silo.</summary>
/// <remarks>
/// Between silos a query is sent as the name of its record and the arguments of its constructor, in order. Add a new parameter only at the
/// end, and with a default. Any other change of a name, an order or a type changes the silo protocol (docs/internals/orleans.md, "Mixed
/// versions").
/// </remarks>
public abstract record ShardQuery
{
    /// <summary>True if the query takes much CPU time. A silo then runs it on another thread than the shard's loop.</summary>
    public virtual bool IsLong => false;

    /// <summary>True if the query may read many blocks. A silo then cancels it after <see cref="ShardOptions.ReadTimeout"/>.</summary>
    public virtual bool ReadsHistory => false;

    /// <summary>
    /// True if the query and its result are small and quick, so that it may share a message with other calls (<see cref="CallBatcher"/>).
    /// </summary>
    public virtual bool IsSmall => false;

    /// <summary>
    /// True if the query counts as use of the ledger, which keeps the ledger awake. False for the queries of background tasks and read
    /// replicas: they wake a sleeping ledger, but do not keep it awake.
    /// </summary>
    public virtual bool IsUse => true;
}

/// <summary>A query to a shard, with the type of its result.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
public abstract record ShardQuery<T> : ShardQuery
{
    /// <summary>Runs the query in the process that hosts the shard.</summary>
    internal abstract ValueTask<T> AnswerAsync(ShardReads shard, CancellationToken cancellationToken);
}
