using Microsoft.Extensions.Logging;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// The ledgers of one process that is a silo: it follows all shards without voting, and after a while leads them from what it has read.
/// </summary>
/// <param name="ports">The ports of its shards.</param>
/// <param name="voters">The acceptors of a shard that it leads.</param>
/// <param name="votes">The acceptors of a shard that it follows; they are only read.</param>
/// <param name="options">How shards behave.</param>
/// <param name="logs">The transcript.</param>
/// <param name="reach">One of several shards of a ledger, as its front sees it.</param>
/// <param name="register">The register of ids, as its front sees it.</param>
internal sealed class SimSilo(
    LocalPorts ports, IStoreAcceptors voters, IStoreAcceptors votes, ShardOptions options, ILoggerFactory logs,
    Func<Shard, IShard> reach, IIdRegister register) : LedgerService
{
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(200);

    private readonly UnavailableException _starting = new(UnavailableReason.Starting, "The silo follows.");
    private readonly Dictionary<ShardKey, Followed> _followed = [];
    private readonly Dictionary<LedgerName, Task<LedgerShards>> _ledgers = [];
    private readonly List<Shard> _led = [];
    private IdRegister? _register;
    private bool _leads;

    /// <summary>True if it has opened a ledger.</summary>
    public bool HasRegister => _register is not null;

    /// <summary>The register of ids that it keeps as a leader of shard 0.</summary>
    public IIdRegister Register => _register ?? throw new UnavailableException(_starting.Reason, _starting.Message, _starting);

    /// <inheritdoc/>
    public override UnavailableException? Unavailable =>
        _leads ? _led.Select(shard => shard.Unavailable).FirstOrDefault(why => why is not null) : _starting;

    /// <inheritdoc/>
    protected override ICheckpointSigner Signer => ports.Signer;

    /// <inheritdoc/>
    protected override IShard Directory => _led[0];

    /// <inheritdoc/>
    protected override LedgerShards DirectoryShards =>
        new(new LedgerInfo(LedgerName.Directory, 1, default), [Directory], options, ports.Time);

    /// <summary>Follows all shards for so long, then leads them.</summary>
    /// <param name="follows">How long.</param>
    /// <param name="pass">Lets virtual time pass.</param>
    public async Task StartAsync(TimeSpan follows, Func<TimeSpan, Task> pass)
    {
        _ = KeepAcceptorsAsync(
            ports.Store, null, null, options, ports.Entropy, ports.Time, logs.CreateLogger<Shard>(), CancellationToken.None);
        var directory = Follow(ShardKey.Directory, default);
        for (var start = ports.Time.GetTimestamp(); ports.Time.GetElapsedTime(start) < follows;)
        {
            foreach (var ledger in directory.Ledgers)
            {
                for (var number = 0; number < ledger.Shards; number++)
                {
                    Follow(new ShardKey(ledger.Name, number), ledger.FirstSet);
                }
            }

            await pass(Beat);
        }

        await (await LeadAsync(ShardKey.Directory, new ShardLayout(1), default)).Recovered;
        foreach (var ledger in await Directory.LedgersAsync(CancellationToken.None))
        {
            await OpenAsync(ledger);
        }

        _leads = true;
    }

    /// <summary>Tells of consecutive blocks that another silo proposes.</summary>
    public void Hear(ShardKey shard, ulong first, ReadOnlyMemory<byte>[] blocks)
    {
        if (_followed.TryGetValue(shard, out var followed))
        {
            followed.Follower.HearAll(first, blocks);
        }
    }

    /// <inheritdoc/>
    protected override LedgerShards? FindOpen(LedgerName name) =>
        _ledgers.TryGetValue(name, out var ledger) && ledger.IsCompletedSuccessfully ? ledger.Result : null;

    /// <inheritdoc/>
    protected override Task<LedgerShards> OpenAsync(LedgerInfo info) =>
        _ledgers.TryGetValue(info.Name, out var ledger) ? ledger : _ledgers[info.Name] = LeadAsync(info);

    /// <inheritdoc/>
    protected override void ThrowIfUnavailable()
    {
        if (!_leads)
        {
            throw new UnavailableException(_starting.Reason, _starting.Message, _starting);
        }
    }

    private ShardStandby Follow(ShardKey key, AcceptorSetId firstSet)
    {
        if (!_followed.TryGetValue(key, out var followed))
        {
            var follower = new ShardStandby(
                key, new ShardPorts(votes, ports.Index, ports.Signer, ports.Entropy, ports.Time) { FirstSet = firstSet }, options,
                logs.CreateLogger<ShardStandby>());
            var stop = new CancellationTokenSource();
            _followed[key] = followed = new Followed(follower, follower.RunAsync(stop.Token), stop);
        }

        return followed.Follower;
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
        if (_followed.Remove(key, out var followed))
        {
            if (followed.Running.IsCompleted)
            {
                throw new SimulationFailedException(Checkers.NoCrash, $"The follower of {key} has given up.");
            }

            followed.Stop.Cancel();
            await followed.Running;
        }

        var shard = new Shard(
            key,
            new ShardIdentity(layout.Shards, new ShardOrigin(ports.OriginPrefix, key).ToString()) { Together = layout.Together },
            new ShardPorts(voters, ports.Index, ports.Signer, ports.Entropy, ports.Time) { FirstSet = firstSet },
            options,
            logs.CreateLogger<Shard>(),
            followed?.Follower);
        _led.Add(shard);
        _ = shard.RunAsync(CancellationToken.None);
        return shard;
    }

    private sealed record Followed(ShardStandby Follower, Task Running, CancellationTokenSource Stop);
}
