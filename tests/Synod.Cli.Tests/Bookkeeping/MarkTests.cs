namespace Synod.Cli.Tests;

/// <summary>Marks and reserved refunds in the terminal, and in all that copies a ledger.</summary>
public sealed class MarkTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Versions_are_listed_and_verified_offline()
    {
        var (receipt, keys, versions) = (_directory["t-1.receipt"], _directory["bank.keys"], _directory["t-1.json"]);
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();

        await RunAsync(server, "transaction mark t-1 --metadata reconciled=2026-12 note=check");
        var open = await RunAsync(server, "transaction list --without reconciled --json");
        await RunAsync(server, "transaction mark t-1 --remove note --revision 1");
        await RunAsync(server, $"receipt get t-1 --of metadata -o {receipt}");
        await RunAsync(server, $"signing-key history -o {keys}");
        var history = (await RunAsync(server, "transaction metadata t-1 --json")).Out;

        Assert.Equal(0, open.Json.GetArrayLength());
        Assert.Matches("1 .* note=check, reconciled=2026-12", (await RunAsync(server, "transaction metadata t-1")).Out);
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("transaction mark t-1")).Code);
        Assert.Equal(ExitCode.Refused, (await server.RunAsync("transaction mark t-1 --metadata a=b --revision 0")).Code);
        Assert.Matches("revision 2 .* reconciled=2026-12", (await VerifyAsync(history)).Out);
        Assert.Equal(ExitCode.VerificationFailed, (await VerifyAsync(history.Replace("check", "cash", StringComparison.Ordinal))).Code);
        Assert.Equal(ExitCode.Usage, (await VerifyAsync("{}")).Code);

        async Task<CliRun> VerifyAsync(string json)
        {
            await File.WriteAllTextAsync(versions, json);
            return await CliRun.Of(["receipt", "verify", receipt, "--key", keys, "--metadata", versions]);
        }
    }

    [Fact]
    public async Task Exports_backups_and_mirrors_have_them_and_lose_all_versions_that_are_erased()
    {
        const string Rows = "select id, status, reverses, metadata from transactions order by id";
        var (export, backup, copy, mirror) = (_directory["bank.synod"], _directory["backup"], _directory["copy"], _directory["bank.db"]);
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(server, $"mirror --once --to {mirror}");
        foreach (var line in new[]
        {
            "transaction mark t-1 --metadata buyer=Lovelace", "transaction mark t-1 --metadata reconciled=yes",
            "transaction reverse t-1 --id r-1 --pending 3600", "transaction void r-1",
            "transaction reverse t-1 --id r-2 --pending never --metadata by=card", "transaction mark r-2 --remove by",
            $"mirror --once --to {mirror}", $"backup --data {server.Data} -o {backup} --key-kept-elsewhere",
            $"export -o {export}", $"audit {export}",
        })
        {
            await RunAsync(server, line);
        }

        Assert.Equal(
            ["r-1|voided|t-1|", "r-2|pending|t-1|", """t-1|posted||{"buyer":"Lovelace","reconciled":"yes"}"""],
            await MirroredTables.ReadAsync(mirror, Rows));
        Assert.True(Has(backup));

        foreach (var line in new[]
        {
            "erase transaction t-1", $"mirror --once --to {mirror}", $"backup --data {server.Data} -o {backup} --key-kept-elsewhere",
            $"restore {backup} --data {copy}", $"audit {copy}",
        })
        {
            await RunAsync(server, line);
        }

        Assert.Equal("t-1|posted||", (await MirroredTables.ReadAsync(mirror, Rows))[^1]);
        Assert.DoesNotContain([server.Data, backup, copy], Has);
    }

    [Fact]
    public async Task A_closed_year_keeps_its_report_through_updates_and_erasures_also_in_mirrors_and_backups()
    {
        const string Report = "report --period 2024 --income sales";
        const string Rows = "select id, metadata from transactions where metadata is not null order by id";
        var (backup, copy, mirror, newMirror) = (_directory["backup"], _directory["copy"], _directory["bank.db"], _directory["new.db"]);
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAllAsync(
            "account open sales --asset USD/2", "account open kept --asset USD/2",
            "transfer --id sale --debit cash --credit sales --amount 10.00 --effective 2024-12-01 --metadata buyer=Lovelace",
            "transfer --id end --debit sales --credit kept --amount 6.00 --effective 2024-12-31 --metadata year-end=true by=Lovelace",
            "transfer --id rest --debit sales --credit kept --amount 4.00 --effective 2024-12-31 --metadata year-end=true",
            "transfer --id other --debit cash --credit kept --amount 1.00 --metadata year-end=true",
            "ledger close bank --before 2025", $"mirror --once --to {mirror}");
        var final = (await RunAsync(server, Report)).Out;

        var refused = await server.RunAsync("transaction mark sale --metadata year-end=true");
        await RunAllAsync(
            "transaction mark other --remove year-end --metadata by=Lovelace",
            "erase transaction sale", "erase transaction end", "erase transaction rest", "erase transaction other",
            $"mirror --once --to {mirror}", $"mirror --once --to {newMirror}",
            $"backup --data {server.Data} -o {backup} --key-kept-elsewhere", $"restore {backup} --data {copy}", $"audit {copy}");

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Matches("total income +10.00", final);
        Assert.Equal(final, (await RunAsync(server, Report)).Out);
        string[] marked = ["""end|{"year-end":"true"}""", """rest|{"year-end":"true"}"""];
        Assert.Equal(marked, await MirroredTables.ReadAsync(mirror, Rows));
        Assert.Equal(marked, await MirroredTables.ReadAsync(newMirror, Rows));
        Assert.DoesNotContain([server.Data, backup, copy], Has);
        await using var restored = await RunningServer.StartCopyAsync(copy);
        Assert.Equal(final, (await RunAsync(restored, Report)).Out);

        async Task RunAllAsync(params string[] lines)
        {
            foreach (var line in lines)
            {
                await RunAsync(server, line);
            }
        }
    }

    // A running server holds locks on these files, which have no entries.
    private static bool Has(string folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is not (".lock" or ".db-shm"))
        .Any(file => LiveFile.Read(file).AsSpan().IndexOf("Lovelace"u8) >= 0);

    private static async Task<CliRun> RunAsync(RunningServer server, string line)
    {
        var run = await server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Error);
        return run;
    }
}
