using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// The ledgers of a silo that takes itself for the only one. Its <see cref="SiloShards"/> follow all shards, and after a while it leads
/// them all, against the other silos.
/// </summary>
/// <param name="ports">The ports of its shards.</param>
/// <param name="voters">The acceptors of a shard that it leads.</param>
/// <param name="votes">The acceptors of a shard that it follows; they are only read.</param>
/// <param name="options">How shards behave.</param>
/// <param name="logs">The transcript.</param>
/// <param name="reach">One of several shards of a ledger, as its front sees it.</param>
/// <param name="register">The register of ids, as its front sees it.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "A simulated process only crashes.")]
internal sealed class SimSilo(
    HostPorts ports, IStoreAcceptors voters, IStoreAcceptors votes, ShardOptions options, ILoggerFactory logs,
    Func<Shard, IShard> reach, IIdRegister register) : LedgerService, ISiloCluster, IShardActivation
{
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(200);

    private readonly UnavailableException _starting = new(UnavailableReason.Starting, "The silo follows.");
    private readonly Dictionary<LedgerName, Task<LedgerShards>> _ledgers = [];
    private readonly List<Shard> _led = [];
    private IdRegister? _register;
    private TaskCompletionSource _moved = new();

    public bool HasJoined { get; private set; }

    public bool IsDemoted => false;

    public bool HasOthers => false;

    public bool MayHaveOthers => false;

    public object Layout => this;

    public Task Moved => _moved.Task;

    /// <summary>True if it has opened a ledger.</summary>
    public bool HasRegister => _register is not null;

    /// <summary>The register of ids that it keeps as a leader of shard 0.</summary>
    public IIdRegister Register => _register ?? throw new UnavailableException(_starting.Reason, _starting.Message, _starting);

    /// <inheritdoc/>
    public override UnavailableException? Unavailable =>
        HasJoined ? _led.Select(shard => shard.Unavailable).FirstOrDefault(why => why is not null) : _starting;

    /// <inheritdoc/>
    protected override ICheckpointSigner Signer => ports.Signer;

    /// <inheritdoc/>
    protected internal override IShard LedgerList => _led[0];

    /// <inheritdoc/>
    protected override LedgerShards LedgerListShards =>
        new(new LedgerInfo(LedgerName.Directory, 1, default), [LedgerList], options, ports.Time);

    private SiloShards Shards => field ??= new SiloShards(
        this, new HostParts(ports with { Mending = null }, options, logs, new HostRole()), new StandbySettings(votes));

    /// <summary>Follows all shards for so long, then leads them.</summary>
    /// <param name="follows">How long.</param>
    /// <param name="pass">Lets virtual time pass.</param>
    public async Task StartAsync(TimeSpan follows, Func<TimeSpan, Task> pass)
    {
        _ = KeepAcceptorsAsync(
            ports.Acceptors, null, copiesKeyLog: false, options, ports.Entropy, ports.Time, logs.CreateLogger<Shard>(),
            CancellationToken.None);
        Shards.Watch();
        for (var start = ports.Time.GetTimestamp(); ports.Time.GetElapsedTime(start) < follows;)
        {
            // More checks than one a second, since it follows only for seconds.
            await pass(Beat);
            Interlocked.Exchange(ref _moved, new()).SetResult();
        }

        await (await LeadAsync(ShardKey.Directory, new ShardLayout(1), default)).Recovered;
        foreach (var ledger in _led[0].Read(LedgerInfo.ListedIn))
        {
            await OpenAsync(ledger);
        }

        HasJoined = true;
    }

    /// <summary>Tells of consecutive blocks that another silo proposes.</summary>
    public void Hear(ShardKey shard, ulong first, ReadOnlyMemory<byte>[] blocks) => Shards.Hear(shard, first, blocks);

    bool ISiloCluster.Holds(ShardKey shard) => true;

    bool ISiloCluster.Leads(ShardKey shard) => true;

    bool ISiloCluster.IsLedElsewhere(ShardKey shard) => false;

    Task ISiloCluster.ActivateAsync(ShardKey shard, CancellationToken cancellationToken) => OpenAsync(Shards.Find(shard.Ledger)!);

    async Task ISiloCluster.RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }

    void ISiloCluster.ReportStart(string message) => throw new InvalidOperationException("It does not wait for its standbys.");

    void ISiloCluster.Leave() => throw new InvalidOperationException("The only silo does not leave.");

    void IShardActivation.Deactivate(string why) => throw new InvalidOperationException("The only silo gives up no shard.");

    /// <inheritdoc/>
    protected override LedgerShards? FindOpen(LedgerName name) =>
        _ledgers.TryGetValue(name, out var ledger) && ledger.IsCompletedSuccessfully ? ledger.Result : null;

    /// <inheritdoc/>
    protected internal override Task<LedgerShards> OpenAsync(LedgerInfo info) =>
        _ledgers.TryGetValue(info.Name, out var ledger) ? ledger : _ledgers[info.Name] = LeadAsync(info);

    /// <inheritdoc/>
    protected override void ThrowIfUnavailable()
    {
        if (!HasJoined)
        {
            throw new UnavailableException(_starting.Reason, _starting.Message, _starting);
        }
    }

    private async Task<LedgerShards> LeadAsync(LedgerInfo info)
    {
        var shards = new Shard[info.Shards];
        for (var number = 0; number < shards.Length; number++)
        {
            shards[number] = await LeadAsync(new ShardKey(info.Name, number), info.Layout, info.FirstSet);
        }

        var reached = shards.Length == 1 ? shards : Array.ConvertAll(shards, shard => reach(shard));
        var ledger = new LedgerShards(info, reached, options, ports.Time, register);
        foreach (var shard in shards)
        {
            if (shards.Length > 1)
            {
                _ = ledger.KeepHoldsAsync(shard, logs.CreateLogger<Shard>(), CancellationToken.None);
            }

            await shard.Recovered;
        }

        _register = new IdRegister(reached, options, ports.Time);
        return ledger;
    }

    private async Task<Shard> LeadAsync(ShardKey key, ShardLayout layout, AcceptorSetId firstSet)
    {
        var standby = await Shards.TakeAsync(key, this);
        if (standby?.Troubles.Any(trouble => trouble.Text.Contains("has stopped", StringComparison.Ordinal)) == true)
        {
            throw new SimulationFailedException(Checkers.NoCrash, $"The standby of {key} has given up.");
        }

        var shard = new Shard(
            key,
            new ShardIdentity(layout.Shards, new ShardOrigin(ports.OriginPrefix, key).ToString()) { Together = layout.Together },
            new ShardPorts(voters, ports.Index, ports.Signer, ports.Entropy, ports.Time) { FirstSet = firstSet },
            options,
            logs.CreateLogger<Shard>(),
            standby);
        _led.Add(shard);
        Shards.Lead(shard, shard.RunLoopAsync(CancellationToken.None), checkpoints: null);
        return shard;
    }
}
