using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Embedded.Tests;

[Trait("Tier", "Long")]
public sealed class WitnessTests
{
    [Fact]
    public async Task An_application_gets_witnessed_proofs_and_those_that_wait_hold_up_no_write()
    {
        using var scratch = new Scratch();
        var (bank, cash) = (LedgerName.Parse("bank"), AccountId.Parse("cash"));
        await using var witness = await TestWitness.StartAsync();
        await using var app = await TestApplication.StartAsync(services => services.AddSynodLedger(new SynodLedgerOptions
        {
            Data = scratch.Data,
            Witnesses = TestWitness.WriteEmptyPolicy(scratch["policy"]),
            Client = new() { Witnessed = true },
            Gateway = new() { MaxConcurrentRequests = 1 },
        }));
        await app.Ledger.CreateLedgerAsync(bank);
        await OpenAsync("cash");
        Assert.Equal(400, (await Assert.ThrowsAsync<SynodProblemException>(() => app.Ledger.ReadBalanceProofAsync(bank, cash))).Status);

        var policy = witness.WritePolicy(scratch["policy"], await app.Ledger.ReadLogKeysAsync(bank));
        await Eventually.ReadAsync(() => ReceiptAsync("cash"), answer => answer.IsSuccessStatusCode);
        var keys = await app.Ledger.ReadKeysAsync(bank);
        ReceiptVerifier.VerifyBundle(await app.Ledger.ReadBalanceProofAsync(bank, cash), keys, policy);

        await witness.DisposeAsync();
        await OpenAsync("late");
        var waiting = ReceiptAsync("late");
        await Eventually.ReadAsync(
            () => app.Http.GetStringAsync("/health/ready"), ready => ready.Contains("w does not answer", StringComparison.Ordinal));
        await OpenAsync("later");
        Assert.False(waiting.IsCompleted);

        using var refused = await waiting;
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Contains("not-witnessed", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        Task<HttpResponseMessage> ReceiptAsync(string id) => app.Http.GetAsync($"/v1/ledgers/bank/accounts/{id}/receipt?witnessed=true");

        async Task OpenAsync(string id) =>
            (await app.Http.PostAsJsonAsync("/v1/ledgers/bank/accounts", new { id, asset = "USD/2" })).EnsureSuccessStatusCode();
    }
}
