using Synod.Client;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Benchmarks.Features.FeatureBooks;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of single transactions, and of searches for them.</summary>
internal static class TransactionFeatures
{
    public static Feature[] Reads { get; } =
    [
        Read("transaction: read", t => t.Payment),
        Read("transaction: read, with many refunds", _ => Refunded) with { Cli = null },
        new("transaction: read its author", "GetAuthor")
        {
            Http = t => t.Get($"transactions/{t.Payment}/author"),
            Client = t => t.Client.ReadAuthorAsync(t.Ledger, t.Payment),
            Grain = t => t.Grain.FindAuthorAsync(t.Payment, default),
            Cli = t => $"transaction author {t.Payment}",
        },
        new("transaction: read its metadata's versions", "GetTransactionMetadata")
        {
            Http = t => t.Get($"transactions/{t.Payment}/metadata"),
            Client = t => t.Client.ReadMetadataHistoryAsync(t.Ledger, t.Payment),
            Grain = t => t.Grain.ReadMetadataVersionsAsync(t.Payment, default),
            Cli = t => $"transaction metadata {t.Payment}",
        },
        Search("search: newest transactions", _ => "order=desc", _ => new(), _ => new()) with
        {
            Cli = _ => $"transaction list --limit {Page}",
        },
        Search(
            "search: by reference", t => $"reference={ReferenceOf(t)}",
            t => new() { Reference = ReferenceOf(t) }, t => new() { Reference = ReferenceOf(t) }),
        Search(
            "search: by a metadata pair", t => $"metadata.order={t.Payment}",
            t => new() { Metadata = OrderOf(t) }, t => new() { Metadata = OrderOf(t) }),
        Search(
            "search: by two metadata pairs", t => $"metadata.channel=web&metadata.order={t.Payment}",
            t => new() { Metadata = BothPairsOf(t) }, t => new() { Metadata = BothPairsOf(t) }) with
        {
            Cli = t => $"transaction list --metadata channel=web order={t.Payment}",
        },
        Search(
            "search: by a busy account and a metadata pair", t => $"account={Shop}&metadata.order={t.Payment}",
            t => new() { Account = Shop, Metadata = OrderOf(t) }, t => new() { Account = Shop, Metadata = OrderOf(t) }),
        Search("search: by account", _ => $"account={Shop}", _ => new() { Account = Shop }, _ => new() { Account = Shop }),
        Search(
            "search: open reservations", _ => "status=pending",
            _ => new() { Status = Client.TransactionStatus.Pending }, _ => new() { Status = Runtime.TransactionStatus.Pending }),
        Search(
            "search: open reservations of a busy account", _ => $"status=pending&account={Shop}",
            _ => new() { Status = Client.TransactionStatus.Pending, Account = Shop },
            _ => new() { Status = Runtime.TransactionStatus.Pending, Account = Shop }),
        Search(
            "search: by date", _ => $"order=effective&effectiveBefore={MidYear}",
            _ => new() { IsByDate = true, EffectiveBefore = MidYear }, _ => new() { Dates = new DateRange(null, MidYear) }),
        Search(
            "search: by text, which scans", t => $"search={ReferenceOf(t)}",
            t => new() { Search = $"{ReferenceOf(t)}" }, t => new() { Search = $"{ReferenceOf(t)}" }),
        Search(
            "search: by amount, which scans", _ => "minAmount=1000000",
            _ => new() { MinAmount = new Amount(1_000_000) }, _ => new() { MinAmount = new Amount(1_000_000) }),
    ];

    public static Feature[] Writes { get; } =
    [
        Submit("transaction: pay", t => t.Books.Pay(t.New)) with
        {
            Cli = t => $"transfer --id {t.New} --debit {t.Customer} --credit {Shop} --amount 12.50",
        },
        Submit("transaction: pay from many open reservations", t => t.Books.Move(t.New, Seller, t.Customer)),
        Submit("transaction: pay from many grants", t => new(t.NewId, new Transfer(Credits, Shop, new Amount(100)))),
        Submit("transaction: pay backdated", t => t.Books.Move(t.New, Cash, Saver) with { EffectiveAt = MidYear }),
        Submit("transaction: reserve", t => t.Books.Reserve(t.New, Seller)),
        Submit("transaction: schedule a grant", ScheduledGrant) with
        {
            Before = t => t.SubmitAsync(new OpenAccount(WalletOf(t), Euro)),
        },
        Submit("transaction: pay past a limit's threshold", t => new(t.NewId, new Transfer(WalletOf(t), Cash, new Amount(60)))) with
        {
            Before = OpenLimitedAsync,
        },
        Submit("transaction: refused by a limit that warns", t => new(t.NewId, new Transfer(WalletOf(t), Cash, new Amount(101)))) with
        {
            Before = OpenLimitedAsync,
            IsRefused = true,
        },
        new("transaction: post", "PostTransaction")
        {
            Before = ReserveAsync,
            Http = t => t.Post($"transactions/{t.New}/post", new { }),
            Client = t => t.Client.PostAsync(t.Ledger, t.NewId),
            Grain = t => t.Grain.SubmitAsync([new PostPending(t.NewId, null)], default),
            Cli = t => $"transaction post {t.New}",
        },
        new("transaction: capture a part", "PostTransaction")
        {
            Before = ReserveAsync,
            Http = t => t.Post($"transactions/{t.New}/post", new { id = $"{t.New}-part", amounts = (string[])["1"] }),
            Client = t => t.Client.CaptureAsync(t.Ledger, Capture(t)),
            Grain = t => t.Grain.SubmitAsync([Capture(t)], default),
        },
        new("transaction: void", "VoidTransaction")
        {
            Before = ReserveAsync,
            Http = t => t.Post($"transactions/{t.New}/void"),
            Client = t => t.Client.VoidAsync(t.Ledger, t.NewId),
            Grain = t => t.Grain.SubmitAsync([new VoidPending(t.NewId)], default),
            Cli = t => $"transaction void {t.New}",
        },
        new("transaction: settle below the estimate", "SettleTransaction")
        {
            Before = ReserveAsync,
            Http = t => t.Post($"transactions/{t.New}/settle", new { price = "1" }),
            Client = t => t.Client.SettleAsync(t.Ledger, new SettlePending(t.NewId, new Amount(1))),
            Grain = t => t.Grain.SettleAsync(new SettlePending(t.NewId, new Amount(1)), default),
            Cli = t => $"transaction settle {t.New} --price 0.01",
        },
        new("transaction: settle above the estimate", "SettleTransaction")
        {
            Before = t => t.SubmitAsync(PaySaver(t, 1) with { Pending = new PendingTerms(null) }),
            Http = t => t.Post($"transactions/{t.New}/settle", new { price = "2" }),
            Client = t => t.Client.SettleAsync(t.Ledger, new SettlePending(t.NewId, new Amount(2))),
            Grain = t => t.Grain.SettleAsync(new SettlePending(t.NewId, new Amount(2)), default),
        },
        new("transaction: correct", "CorrectTransaction")
        {
            Before = t => t.SubmitAsync(PaySaver(t, 2)),
            Http = t => t.Post(
                $"transactions/{t.New}/correct",
                new { transfers = new[] { new { debit = $"{Cash}", credit = $"{Saver}", amount = "1" } } }),
            Client = t => t.Client.CorrectAsync(t.Ledger, new CorrectTransaction(t.NewId, PaySaver(t, 1).Transfers)),
            Grain = t => t.Grain.CorrectAsync(new CorrectTransaction(t.NewId, PaySaver(t, 1).Transfers), preview: false, default),
            Cli = t => $"transaction correct {t.New} --amounts 0.01",
        },
        new("transaction: reverse", "ReverseTransaction")
        {
            Http = t => t.Post($"transactions/{t.Payment}/reverse", new { id = t.New }),
            Client = t => t.Client.ReverseAsync(t.Ledger, new ReverseTransaction(t.NewId, t.Payment)),
            Grain = t => t.Grain.SubmitAsync([new ReverseTransaction(t.NewId, t.Payment)], default),
            Cli = t => $"transaction reverse {t.Payment} --id {t.New}",
        },
        new("transaction: refund, after many refunds", "ReverseTransaction")
        {
            Http = t => t.Post($"transactions/{Refunded}/reverse", new { id = t.New, amounts = (string[])["1"] }),
            Client = t => t.Client.ReverseAsync(t.Ledger, Refund(t.New)),
            Grain = t => t.Grain.SubmitAsync([Refund(t.New)], default),
        },
        new("transaction: change metadata", "ChangeTransactionMetadata")
        {
            Http = t => t.Patch($"transactions/{t.Payment}", new { metadata = new { note = t.New } }),
            Client = t => t.Client.ChangeMetadataAsync(t.Ledger, Note(t)),
            Grain = t => t.Grain.SubmitAsync([Note(t)], default),
            Cli = t => $"transaction mark {t.Payment} --metadata note={t.New}",
        },
        new("transaction: erase metadata", "EraseTransactionMetadata")
        {
            Http = t => t.Delete($"transactions/{t.Payment}/metadata"),
            Client = t => t.Client.EraseMetadataAsync(t.Ledger, new MetadataOwner(t.Payment)),
            Cli = t => $"erase transaction {t.Payment}",
        },
    ];

    private static Timestamp MidYear => Timestamp.From(Start.AddMonths(6));

    private static Feature Read(string name, Func<Turn, TransactionId> id) => new(name, "GetTransaction")
    {
        Http = t => t.Get($"transactions/{id(t)}"),
        Client = t => t.Client.ReadTransactionAsync(t.Ledger, id(t)),
        Grain = t => t.Grain.FindTransactionAsync(id(t), ReadConsistency.Strong, default),
        Cli = t => $"transaction show {id(t)}",
    };

    private static Feature Search(
        string name, Func<Turn, string> parameters, Func<Turn, TransactionQuery> query, Func<Turn, TransactionFilter> filter) =>
        new(name, "GetTransactions")
        {
            Http = t => t.List($"transactions?{parameters(t)}"),
            Client = t => ReadAsync(t.Client.ListTransactionsAsync(t.Ledger, query(t), Page)),
            Grain = t => ListAsync(t, filter(t)),
        };

    private static async Task ListAsync(Turn t, TransactionFilter filter)
    {
        var found = 0;
        ChainPlace? after = null;
        do
        {
            var page = await t.Grain.ListTransactionsAsync(filter, after, Page, default);
            found += page.Transactions.Count;
            after = page.Next;
        }
        while (after is not null && found < Page);
    }

    private static Feature Submit(string name, Func<Turn, SubmitTransaction> transaction) => new(name, "SubmitTransactions")
    {
        Http = t => t.Post("transactions", CommandJson.Of(transaction(t))),
        Client = t => t.Client.SubmitAsync(t.Ledger, transaction(t)),
        Grain = t => t.Grain.SubmitAsync([transaction(t)], default),
    };

    private static AccountId WalletOf(Turn t) => t.Books.NameOnShardOf(Cash, t.New);

    private static SubmitTransaction ScheduledGrant(Turn t) => t.Books.Move(t.New, Cash, WalletOf(t)) with
    {
        Pending = new PendingTerms { PostAt = Timestamp.From(GrantExpiry.ToDateTimeOffset().AddMonths(-1)) },
        Expiries = [new TransferExpiry(0, GrantExpiry)],
    };

    private static async Task OpenLimitedAsync(Turn t)
    {
        var limit = new DebitLimit(LimitPeriod.Month, new Amount(100)) { WarnAtPercents = [50, 80, 100] };
        await t.SubmitAsync(new OpenAccount(WalletOf(t), Euro) { Overdraft = Overdraft.Unlimited });
        await t.Setup.ChangeAccountAsync(t.Ledger, new ChangeAccount(WalletOf(t), Revision: 0) { DebitLimits = [limit] });
    }

    private static Task ReserveAsync(Turn t) => t.SubmitAsync(t.Books.Reserve(t.New, Seller));

    private static SubmitTransaction PaySaver(Turn t, ulong amount) => new(t.NewId, new Transfer(Cash, Saver, new Amount(amount)));

    private static CapturePending Capture(Turn t) => new(TransactionId.Parse($"{t.New}-part"), t.NewId, [new Amount(1)]);

    private static ChangeMetadata Note(Turn t) => new(t.Payment, Metadata.Of(("note", t.New)));

    private static Reference ReferenceOf(Turn t) => Reference.Parse($"ref-{t.Payment}.");

    private static Metadata OrderOf(Turn t) => Metadata.Of(("order", $"{t.Payment}"));

    private static Metadata BothPairsOf(Turn t) => Metadata.Of(("channel", "web"), ("order", $"{t.Payment}"));
}
