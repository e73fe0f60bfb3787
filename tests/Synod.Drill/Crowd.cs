using Synod.Client;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>
/// Bursts of single payments across four shards, which a machine gathers. Each payer gets one cent and spends it twice at once, so exactly
/// one of the two payments must pass. One of them is also sent twice.
/// </summary>
internal sealed class Crowd(FaultyCluster cluster) : IDisposable
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(30);
    private static readonly LedgerName Market = LedgerName.Parse("market");
    private static readonly AccountId Bank = Payments.Accounts[0].Id;
    private static readonly AccountId Seller = Payments.Accounts[1].Id;
    private static readonly AccountId[] Payers = [.. Enumerable.Range(1, 12).Select(number => AccountId.Parse($"payer-{number}"))];

    private readonly PeriodicTimer _pace = new(Rest);
    private Task _paying = Task.CompletedTask;
    private Uri? _machine;
    private int _bursts;

    public async Task StartAsync()
    {
        OpenAccount[] accounts = [.. Payments.Accounts, .. Payers.Select(payer => new OpenAccount(payer, Payments.Accounts[0].Asset))];
        await cluster.CallAsync(client => client.CreateLedgerAsync(Market, 4));
        await cluster.CallAsync(client => client.OpenAccountsAsync(Market, accounts));
        _paying = PayAsync();
    }

    /// <summary>Makes bursts follow each other at once, so that a fault begins in one, or ends that.</summary>
    public void Hurry(bool hurries) => _pace.Period = hurries ? TimeSpan.FromMilliseconds(10) : Rest;

    public Task EndAsync()
    {
        _pace.Dispose();
        return _paying;
    }

    /// <summary>How many payments the running processes have gathered.</summary>
    public async Task<int> CountGatheredAsync() =>
        (await Task.WhenAll(cluster.Sound.Select(cluster.ReadMetricsAsync)))
        .SelectMany(metrics => metrics["synod_payments_gathered_total"]).Sum(FaultyCluster.ValueOf);

    public override string ToString() => $"No cent was spent twice in {_bursts} bursts of payments.";

    public void Dispose() => _pace.Dispose();

    private async Task PayAsync()
    {
        while (await _pace.WaitForNextTickAsync())
        {
            _bursts++;
            _machine = cluster.NextSoundUrl();
            Assert.All(await Task.WhenAll(Payers.Select(payer => TryPayAsync($"{payer}-{_bursts}", Bank, payer))), Assert.NotNull);
            await Task.WhenAll(Payers.Select(SpendTwiceAsync));
            var seller = await cluster.CallAsync(client => client.ReadAccountAsync(Market, Seller));
            Assert.Equal(_bursts * Payers.Length, (int)seller.CreditsPosted.Value);
        }
    }

    private async Task SpendTwiceAsync(AccountId payer)
    {
        var paid = await Task.WhenAll("aab".Select(name => TryPayAsync($"{payer}-{_bursts}-{name}", payer, Seller)));
        Assert.Single(paid.OfType<TransactionDetails>().DistinctBy(payment => payment.Id));
    }

    // Null if the payer lacks the cent.
    private async Task<TransactionDetails?> TryPayAsync(string id, AccountId from, AccountId to)
    {
        var payment = new SubmitTransaction(TransactionId.Parse(id), [new Transfer(from, to, new Amount(1))], null, Metadata.None, default);
        try
        {
            var paid = (await cluster.TryAsync(_machine!, cluster.ApiKey, SubmitAsync) ?? await cluster.CallAsync(SubmitAsync)).Value;
            Assert.Equal((payment.Id, from, to), (paid.Id, paid.Transfers[0].Debit, paid.Transfers[0].Credit));
            return paid;
        }
        catch (SynodProblemException refused) when (refused.Problem.Code == "insufficient-funds")
        {
            return null;
        }

        Task<Written<TransactionDetails>> SubmitAsync(SynodClient client) => client.SubmitAsync(Market, payment);
    }
}
