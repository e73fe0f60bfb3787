using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

/// <summary>Which of several processes on one store leads: the one that was started last, as long as it is alive.</summary>
public sealed class LeaderStandbyTests : IAsyncLifetime
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly string _path = Directory.CreateTempSubdirectory("synod-standby-").FullName;
    private readonly List<StoreProcess> _processes = [];
    private readonly List<Host> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.Standby.DisposeAsync();
        }

        Directory.Delete(_path, recursive: true);
    }

    [Fact]
    public async Task The_older_process_stands_by_and_leads_again_when_the_newer_one_has_ended()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        await first.LookAsync();
        AssertStandsBy(first);
        await second.CreateLedgerAsync("bank");
        await first.LookAsync();
        AssertStandsBy(first);

        await second.EndAsync();
        await first.LookAsync();

        Assert.Null(first.Ledgers.Health.Unavailable);
        Assert.Equal(Bank, Assert.Single(await first.Ledgers.ListLedgersAsync(default)).Name);
        await first.CreateLedgerAsync("shop");
    }

    [Fact]
    public async Task The_format_is_raised_only_while_no_other_server_is_alive()
    {
        await DirectoryStore.Open(_path, null, null, maxFormat: 12).DisposeAsync();
        var (first, second) = (await StartAsync(), await StartAsync());

        var refused = await Assert.ThrowsAsync<UpgradeIncompleteException>(
            () => second.Ledgers.RequireFormatAsync(13, "a test", default).AsTask());
        Assert.Equal(ProblemType.UpgradeIncomplete, ProblemMapper.ProblemOf(refused).Type);
        Assert.Equal(["server 1"], ProblemMapper.ProblemOf(refused).Processes);
        Assert.Equal(12, (await second.Ledgers.Health.StatusAsync(default)).Format);

        await first.EndAsync();
        await second.Ledgers.RequireFormatAsync(13, "a test", default);
        Assert.Equal(13, (await second.Ledgers.Health.StatusAsync(default)).Format);
    }

    // Regression: the first process got no request while the second one ran, so it did not notice that it was deposed.
    [Fact]
    public async Task A_process_that_notices_too_late_leads_again_at_once()
    {
        var first = await StartAsync();
        await (await StartAsync()).EndAsync();
        var refused = await Assert.ThrowsAsync<UnavailableException>(async () => await first.Ledgers.ListLedgersAsync(default));
        Assert.Equal(UnavailableReason.Standby, refused.Reason);

        await first.LookAsync();
        await first.LookAsync();

        await first.CreateLedgerAsync("bank");
    }

    [Fact]
    public async Task A_process_that_is_deposed_before_it_has_asked_its_followers_stands_by()
    {
        await using var first = new Host(_path, new Processes(_processes));
        await first.Standby.OpenAsync(default);
        await StartAsync();

        await first.Standby.ServeAsync(default);
        await first.LookAsync();

        AssertStandsBy(first);
    }

    [Fact]
    public async Task Of_three_processes_only_the_newest_that_is_alive_leads()
    {
        var (first, second, third) = (await StartAsync(), await StartAsync(), await StartAsync());
        await LookAllAsync(first, second, third);
        Assert.Equal([false, false, true], new[] { first, second, third }.Select(host => host.Ledgers.Health.Unavailable is null));

        await third.EndAsync();
        await LookAllAsync(first, second);
        Assert.Equal([false, true], new[] { first, second }.Select(host => host.Ledgers.Health.Unavailable is null));

        // The end of a process that stands by changes nothing.
        await first.EndAsync();
        await LookAllAsync(second);
        await second.CreateLedgerAsync("bank");
    }

    // Both open the store at the same time when a newer process starts while an older one takes the lead back.
    [Fact]
    public async Task A_newer_process_that_an_older_one_has_deposed_leads_again()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        await first.LookAsync();
        var alive = _processes[1];
        _processes[1] = alive with { IsAlive = false };
        await first.LookAsync();
        _processes[1] = alive;
        Assert.Null(first.Ledgers.Health.Unavailable);

        await Assert.ThrowsAsync<UnavailableException>(async () => await second.Ledgers.ListLedgersAsync(default));
        await second.LookAsync();
        await second.LookAsync();
        await LookAllAsync(first, second);

        AssertStandsBy(first);
        await second.CreateLedgerAsync("bank");
    }

    [Fact]
    public async Task A_process_that_was_deposed_by_an_unknown_one_stops_for_good()
    {
        var first = await StartAsync();
        await using var unknown = new Host(_path, new Processes([]));
        await unknown.Standby.OpenAsync(default);
        await Assert.ThrowsAsync<UnavailableException>(async () => await first.Ledgers.ListLedgersAsync(default));

        Assert.Null(await first.Standby.LookAsync(default));

        Assert.Equal(UnavailableReason.Fenced, first.Ledgers.Health.Unavailable!.Reason);
    }

    [Fact]
    public async Task A_failure_to_reopen_the_store_is_reported_and_retried()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        await first.LookAsync();
        await second.EndAsync();
        var (manifest, kept) = (Path.Combine(_path, "synod.json"), Path.Combine(_path, "kept"));
        File.Move(manifest, kept);

        await first.LookAsync();

        Assert.Equal(UnavailableReason.Stopped, first.Ledgers.Health.Unavailable!.Reason);
        Assert.Contains("synod.json", first.Ledgers.Health.Unavailable.Message, StringComparison.Ordinal);
        File.Move(kept, manifest);
        await first.LookAsync();
        await first.CreateLedgerAsync("bank");
    }

    private static void AssertStandsBy(Host host)
    {
        Assert.Equal(UnavailableReason.Standby, host.Ledgers.Health.Unavailable!.Reason);
        Assert.Null(host.Ledgers.Facts.Webhooks);
        Assert.Empty(host.Standby.Shards);
    }

    private static async Task LookAllAsync(params Host[] hosts)
    {
        // Two passes: in the first a process notices that it was deposed, and in the second it acts on that.
        foreach (var host in hosts.Concat(hosts))
        {
            await host.LookAsync();
        }
    }

    private async Task<Host> StartAsync()
    {
        var host = new Host(_path, new Processes(_processes));
        _hosts.Add(host);
        await host.Standby.OpenAsync(default);
        await host.Standby.ServeAsync(default);
        return host;
    }

    /// <summary>A process on the directory. Its clock stands still, so that it looks at the others only when the test says so.</summary>
    private sealed class Host : IAsyncDisposable
    {
        public Host(string path, Processes processes) => Standby = new LeaderStandby(
            _ =>
            {
                var store = DirectoryStore.Open(path, null, null);
                var ledgers = store.CreateLedgers(TimeProvider.System, NullLoggerFactory.Instance);
                return Task.FromResult(new OpenLedgers(ledgers, processes, store.DisposeAsync));
            },
            Ledgers, new FakeTimeProvider(), NullLogger<LeaderStandby>.Instance);

        public LeaderStandby Standby { get; }

        public StartingLedgers Ledgers { get; } = new();

        public async Task LookAsync() => await Standby.LookAsync(default);

        public async Task CreateLedgerAsync(string name) => Assert.IsType<CommandResult.Done>(
            (await Ledgers.CreateLedgerAsync(new CreateLedger(LedgerName.Parse(name), 1), default)).Result);

        public async Task EndAsync()
        {
            await Standby.StopAsync();
            await Standby.DisposeAsync();
        }

        public ValueTask DisposeAsync() => Standby.DisposeAsync();
    }

    /// <summary>The processes as a list that the test changes.</summary>
    private sealed class Processes(List<StoreProcess> all) : IStoreProcesses
    {
        private int _number;

        public ValueTask<long> EnterAsync(CancellationToken cancellationToken)
        {
            if (_number == 0)
            {
                _number = all.Count + 1;
                all.Add(new StoreProcess(_number, IsAlive: true));
            }

            return new(_number);
        }

        public ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken) =>
            new([.. all.Where(process => process.Number != _number)]);

        public ValueTask DisposeAsync()
        {
            all[_number - 1] = new StoreProcess(_number, IsAlive: false);
            return default;
        }
    }
}
