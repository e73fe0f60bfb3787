using System.Text.Json;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of a ledger as a whole.</summary>
internal static class LedgerFeatures
{
    public static Feature[] Reads { get; } =
    [
        new("ledger: read", "GetLedger")
        {
            Http = t => t.Get($"/v1/ledgers/{t.Ledger}"),
            Client = t => t.Client.ReadLedgerAsync(t.Ledger),
            Grain = t => t.Grain.FindAsync(default),
            Cli = t => $"ledger show {t.Ledger}",
        },
        new("chart: read", "GetChart")
        {
            Http = t => t.Get("chart"),
            Client = t => t.Client.ReadChartAsync(t.Ledger),
            Grain = t => t.Grain.ReadChartAsync(default),
            Cli = _ => "chart show",
        },
        new("members: read, refused outside a consortium", "GetMembers") { IsRefused = true, Http = t => t.Get("members") },
        new("members: change, refused without a list", "ChangeMembers")
        {
            IsRefused = true,
            Http = t => t.Put("members/next", new { members = "" }),
        },
        new("members: cancel, refused outside a consortium", "CancelMemberChange")
        {
            IsRefused = true,
            Http = t => t.Delete("members/next"),
        },
    ];

    public static Feature[] Writes { get; } =
    [
        new("chart: set", "SetChart")
        {
            Before = t => File.WriteAllTextAsync(t.PathOf($"{t.New}.json"), JsonSerializer.Serialize(ChartJson(t))),
            Http = t => t.Put("chart", ChartJson(t)),
            Client = t => t.Client.SetChartAsync(t.Ledger, Chart(t)),
            Grain = t => t.Grain.SetChartAsync(Chart(t), null, default),
            Cli = t => $"chart set {t.New}.json",
        },
        new("ledger: close the books", "CloseBooks")
        {
            Http = t => t.Put("closed", new { before = $"{NextClosing(t)}" }),
            Client = t => t.Client.CloseBooksAsync(t.Ledger, NextClosing(t)),
            Grain = t => t.Grain.CloseBooksAsync(NextClosing(t), default),
            Cli = t => $"ledger close {t.Ledger} --before {NextClosing(t)}",
        },
        new("ledger: create", "CreateLedger")
        {
            Http = t => t.Put($"/v1/ledgers/{t.New}", new { shards = t.Books.Shards }),
            Client = t => t.Client.CreateLedgerAsync(t.NewLedger, t.Books.Shards),
            Grain = t => t.Service.GrainOf(t.NewLedger).CreateAsync(t.Books.Shards, default),
            Cli = t => $"ledger create {t.New} --shards {t.Books.Shards}",
        },
        new("ledger: delete", "DeleteLedger")
        {
            Before = CreateAsync,
            Http = t => t.Put($"/v1/ledgers/{t.New}/deletion"),
            Client = t => t.Client.DeleteLedgerAsync(t.NewLedger),
            Cli = t => $"ledger delete {t.New}",
        },
        new("ledger: read its deletion", "GetDeletion")
        {
            Before = CreateDeletedAsync,
            Http = t => t.Get($"/v1/ledgers/{t.New}/deletion"),
            Client = t => t.Client.ReadDeletionAsync(t.NewLedger),
        },
        new("ledger: undelete", "UndeleteLedger")
        {
            Before = CreateDeletedAsync,
            Http = t => t.Delete($"/v1/ledgers/{t.New}/deletion"),
            Client = t => t.Client.UndeleteLedgerAsync(t.NewLedger),
            Cli = t => $"ledger undelete {t.New}",
        },
        new("ledger: purge an empty one", "PurgeLedger")
        {
            Before = CreateDeletedAsync,
            Http = t => t.Post($"/v1/ledgers/{t.New}/purge"),
            Client = t => t.Client.PurgeLedgerAsync(t.NewLedger),
            Cli = t => $"ledger purge {t.New} --yes",
        },
    ];

    private static ChartRule[] Chart(Turn t) => [new($"{t.New}:*"), new("*")];

    private static object ChartJson(Turn t) => new { rules = Chart(t).Select(rule => new { accounts = rule.Accounts }) };

    private static Timestamp NextClosing(Turn t) => Timestamp.From(t.Books.NextClosing());

    private static Task<Written<LedgerSummary>> CreateAsync(Turn t) => t.Setup.CreateLedgerAsync(t.NewLedger, t.Books.Shards);

    private static async Task CreateDeletedAsync(Turn t)
    {
        await CreateAsync(t);
        await t.Setup.DeleteLedgerAsync(t.NewLedger);
    }
}
