using Synod.Client;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>Races two raises of a reservation with its post or void. Exactly one must win, and the payee must have its amount.</summary>
internal sealed class CardRaces(FaultyCluster cluster) : IDisposable
{
    private static readonly LedgerName Cards = LedgerName.Parse("cards");

    private readonly PeriodicTimer _pace = new(cluster.Plan.RacePause);
    private readonly Random _random = new(cluster.Plan.Seed);
    private Task _racing = Task.CompletedTask;
    private int _ids;
    private int _raises;
    private int _posts;
    private int _voids;

    public async Task StartAsync()
    {
        var shards = Enumerable.Range(2, 8).First(n => Payments.Accounts.DistinctBy(one => Placement.ShardOf(one.Id, n)).Count() > 1);
        await cluster.CallAsync(client => client.CreateLedgerAsync(Cards, shards));
        await cluster.CallAsync(client => client.OpenAccountsAsync(Cards, Payments.Accounts));

        // The first replacement raises the store's format, which needs all machines.
        var first = await ReserveAsync((await ReserveAsync(replaces: null))!.Id);
        _racing = RaceAsync(first!.Id);
    }

    public Task EndAsync()
    {
        _pace.Dispose();
        return _racing;
    }

    public override string ToString() => $"Races for a reservation were won by {_raises} replacements, {_posts} posts and {_voids} voids.";

    public void Dispose() => _pace.Dispose();

    private async Task RaceAsync(TransactionId? open)
    {
        while (await _pace.WaitForNextTickAsync())
        {
            var id = open ?? (await ReserveAsync(replaces: null))!.Id;
            var posts = _random.Next(2) == 0;
            var answers = await Task.WhenAll(ReserveAsync(id), ReserveAsync(id), PostOrVoidAsync(id, posts));

            var winner = Assert.Single(answers.OfType<TransactionDetails>());
            open = winner.Id == id ? null : winner.Id;
            _raises += open is null ? 0 : 1;
            _posts += open is null && posts ? 1 : 0;
            _voids += open is null && !posts ? 1 : 0;
            var payee = await cluster.CallAsync(client => client.ReadAccountAsync(Cards, winner.Transfers[0].Credit));
            Assert.Equal((_posts, open is null ? 0 : 1), ((int)payee.CreditsPosted.Value, (int)payee.CreditsPending.Value));
        }
    }

    private Task<TransactionDetails?> ReserveAsync(TransactionId? replaces)
    {
        var reservation = Payments.Of(++_ids, new PendingTerms(null)) with { Replaces = replaces };
        return TryAsync(client => client.SubmitAsync(Cards, reservation));
    }

    private async Task<TransactionDetails?> PostOrVoidAsync(TransactionId id, bool posts)
    {
        // A replacement has more steps, and would hardly ever win without these reads.
        for (var reads = _random.Next(5); reads > 0; reads--)
        {
            await cluster.CallAsync(client => client.ReadTransactionAsync(Cards, id));
        }

        return await TryAsync(client => posts ? client.PostAsync(Cards, new PostPending(id, null)) : client.VoidAsync(Cards, id));
    }

    // Null for a loser.
    private async Task<TransactionDetails?> TryAsync(Func<SynodClient, Task<Written<TransactionDetails>>> write)
    {
        try
        {
            return (await cluster.CallAsync(write)).Value;
        }
        catch (SynodProblemException lost) when (lost.Problem.Code is "already-replaced" or "already-posted" or "already-voided")
        {
            return null;
        }
    }
}
