using System.Diagnostics.Metrics;
using System.Globalization;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>Publishes gauge metrics for the shards of a process, on the meter named <see cref="ShardTracing.Name"/>.</summary>
public sealed class ShardGauges : IDisposable
{
    private readonly Meter _meter = new(ShardTracing.Name);

    /// <summary>Reports the shards' gauges until it is disposed of.</summary>
    /// <param name="led">The shards that this process leads now.</param>
    /// <param name="followed">The shards that this process follows as a standby.</param>
    /// <param name="isDemoted">
    /// Returns whether this silo is demoted now, and so may lead no shard; null for a process that is not a silo.
    /// </param>
    public ShardGauges(Func<IEnumerable<Shard>> led, Func<IEnumerable<ShardStandby>> followed, Func<bool>? isDemoted = null)
    {
        if (isDemoted is not null)
        {
            _meter.CreateObservableGauge("synod.silo.demoted", () => isDemoted() ? 1.0 : 0, "1", "1 while the silo is demoted, else 0.");
        }

        Add("synod.shard.available", "1", "1 while the shard answers, else 0.", shard => shard.Unavailable is null ? 1 : 0);
        Add(
            "synod.shard.writable", "1", "1 while the shard takes writes, else 0.",
            shard => shard.Status.Unavailable is null && shard.Consortium is not { Spare: < 0 } ? 1 : 0);
        Add("synod.shard.stopped", "1", "1 once a bug or corrupt data has stopped the shard, else 0.", shard => shard.IsStopped ? 1 : 0);
        Add(
            "synod.shard.out_of_memory", "1", "1 from a shortage of memory until the shard is loaded again, else 0.",
            shard => shard.IsOutOfMemory ? 1 : 0);
        Add("synod.shard.height", "{block}", "The newest block.", shard => shard.Read(state => state.Height));
        Add("synod.shard.waiting", "{command}", "Commands that are not answered yet.", shard => shard.Waiting);
        Add("synod.shard.reservations", "{reservation}", "Open reservations.", shard => shard.Read(state => state.PendingIds.Count));
        Add(
            "synod.shard.hold.age", "s", "The age of the oldest hold for a transaction that another shard decides; 0 for none.",
            shard => shard.Read(state => state.Holds.FirstOrDefault()) is { } hold ? shard.TimeSince(hold.Since).TotalSeconds : 0);
        Add(
            "synod.shard.time.ahead", "s", "How far the shard's time is ahead of this host's clock; less than 0 if it is behind.",
            shard => shard.AheadOfClock.TotalSeconds);
        Add(
            "synod.shard.unwitnessed", "s", "The age of the oldest entry without a quorum of witnesses; 0 without witnesses.",
            shard => shard.Unwitnessed.TotalSeconds);
        Add("synod.shard.state.bytes", "By", "The memory for its state.", shard => shard.Read(state => state.Size.Bytes));
        AddStateShare(_meter, () => Memory ?? led().FirstOrDefault()?.Memory);
        _meter.CreateObservableGauge(
            "synod.shard.damage", () => led().SelectMany(MeasureDamage), "1",
            "1 for each block, and for the index, that a read has found damaged. 0, without a block, for each shard.");
        _meter.CreateObservableGauge(
            "synod.follower.height", () => followed().Select(shard => Measured(shard.Height, shard.Key)), "{block}",
            "The newest block that a read replica has read.");
        _meter.CreateObservableGauge(
            "synod.webhooks", () => MeasureWebhooks(led()), "{webhook}", "Webhooks that are dead, or failing for some or all events.");

        void Add(string name, string unit, string description, Func<Shard, double> read) => _meter.CreateObservableGauge(
            name, () => led().Select(shard => Measured(read(shard), shard.Key)), unit, description);
    }

    /// <summary>
    /// Provides the value of the gauge for the memory that the shards' states use. If null, the value is taken from a shard that this
    /// process leads. A silo sets this property, because it may lead no shard.
    /// </summary>
    internal StateMemory? Memory { get; init; }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    internal static void AddStateShare(Meter meter, Func<StateMemory?> find) => meter.CreateObservableGauge(
        "synod.state.share", () => find()?.Share ?? 0, "1", "The state of all ledgers in memory, as a share of its limit.");

    // Reports 0 if there is no damage: an alert on a missing metric would never fire.
    private static IEnumerable<Measurement<double>> MeasureDamage(Shard shard) => shard.Damage
        .Select(damage => new Measurement<double>(
            1, KeyValuePair.Create("shard", (object?)shard.Key.ToString()),
            KeyValuePair.Create("block", (object?)(damage.Block?.ToString(CultureInfo.InvariantCulture) ?? "index"))))
        .Prepend(Measured(0, shard.Key));

    private static Measurement<double>[] MeasureWebhooks(IEnumerable<Shard> shards)
    {
        var byDeath = WebhookWarning.Among(shards).ToLookup(trouble => trouble.IsDead);
        return
        [
            new(byDeath[false].Count(), KeyValuePair.Create("status", (object?)"failing")),
            new(byDeath[true].Count(), KeyValuePair.Create("status", (object?)"dead")),
        ];
    }

    internal static Measurement<double> Measured(double value, ShardKey shard) =>
        new(value, KeyValuePair.Create("shard", (object?)shard.ToString()));
}
