using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Simulation;
using Synod.Storage.Memory;
using Synod.Storage.Sqlite;

namespace Synod.Server.Consortium.Tests;

/// <summary>
/// A member's whole runtime in this process: its real journal, votes in memory, and a clock and network under test control.
/// </summary>
internal sealed class Node(Consortium consortium, int number, string data) : TimeProvider, IMemberNetwork, IDisposable
{
    private readonly ConcurrentDictionary<Hash256, Action<int, byte[]>> _receivers = new();
    private readonly TimeProvider _time = Simulated.Time;
    private MemberFiles? _files;

    public int Number => number;

    public string Name => Keys.Names[number];

    public string Data => data;

    public string Journal => Path.Combine(data, "consortium", "trade");

    public MemoryStore Store { get; private set; } = new(acceptors: 3);

    /// <summary>The acceptors of its next start; null for all of its store's, without notes of missed erasures.</summary>
    public StoreAcceptors? Acceptors { get; set; }

    public LocalLedgers Ledgers { get; private set; } = null!;

    public Shard Shard => Ledgers.Shards.Last();

    public ConsortiumView View => Shard.Consortium!;

    public TimeSpan ClockError { get; set; }

    public ShardOptions Options { get; set; } = new() { SnapshotEveryEntries = 50 };

    /// <summary>Selects the nodes that it exchanges messages with.</summary>
    public Func<Node, bool> Reaches { get; set; } = _ => true;

    /// <summary>
    /// Replaces each message that it sends to a member. This is how tests make a faulty member: the product has no switch for it.
    /// </summary>
    public Func<int, MemberMessage, IEnumerable<byte[]>>? Tamper { get; set; }

    public override long TimestampFrequency => _time.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _time.GetUtcNow() + ClockError;

    public override long GetTimestamp() => _time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _time.CreateTimer(callback, state, dueTime, period);

    public async Task StartAsync(bool isMember = true, bool joins = true)
    {
        if (joins)
        {
            consortium.Keys.CopyTo(number, data);
        }

        _files = new MemberFiles(data, this);
        var ports = new HostPorts(
            [.. Store.Acceptors.Select(StoredAcceptor.Over)], Store.Index, Store.Signer, consortium.Entropy, this, Store.Origin)
        {
            Memberships = isMember ? _files : null,
        };
        Ledgers = new LocalLedgers(ports with { Acceptors = Acceptors ?? ports.Acceptors }, Options, NullLoggerFactory.Instance);
        await Ledgers.StartAsync(default);
        if (isMember && joins)
        {
            Assert.IsType<CommandResult.Done>((await Ledgers.JoinAsync(new(Name, consortium.Keys.List), default)).Result);
        }
    }

    public Task UntilItTakesPartAsync() => Simulated.UntilAsync(() => View is { Self: { } self } view && view.Members[self].TakesPart);

    public async Task CrashAsync()
    {
        await (Ledgers?.DisposeAsync() ?? default);
        Dispose();
    }

    public void Dispose() => _files?.Dispose();

    public void LoseDisk()
    {
        Directory.Delete(data, recursive: true);
        Store = new(acceptors: 3);
    }

    /// <summary>Submits commands as a client does: again and again, until all are answered.</summary>
    public async Task<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands)
    {
        IReadOnlyList<CommandResult> results = [];
        await Simulated.RepeatAsync(async () =>
            !(results = await Ledgers.SubmitAsync(Trade.Name, commands, default)).Any(result => result is CommandResult.Failed));
        return results;
    }

    public async Task DoAsync(params Command[] commands) =>
        Assert.All(await SubmitAsync(commands), result => Assert.True(result is CommandResult.Done, result.ToString()));

    public async Task<T> AskAsync<T>(ILedgerQuery<T> query)
    {
        T answer = default!;
        await Simulated.RepeatAsync(async () =>
        {
            try
            {
                answer = await Ledgers.RunAsync(Trade.Name, query, default);
                return true;
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.NoQuorum)
            {
                return false;
            }
        });
        return answer;
    }

    public async Task<long> BalanceAsync(string account) =>
        (long)(await AskAsync(new FindAccount(AccountId.Parse(account))))!.Account.Totals.Balance(NormalSide.Credit);

    public async Task<Metadata?> MetadataAsync(string id) => (await AskAsync(new FindTransaction(TransactionId.Parse(id))))!.Metadata;

    IMemberLinks IMemberNetwork.Connect(MemberPorts member, Action<int, byte[]> receive)
    {
        _receivers[member.List.Hash] = receive;
        return new Links(this, member.List);
    }

    public void Inject(int member, byte[] message, MemberList? list = null)
    {
        list ??= consortium.Keys.List;
        consortium.Wire?.Invoke(message);
        foreach (var node in consortium.Nodes.Where(node => node.Name == list.Members[member].Name && Reaches(node) && node.Reaches(this)))
        {
            node._receivers.GetValueOrDefault(list.Hash)?.Invoke(list.NumberOf(Name), message);
        }
    }

    private sealed class Links(Node node, MemberList list) : IMemberLinks
    {
        public void Send(int member, byte[] message)
        {
            foreach (var bytes in node.Tamper?.Invoke(member, MemberCodec.Decode(message, list.Members.Count)) ?? [message])
            {
                node.Inject(member, bytes, list);
            }
        }

        public void Dispose() => node._receivers.TryRemove(list.Hash, out _);
    }
}
