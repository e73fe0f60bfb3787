using System.Diagnostics.Metrics;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>The gauges of a read replica, under the name <see cref="ShardTracing.Name"/>.</summary>
public sealed class ReplicaGauges : IDisposable
{
    private readonly Meter _meter = new(ShardTracing.Name);

    /// <summary>Creates the gauges. They report on the read replica until this object is disposed of.</summary>
    public ReplicaGauges(ReadReplica follower)
    {
        Add("synod.copy.height", "{block}", "The newest block of the copy.", chain => chain.Shard.Read(state => state.Height));
        Add("synod.copy.silence", "s", "The time since a source has answered for the shard.", chain => chain.Silence.TotalSeconds);
        ShardGauges.AddStateShare(_meter, () => follower.StateMemory);
        _meter.CreateObservableGauge(
            "synod.copy.evidence", () => (double)follower.Evidence.Count, "{file}", "Evidence that a source has another history.");
        _meter.CreateObservableGauge(
            "synod.copy.waiting", () => (double)follower.Sleeping.Waiting, "{ledger}", "Sleeping ledgers that wait to be copied.");
        _meter.CreateObservableGauge(
            "synod.copy.backlog", () => follower.Sleeping.BacklogAge.TotalSeconds, "s", "The longest wait among those ledgers.");

        void Add(string name, string unit, string description, Func<ReplicaChain, double> read) => _meter.CreateObservableGauge(
            name, () => follower.FollowedChains.Select(chain => ShardGauges.Measured(read(chain), chain.Shard.Key)), unit, description);
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
