using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>A server with one disk, which asks witnesses. Its asynchronous methods run in its process.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "A simulated process only crashes.")]
public sealed class WitnessedServer(World world, Network network, IReadOnlyList<SimWitness> witnesses, string name, int shards) : IWitnesses
{
    private const int Accounts = 4;

    private readonly SimRandom _random = world.Random.Fork();
    private readonly SimKeys _keys = new(0);
    private int _starts;
    private int _payments;

    public WitnessPolicy Policy { get; set; } = WitnessPolicy.Parse("quorum none");

    public SimProcess Process { get; private set; } = null!;

    public LocalLedgers Ledgers { get; private set; } = null!;

    public string? Warning => null;

    public TimeProvider Time => Process.Time;

    internal SlotDisk Disk { get; } = new(0);

    private Timeline Timeline { get; init; }

    private IEnumerable<ShardKey> Shards => Enumerable.Range(0, shards).Select(number => new ShardKey(Topology.Ledger, number));

    /// <summary>A policy with its present origins and key, all witnesses, and groups of which the one named q is the quorum.</summary>
    public WitnessPolicy PolicyWith(string groups) => WitnessPolicy.Parse(string.Join('\n', [
        .. Shards.Select(shard => $"{Timeline.PrefixOf(SimSource.Origin)}/{shard}")
            .Select(origin => $"log {new LogSigner(origin, _keys.SecretFor("log " + origin)).Key}"),
        .. witnesses.Select(witness => $"witness {witness.Key.Name} {witness.Key} {witness.Key.Name}"), groups, "quorum q"]));

    /// <summary>A server with a copy of the disk, the keys and the policy. It is not started.</summary>
    public WitnessedServer Fork(string forkName, Timeline timeline)
    {
        var fork = new WitnessedServer(world, network, witnesses, forkName, shards) { Timeline = timeline, Policy = Policy };
        fork._keys.Number = _keys.Number;
        SimSource.Copy(Disk, fork.Disk, Shards.Append(ShardKey.Directory));
        return fork;
    }

    public void ChangeKey() => _keys.Number++;

    /// <summary>Crashes it if it runs, and makes a new process, which then calls <see cref="OpenAsync"/>.</summary>
    public void Restart()
    {
        Process?.Crash();
        Process = new SimProcess(world, name, ++_starts);
        var votes = new SimSlotStore(world, Disk, Process, () => FaultMix.None, (_, _, _, _) => { });
        var ports = new HostPorts(
            [StoredAcceptor.Over(votes)], new MemoryShardIndex(), _keys, new SimEntropy(_random.Fork()), Time,
            Timeline.PrefixOf(SimSource.Origin));
        Ledgers = new LocalLedgers(ports with { Witnesses = this }, new ShardOptions(), new SimLogs(world, Process));
    }

    public async Task OpenAsync()
    {
        await Ledgers.StartAsync(default);
        await Ledgers.RunAsync(new CreateAndOpenLedger(new(Topology.Ledger, shards)), default);
        Command[] accounts = [.. Enumerable.Range(0, Accounts)
            .Select(n => new OpenAccount(AccountOf(n), Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited })];
        await Ledgers.SubmitAsync(Topology.Ledger, accounts, batch: null, default);
    }

    /// <summary>Pays, and returns the ordinary receipt. The run fails if that takes long, whatever the witnesses do.</summary>
    public async Task<string> PayAsync()
    {
        var (id, debit, start) = (TransactionId.Parse($"{name}-{++_payments}"), _random.Below(Accounts), world.Now);
        var transfer = new Transfer(AccountOf(debit), AccountOf(debit + 1), new Amount(5));
        await Ledgers.SubmitAsync(
            Topology.Ledger, [new SubmitTransaction(id, [transfer], null, Metadata.None, default)], batch: null, default);
        return await AskAsync(new FindReceipt(id)) is { } receipt && world.Now - start < TimeSpan.FromSeconds(0.5)
            ? receipt
            : throw new SimulationFailedException(Checkers.Progress, $"The payment {id} has failed, or has waited.");
    }

    /// <summary>Pays, and returns the witnessed receipt; null if the witnesses make no quorum in time.</summary>
    public async Task<WitnessedProof?> PayWitnessedAsync()
    {
        try
        {
            return await AskAsync(ProveWitnessed.Of(await PayAsync()));
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.NotWitnessed)
        {
            return null;
        }
    }

    public async Task<IReadOnlyList<VerifierKey>> ReadKeysAsync() => TrustedKeys.Parse(await AskAsync(new ReadKeyHistory()));

    public async Task<WitnessAnswer> AddCheckpointAsync(Witness witness, CheckpointProof request, CancellationToken cancellationToken)
    {
        var callee = witnesses.Single(one => one.Key == witness.Key);
        try
        {
            return await network.CallAsync(Process, witness.Name, () => callee.Process, "cosign", _ => callee.ServeAsync(request), false)
                .WaitAsync(TimeSpan.FromSeconds(10), Time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return new(null, "No answer.");
        }
    }

    private ValueTask<T> AskAsync<T>(ILedgerQuery<T> query) => Ledgers.RunAsync(Topology.Ledger, query, default);

    private static AccountId AccountOf(int number) => AccountId.Parse($"a{number % Accounts}");
}
