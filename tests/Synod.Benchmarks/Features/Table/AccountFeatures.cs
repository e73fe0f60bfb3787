using Synod.Client;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Benchmarks.Features.FeatureBooks;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of accounts, their statements and their grants.</summary>
internal static class AccountFeatures
{
    private static readonly Timestamp MidYear = Timestamp.From(Start.AddMonths(6));
    private static readonly Timestamp NextYear = Timestamp.From(Start.AddYears(1));

    public static Feature[] Reads { get; } =
    [
        Read("account: read", t => t.Customer),
        Read("account: read, with many open reservations", _ => Seller),
        Read("account: read, with many grants", _ => Credits) with { Grows = true },
        new("account: read at a past height", "GetAccount")
        {
            Http = t => t.Get($"accounts/{Shop}?at=12"),
            Client = t => t.Client.ReadAccountAsync(t.Ledger, Shop, ReadPoint.AtHeight(12)),
            Grain = t => t.Grain.FindAccountAsync(Shop, new AsOf(12, null), ReadConsistency.Strong, default),
        },
        new("account: read 100 by id", "GetAccounts")
        {
            Http = t => t.Get($"accounts?id={string.Join("&id=", Customers(t))}"),
            Client = t => t.Client.ReadAccountsAsync(t.Ledger, Customers(t)),
            Grain = t => t.Grain.ReadAccountsAsync(Customers(t), default),
        },
        new("account: read before a date", "GetAccounts")
        {
            Http = t => t.Get($"accounts?id={Cash}&effectiveBefore={MidYear}"),
            Client = t => t.Client.ReadAccountsBeforeAsync(t.Ledger, [Cash], MidYear),
            Grain = t => t.Grain.ReadPastAsync([Cash], new Past(MidYear, []), default),
            Cli = _ => $"account show {Cash} --effective-before {MidYear}",
        },
        List("account: list", _ => "customers:"),
        List("account: list, with many open reservations", _ => $"{Seller}"),
        new("account: search by id", "GetAccounts")
        {
            Http = t => t.List("accounts?search=fees"),
            Client = t => ReadAsync(t.Client.FindAccountsAsync(t.Ledger, new AccountQuery { Search = "fees" }, Page)),
            Grain = t => t.Grain.ListAccountsAsync(new AccountFilter("", null) { Search = "fees" }, null, Page, default),
        },
        new("account: search by text", "GetAccounts")
        {
            Http = t => t.List($"accounts?text={t.Customer}."),
            Client = t => ReadAsync(t.Client.FindAccountsAsync(t.Ledger, new AccountQuery { Text = $"{t.Customer}." }, Page)),
            Grain = t => t.Grain.ListAccountsAsync(new AccountFilter("", null) { Text = $"{t.Customer}." }, null, Page, default),
        },
        new("account: search by metadata", "GetAccounts")
        {
            Http = t => t.List($"accounts?metadata.name=Holder of {t.Customer}."),
            Client = t => ReadAsync(t.Client.FindAccountsAsync(t.Ledger, new AccountQuery { Metadata = NameOf(t) }, Page)),
            Grain = t => t.Grain.ListAccountsAsync(new AccountFilter("", null) { Metadata = NameOf(t) }, null, Page, default),
        },
        new("account: search by pattern", "GetAccounts")
        {
            Http = t => t.List("accounts?match=*:fees"),
            Client = t => ReadAsync(t.Client.FindAccountsAsync(t.Ledger, new AccountQuery { Match = "*:fees" }, Page)),
            Grain = t => t.Grain.ListMatchingAsync("*:fees", new AccountFilter("", null), null, Page, default),
        },
        Statement("statement: newest lines", Shop),
        Statement("statement: with many open reservations", Seller) with { Cli = null },
        new("statement: oldest lines", "GetStatement")
        {
            Http = t => t.List($"accounts/{Shop}/entries?order=asc"),
            Client = t => t.Client.ReadStatementPageAsync(t.Ledger, Shop, StatementOrder.OldestFirst, Page),
            Grain = t => t.Grain.ReadStatementFromAsync(Shop, 0, Page, ReadConsistency.Strong, default),
        },
        new("statement: of a period", "GetStatement")
        {
            Http = t => t.List($"accounts/{Cash}/entries?period={Start.Year}"),
            Client = t => t.Client.ReadPeriodStatementAsync(t.Ledger, Cash, new LedgerPeriod(Timestamp.From(Start), NextYear), Page),
            Grain = t => t.Grain.ReadDatedStatementAsync(
                Cash, new DateRange(Timestamp.From(Start), NextYear), null, Page, ReadConsistency.Strong, default),
            Cli = _ => $"statement show {Cash} --period {Start.Year}",
        },
        History("statement: balance history", Saver),
        History("statement: balance history of a busy account", Cash) with { Cli = null },
        new("grant: list", "GetGrants")
        {
            Http = t => t.List("grants"),
            Client = t => ReadAsync(t.Client.ListGrantsAsync(t.Ledger, pageSize: Page)),
            Grain = t => t.Grain.ListGrantsAsync(new GrantFilter(), null, Page, default),
            Cli = _ => $"grant list --limit {Page}",
        },
    ];

    public static Feature[] Writes { get; } =
    [
        new("account: open", "OpenAccounts")
        {
            Http = t => t.Post("accounts", CommandJson.Of(Open(AccountId.Parse(t.New)))),
            Client = t => t.Client.OpenAccountAsync(t.Ledger, Open(AccountId.Parse(t.New))),
            Grain = t => t.Grain.SubmitAsync([Open(AccountId.Parse(t.New))], default),
            Cli = t => $"account open {t.New} --asset {Euro}",
        },
        new("account: change", "ChangeAccount")
        {
            Http = t => t.Patch($"accounts/{t.Customer}", new { metadata = new { tier = t.New } }),
            Client = t => t.Client.ChangeAccountAsync(t.Ledger, Change(t)),
            Grain = t => t.Grain.SubmitAsync([Change(t)], default),
            Cli = t => $"account change {t.Customer} --metadata tier={t.New}",
        },
        new("account: erase metadata", "EraseAccountMetadata")
        {
            Http = t => t.Delete($"accounts/{t.Customer}/metadata"),
            Client = t => t.Client.EraseMetadataAsync(t.Ledger, new MetadataOwner(t.Customer)),
            Cli = t => $"erase account {t.Customer}",
        },
        new("grant: shorten", "ChangeGrant")
        {
            Before = async t =>
            {
                var wallet = t.Books.NameOnShardOf(Cash, t.New);
                await t.SubmitAsync(new OpenAccount(wallet, Euro));
                await t.SubmitAsync(t.Books.Move(t.New, Cash, wallet) with { Expiries = [new TransferExpiry(0, GrantExpiry)] });
            },
            Http = t => t.Patch($"grants/{t.New}", new { expiresAt = $"{Sooner}" }),
            Client = t => t.Client.ChangeGrantAsync(t.Ledger, new ChangeGrant(t.NewId, Sooner)),
            Grain = t => t.Grain.SubmitAsync([new ChangeGrant(t.NewId, Sooner)], default),
            Cli = t => $"grant change {t.New} --expires-at {Sooner}",
        },
    ];

    private static Timestamp Sooner => Timestamp.From(GrantExpiry.ToDateTimeOffset().AddDays(-1));

    private static Feature Read(string name, Func<Turn, AccountId> account) => new(name, "GetAccount")
    {
        Http = t => t.Get($"accounts/{account(t)}"),
        Client = t => t.Client.ReadAccountAsync(t.Ledger, account(t)),
        Grain = t => t.Grain.FindAccountAsync(account(t), null, ReadConsistency.Strong, default),
        Cli = t => $"account show {account(t)}",
    };

    private static Feature List(string name, Func<Turn, string> prefix) => new(name, "GetAccounts")
    {
        Http = t => t.List($"accounts?prefix={prefix(t)}"),
        Client = t => ReadAsync(t.Client.FindAccountsAsync(t.Ledger, new AccountQuery { Prefix = prefix(t) }, Page)),
        Grain = t => t.Grain.ListAccountsAsync(new AccountFilter(prefix(t), null), null, Page, default),
        Cli = t => $"account list {prefix(t)} --limit {Page}",
    };

    private static Feature Statement(string name, AccountId account) => new(name, "GetStatement")
    {
        Http = t => t.List($"accounts/{account}/entries"),
        Client = t => t.Client.ReadStatementPageAsync(t.Ledger, account, Page),
        Grain = t => t.Grain.ReadStatementAsync(account, null, Page, ReadConsistency.Strong, default),
        Cli = _ => $"account entries {account} --limit {Page}",
    };

    private static Feature History(string name, AccountId account) => new(name, "GetBalanceHistory")
    {
        Http = t => t.List($"accounts/{account}/history"),
        Client = t => ReadAsync(t.Client.ReadBalanceHistoryAsync(t.Ledger, account, pageSize: Page)),
        Grain = t => t.Grain.ReadBalanceHistoryAsync(account, byMonth: false, new DateRange(), null, null, Page, default),
        Cli = _ => $"account history {account} --limit {Page}",
    };

    private static AccountId[] Customers(Turn t) => [.. Enumerable.Range(0, Page).Select(_ => t.Books.DrawCustomer())];

    private static Metadata NameOf(Turn t) => Metadata.Of(("name", $"Holder of {t.Customer}."));

    private static ChangeAccount Change(Turn t) => new(t.Customer, Revision: null) { Metadata = Metadata.Of(("tier", t.New)) };
}
