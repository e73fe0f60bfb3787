using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>A member's server with its disk, an operator who repeats each command until it is taken, and a client.</summary>
internal sealed class SimMember(ConsortiumSimulation run, string name)
{
    private readonly SimRandom _random = run.World.Random.Fork();
    private SlotDisk _votes = new(0);
    private MemoryShardIndex _index = new();
    private int _paid;

    public string Name => name;

    /// <summary>The asset that it issues.</summary>
    public Asset Asset { get; } = Asset.Parse(name.ToUpperInvariant() + "/2");

    public MemberFolder Folder { get; private set; } = new();

    public SimProcess? Process { get; private set; }

    public LocalLedgers? Ledgers { get; private set; }

    public Shard? Shard => Ledgers?.Shards.ElementAtOrDefault(1);

    /// <summary>The commands that its operator has yet to give.</summary>
    public Queue<Func<LocalLedgers, Task>> Commands { get; } = [];

    /// <summary>How many payments its client has yet to make.</summary>
    public int Payments { get; set; }

    /// <summary>Crashes it if it runs, and starts it after some time, at times without its index.</summary>
    public void Restart()
    {
        Process?.Crash();
        var process = Process = new SimProcess(run.World, name, (Process?.Incarnation ?? 0) + 1)
        {
            PausedUntil = run.World.Now + TimeSpan.FromMilliseconds(Process is null ? 0 : _random.Pick([20, 200, 1_500])),
        };
        (Folder.Records, Folder.Cleared) = (_random.Chance(0.5) ? Folder.Cleared ?? Folder.Records : Folder.Records, null);
        _index = _random.Chance(0.3) ? new MemoryShardIndex() : _index;
        var folder = Folder;
        var votes = new SimSlotStore(
            run.World, _votes, process, () => FaultMix.None,
            (_, shard, _, state) => run.World.Check(() => run.Checker.Stored(folder, shard, state.Vote?.Value)));
        var ports = new HostPorts(
            [StoredAcceptor.Over(votes)], _index, new SimKeys(0), new SimEntropy(_random.Fork()), process.Time, name + ".example");
        var ledgers = Ledgers = new LocalLedgers(
            ports with { Memberships = new SimMemberFiles(run, this, process) },
            run.Heap.Bind(new ShardOptions { SnapshotEveryEntries = _random.Between(5, 60) }),
            new SimLogs(run.World, process) { MayStop = run.Checker.MayStop });
        process.Run(async () =>
        {
            await ledgers.StartAsync(CancellationToken.None);
            process.Run(() => RepeatAsync(process, () => Commands.Count > 0, async () =>
            {
                await Commands.Peek()(ledgers);
                _ = process.IsAlive && Commands.TryDequeue(out _);
            }));
            await RepeatAsync(process, () => Payments > 0 && Shard is not null, () => PayAsync(ledgers));
        });
    }

    /// <summary>Starts it on an empty disk, and joins.</summary>
    public void JoinAnew(Membership membership)
    {
        run.World.Log($"{name} has an empty disk");
        (_votes, _index, Folder) = (new SlotDisk(0), new MemoryShardIndex(), new MemberFolder());
        Commands.Enqueue(async ledgers => await ledgers.RunAsync(new JoinConsortium(Topology.Ledger, membership), CancellationToken.None));
        Restart();
    }

    public void LoseBallots()
    {
        run.World.Log($"{name} loses its ballots");
        (Folder.Records, Folder.Cleared, Folder.Documents[IMemberJournal.FirstSlot]) = ([], null, null);
        Restart();
    }

    /// <summary>Draws whether a step of its disk fails. Mostly the process crashes then.</summary>
    public bool FailsNow()
    {
        var fails = _random.Chance(run.DiskFailure);
        if (fails && _random.Chance(0.7))
        {
            Restart();
        }

        return fails;
    }

    private async Task RepeatAsync(SimProcess process, Func<bool> isDue, Func<Task> act)
    {
        while (true)
        {
            await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(400)));
            try
            {
                await (isDue() ? act() : Task.CompletedTask);
            }
            catch (Exception e) when (e is UnavailableException or RefusedException)
            {
                run.World.Log($"{process} answers: {e.Message}");
            }
        }
    }

    private async Task PayAsync(LocalLedgers ledgers)
    {
        var (id, from, to) = (TransactionId.Parse($"{name}:{_paid}"), AccountId.Parse(name + ":mint"), AccountId.Parse(name + ":cash"));
        if (run.Checker.LastPayment is { } earlier
            && await ledgers.RunAsync(Topology.Ledger, new FindTransaction(earlier.Id), CancellationToken.None) is null
            && Shard!.Consortium!.Self is not null)
        {
            earlier.WasMissed = true;
        }

        _ = Metadata.TryCreate(_paid % 2 == 0 ? [] : [KeyValuePair.Create("payer", name)], out var metadata, out _);
        Command[] commands =
        [
            new OpenAccount(from, Asset) { Overdraft = Overdraft.Unlimited }, new OpenAccount(to, Asset),
            new SubmitTransaction(id, new Transfer(from, to, new Amount(1))) { Metadata = metadata! },
        ];
        if (await ledgers.SubmitAsync(Topology.Ledger, commands, batch: null, CancellationToken.None) is [.., CommandResult.Done done])
        {
            (_paid, Payments) = (_paid + 1, Math.Max(0, Payments - 1));
            var payment = run.Checker.Acknowledged(id, done.Place.Index);
            payment.Receipt = await ledgers.RunAsync(Topology.Ledger, new FindReceipt(id), CancellationToken.None);
        }
    }
}
