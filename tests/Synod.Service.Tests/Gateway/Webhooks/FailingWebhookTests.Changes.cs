using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ledgers;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Simulation;

namespace Synod.Gateway.Tests;

/// <content>Changes of address and secret while events wait.</content>
public sealed partial class FailingWebhookTests
{
    private const string Orders = "/v1/ledgers/bank/webhooks/orders";
    private const string NewAddress = """{"url":"https://new.example"}""";

    [Fact]
    public async Task A_new_address_resumes_a_dead_webhook_with_the_events_that_wait_and_the_same_secret()
    {
        _address.Refusal = (410, null);
        _address.Takes = _ => _address.Attempts.Count != 1;
        await PayAsync("t-1", "t-2");
        _ = Send(await FindAsync());
        var dead = await UntilAsync(state => state.Progress.IsDead);

        var changed = await (await _host.PatchAsync(Orders, NewAddress)).JsonAsync();
        await _address.UntilTakenAsync("t-2");
        await _host.PatchAsync(Orders, NewAddress);

        var moved = await FindAsync();
        Assert.Equal("https://new.example active", $"{changed.GetProperty("url")} {changed.GetProperty("status")}");
        Assert.Equal(
            ["t-1 shop.example", "t-2 shop.example", "t-2 new.example"], _address.Attempts.Select(one => $"{one.Subject} {one.Host}"));
        Assert.Equal((1, false), (moved.Moves, moved.Progress.IsDead));
        Assert.Equal(Webhooks.SecretsOf(Bank, dead), Webhooks.SecretsOf(Bank, moved));
    }

    [Fact]
    public async Task A_late_410_of_the_old_address_does_not_end_the_new_one()
    {
        _address.Refusal = (410, null);

        // The new address may be asked before the old one has answered.
        var asked = 0;
        _address.WhenAsked = async _ =>
            Interlocked.Increment(ref asked) > 1 || !(await _host.PatchAsync(Orders, NewAddress)).IsSuccessStatusCode;
        await PayAsync("t-1");

        _ = Send(await FindAsync());
        await _address.UntilTakenAsync("t-1");

        Assert.Equal("new.example", _address.Attempts.Single(one => one.IsTaken).Host);
        Assert.False((await FindAsync()).Progress.IsDead);
    }

    [Fact]
    public async Task A_replaced_secret_signs_for_a_day_also_after_a_second_change()
    {
        var first = Webhooks.SecretsOf(Bank, await FindAsync())[0];
        await PayAsync("t-1");
        var (second, third) = (await ChangeSecretAsync(), await ChangeSecretAsync());
        var state = await FindAsync();

        _ = Send(state);
        await _address.UntilTakenAsync("t-1");

        var sent = _address.Attempts.Single();
        var signed = Encoding.UTF8.GetBytes($"bank_0_{state.Progress.Next[0] + 1}.{sent.Time.ToUnixTimeSeconds()}.{sent.Body}");
        Assert.Equal(
            new[] { third, second, first }.Select(secret => "v1," + Convert.ToBase64String(HMACSHA256.HashData(secret, signed))),
            sent.Signatures);
        Assert.Distinct(sent.Signatures);
        Assert.Equal([third, second], Webhooks.SecretsAt(Bank, state, state.SecretTimes[1].ToDateTimeOffset().AddDays(1)));
        Assert.Equal([third], Webhooks.SecretsAt(Bank, state, state.SecretTimes[0].ToDateTimeOffset().AddDays(1)));
        Assert.DoesNotContain("whsec_", await _host.Client.GetStringAsync(Orders), StringComparison.Ordinal);
    }

    [SimulatedFact]
    public async Task Changes_during_the_wait_for_an_event_apply_to_that_event()
    {
        var sending = Send(await FindAsync());
        await Simulated.RunUntilIdleAsync();
        await Webhooks.ChangeUrlAsync(Bank, "orders", "https://new.example", default);
        await Webhooks.ChangeSecretAsync(Bank, "orders", default);
        await PayAsync("t-1");
        await _address.UntilTakenAsync("t-1");

        await Simulated.RunUntilIdleAsync();
        await Webhooks.DeleteAsync(Bank, "orders", default);
        await PayAsync("t-2");
        await sending;

        Assert.Equal([("t-1", "new.example", 2)], _address.Attempts.Select(one => (one.Subject, one.Host, one.Signatures.Length)));
    }

    [SimulatedFact]
    public async Task A_webhook_of_an_older_version_keeps_its_secret_and_its_status()
    {
        const string old = """{"url":"https://old.example","prefix":"","kinds":null,"receipts":false,"from":[0]}""";
        var created = await EntriesAsync();
        var progress = $$"""{"created":{{created}},"next":[2],"failingSince":"2026-01-01T00:00:00Z","problem":"No.","isDead":true}""";
        await Shard.SubmitAsync(
            [new ChangeSetting("webhooks/old", old, null), new ChangeSetting("webhooks/old/progress", progress, null)], default, default);

        var state = (await Webhooks.FindAsync(Bank, "old", default))!;

        Assert.Equal([_store.Signer.SecretFor($"webhook bank old {created}")], Webhooks.SecretsAt(Bank, state, _time.GetUtcNow()));
        Assert.True(state.Progress.IsDead);
    }

    [Fact]
    public async Task Changes_that_are_malformed_too_many_or_of_no_webhook_are_refused()
    {
        for (var i = 0; i < 20; i++)
        {
            await ChangeSecretAsync();
        }

        await (await _host.PostAsync(Orders + "/secret")).ProblemAsync(409, "webhook-conflict");
        await (await _host.PostAsync(Orders + "x/secret")).ProblemAsync(404, "webhook-not-found");
        await (await _host.PatchAsync(Orders + "x", NewAddress)).ProblemAsync(404, "webhook-not-found");
        Assert.Equal(["$.url"], await (await _host.PatchAsync(Orders, "{}")).MalformedAsync());
        Assert.Equal(["$.url"], await (await _host.PatchAsync(Orders, """{"url":"http://new.example"}""")).MalformedAsync());
        Assert.Equal(["$.prefix"], await (await _host.PatchAsync(Orders, """{"url":"https://a.example","prefix":"a"}""")).MalformedAsync());
    }

    private async Task<byte[]> ChangeSecretAsync()
    {
        var answer = await _host.PostAsync(Orders + "/secret");
        Assert.True(answer.Headers.CacheControl?.NoStore);
        return Convert.FromBase64String((await answer.JsonAsync()).GetProperty("secret").GetString()!["whsec_".Length..]);
    }
}
