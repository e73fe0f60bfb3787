using Synod.Ledger;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Reading a ledger that is many pages long.</summary>
[Trait("Tier", "Thorough")]
public sealed class LongHistoryTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    // Pages that begin more than 1,024 blocks before the tip bypass the cache.
    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_export_and_a_new_follower_get_the_old_blocks()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(server.Url, 1, _scratch["trust"]);
        await PayAsync(server.Url, "p", 1_300);

        await RunAsync(server.Url, $"export --ledger bank -o {_scratch["export"]}");
        await using var follower = await RunningServer.StartFollowerAsync(_scratch["copy"], _scratch["trust"], [new(new(server.Url))]);
        await CaughtUpAsync(follower.Url, server.Url);

        await CliRun.AssertAuditAsync(_scratch["export"]);
        await AssertSameBlocksAsync(_scratch.Data, _scratch["copy"]);
    }

    [Fact]
    public async Task Watching_from_the_start_shows_the_time_left_on_a_terminal()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.RunAsync("ledger create bank");
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        await Patient.Client(http).OpenAccountsAsync(
            LedgerName.Parse("bank"),
            [.. Enumerable.Range(0, 3_000).Select(i => new OpenAccount(AccountId.Parse($"a{i}"), Asset.Parse("USD/2")))]);
        using var interrupt = new CancellationTokenSource();
        using var output = new CountedLines(3_000, interrupt.Cancel);
        using var error = new StringWriter();
        var host = new CliHost
        {
            Out = output,
            Error = error,
            IsInteractive = true,
            Clock = new LineClock(output),
            Environment = _ => null,
            Retry = Patient.Retry,
        };

        await SynodCli.RunAsync(["watch", "--after", "start", "--server", server.Url, "--ledger", "bank"], host, interrupt.Token);

        Assert.StartsWith("Reading bank: 2,001 of 3,001 entries, about 10 s left.", error.ToString(), StringComparison.Ordinal);
    }

    private sealed class CountedLines(int last, Action end) : StringWriter
    {
        public int Count { get; private set; }

        public override void WriteLine(string? value)
        {
            if (++Count == last)
            {
                end();
            }
        }
    }

    // A hundred lines take a second.
    private sealed class LineClock(CountedLines lines) : TimeProvider
    {
        public override long TimestampFrequency => 100;

        public override long GetTimestamp() => lines.Count;
    }
}
