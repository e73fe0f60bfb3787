using System.Globalization;
using Synod.Ledger;
using static Synod.Benchmarks.Features.FeatureBooks;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of bank files. A file has ten times as many lines at ten times the size.</summary>
internal static class ImportFeatures
{
    private const int Lines = 200;
    private const string Mapping = "bank.json";

    public static Feature[] All { get; } =
    [
        new("import: a bank file")
        {
            Grows = true,
            Before = CreateLedgerAndFileAsync,
            Cli = t => $"import {OptionsOf(t)} --yes",
        },
        new("import: undo")
        {
            Grows = true,
            Before = async t =>
            {
                await CreateLedgerAndFileAsync(t);
                await t.RunAsync($"import {OptionsOf(t)} --yes");
            },
            Cli = t => $"import undo {OptionsOf(t)}",
        },
        new("import: preview", "PreviewImport")
        {
            Grows = true,
            Before = ImportOnceAsync,
            Http = t => t.Post($"/v1/ledgers/{BankOf(t)}/imports/preview", Form(t)),
        },
        new("import: reconcile", "PreviewReconciliation")
        {
            Grows = true,
            Before = ImportOnceAsync,
            Http = t => t.Post($"/v1/ledgers/{BankOf(t)}/reconciliations/preview", Form(t)),
            Cli = t => $"reconcile {BankOf(t)}.csv --map {Mapping} --ledger {BankOf(t)} --closing-balance={t.Bank.Balance}",
        },
    ];

    // The ledger, and the name of the file, that the previews share.
    private static string BankOf(Turn t) => $"bank-{t.Books.Shards}";

    private static string OptionsOf(Turn t) => $"{t.New}.csv --map {Mapping} --ledger {t.New}";

    private static Task CreateLedgerAndFileAsync(Turn t) => CreateLedgerAndFileAsync(t, t.New);

    private static async Task CreateLedgerAndFileAsync(Turn t, string name)
    {
        await t.Setup.CreateLedgerAsync(LedgerName.Parse(name), t.Books.Shards);
        await File.WriteAllLinesAsync(t.PathOf($"{name}.csv"), ["Date,Text,Amount", .. t.Books.Many(Lines, line => LineOf(t, line))]);
        if (!File.Exists(t.PathOf(Mapping)))
        {
            await t.RunAsync($"import {name}.csv --suggest {Mapping} --asset {Euro} --ledger {name}");
        }
    }

    private static async Task ImportOnceAsync(Turn t)
    {
        var bank = BankOf(t);
        if (!File.Exists(t.PathOf($"{bank}.csv")))
        {
            await CreateLedgerAndFileAsync(t, bank);
            await t.RunAsync($"import {bank}.csv --map {Mapping} --ledger {bank} --yes");
        }

        var account = await t.Setup.ReadAccountAsync(LedgerName.Parse(bank), AccountId.Parse("bank"));
        t.Bank = new BankFile(
            await File.ReadAllBytesAsync(t.PathOf($"{bank}.csv")),
            await File.ReadAllBytesAsync(t.PathOf(Mapping)),
            Euro.ToMajor(account.Balance));
    }

    private static string LineOf(Turn t, int line)
    {
        var day = Start.AddDays(line * 365 / (Lines * t.Books.Size));
        var amount = (1_000 + t.Books.Below(100_000)) / (line % 4 == 0 ? 100m : -100m);
        return string.Create(CultureInfo.InvariantCulture, $"{day:yyyy-MM-dd},Invoice {line},{amount:F2}");
    }

    private static MultipartFormDataContent Form(Turn t) => new()
    {
        { new ByteArrayContent(t.Bank.Lines), "file", "bank.csv" },
        { new ByteArrayContent(t.Bank.Mapping), "mapping", Mapping },
    };
}

/// <summary>An imported bank file.</summary>
/// <param name="Balance">Its closing balance, in major units.</param>
internal sealed record BankFile(byte[] Lines, byte[] Mapping, string Balance);
