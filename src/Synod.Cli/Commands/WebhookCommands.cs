using System.CommandLine;
using System.Globalization;
using Synod.Client;
using Synod.Runtime;

namespace Synod.Cli;

/// <summary><c>synod webhook</c>: addresses to which events are posted.</summary>
internal static class WebhookCommands
{
    public static Command Build(CommonOptions options) => new("webhook", "Manage webhooks, which deliver a ledger's events to a URL.")
    {
        BuildCreate(options),
        BuildList(options),
        BuildChange(options),
        BuildDelete(options),
        BuildReplay(options),
        BuildFailed(options),
        BuildRetry(options),
        BuildForget(options),
    };

    private static Command BuildCreate(CommonOptions options)
    {
        var name = Name();
        var url = Parsed.Required("--url", "URL", "The HTTPS URL that receives the events.", text => text);
        var prefix = Parsed.Option(
            "--prefix", "PREFIX", "Only events about accounts whose ids begin with this prefix.", text => text, () => "");
        var kinds = EventKindOption.Create();
        var balances = new BalanceOptions();
        var receipts = new Option<bool>("--receipts") { Description = "Include transaction receipts in events." };
        var command = new Command("create", "Create a webhook for future events. Its secret is shown only once.")
        {
            name, options.Ledger, url, prefix, kinds, receipts, balances.Balances, balances.Crosses, options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var webhook = new NewWebhook(session.Get(name), session.Get(url))
            {
                Prefix = session.Get(prefix),
                Types = EventKindOption.TypesOf(session.Get(kinds)) ?? [],
                Receipts = session.Get(receipts),
                Balances = session.Get(balances.Balances),
                Crosses = await balances.ThresholdAsync(session, session.Get(prefix)),
            };
            var written = await session.Client.CreateWebhookAsync(session.Ledger, webhook, session.Cancel);
            Print(session, written.Value);
        });
    }

    private static Command BuildList(CommonOptions options) =>
        options.Online(new Command("list", "List the webhooks and their status.") { options.Ledger }).Does(options, async session =>
        {
            var webhooks = await session.Client.ListWebhooksAsync(session.Ledger, session.Cancel);
            var calendar = await session.ShownCalendarAsync();
            session.Output.Result(webhooks, SynodJson.Default.IReadOnlyListWebhookDetails, console => console.WriteTable(
                ["webhook", "status", "failing since", "failed events", "address", "problem"],
                webhooks.Select(w => new[]
                {
                    w.Id, w.Status, calendar.Show(w.FailingSince) ?? "", w.Failed.ToString(CultureInfo.InvariantCulture), w.Url,
                    w.Problem ?? "",
                })));
        });

    private static Command BuildChange(CommonOptions options)
    {
        var name = Name();
        var url = Parsed.Option("--url", "URL", "The new HTTPS URL that receives the events.", text => text);
        var secret = new Option<bool>("--new-secret")
        {
            Description = "Rotate the secret, and show the new one once. The old one also signs for one more day.",
        };
        var command = new Command("change", "Change a webhook's URL or secret. Queued events are kept.")
        {
            name, options.Ledger, url, secret,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(url) is null && !result.GetValue(secret))
            {
                result.AddError("Give --url, --new-secret, or both.");
            }
        });
        return options.Online(command).Does(options, async session =>
        {
            // The secret comes last, so that no failure can keep it from being shown.
            var client = session.Client;
            var id = session.Get(name);
            var moved = session.Get(url) is { } to ? await client.ChangeWebhookUrlAsync(session.Ledger, id, to, session.Cancel) : null;
            Print(session, session.Get(secret) ? await client.ChangeWebhookSecretAsync(session.Ledger, id, session.Cancel) : moved!);
        });
    }

    private static Command BuildDelete(CommonOptions options)
    {
        var name = Name();
        return options.Online(new Command("delete", "Delete a webhook.") { name, options.Ledger }).Does(options, async session =>
        {
            Print(session, await session.Client.DeleteWebhookAsync(session.Ledger, session.Get(name), session.Cancel));
        });
    }

    private static Command BuildReplay(CommonOptions options)
    {
        var name = Name();
        var after = Parsed.Option(
            "--after", "CURSOR|start", "Resend the events after this one, or all. Default: continue where delivery stopped.",
            text => text);
        var command = new Command("replay", "Resume a webhook that stopped after repeated failures, or resend events.")
        {
            name, options.Ledger, after,
        };
        return options.Online(command).Does(options, async session =>
        {
            Print(session, await session.Client.ReplayWebhookAsync(session.Ledger, session.Get(name), session.Get(after), session.Cancel));
        });
    }

    private static Command BuildFailed(CommonOptions options)
    {
        var name = Name();
        var command = new Command(
            "failed", "List the events that a webhook's receiver rejected while accepting others.") { name, options.Ledger };
        return options.Online(command).Does(options, async session =>
        {
            await PrintAsync(session, await session.Client.ListFailedEventsAsync(session.Ledger, session.Get(name), session.Cancel));
        });
    }

    private static Command BuildRetry(CommonOptions options)
    {
        var name = Name();
        var id = Event(ArgumentArity.ZeroOrOne);
        var command = new Command("retry", "Retry one failed event, or all of them.") { name, id, options.Ledger };
        return options.Online(command).Does(options, async session =>
        {
            await PrintAsync(
                session,
                await session.Client.RetryFailedEventsAsync(session.Ledger, session.Get(name), session.Get(id), session.Cancel));
        });
    }

    private static Command BuildForget(CommonOptions options)
    {
        var name = Name();
        var id = Event(ArgumentArity.ExactlyOne);
        var command = new Command("forget", "Discard a failed event, so that it is no longer retried.") { name, id, options.Ledger };
        return options.Online(command).Does(options, async session =>
        {
            await PrintAsync(
                session,
                [await session.Client.ForgetFailedEventAsync(session.Ledger, session.Get(name), session.Get(id)!, session.Cancel)]);
        });
    }

    private static Argument<string?> Event(ArgumentArity arity)
    {
        var id = new Argument<string?>("EVENT") { Description = "The event's id, such as 0.12.", Arity = arity };
        id.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !IsId(token.Value))
            {
                result.AddError($"'{token.Value}' is not an event id, such as 0.12.");
            }
        });
        return id;

        static bool IsId(string text) =>
            text.Split('.') is [var shard, var index, .. { Length: <= 1 }] && IsNumber(shard) && IsNumber(index);

        static bool IsNumber(string text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }

    private static Argument<string> Name() => Parsed.Argument(
        "NAME",
        "The webhook name: 1 to 63 characters of a-z, 0-9 and -.",
        text => Webhook.IsName(text) ? text : throw new FormatException(Webhook.NameRule));

    private static async Task PrintAsync(CommandSession session, IReadOnlyList<Client.FailedEvent> events)
    {
        var calendar = await session.ShownCalendarAsync();
        session.Output.Result(events, SynodJson.Default.IReadOnlyListFailedEvent, console => console.WriteTable(
            ["event", "kind", "subject", "status", "failing since", "problem"],
            events.Select(e => new[]
            {
                e.Id, EventKindOption.WordOf(e.Type), e.Subject, e.Status, calendar.Show(e.FailingSince) ?? "", e.Problem,
            })));
    }

    private static void Print(CommandSession session, WebhookDetails webhook) =>
        session.Output.Result(webhook, SynodJson.Default.WebhookDetails, console => console.WriteFields(
            ("webhook", webhook.Id),
            ("address", webhook.Url),
            ("crosses", webhook.Crosses?.ToString(CultureInfo.InvariantCulture)),
            ("status", webhook.Status),
            ("problem", webhook.Problem),
            ("failed events", webhook.Failed == 0 ? null : webhook.Failed.ToString(CultureInfo.InvariantCulture)),
            ("secret", webhook.Secret)));
}
