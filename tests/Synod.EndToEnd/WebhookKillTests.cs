using Synod.Client;
using Synod.Ledger;

namespace Synod.EndToEnd;

[Trait("Tier", "Thorough")]
public class WebhookKillTests
{
    private const int Lives = 3;
    private const int PerLife = 100;
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Each_event_reaches_its_webhook_though_both_sides_are_killed()
    {
        using var scratch = new Scratch();
        await using var receiver = await WebhookReceiver.StartAsync();
        var url = "http://127.0.0.1:" + Ports.Free();
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var client = Patient.Client(http);
        var missing = new HashSet<string>();
        for (var life = 0; life <= Lives; life++)
        {
            await using var server = await ServerProcess.StartAsync(scratch.Data, "--urls", url, "--private-webhooks");
            if (life == 0)
            {
                await OpenAsync(client, receiver.Url);
            }
            else
            {
                await receiver.ListenAgainAsync();
            }

            if (life < Lives)
            {
                var paid = Enumerable.Range(life * PerLife, PerLife).Select(n => $"t-{n}").ToArray();
                missing.UnionWith(paid);
                await client.SubmitManyAsync(Bank, [.. paid.Select(Pay)]);

                // The first events of this life are on their way.
                missing.Remove(await SubjectAsync(receiver));
                await receiver.StopAsync();
                await server.KillAsync();
                continue;
            }

            while (missing.Count > 0)
            {
                missing.Remove(await SubjectAsync(receiver));
            }
        }
    }

    private static async Task OpenAsync(SynodClient client, string receiver)
    {
        await client.CreateLedgerAsync(Bank);
        foreach (var id in new[] { "a", "b" })
        {
            await client.OpenAccountAsync(
                Bank, new OpenAccount(AccountId.Parse(id), Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited });
        }

        await client.CreateWebhookAsync(Bank, new NewWebhook("orders", receiver));
    }

    private static SubmitTransaction Pay(string id) =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1)));

    private static async Task<string> SubjectAsync(WebhookReceiver receiver) =>
        (await receiver.NextAsync()).Json.GetProperty("subject").GetString()!;
}
