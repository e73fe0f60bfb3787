using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Gateway.Tests;

/// <summary>The product's ledgers in memory, behind a decorator that records calls and injects faults.</summary>
/// <remarks>The clock stands still, so no deadline expires, and each block is one microsecond after the one before it.</remarks>
internal sealed class WatchedLedgers : ILedgerService, IServiceHealth, IAsyncDisposable
{
    /// <summary>The salt of all metadata.</summary>
    public const string Salt = "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc=";

    private static readonly DateTimeOffset Epoch = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MemoryStore _store = new(origin: "synod/test");
    private readonly ConcurrentQueue<Command> _commands = [];
    private readonly ConcurrentQueue<object> _queries = [];
    private readonly LocalLedgers _ledgers;
    private readonly Task _started;
    private int _calls;

    public WatchedLedgers()
    {
        var ports = new HostPorts(
            [.. _store.Acceptors.Select(StoredAcceptor.Over)], _store.Index, _store.Signer, new Sevens(),
            new FakeTimeProvider(Epoch.AddMicroseconds(1)), _store.Origin);
        _ledgers = new LocalLedgers(ports, new ShardOptions(), NullLoggerFactory.Instance);
        _started = Task.Run(() => _ledgers.StartAsync(default));
    }

    /// <summary>Every command that reached the service, in order.</summary>
    public IReadOnlyList<Command> Commands => [.. _commands];

    /// <summary>Every query that reached it, in order.</summary>
    public IReadOnlyList<object> Queries => [.. _queries];

    /// <summary>How many calls of any kind reached it.</summary>
    public int Calls => Volatile.Read(ref _calls);

    public ReadConsistency? LastConsistency => ConsistencyOf(Queries[^1]);

    /// <summary>Thrown by every call when set.</summary>
    public Exception? Fault { get; set; }

    /// <summary>Thrown by reads when set.</summary>
    public Exception? ReadFault { get; set; }

    /// <summary>The result of every command when set.</summary>
    public CommandResult? Answer { get; set; }

    /// <summary>When set, writes wait for it: to fill the gateway.</summary>
    public Task? Gate { get; set; }

    /// <summary>Ends when a write waits at the gate.</summary>
    public Task Arrived => _arrived.Task;

    /// <summary>True to be behind: local reads see nothing.</summary>
    public bool LocalReadsAreBehind { get; set; }

    /// <summary>The sums of all accounts when set.</summary>
    public IReadOnlyList<AccountSum>? Sums { get; set; }

    /// <summary>The holds of the accounts when set.</summary>
    public IReadOnlyList<Hold>? Holds { get; set; }

    /// <summary>The bytes of block 1 of shard 0 when set.</summary>
    public byte[]? Block { get; set; }

    public UnavailableException? Unavailable { get; set; }

    public TimeSpan AheadOfClock { get; set; }

    public IReadOnlyList<string> Warnings { get; set; } = [];

    public IServiceHealth Health => this;

    public IServiceFacts Facts { get; } = new PlainFacts();

    public IReadOnlyList<Trouble> Troubles => [];

    public ServiceRole? Role => null;

    public IReadOnlyList<ReplicaReport> ReplicaReports => [];

    public bool? IsFollowing => null;

    /// <summary>The time of the block at a height.</summary>
    public static Timestamp Time(ulong height) => Timestamp.From(Epoch.AddMicroseconds(height));

    /// <summary>The queries of a kind, in order.</summary>
    public IEnumerable<T> All<T>() => _queries.OfType<T>();

    /// <summary>The last query of a kind.</summary>
    public T Last<T>() => _queries.OfType<T>().Last();

    /// <summary>Asks the ledger "bank" directly, without a record or a fault.</summary>
    public ValueTask<T> PeekAsync<T>(ILedgerQuery<T> query) => _ledgers.RunAsync(LedgerName.Parse("bank"), query, default);

    public async Task<BlockHeader> HeaderAsync(ulong height) =>
        BlockCodec.Decode((await PeekAsync(new FindBlock(0, height)))!.Value.ToArray()).Header;

    public async Task<Hash256> HashAsync(ulong height) => (await HeaderAsync(height)).Hash();

    public ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) => new(Unavailable);

    public ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) => new(Unavailable);

    public ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) => new(Unavailable);

    public ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) =>
        new(new ServiceStatus([new ProcessStatus(ProcessStatus.Server, Unavailable) { Warnings = Warnings }]));

    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken)
    {
        if (Gate is { } gate)
        {
            _arrived.TrySetResult();
            await gate.WaitAsync(cancellationToken);
        }

        await EnterAsync(Fault, commands);
        return Answer is { } answer
            ? [.. commands.Select(_ => answer)]
            : await _ledgers.SubmitAsync(ledger, commands, batch, cancellationToken);
    }

    public async ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken)
    {
        switch (operation)
        {
            // The gateway does not count this as a request either.
            case ReadStamp:
                return default!;
            case CreateAndOpenLedger create:
                await EnterAsync(Fault, create.Command);
                var creation = await _ledgers.RunAsync(create, cancellationToken);
                return (T)(object)(creation with { Result = Answer ?? creation.Result });
            case AcceptClockJump:
                await EnterAsync(Fault);
                return (T)(object)AheadOfClock;
            case CloseLedgerBooks close:
                await EnterAsync(Fault, new CloseBooks(close.Before, IsSettled: true));
                return (T)(object)(Answer ?? await _ledgers.RunAsync(close, cancellationToken));
            case RunQuery<T> { Query: var query }:
                _queries.Enqueue(query);
                await EnterAsync(Fault ?? ReadFault);
                return (T)Altered(query, await _ledgers.RunAsync(operation, cancellationToken))!;
            default:
                await EnterAsync(Fault ?? ReadFault);
                return await _ledgers.RunAsync(operation, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _started;
        await _ledgers.DisposeAsync();
        _store.Dispose();
    }

    private static ReadConsistency? ConsistencyOf(object query) => query switch
    {
        FindAccount find => find.Consistency,
        FindTransaction find => find.Consistency,
        ReadStatement read => read.Consistency,
        FindBlock => ReadConsistency.Local,
        _ => null,
    };

    private object? Altered(object query, object? answer) => query switch
    {
        _ when LocalReadsAreBehind && ConsistencyOf(query) == ReadConsistency.Local => null,
        SumAccounts => Sums ?? answer,
        FindBlock { Shard: 0, Height: 1 } when Block is { } block => new ReadOnlyMemory<byte>(block),
        FindAccount => WithHolds((AccountView?)answer),
        ReadAccounts => ((IEnumerable<AccountView?>)answer!).Select(WithHolds).ToArray(),
        _ => answer,
    };

    private AccountView? WithHolds(AccountView? view) => view is null || Holds is null ? view : view with
    {
        Holds = [.. Holds.Where(hold => hold.Transfers.Any(one => one.Debit == view.Account.Id || one.Credit == view.Account.Id))],
    };

    private Task EnterAsync(Exception? fault, params IEnumerable<Command> commands)
    {
        Interlocked.Increment(ref _calls);
        if (fault is not null)
        {
            throw fault;
        }

        foreach (var command in commands)
        {
            _commands.Enqueue(command);
        }

        return _started;
    }

    private sealed class Sevens : IEntropy
    {
        public void Fill(Span<byte> buffer) => buffer.Fill(7);
    }
}
