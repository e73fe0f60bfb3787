using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>One machine's disks and clock, on which servers are started, crashed and started again.</summary>
internal sealed class Machine(int acceptors = 1) : IAsyncDisposable
{
    public static readonly LedgerName Bank = LedgerName.Parse("bank");
    public static readonly ShardKey BankShard = new(Bank, 0);

    /// <summary>For the real clock: no time-out ends a transaction because the processors are busy.</summary>
    public static readonly ShardOptions Patient = new()
    {
        AcceptorTimeout = TimeSpan.FromDays(1),
        SubmitTimeout = TimeSpan.FromDays(1),
        HoldTimeout = TimeSpan.FromDays(1),
    };

    private readonly List<LocalLedgers> _servers = [];
    private int _starts;

    public FaultySlotStore[] Stores { get; } = [.. Enumerable.Range(0, acceptors).Select(_ => new FaultySlotStore())];

    public FaultyShardIndex Index { get; set; } = new();

    public TestSigner Signer { get; set; } = new();

    public ManualTime Time { get; } = new();

    /// <summary>Another clock instead of <see cref="Time"/>, which stands still; null for none.</summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>True if the servers reach the stores' alarms, which sleeping needs.</summary>
    public bool KeepsAlarms { get; init; }

    public IStoreFormat? Format { get; set; }

    public ICheckpointLog? Checkpoints { get; set; }

    public string Origin { get; set; } = "test.example";

    public ShardOptions Options { get; set; } = new();

    public ILoggerFactory Logs { get; init; } = NullLoggerFactory.Instance;

    public HashSet<int> LostAcceptors { get; } = [];

    public LocalLedgers NewServer()
    {
        var (entropy, time) = (new SeededEntropy(++_starts), Clock ?? Time);
        var ports = KeepsAlarms
            ? new HostPorts(StoreAcceptors.Fixed(Stores), Index, Signer, entropy, time, Origin) { Format = Format }
            : new HostPorts(
                [.. Stores.Select((store, i) => LostAcceptors.Contains(i) ? null : AcceptorOver(store))], Index, Signer, entropy, time,
                Origin)
            {
                Format = Format,
            };
        var server = new LocalLedgers(ports with { Checkpoints = Checkpoints }, Options, Logs);
        _servers.Add(server);
        return server;
    }

    private static Func<ShardKey, IAcceptor> AcceptorOver(ISlotStore store) => shard => new StoredAcceptor(shard, store);

    public async Task<LocalLedgers> StartAsync()
    {
        var server = NewServer();
        await server.StartAsync(default);
        return server;
    }

    /// <summary>A server with the ledger "bank" and the accounts "world" (may owe) and "a" to "d".</summary>
    public async Task<LocalLedgers> StartWithBankAsync(int shards = 1)
    {
        var server = await StartAsync();
        Assert.IsType<CommandResult.Done>((await server.CreateLedgerAsync(Bank, shards, default)).Result);
        var results = await server.SubmitAsync(
            Bank, [Open("world", Overdraft.Unlimited), .. "abcd".Select(c => Open($"{c}", Overdraft.None))], default);
        Assert.All(results, r => Assert.IsType<CommandResult.Done>(r));
        return server;
    }

    public static OpenAccount Open(string id, Overdraft overdraft) =>
        new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, overdraft, Metadata.None);

    public static SubmitTransaction Pay(string id, string debit, string credit, ulong amount, PendingTerms? pending = null) => new(
        TransactionId.Parse(id),
        [new Transfer(AccountId.Parse(debit), AccountId.Parse(credit), new Amount(amount))],
        pending, Metadata.None, default);

    /// <summary>Submits commands while time passes: transactions that meet at an account wait for each other, by the clock.</summary>
    public async Task SubmitAsync(LocalLedgers server, IReadOnlyList<Command> commands)
    {
        var submitting = server.SubmitAsync(Bank, commands, default).AsTask();
        await Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(1), () => submitting.IsCompleted);

        await submitting;
    }

    /// <summary>Ends all servers as a power cut does.</summary>
    public async Task CrashAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CrashAsync();
        Signer.Dispose();
    }
}

internal static class MachineExtensions
{
    public static async Task<CommandResult> SubmitOneAsync(this ILedgerService server, Command command) =>
        Assert.Single(await server.SubmitAsync(Machine.Bank, [command], default));

    public static async Task<string> BalanceAsync(
        this ILedgerService server, string account, ReadConsistency consistency = ReadConsistency.Strong)
    {
        var view = await server.RunAsync(Machine.Bank, new FindAccount(AccountId.Parse(account), Consistency: consistency), default);
        return view!.Account.Totals.Balance(view.Account.NormalSide).ToString();
    }
}
