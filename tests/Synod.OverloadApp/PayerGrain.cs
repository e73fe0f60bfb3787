using System.Text.Json;
using Orleans.Concurrency;
using Synod.Client;
using Synod.Ledger;

namespace Synod.OverloadApp;

/// <summary>Pays from inside the silo that calls it.</summary>
internal interface IPayerGrain : IGrainWithIntegerKey
{
    /// <summary>Takes an <see cref="Offer"/> and returns its result, both as JSON: the benchmark shares them, and has no Orleans.</summary>
    [ResponseTimeout("01:00:00")]
    Task<string> RunAsync(string offer);
}

[StatelessWorker]
internal sealed class PayerGrain(ISynodClient client) : Grain, IPayerGrain
{
    public async Task<string> RunAsync(string offer)
    {
        var ledger = LedgerName.Parse(Offer.Ledger);
        var run = new OfferRun(JsonSerializer.Deserialize<Offer>(offer)!, payment => client.SubmitAsync(ledger, payment));
        return JsonSerializer.Serialize(await run.RunAsync());
    }
}
