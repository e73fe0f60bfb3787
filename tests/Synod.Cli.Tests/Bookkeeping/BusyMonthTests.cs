using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.Cli.Tests;

/// <summary>A month with more postings than fit into one file is proved and verified.</summary>
[Trait("Lane", "Deadlines")]
public sealed class BusyMonthTests(ITestOutputHelper output) : IDisposable
{
    private const int Batch = 5_000;

    private static readonly LedgerName Acme = LedgerName.Parse("acme");
    private static readonly string[] January = ["--ledger", "acme", "--month", "2026-01"];

    private readonly Scratch _scratch = new();

    private string Keys => _scratch["acme.keys"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_month_of_20000_chats_is_proved_by_date_and_in_recorded_order()
    {
        const int Chats = 20_000;
        var proof = _scratch["proof"];
        await using var server = await RunningServer.StartAsync(_scratch["data"]);
        await ChatAsync(server.Url, Chats);
        using var http = new HttpClient();
        var tooLong = await http.GetAsync(server.Url + "/v1/ledgers/acme/accounts/credits/statement");
        Assert.Contains("/statement/files", await tooLong.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        foreach (var range in (string[][])[January, ["--ledger", "acme"]])
        {
            var saved = await server.RunAsync(["statement", "get", "credits", .. range, "-o", proof, "--json"]);
            var report = await CliRun.Of(["statement", "verify", proof, "--key", Keys, "--account", "credits", .. range, "--json"]);

            Assert.True(report.Code == ExitCode.Ok, saved.Error + report.Error);
            Assert.Equal(Chats, report.Json.GetProperty("postings").GetArrayLength());
            Assert.Equal("-1200000", report.Json.GetProperty("end").GetProperty("balance").GetString());
        }

        Assert.Equal(ExitCode.Ok, (await server.RunAsync(["statement", "get", "credits", "--ledger", "acme", "--after", proof])).Code);
        Assert.Equal(ExitCode.Usage, (await server.RunAsync(["statement", "get", "credits", .. January, "--json"])).Code);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_month_of_200000_postings_is_proved_and_verified_in_under_200_MB()
    {
        const int Chats = 200_000;
        const long MaxBytes = 200_000_000;
        await using (var loaded = await RunningServer.StartAsync(_scratch["data"]))
        {
            await ChatAsync(loaded.Url, Chats);
            await loaded.StopAsync();
        }

        // A larger heap would only fill with garbage. This one holds less than a quarter of the statement.
        await using var server = await ServerProcess.StartWithLittleMemoryAsync(_scratch["data"], mebibytes: 48, hasSmallGen0: true);
        await server.UntilReadyAsync();
        using var get = Start(["statement", "get", "credits", .. January, "--server", server.Url]);
        using var verify = Start(["statement", "verify", "/dev/stdin", "--key", Keys, "--account", "credits", .. January]);

        // The statement passes through here, since a process's peak can be read only while it runs.
        var piece = new byte[1 << 20];
        var (bytes, getPeak) = (0L, 0L);
        while (await get.StandardOutput.BaseStream.ReadAtLeastAsync(piece, piece.Length, throwOnEndOfStream: false) is > 0 and var count)
        {
            getPeak = Math.Max(getPeak, PeakOf(get));
            await verify.StandardInput.BaseStream.WriteAsync(piece.AsMemory(0, count));
            bytes += count;
        }

        long[] peaks = [PeakOf(server.SystemProcess), getPeak, PeakOf(verify)];
        verify.StandardInput.Close();
        var report = await verify.StandardOutput.ReadToEndAsync();
        var errors = await get.StandardError.ReadToEndAsync() + await verify.StandardError.ReadToEndAsync();

        output.WriteLine($"A statement of {bytes} bytes. Peak bytes of the server, of get and of verify: {string.Join(", ", peaks)}.");
        Assert.False(server.HasEnded, server.LastLines);
        Assert.Matches($@"(?s)verified\s+yes.*postings\s+{Chats}\b", report + errors);
        Assert.All(peaks, peak => Assert.InRange(peak, 1, MaxBytes));
    }

    private static Process Start(string[] arguments)
    {
        // The .runsettings file sets a large youngest generation, which users do not have.
        var start = ServerProcess.Through([], "synod.dll", arguments);
        start.Environment.Remove("DOTNET_GCgen0size");
        return Process.Start(start)!;
    }

    // 0 if the process has ended.
    private static long PeakOf(Process process)
    {
        try
        {
            process.Refresh();
            return process.PeakWorkingSet64;
        }
        catch (InvalidOperationException)
        {
            return 0;
        }
    }

    // Pays for chats in January, closes the month, and saves the ledger's keys.
    private async Task ChatAsync(string url, int chats)
    {
        using var http = new HttpClient();
        var client = new SynodClient(http, new SynodClientOptions { Addresses = [new Uri(url)], Retry = Patient.Retry });
        var (credits, usage, dollars) = (AccountId.Parse("credits"), AccountId.Parse("usage"), Asset.Parse("USD/6"));
        var first = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await client.CreateLedgerAsync(Acme);
        await client.OpenAccountsAsync(Acme, [new(credits, dollars) { Overdraft = Overdraft.Unlimited }, new(usage, dollars)]);
        foreach (var batch in Enumerable.Range(0, chats).Chunk(Batch))
        {
            await client.SubmitManyAsync(Acme, [.. batch.Select(Chat)]);
        }

        await client.CloseBooksAsync(Acme, Timestamp.From(first.AddMonths(1)));
        await File.WriteAllTextAsync(Keys, await client.ReadKeyHistoryAsync(Acme));

        SubmitTransaction Chat(int number) => new(TransactionId.Parse($"chat-{number}"), new Transfer(credits, usage, new Amount(60)))
        {
            EffectiveAt = Timestamp.From(first.AddSeconds(10 * number)),
        };
    }
}
