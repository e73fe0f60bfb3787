namespace Synod.Engine.Hosts;

/// <summary>The cluster as one silo sees it. Orleans provides it, and so does the simulator.</summary>
internal interface ISiloCluster
{
    /// <summary>False until the silo takes calls.</summary>
    bool HasJoined { get; }

    /// <summary>True while this silo is to lead no shard.</summary>
    bool IsDemoted { get; }

    /// <summary>True if there are other silos that can take over this one's shards.</summary>
    bool HasOthers { get; }

    /// <summary>Like <see cref="HasOthers"/>, but also true while it is unknown whether some active silo hosts Synod.</summary>
    bool MayHaveOthers { get; }

    /// <summary>
    /// A token for the current placement of shards. It is the same instance until the active or the demoted silos change.
    /// </summary>
    object Layout { get; }

    /// <summary>Completes at the next change of the list of demoted silos.</summary>
    Task Moved { get; }

    /// <summary>Returns true if the placement makes this silo a shard's leader or standby, or will as soon as the silo is active.</summary>
    bool Holds(ShardKey shard);

    /// <summary>Returns true if the placement makes this silo a shard's leader.</summary>
    bool Leads(ShardKey shard);

    /// <summary>Returns true if this silo is active, and the placement makes another silo the shard's leader.</summary>
    bool IsLedElsewhere(ShardKey shard);

    /// <summary>Activates a shard by sending it a call. The new activation then calls <see cref="SiloShards.TakeAsync"/>.</summary>
    Task ActivateAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Runs work in the background, outside the caller's locks and its grain's scheduler.</summary>
    Task RunAsync(Func<Task> work);

    /// <summary>Reports the progress of the start, which readiness checks show until the silo has joined.</summary>
    void ReportStart(string message);

    /// <summary>Begins to stop the silo.</summary>
    void Leave();
}

/// <summary>The grain activation, or its stand-in in the simulator, that runs a shard's leader.</summary>
internal interface IShardActivation
{
    /// <summary>
    /// Starts the deactivation, which ends with a call of <see cref="SiloShards.Return"/>. Any thread may call it, and more than once.
    /// </summary>
    void Deactivate(string why);
}
