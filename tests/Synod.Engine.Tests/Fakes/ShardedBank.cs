using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>
/// A ledger of three shards, whose steps a test can stop. <see cref="Ledger"/> is one process' way to it; <see cref="NewLedger"/>
/// is another's.
/// </summary>
internal sealed class ShardedBank : IAsyncDisposable
{
    public const int Count = 3;
    private readonly Shard[] _shards;
    private readonly TestSigner _signer = new();
    private readonly CancellationTokenSource _end = new();
    private readonly Task[] _loops;

    private readonly TimeProvider _clock;

    private ShardedBank(TimeProvider? clock, ShardOptions? options, string timeZone)
    {
        _clock = clock ?? Time;
        Options = options ?? (clock is null ? new ShardOptions { HoldTimeout = TimeSpan.FromSeconds(10) } : Machine.Patient);
        _shards = [.. Enumerable.Range(0, Count).Select(number => NewShard(number, timeZone))];
        _loops = [.. _shards.Select(s => s.RunLoopAsync(_end.Token))];
        Shards = [.. _shards.Select(s => new InterceptedShard(s))];
        Ledger = NewLedger();
    }

    public ManualTime Time { get; } = new();

    public FaultyShardIndex Index { get; } = new();

    public ShardOptions Options { get; }

    public InterceptedShard[] Shards { get; }

    public LedgerShards Ledger { get; }

    /// <summary>The time of shard 0.</summary>
    public LeaderTime LeaderTime => _shards[0].ReadTime()!.Value;

    /// <summary>The name of an account on a shard, the same for the same numbers.</summary>
    public static AccountId On(int shard, int number) => Enumerable.Range(0, 1_000)
        .Select(i => AccountId.Parse($"n{i}"))
        .Where(id => Placement.ShardOf(id, Count) == shard)
        .ElementAt(number);

    /// <summary>Opens, on every shard, account 0, which may owe, and accounts 1 to 3, which may not.</summary>
    /// <param name="clock">The clock; null for <see cref="Time"/>, which stands still.</param>
    /// <param name="options">How the shards behave; null for a hold's time-out of ten seconds, or long ones with a clock.</param>
    public static async Task<ShardedBank> StartAsync(
        TimeProvider? clock = null, ShardOptions? options = null, string timeZone = LedgerCalendar.Utc)
    {
        var bank = new ShardedBank(clock, options, timeZone);
        await Task.WhenAll(bank._shards.Select(s => s.Recovered));
        var openings = Enumerable.Range(0, Count).SelectMany(shard => Enumerable.Range(0, 4).Select(number =>
            Machine.Open(On(shard, number).Value, number == 0 ? Overdraft.Unlimited : Overdraft.None)));
        Assert.All(await bank.Ledger.SubmitAsync([.. openings], default), r => Assert.IsType<CommandResult.Done>(r));
        return bank;
    }

    /// <summary>A process that shares nothing with <see cref="Ledger"/> but the shards.</summary>
    public LedgerShards NewLedger() =>
        new(new LedgerInfo(Machine.Bank, Count, default), [.. _shards.Select((s, i) => Shards?[i] ?? (IShard)s)], Options, _clock);

    public static SubmitTransaction Pay(
        string id, PendingTerms? pending, params (AccountId Debit, AccountId Credit, ulong Amount)[] legs) =>
        new(
            TransactionId.Parse(id), [.. legs.Select(l => new Transfer(l.Debit, l.Credit, new Amount(l.Amount)))],
            pending, Metadata.None, default);

    public static string Say(CommandResult result) => result switch
    {
        CommandResult.Done done => done.IsRepeat ? "repeat" : "new",
        CommandResult.Refused refused => refused.Why.Code.ToString(),
        _ => ((CommandResult.Failed)result).Why.GetType().Name,
    };

    public async Task<CommandResult> SubmitAsync(Command command, LedgerShards? ledger = null) =>
        Assert.Single(await (ledger ?? Ledger).SubmitAsync([command], default));

    public async Task<string> BalanceAsync(AccountId id)
    {
        var view = await Ledger.RunAsync(new FindAccount(id), default);
        return view!.Account.Totals.Balance(view.Account.NormalSide).ToString();
    }

    public async Task<IReadOnlyList<string>> BalancesAsync(params AccountId[] ids) =>
        await Task.WhenAll(ids.Select(BalanceAsync));

    /// <summary>What all shards hold.</summary>
    public Task<IReadOnlyList<Hold>> HoldsAsync() =>
        Task.FromResult<IReadOnlyList<Hold>>([.. _shards.SelectMany(shard => shard.Read(state => state.Holds.ToArray()))]);

    /// <summary>Posted debits and credits of all accounts, which are the same if no money came from nowhere.</summary>
    public async Task AssertBalancedAsync()
    {
        UInt128 debits = 0;
        UInt128 credits = 0;
        for (var i = 0; i < Count * 4; i++)
        {
            var view = await Ledger.RunAsync(new FindAccount(On(i / 4, i % 4)), default);
            debits += view!.Account.Totals.DebitsPosted.Value;
            credits += view.Account.Totals.CreditsPosted.Value;
        }

        Assert.Equal(debits, credits);
    }

    /// <summary>Stops a shard in an orderly way, and returns the number of legs that it still holds.</summary>
    public async Task<int> DrainAsync(int shard)
    {
        _shards[shard].Drain();
        await _loops[shard];
        return _shards[shard].Chain.Read(state => state.Holds.Count);
    }

    public async ValueTask DisposeAsync()
    {
        _end.Cancel();
        await Task.WhenAll(_loops);
        _end.Dispose();
        _signer.Dispose();
    }

    private Shard NewShard(int number, string timeZone)
    {
        var key = new ShardKey(Machine.Bank, number);
        return new Shard(
            key,
            new ShardIdentity(Count, $"test.example/{key}") { TimeZone = timeZone },
            new ShardPorts([new StoredAcceptor(key, new MemorySlotStore())], Index, _signer, new SeededEntropy(number), _clock),
            Options,
            NullLogger.Instance);
    }
}
