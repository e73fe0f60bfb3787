using Synod.Client;
using Synod.Client.Tests;
using Synod.Engine.Hosts;
using Synod.Gateway;
using Synod.Gateway.Tests;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>The client of an embedded ledger limits its calls in flight too.</summary>
public class EmbeddedLimitTests
{
    [Fact]
    public async Task A_call_without_a_place_waits_and_then_fails_without_reaching_the_ledger()
    {
        await using var ledgers = new WatchedLedgers();
        var clock = new ManualTimeProvider();
        var options = new SynodClientOptions { MaxCallsInFlight = 1, Clock = clock };
        var client = EmbeddedClient.Create(new OpenLedgers(ledgers), options, new GatewayOptions());
        await client.CreateLedgerAsync(Samples.Bank, shards: 1, default);
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ledgers.Gate = gate.Task;
        var running = client.SubmitAsync(Samples.Bank, Samples.Transaction("first", 1), default);
        var unsent = client.SubmitAsync(Samples.Bank, Samples.Transaction("second", 1), default);

        await clock.PassAsync(options.Retry.TotalTime * 0.9);
        await Assert.ThrowsAsync<SynodUnavailableException>(() => unsent);
        var later = client.SubmitAsync(Samples.Bank, Samples.Transaction("third", 1), default);
        gate.SetResult();

        // The ledger has no accounts.
        await Assert.ThrowsAsync<SynodProblemException>(() => running);
        await Assert.ThrowsAsync<SynodProblemException>(() => later);
        Assert.Equal(["first", "third"], ledgers.Commands.OfType<SubmitTransaction>().Select(payment => payment.Id.Value));
    }

    private sealed record OpenLedgers(ILedgerService Ledgers) : ILedgerHost
    {
        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) => new(Ledgers);
    }
}
