using System.Collections.Concurrent;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;
using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>
/// Sixty-four clients race for one daily limit through three nodes, on both sides of a midnight. The limit's leader is killed on each day,
/// and another node's clock is a minute off.
/// </summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed class DebitLimitRaceTests(ITestOutputHelper output) : IDisposable
{
    private const int Clients = 64;
    private const int Limit = 3000;

    private static readonly LedgerName Cards = LedgerName.Parse("cards");
    private static readonly AccountId Ada = AccountId.Parse("ada");

    // Tokyo has no summer time.
    private static readonly DateTimeOffset Midnight = new(TimeProvider.System.GetUtcNow().Date.AddDays(2), TimeSpan.FromHours(9));

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ConcurrentQueue<Payment> _payments = new();
    private readonly CancellationTokenSource _disposed = new();

    // Orders the requests and responses of all clients.
    private long _step;
    private volatile bool _isOver;

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
        _http.Dispose();
        _scratch.Dispose();
    }

    [TheoryIf(Has.Linux | Has.FakeTime)]
    [InlineData(1, 60)]
    [InlineData(4, -60)]
    public async Task No_day_exceeds_the_limit_and_no_refusal_is_without_cause(int shards, int secondsOff)
    {
        await using var machines = ProcessCluster.OfNodes(_scratch.Root);
        machines.Launcher = machine => ClockOf(machine).Launcher;
        var time = new WallClock(_scratch["true.clock"]);
        time.Set(Midnight.AddHours(-1));
        SetClocks(machines, time.GetUtcNow(), wrong: null, 0);
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync();
        var (client, layout) = (ClientOf(machines.Members, int.MaxValue), new ShardLayout(shards));
        var shop = Enumerable.Range(0, 100).Select(n => AccountId.Parse($"shop-{n}"))
            .First(id => shards == 1 || layout.ShardOf(id) != layout.ShardOf(Ada));
        await OpenAsync(client, shards, shop);

        var wrong = (await FindLeadersAsync(client, machines, layout.ShardOf(Ada)))[1];
        SetClocks(machines, time.GetUtcNow(), wrong, secondsOff);
        var racing = Task.WhenAll(Enumerable.Range(0, Clients).Select(number => Task.Run(() => PayAsync(machines, number, shop))));
        await KillAndUseUpAsync(paidBefore: 0);
        await machines.RecoverAsync();

        // The clients go on, and are refused until the ledger's day ends. A node sees its new time up to a second late.
        var paid = Paid();
        SetClocks(machines, Midnight.AddSeconds(-3), wrong, secondsOff);
        await Eventually.ReadAsync(() => client.AcceptClockAsync(), _ => racing.IsCompleted || Paid() > paid);
        await KillAndUseUpAsync(paid);
        _isOver = true;
        await racing;

        await JudgeAsync(client, layout);
        await CliRun.AssertAuditAsync(machines.Members.First(machine => machine.IsRunning).Url);

        async Task KillAndUseUpAsync(int paidBefore)
        {
            var victim = (await FindLeadersAsync(client, machines, layout.ShardOf(Ada)))[0];
            await Eventually.TrueAsync(() => racing.IsCompleted || Paid() >= paidBefore + (Limit / 10));
            await victim.KillAsync();
            output.WriteLine($"Killed {victim.Name} after {Paid() - paidBefore} of {Limit}. The clock of {wrong.Name} is off.");
            await Eventually.TrueAsync(() => racing.IsCompleted || Paid() >= paidBefore + Limit);
            await (racing.IsCompleted ? racing : Task.CompletedTask);
        }
    }

    private static async Task OpenAsync(SynodClient client, int shards, AccountId shop)
    {
        await client.CreateLedgerAsync(new CreateLedger(Cards, shards) { TimeZone = "Asia/Tokyo" });
        foreach (var id in new[] { Ada, shop })
        {
            await client.OpenAccountAsync(Cards, new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited });
        }

        await client.ChangeAccountAsync(Cards, new ChangeAccount(Ada, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(Limit))] });
    }

    private async Task PayAsync(ProcessCluster machines, int number, AccountId shop)
    {
        for (var i = 0; !_isOver; i++)
        {
            var (id, amount) = (TransactionId.Parse($"p{number}-{i}"), 1 + ((number + i) % 9));
            var debit = new Transfer(Ada, shop, new Amount((uint)amount));

            // The first debit decides the home shard. With several shards, Ada's then counts a prepared leg.
            Transfer[] transfers = number % 2 == 0 ? [debit] : [new Transfer(shop, Ada, new Amount(1)), debit];
            var sent = Interlocked.Increment(ref _step);
            var isPaid = await SubmitAsync(machines, number, new SubmitTransaction(id, transfers));
            _payments.Enqueue(new Payment(id, amount, isPaid, sent, Interlocked.Increment(ref _step)));

            // The pace leaves the nodes enough CPU time, and the test enough time to kill one before the limit is used up.
            await Pause.ForAsync(TimeSpan.FromMilliseconds(isPaid ? 100 : 1500), _disposed.Token);
        }
    }

    private async Task JudgeAsync(SynodClient client, ShardLayout layout)
    {
        var (paid, refused) = (_payments.Where(one => one.IsPaid).ToArray(), _payments.Where(one => !one.IsPaid).ToArray());
        var lines = await client.ReadStatementAsync(Cards, Ada).Where(line => line.DebitPosted > 0).ToListAsync();
        Assert.Equal(paid.Select(one => one.Id.Value).Order(), lines.Select(line => line.Transaction.Value).Order());

        var keys = TrustedKeys.Parse(await client.ReadKeyHistoryAsync(Cards));
        var days = new Dictionary<TransactionId, int>();
        foreach (var line in lines)
        {
            // A leg counts when it is prepared, which its line does not show.
            var counted = line.Kind == StatementKind.Committed
                ? (await client.VerifiedReceiptAsync(Cards, line.Transaction, trusted: keys)).Proven.Legs.Single().Entry.Timestamp
                : line.Timestamp;
            days[line.Transaction] = counted.Microseconds < Timestamp.From(Midnight).Microseconds ? 0 : 1;
        }

        Assert.Equal(layout.Shards > 1, lines.Exists(line => line.Kind == StatementKind.Committed));
        Assert.Equal([Limit, Limit], Enumerable.Range(0, 2).Select(day => paid.Where(one => days[one.Id] == day).Sum(one => one.Amount)));
        Assert.NotEmpty(refused);
        Assert.All(refused, refusal =>
        {
            // It was decided after the payments that had their response, and before those that were not yet sent.
            var first = paid.Where(one => one.Answered < refusal.Sent).Select(one => days[one.Id]).DefaultIfEmpty(0).Max();
            var last = paid.Where(one => one.Sent > refusal.Answered).Select(one => days[one.Id]).DefaultIfEmpty(1).Min();
            var used = paid.Where(one => one.Sent < refusal.Answered && days[one.Id] >= first && days[one.Id] <= last)
                .GroupBy(one => days[one.Id], (_, ofDay) => ofDay.Sum(one => one.Amount));
            Assert.Contains(used, sum => sum + refusal.Amount > Limit);
        });
        output.WriteLine($"{paid.Length} payments took {Limit} on each day, and {refused.Length} were refused with cause.");
    }

    // False if the limit refuses the payment. A client with all addresses would prefer the leader, so each attempt has only one.
    private async Task<bool> SubmitAsync(ProcessCluster machines, int number, SubmitTransaction payment)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await ClientOf([machines[1 + ((number + attempt) % 3)]], attempts: 1).SubmitAsync(Cards, payment);
                return true;
            }
            catch (SynodProblemException refusal) when (refusal.Problem.Code == "debit-limit-exceeded")
            {
                return false;
            }
            catch (SynodException error) when (error is not SynodProblemException { Status: not (429 or 503 or 504) })
            {
                await Pause.ForAsync(TimeSpan.FromMilliseconds(200), _disposed.Token);
            }
        }
    }

    // The leader of the shard, and its standby.
    private static async Task<ClusterMachine[]> FindLeadersAsync(SynodClient client, ProcessCluster machines, int number)
    {
        var shard = await Eventually.ReadAsync(
            async () => (await client.ReadStatusAsync()).Shards.SingleOrDefault(one => one.Ledger == Cards && one.Shard == number),
            one => one is { Leader: not null, Followers.Count: > 0 });
        return [Named(shard!.Leader!), Named(shard.Followers[0].Process)];

        ClusterMachine Named(string name) => machines.Members.Single(one => name == $"{one.Address}:{one.SiloPort}");
    }

    private void SetClocks(ProcessCluster machines, DateTimeOffset time, ClusterMachine? wrong, int secondsOff)
    {
        foreach (var machine in machines.Members)
        {
            ClockOf(machine).Set(time.AddSeconds(machine == wrong ? secondsOff : 0));
        }
    }

    private WallClock ClockOf(ClusterMachine machine) => new(_scratch[machine.Name + ".clock"]);

    private SynodClient ClientOf(IEnumerable<ClusterMachine> machines, int attempts) => new(_http, new SynodClientOptions
    {
        Addresses = [.. machines.Select(machine => new Uri(machine.Url))],
        Retry = new RetryPolicy { MaxAttempts = attempts, TotalTime = TimeSpan.FromMinutes(4) },
    });

    private int Paid() => _payments.Where(one => one.IsPaid).Sum(one => one.Amount);

    private sealed record Payment(TransactionId Id, int Amount, bool IsPaid, long Sent, long Answered);
}
