using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod transaction list</c>: search transactions.</summary>
internal static class TransactionListCommand
{
    public static Command Build(CommonOptions options)
    {
        var ids = MetadataOption.CreateKeys("--id", "Only the transactions with these ids.");
        ids.HelpName = "ID";
        var search = Parsed.Option("--search", "TEXT", "Only transactions whose id, reference or metadata has this text.", text => text);
        var reference = Parsed.Option("--reference", "TEXT", "Only transactions with this reference.", Reference.Parse);
        var original = Parsed.Option(
            "--original-reference", "TEXT", "Only captures and refunds whose original transaction has this reference.", Reference.Parse);
        var partOf = Parsed.Option<TransactionId?>("--part-of", "ID", "Only captures of this transaction.", id => TransactionId.Parse(id));
        var metadata = MetadataOption.Create("Only transactions whose metadata has these pairs.");
        var without = MetadataOption.CreateKeys("--without", "Only transactions whose metadata lacks these keys.");
        var account = Parsed.Option<AccountId?>("--account", "ID", "Only transactions of this account.", text => AccountId.Parse(text));
        var author = Parsed.Option(
            "--author", "NAME|ID", "Only transactions of this author: a key's name, a user's id or an author id.", text => text);
        var status = StatusOption();
        var reversed = new Option<bool>("--reversed") { Description = "Only transactions with reversals; if false, only those without." };
        var asset = Parsed.Option<Asset?>(
            "--asset", "CODE/SCALE", "Only transactions that move this asset.", text => TypedAsset.Parse(text));
        var least = AmountOption("--min-amount", "Only transactions that move at least this amount, such as 25.00 with --asset.");
        var most = AmountOption("--max-amount", "Only transactions that move at most this amount.");
        var sum = AmountOption("--sum", "With --asset: only transactions with this total, over all their transfers.");
        var posted = new Option<bool>("--posted-amounts") { Description = "If false, match the amounts reserved, and not those posted." };
        var dates = new PeriodOptions();
        var order = OrderOption();
        var lines = new ListOptions("transactions");
        var command = new Command("list", "List transactions, newest first.")
        {
            options.Ledger, ids, search, reference, original, partOf, metadata, without, account, author, status, reversed, asset, least,
            most, sum, posted, dates.Period, dates.From, dates.Before, order, lines.Limit, lines.Csv.Flag, lines.Csv.Output, lines.Csv.Bom,
            options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var counts = session.Get(asset);
            var (begin, end) = await dates.EndsAsync(session);
            var hasDates = (begin ?? end) is not null;
            if (session.Get(order) == StatementOrder.NewestFirst && hasDates)
            {
                throw CliException.Usage("Date filters sort by effective date, so they cannot be combined with --order desc.");
            }

            var query = new TransactionQuery
            {
                Ids = session.Has(ids) ? [.. session.Get(ids).Select(IdOf)] : null,
                Search = session.Get(search),
                Reference = session.Get(reference),
                OriginalReference = session.Get(original),
                PartOf = session.Get(partOf),
                Metadata = session.MetadataOf(metadata),
                Without = session.Get(without) ?? [],
                Account = session.Get(account),
                Author = session.Get(author),
                Status = session.Get(status),
                Reversed = session.Has(reversed) ? session.Get(reversed) : null,
                Asset = counts,
                MinAmount = MinorOf(session, session.Get(least), counts),
                MaxAmount = MinorOf(session, session.Get(most), counts),
                Sum = MinorOf(session, session.Get(sum), counts),
                PostedAmounts = session.Has(posted) ? session.Get(posted) : null,
                EffectiveFrom = begin,
                EffectiveBefore = end,
                IsByDate = hasDates || session.Get(order) == StatementOrder.NewestDateFirst,
            };
            await lines.PrintAsync(
                session,
                size => session.Client.ListTransactionsAsync(session.Ledger, query, size, session.Cancel),
                async (count, list) => await ShowAsync(session, await ListOptions.TakeAsync(session, list, count), query.IsByDate));
        });
    }

    private static async Task ShowAsync(CommandSession session, TransactionDetails[] transactions, bool isByDate)
    {
        var transfers = transactions.SelectMany(PostedOrReserved, (transaction, transfer) => (transaction, transfer)).ToArray();
        var assets = transactions.SelectMany(t => t.Assets!).ToArray();
        var calendar = await session.ShownCalendarAsync();
        string[] due = transactions.Any(t => t.PostAt is not null) ? ["posts at"] : [];
        session.Output.Result(transactions, SynodJson.Default.IReadOnlyListTransactionDetails, console => console.WriteTable(
            ["time", "transaction", "status", "debit", "credit", ">amount", "reference", .. due],
            transfers.Select(string[] (t, i) =>
            [
                calendar.ShowInList((isByDate ? t.transaction.EffectiveAt : null) ?? t.transaction.Timestamp), t.transaction.Id.Value,
                TransactionCommands.StatusOf(t.transaction), t.transfer.Debit.Value, t.transfer.Credit.Value,
                Texts.Money(t.transfer.Amount, assets[i]),
                Texts.ReferenceOf(t.transaction.Reference, t.transaction.OriginalReference),
                .. due.Select(_ => t.transaction.PostAt is { } date ? calendar.ShowInList(date) : ""),
            ])));
    }

    private static IReadOnlyList<Transfer> PostedOrReserved(TransactionDetails transaction) =>
        transaction.Resolution?.Transfers is { Count: > 0 } posted ? posted : transaction.Transfers;

    private static Option<TransactionStatus?> StatusOption() => Parsed.OneOf<TransactionStatus?>(
        "--status", "Only transactions with this status.",
        [
            ("posted", TransactionStatus.Posted), ("pending", TransactionStatus.Pending), ("voided", TransactionStatus.Voided),
            ("expired", TransactionStatus.Expired),
        ]);

    private static Option<StatementOrder?> OrderOption() => Parsed.OneOf<StatementOrder?>(
        "--order", "Sort newest first, by recording time or by effective date. Date filters imply effective.",
        [("desc", StatementOrder.NewestFirst), ("effective", StatementOrder.NewestDateFirst)]);

    private static TransactionId IdOf(string text) =>
        TransactionId.TryParse(text, out var id) ? id : throw CliException.Usage($"'{text}' is not a valid transaction id.");

    private static Option<TypedAmount?> AmountOption(string name, string description) =>
        Parsed.Option<TypedAmount?>(name, "AMOUNT", description, TypedAmount.Parse);

    private static Amount? MinorOf(CommandSession session, TypedAmount? typed, Asset? asset) =>
        typed is null ? null
        : asset is { } counts ? typed.Of(counts, session.InMinorUnits)
        : typed.OfAnyAsset(session.InMinorUnits)
            ?? throw CliException.Usage($"'{typed}' needs --asset, such as --asset EUR/2. For all assets, use --minor-units.");
}
