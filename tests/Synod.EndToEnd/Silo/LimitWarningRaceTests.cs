using Synod.Client;
using Synod.Ledger;

namespace Synod.Silo.Tests;

/// <summary>Sixty-four clients race past a limit's warning through three nodes, while the limit's leader is killed.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed class LimitWarningRaceTests : IDisposable
{
    private const int Clients = 64;
    private const int Threshold = 3_000;

    // Each client has a payment of about 5 in flight, so those of this moment pass the threshold.
    private const int KillAt = Threshold - 200;

    private static readonly LedgerName Cards = LedgerName.Parse("cards");
    private static readonly AccountId Ada = AccountId.Parse("ada");

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _paid;

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [TheoryIf(Has.Linux)]
    [InlineData(1)]
    [InlineData(4)]
    public async Task The_webhook_gets_one_event_id_and_two_staff_reset_the_limit_once(int shards)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var machines = ProcessCluster.OfNodes(_scratch.Root);
        machines.Options = [.. machines.Options, "--private-webhooks"];
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync();
        var client = ClientOf(machines.Members);
        var layout = new ShardLayout(shards);
        var shop = Enumerable.Range(0, 100).Select(n => AccountId.Parse($"shop-{n}"))
            .First(id => shards == 1 || layout.ShardOf(id) != layout.ShardOf(Ada));
        await OpenAsync(client, shards, shop);
        await client.CreateWebhookAsync(Cards, new NewWebhook("warnings", receiver.Url) { Types = [EventType.LimitWarning] });
        var leader = await FindLeaderAsync(client, machines, layout.ShardOf(Ada));

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(number => Task.Run(() => PayAsync(client, number, shop, leader))));

        Assert.False(leader.IsRunning);
        var raced = await client.ReadAccountAsync(Cards, Ada);
        Assert.Equal(new Amount((uint)_paid), raced.DebitLimits![0].Used);

        // Each of the staff has a node of their own, and pays once the reset is answered.
        var reset = new ChangeAccount(Ada, raced.Revision)
        {
            ThisPeriod = new(LimitPeriod.Month, raced.DebitLimits[0].ResetsAt) { Reset = true },
        };
        var payments = await Task.WhenAll(machines.Members.Where(machine => machine.IsRunning).Select(async (machine, number) =>
        {
            var staff = ClientOf([machine]);
            await staff.ChangeAccountAsync(Cards, reset);
            var half = new SubmitTransaction(TransactionId.Parse($"staff{number}"), new Transfer(Ada, shop, new Amount(Threshold / 2)));
            return (await staff.SubmitAsync(Cards, half)).Value.Timestamp;
        }));
        var after = await client.ChangeAccountAsync(Cards, reset);
        Assert.Equal((raced.Revision + 1, new Amount(Threshold)), (after.Revision, after.DebitLimits![0].Used));

        // Those two payments cause the next warning, so exactly one comes before it.
        var warnings = await ReadWarningsUntilAsync(client, payments.MaxBy(time => time.Microseconds));
        Assert.Equal(2, warnings.Count);
        Assert.Equal(warnings, await ReceiveIdsAsync(receiver, warnings.Count));
        await CliRun.AssertAuditAsync(machines.Members.First(machine => machine.IsRunning).Url);
    }

    private static async Task OpenAsync(SynodClient client, int shards, AccountId shop)
    {
        await client.CreateLedgerAsync(new CreateLedger(Cards, shards));
        foreach (var id in new[] { Ada, shop })
        {
            await client.OpenAccountAsync(Cards, new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited });
        }

        // The period ends in about two weeks.
        var limit = new DebitLimit(LimitPeriod.Month, new Amount(2 * Threshold))
        {
            StartDay = TimeProvider.System.GetUtcNow().AddDays(14).Day,
            WarnAtPercent = 50,
        };
        await client.ChangeAccountAsync(Cards, new ChangeAccount(Ada, null) { DebitLimits = [limit] });
    }

    private async Task PayAsync(SynodClient client, int number, AccountId shop, ClusterMachine leader)
    {
        for (var i = 0; Volatile.Read(ref _paid) < Threshold + 500; i++)
        {
            var amount = 1 + ((number + i) % 9);
            var debit = new Transfer(Ada, shop, new Amount((uint)amount));

            // The first debit decides the home shard. With several shards, Ada's then counts a prepared leg.
            Transfer[] transfers = number % 2 == 0 ? [debit] : [new Transfer(shop, Ada, new Amount(1)), debit];
            await client.SubmitAsync(Cards, new SubmitTransaction(TransactionId.Parse($"p{number}-{i}"), transfers));
            var paid = Interlocked.Add(ref _paid, amount);
            if (paid >= KillAt && paid - amount < KillAt)
            {
                await leader.KillAsync();
            }
        }
    }

    private static async Task<ClusterMachine> FindLeaderAsync(SynodClient client, ProcessCluster machines, int number)
    {
        var shard = await Eventually.ReadAsync(
            async () => (await client.ReadStatusAsync()).Shards.SingleOrDefault(one => one.Ledger == Cards && one.Shard == number),
            one => one is { Leader: not null, Followers.Count: > 0 });
        return machines.Members.Single(one => shard!.Leader == $"{one.Address}:{one.SiloPort}");
    }

    /// <summary>The ids of the ledger's warnings, up to the first that is not older than a time.</summary>
    private static async Task<HashSet<string>> ReadWarningsUntilAsync(SynodClient client, Timestamp time)
    {
        var ids = new HashSet<string>();
        await foreach (var warning in client.WatchAsync(Cards, after: null, new EventQuery { Types = [EventType.LimitWarning] }))
        {
            ids.Add(warning.Id);
            if (warning.Time >= time)
            {
                break;
            }
        }

        return ids;
    }

    /// <summary>The first different ids that the webhook gets. Deliveries may repeat, and come in any order.</summary>
    private static async Task<HashSet<string>> ReceiveIdsAsync(WebhookReceiver receiver, int count)
    {
        var ids = new HashSet<string>();
        while (ids.Count < count)
        {
            ids.Add((await receiver.NextAsync()).Json.GetProperty("id").GetString()!);
        }

        return ids;
    }

    private SynodClient ClientOf(IEnumerable<ClusterMachine> machines) => new(_http, new SynodClientOptions
    {
        Addresses = [.. machines.Select(machine => new Uri(machine.Url))],
        Retry = new RetryPolicy { MaxAttempts = int.MaxValue, TotalTime = TimeSpan.FromMinutes(4) },
    });
}
