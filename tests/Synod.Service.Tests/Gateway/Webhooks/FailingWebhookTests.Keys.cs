using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Simulation;
using Synod.Storage.Memory;

namespace Synod.Gateway.Tests;

/// <content>A service whose signing key is not the one that encrypted the URL.</content>
public sealed partial class FailingWebhookTests
{
    [SimulatedFact]
    public async Task Under_another_signing_key_a_webhook_fails_until_it_gets_its_URL_again_and_loses_no_event()
    {
        using var other = new TestSigner();
        _shared = new SharedLedgers(_ledgers, other) { Time = _time };
        await PayAsync("t-1");

        _ = Send(await FindAsync());
        var failing = await UntilAsync(state => state.Progress.FailingSince is not null);
        var repeat = await Webhooks.CreateAsync(Bank, failing.Webhook with { Url = "https://shop.example" }, default);

        Assert.Equal("", failing.Webhook.Url);
        Assert.Contains("synod webhook change --url", failing.Progress.Problem, StringComparison.Ordinal);
        Assert.Contains("lacks the signing key", repeat.Refusal, StringComparison.Ordinal);
        Assert.Empty(_address.Attempts);
        await Webhooks.ChangeUrlAsync(Bank, "orders", "https://new.example", default);
        await _address.UntilTakenAsync("t-1");
        Assert.Equal("new.example", _address.Attempts.Single().Host);
    }

    [SimulatedFact]
    public async Task A_new_secret_under_another_signing_key_keeps_the_encrypted_URL()
    {
        using var other = new TestSigner();

        await new SharedLedgers(_ledgers, other) { Time = _time }.Webhooks.ChangeSecretAsync(Bank, "orders", default);

        var state = await FindAsync();
        Assert.Equal(("https://shop.example", 2), (state.Webhook.Url, state.SecretTimes.Count));
    }

    [SimulatedFact]
    public async Task An_encrypted_URL_is_unreadable_under_the_name_of_another_webhook()
    {
        var definition = (await Shard.RunAsync(ListSettings.Instance, default)).Single(setting => setting.Name == "webhooks/orders");

        await Shard.SubmitAsync([new ChangeSetting("webhooks/copy", definition.Value, null)], default, default);

        Assert.Equal("", (await Webhooks.FindAsync(Bank, "copy", default))!.Webhook.Url);
    }
}
