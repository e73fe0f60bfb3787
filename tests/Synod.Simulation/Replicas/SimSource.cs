using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>A server that a follower reads, with a client of its own that pays, reserves, captures, erases and closes books.</summary>
/// <remarks>
/// Both servers share <paramref name="erased"/>, and end by erasing all of it. A follower may get a block of their common past from the one
/// that has erased its metadata, and then follow the other.
/// </remarks>
internal sealed class SimSource(World world, string name, int shards, ICheckpointSigner signer, HashSet<TransactionId> erased)
{
    public const string Origin = "sim";

    private const int Accounts = 6;

    private static readonly ShardOptions Options = new() { HoldTimeout = TimeSpan.FromSeconds(1) };

    private readonly SimRandom _random = world.Random.Fork();
    private readonly SlotDisk _disk = new(0);
    private ILedgerService? _ledgers;
    private int _starts;
    private int _operations;

    public string Name => name;

    /// <summary>Its present incarnation; null before the first.</summary>
    public SimProcess? Process { get; private set; }

    /// <summary>True once its ledger has its accounts.</summary>
    public bool HasLedger { get; private set; }

    /// <summary>Ends the client's work. It then completes its erasures.</summary>
    public bool IsEnding { get; set; }

    /// <summary>True once the client has ended.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The metadata of a transaction.</summary>
    public static string SecretOf(TransactionId id) => $"the secret of {id}.";

    /// <summary>The blocks that a store has of a shard.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> BlocksIn(SlotDisk disk, ShardKey shard)
    {
        for (var slot = new Slot(1); disk.Rows.Find(shard, slot)?.State.Vote is { } vote; slot = slot.Next)
        {
            yield return vote.Value;
        }
    }

    public IEnumerable<ReadOnlyMemory<byte>> BlocksOf(ShardKey shard) => BlocksIn(_disk, shard);

    /// <summary>Takes over the votes that another server has at this moment. From then on the two make two histories.</summary>
    public void CopyFrom(SimSource other, IEnumerable<ShardKey> keys) => Copy(other._disk, _disk, keys);

    /// <summary>Copies the votes of some shards to an empty disk, and returns that.</summary>
    public static SlotDisk Copy(SlotDisk from, SlotDisk to, IEnumerable<ShardKey> keys)
    {
        foreach (var key in keys)
        {
            for (var slot = new Slot(1); from.Rows.Find(key, slot) is { } row; slot = slot.Next)
            {
                to.Rows.Write(key, slot, SlotRecord.Encode(row.State), SlotVersion.None);
            }
        }

        return to;
    }

    /// <summary>Crashes it if it runs, and starts it after some time, without its index.</summary>
    public void RestartAfter(TimeSpan time)
    {
        Process?.Crash();
        var process = Process = new SimProcess(world, name, ++_starts) { PausedUntil = world.Now + time };
        var votes = new SimSlotStore(world, _disk, process, () => FaultMix.None, (_, _, _, _) => { });
        var ledgers = new LocalLedgers(
            new HostPorts(
                [StoredAcceptor.Over(votes)], new MemoryShardIndex(), signer, new SimEntropy(_random.Fork()), process.Time, Origin),
            Options, new SimLogs(world, process));
        _ledgers = ledgers;
        process.Run(async () =>
        {
            await ledgers.StartAsync(CancellationToken.None);
            await WorkAsync(process, ledgers);
        });
    }

    /// <summary>This server as a follower's process reaches it, over the network.</summary>
    public IBlockSource From(SimProcess follower, Network network, bool sleeps = false) =>
        new SimBlockSource(name, _ => (Process, _ledgers), follower, network) { Sleeps = sleeps };

    private static AccountId AccountOf(int number) => AccountId.Parse($"a{number}");

    private async Task WorkAsync(SimProcess process, LocalLedgers ledgers)
    {
        await ledgers.RunAsync(new CreateAndOpenLedger(new(Topology.Ledger, shards)), CancellationToken.None);
        await SubmitAsync(ledgers, [.. Enumerable.Range(0, Accounts)
            .Select(n => new OpenAccount(AccountOf(n), Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited })]);
        HasLedger = true;
        while (!IsEnding)
        {
            // Most of the work comes in bursts, so that a long absence does not make a long run.
            await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(_operations < 25 ? _random.Pick([5, 5, 60, 900]) : 60_000)));
            if (!IsEnding)
            {
                await OperateAsync(process, ledgers, TransactionId.Parse($"{name}-{++_operations}"));
            }
        }

        foreach (var id in erased.OrderBy(id => id.Value, StringComparer.Ordinal))
        {
            await ledgers.RunAsync(new EraseLedgerMetadata(Topology.Ledger, new MetadataOwner(id)), CancellationToken.None);
        }

        IsDone = true;
    }

    private async Task OperateAsync(SimProcess process, LocalLedgers ledgers, TransactionId id)
    {
        var (debit, earlier) = (_random.Below(Accounts), TransactionId.Parse($"{name}-{_random.Between(1, _operations)}"));
        var transfer = new Transfer(AccountOf(debit), AccountOf((debit + _random.Between(1, Accounts - 1)) % Accounts), new Amount(5));
        var secret = Metadata.TryCreate([new("note", SecretOf(id))], out var made, out var why) ? made : throw new FormatException(why);
        switch (_random.Below(10))
        {
            case 0:
                var yesterday = Timestamp.From(process.Time.GetUtcNow().AddDays(-1));
                await ledgers.RunAsync(new CloseLedgerBooks(Topology.Ledger, yesterday), CancellationToken.None);
                break;
            case 1 or 2:
                erased.Add(earlier);
                await ledgers.RunAsync(new EraseLedgerMetadata(Topology.Ledger, new MetadataOwner(earlier)), CancellationToken.None);
                break;
            case 3 or 4:
                await SubmitAsync(ledgers, new SubmitTransaction(id, [transfer], default(PendingTerms), secret, default));
                for (var part = _random.Below(3); part > 0; part--)
                {
                    // Two parts take all that is reserved.
                    await SubmitAsync(ledgers, new CapturePending(TransactionId.Parse($"{id}-{part}"), id, [new Amount((ulong)part + 1)]));
                }

                await SubmitAsync(ledgers, _random.Chance(0.5) ? new PostPending(id, null) : new VoidPending(id));
                break;
            default:
                await SubmitAsync(ledgers, new SubmitTransaction(id, [transfer], null, secret, default));
                break;
        }
    }

    private static async Task SubmitAsync(LocalLedgers ledgers, params Command[] commands) =>
        await ledgers.SubmitAsync(Topology.Ledger, commands, batch: null, CancellationToken.None);
}
