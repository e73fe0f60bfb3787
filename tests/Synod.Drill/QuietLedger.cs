using System.Diagnostics;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>
/// A ledger that is always awake, and gets one payment on each shard in a strike. A leader that is cut off makes no block of it, so only
/// the confirmation of a read shows it that it was deposed.
/// </summary>
internal sealed class QuietLedger
{
    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(3);

    private readonly FaultyCluster _cluster;
    private readonly LedgerName _ledger;
    private readonly (AccountId From, AccountId To)[] _pairs;

    // The acknowledged payments of each shard.
    private readonly int[] _paid;

    public QuietLedger(FaultyCluster cluster, int shards)
    {
        (_cluster, _paid) = (cluster, new int[shards]);
        _ledger = Enumerable.Range(0, 100).Select(number => LedgerName.Parse($"quiet-{number}"))
            .MaxBy(ledger => Enumerable.Range(0, shards).DistinctBy(shard => cluster.PlaceOf(ledger, shard)).Count());
        _pairs = [.. Enumerable.Range(0, shards).Select(shard => (AccountOn(shard, "bank"), AccountOn(shard, "ada")))];

        AccountId AccountOn(int shard, string name) => Enumerable.Range(0, int.MaxValue).Select(n => AccountId.Parse($"{name}{n}"))
            .First(account => Placement.ShardOf(account, shards) == shard);
    }

    public async Task StartAsync()
    {
        OpenAccount[] accounts =
        [
            .. _pairs.SelectMany(pair => new[] { pair.From, pair.To })
                .Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited }),
        ];
        await _cluster.CallAsync(client => client.CreateLedgerAsync(_ledger, _pairs.Length));
        await _cluster.CallAsync(client => client.OpenAccountsAsync(_ledger, accounts));
    }

    /// <summary>Pays on each shard through the sound machines, and describes those that took no payment within this time.</summary>
    public async Task<IEnumerable<string>> PayAsync(TimeSpan patience)
    {
        var (waited, before) = (Stopwatch.StartNew(), _paid.ToArray());
        var shards = Enumerable.Range(0, _pairs.Length);
        await Task.WhenAll(
            shards.Select(shard => Pause.UntilAsync(async () => await TryPayAsync(shard) || waited.Elapsed > patience, default)));
        return shards.Where(shard => _paid[shard] == before[shard])
            .Select(shard => $"{_ledger}/{shard} takes no payment, although a machine has a majority.");
    }

    /// <summary>Reads each payee at a machine. It may refuse, but must not lack an acknowledged payment.</summary>
    public async Task<IEnumerable<string>> FindStaleAsync(ClusterMachine machine)
    {
        var read = await Task.WhenAll(_pairs.Select(pair => _cluster.TryAsync(
            new Uri(machine.Url), _cluster.ApiKey, client => client.ReadAccountAsync(_ledger, pair.To), ReadTime)));
        return
            from one in read.Index()
            where one.Item is not null && (int)one.Item.CreditsPosted.Value < _paid[one.Index]
            select $"{machine.Name} has read {one.Item!.CreditsPosted.Value} payments of {_ledger}/{one.Index}, "
                + $"after {_paid[one.Index]} were acknowledged.";
    }

    private async Task<bool> TryPayAsync(int shard)
    {
        var (id, (from, to)) = (TransactionId.Parse($"t{shard}-{_paid[shard]}"), _pairs[shard]);
        var payment = new SubmitTransaction(id, [new Transfer(from, to, new Amount(1))], null, Metadata.None, default);
        var isPaid = await _cluster.TryAsync<object>(async client => await client.SubmitAsync(_ledger, payment)) is not null;
        _paid[shard] += isPaid ? 1 : 0;
        return isPaid;
    }
}
