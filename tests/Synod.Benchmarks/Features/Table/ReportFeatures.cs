using Synod.Client;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Benchmarks.Features.FeatureBooks;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of sums, the journal, and copies of a whole ledger.</summary>
internal static class ReportFeatures
{
    private static readonly LedgerPeriod Spring = new(Timestamp.From(Start.AddMonths(3)), Timestamp.From(Start.AddMonths(6)));

    public static Feature[] All { get; } =
    [
        new("sums: by the first part of the id", "GetBalances")
        {
            Http = t => t.Get("balances?group=1"),
            Client = t => ReadAsync(t.Client.SumBalancesAsync(t.Ledger, new BalanceQuery { Group = 1 })),
            Grain = t => t.Grain.SumAccountsAsync(new SumFilter(Parts: 1), default),
            Cli = _ => "balances --group 1",
        },
        new("sums: by pattern", "GetBalances")
        {
            Http = t => t.Get("balances?match=customers:*"),
            Client = t => ReadAsync(t.Client.SumBalancesAsync(t.Ledger, new BalanceQuery { Match = "customers:*" })),
            Grain = t => t.Grain.SumMatchingAsync("customers:*", new SumFilter(), default),
        },
        new("sums: of a period", "GetBalances")
        {
            Http = t => t.Get($"balances?group=1&period={Start.Year}-Q2"),
            Client = t => ReadAsync(t.Client.SumPeriodBalancesAsync(t.Ledger, Spring, new BalanceQuery { Group = 1 })),
            Grain = t => t.Grain.SumAccountsAsync(
                new SumFilter(Parts: 1, EffectiveBefore: Spring.Before) { EffectiveFrom = Spring.From }, default),
            Cli = _ => $"report --period {Start.Year}-Q2",
        },
        new("sums: trial balance", "GetBalances")
        {
            Grows = true,
            Http = t => t.Get("balances?group=account"),
            Client = t => ReadAsync(t.Client.SumBalancesAsync(t.Ledger, new BalanceQuery { Group = 2 }), int.MaxValue),
            Grain = t => t.Grain.SumAccountsAsync(new SumFilter(Parts: 2), default),
        },
        new("journal: a page", "GetJournal")
        {
            Http = t => t.List($"journal?period={Start.Year}-Q2"),
            Client = t => ReadAsync(t.Client.ReadJournalAsync(t.Ledger, Spring, Page)),
            Grain = t => t.Grain.ReadJournalAsync(new DateRange(Spring.From, Spring.Before), null, null, Page, default),
        },
        new("journal: a quarter as CSV") { Grows = true, Cli = t => $"journal --period {Start.Year}-Q2 --output {t.New}.csv" },
        new("copy: export") { Grows = true, Cli = t => $"export --output {t.New}.synod" },
        new("copy: audit an export")
        {
            Grows = true,
            Before = t => t.RunAsync($"export --output {t.New}.synod"),
            Cli = t => $"audit {t.New}.synod",
        },
        new("copy: mirror to SQLite") { Grows = true, Cli = t => $"mirror --once --to {t.New}.db" },
        new("copy: back up the store")
        {
            Grows = true,
            HasLedger = false,
            Cli = t => $"backup --store {t.Service.Store} -o {t.New} --key-kept-elsewhere",
        },
    ];
}
