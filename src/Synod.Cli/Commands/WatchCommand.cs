using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod watch</c>: streams the events of a ledger.</summary>
internal static class WatchCommand
{
    public static Command Build(CommonOptions options)
    {
        var prefix = PrefixArgument.Create();
        var kinds = EventKindOption.Create();
        var balances = new BalanceOptions();
        var after = Parsed.Option(
            "--after", "CURSOR|start|now",
            "Resume after this event cursor, as printed by --json, or start at the first event. Default: now.",
            text => text, () => SynodClient.Now);
        var command = new Command("watch", "Stream a ledger's events until Ctrl-C. With --json, print one event per line.")
        {
            prefix, options.Ledger, kinds, after, balances.Balances, balances.Crosses, options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var calendar = await session.ShownCalendarAsync();
            var query = new EventQuery
            {
                Prefix = session.Get(prefix),
                Types = EventKindOption.TypesOf(session.Get(kinds)) ?? [],
                Balances = session.Get(balances.Balances),
                Crosses = await balances.ThresholdAsync(session, session.Get(prefix)),
            };
            var cursor = session.Get(after) is var given && given == SynodClient.Start ? null : given;
            var progress = session.Host.IsInteractive && cursor != SynodClient.Now
                ? new WatchProgress(session.Ledger, cursor, session.Host.Clock, session.Output.Note, FindEndAsync)
                : null;
            session.ReportOutages();
            await foreach (var page in session.Client.WatchPagesAsync(session.Ledger, cursor, query, session.Cancel))
            {
                foreach (var happened in page.Events)
                {
                    session.Host.Out.WriteLine(session.Output.IsJson
                        ? CommandOutput.ToJson(happened, SynodJson.Default.LedgerEvent)
                        : Describe(happened, calendar) + string.Concat(happened.Data.Balances?.Select(Describe) ?? []));
                    await session.Host.Out.FlushAsync(session.Cancel);
                }

                if (progress is not null)
                {
                    await progress.ReportAsync(page.Next);
                }
            }

            async Task<string> FindEndAsync() =>
                (await session.Client.ReadEventPageAsync(session.Ledger, SynodClient.Now, query, waits: false, session.Cancel)).Next;
        });
    }

    private static string Describe(LedgerEvent happened, LedgerCalendar calendar)
    {
        var what = $"{calendar.Show(happened.Time)}  {EventKindOption.WordOf(happened.Type),-15}  {happened.Subject}";
        if (happened.Data.DebitLimit is { } limit)
        {
            return $"{what}  {LimitTexts.DescribeWarning(limit, calendar)}";
        }

        if (happened.Data.Transaction is not { } transaction)
        {
            return $"{what}  {happened.Data.Account?.Asset}";
        }

        if (happened.Type == EventType.MetadataChanged)
        {
            return $"{what}  {Texts.Pairs(transaction.Metadata)}".TrimEnd();
        }

        var transfers = transaction.Sides?.Select(Describe)
            ?? transaction.Transfers.Select((one, i) => Texts.Of(one, transaction.Assets?[i]));
        var reference = Texts.ReferenceOf(transaction.Reference, transaction.OriginalReference);
        var replaced = transaction.ReplacedBy is { } successor ? " " + Texts.ReplacedBy(successor, transaction.DroppedAccounts) : "";
        return $"{what}{replaced}  {string.Join("; ", transfers)}  {reference}".TrimEnd();
    }

    private static string Describe(EventBalance one) => $"{Environment.NewLine}  {one.Account}  {one.Asset.ToMajor(one.Before)} -> "
        + $"{Texts.Money(one.Balance, one.Asset)}, available {one.Asset.ToMajor(one.Available)}";

    private static string Describe(TransferSide side) => (side.Side == NormalSide.Debit ? "debit " : "credit ")
        + $"{side.Account} {(side.Asset is { } asset ? Texts.Money(side.Amount, asset) : side.Amount)}";
}
