using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod subscription</c>: the delivery of events to the grains of an application.</summary>
internal static class SubscriptionCommands
{
    public static Command Build(CommonOptions options) =>
        new("subscription", "Show and resume the subscriptions that deliver events to an application's grains.")
        {
            BuildList(options),
            BuildResume(options),
        };

    private static Command BuildList(CommonOptions options) =>
        options.Online(new Command("list", "List the subscriptions, and the ledgers for which they have stopped or are behind."))
            .Does(options, async session =>
            {
                var subscriptions = await session.Client.ListSubscriptionsAsync(session.Cancel);
                session.Output.Result(subscriptions, CliJson.Default.IReadOnlyListSubscriptionDetails, console => console.WriteTable(
                    ["subscription", "ledger", "status", ">lag"], subscriptions.SelectMany(RowsOf)));
                foreach (var failing in subscriptions.Where(one => one.Problem is not null))
                {
                    session.Output.Note($"{failing.Name}: {failing.Problem}");
                }

                if (LostLedgersOf(subscriptions).Any())
                {
                    session.Output.Note("To go on after a recovery with data loss, run 'synod subscription resume LEDGER', or with --all.");
                }
            });

    private static Command BuildResume(CommonOptions options)
    {
        var ledger = Parsed.Argument<LedgerName?>("LEDGER", "The ledger whose subscriptions go on.", text => LedgerName.Parse(text));
        ledger.Arity = ArgumentArity.ZeroOrOne;
        var all = new Option<bool>("--all") { Description = "Resume every ledger whose status is history-lost." };
        var command = new Command(
            "resume", "After a recovery with data loss, take a ledger's subscriptions back to the last common event.") { ledger, all };
        return options.Online(command).Does(options, async session =>
        {
            IReadOnlyList<ResumedSubscriptions> results = (session.Get(ledger), session.Get(all)) switch
            {
                ({ } name, false) => [await session.Client.ResumeSubscriptionsAsync(name, session.Cancel)],
                (null, true) => await ResumeAllAsync(session),
                _ => throw CliException.Usage("Name one ledger, or give --all."),
            };
            session.Output.Result(results, CliJson.Default.IReadOnlyListResumedSubscriptions, console => console.WriteTable(
                ["ledger", "resumed"],
                results.SelectMany(result => result.Resumed, (result, name) => new[] { result.Ledger.Value, name })));
            if (results.All(result => result.Resumed.Count == 0))
            {
                session.Output.Note("No position was lost, so nothing has changed. See 'synod subscription list'.");
            }
        });
    }

    // A list has only some of many such ledgers.
    private static async Task<List<ResumedSubscriptions>> ResumeAllAsync(CommandSession session)
    {
        var results = new List<ResumedSubscriptions>();
        while (await FindRemainingAsync() is [_, ..] ledgers)
        {
            foreach (var ledger in ledgers)
            {
                results.Add(await session.Client.ResumeSubscriptionsAsync(ledger, session.Cancel));
            }
        }

        return results;

        async Task<LedgerName[]> FindRemainingAsync() =>
            [.. LostLedgersOf(await session.Client.ListSubscriptionsAsync(session.Cancel)).Except(results.Select(one => one.Ledger))];
    }

    private static IEnumerable<LedgerName> LostLedgersOf(IEnumerable<SubscriptionDetails> subscriptions) => subscriptions
        .SelectMany(one => one.Ledgers).Where(one => one.Status == SubscriptionDetails.HistoryLost).Select(one => one.Ledger);

    private static IEnumerable<string[]> RowsOf(SubscriptionDetails subscription)
    {
        yield return [subscription.Name, "", subscription.Status, Show(subscription.LagSeconds)];
        foreach (var ledger in subscription.Ledgers)
        {
            yield return ["", ledger.Ledger.Value, ledger.Status, Show(ledger.LagSeconds)];
        }

        if (subscription.LedgersBehind - subscription.Ledgers.Count is > 0 and var more)
        {
            yield return ["", $"and {Texts.Number(more)} more", "", ""];
        }
    }

    private static string Show(long seconds) => TimeSpan.FromSeconds(seconds).ToString("c");
}
