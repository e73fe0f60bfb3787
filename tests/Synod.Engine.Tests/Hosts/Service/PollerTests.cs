using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Many silos with one poller, in virtual time.</summary>
[Trait("Tier", "Long")]
public sealed class PollerTests : IAsyncLifetime, IAsyncDisposable
{
    private const int Tenants = 100;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly ShardOptions Options = new() { SleepAfter = TimeSpan.FromSeconds(10) };

    private readonly Machine _machine = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<PollingSilo> _silos = [];
    private readonly List<Task> _running = [];

    // The head of each ledger that has fallen asleep since the silos started.
    private readonly List<SleepingHead> _slept = [];
    private LocalLedgers? _server;

    // A full minute, at which the silos also poll.
    private DateTimeOffset _expiry;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, Effort.Of(10, 200))];

    private FaultyAlarmStore Rows => _machine.Stores[0].Alarms;

    public Task InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await Task.WhenAll(_running);
        await _server!.DisposeAsync();
        await _machine.DisposeAsync();
        _stop.Dispose();
    }

    [Theory]
    [InlineData(6)]
    [InlineData(100)]
    public async Task Only_the_poller_reads_alarms_and_timers_and_each_lapse_wakes_its_ledger_once_and_on_time(int silos)
    {
        await StartAsync(silos, new Random(1));
        await AdvanceToAsync(_expiry - (Minute / 2));
        _silos.ForEach(silo => silo.Requests.Clear());

        await Simulated.AdvanceAsync(2 * Minute);

        Assert.Equal(2, _silos[0].Requests.Count(method => method == nameof(IAlarmStore.ReadDueAsync)));
        Assert.DoesNotContain(_silos.Skip(1).SelectMany(silo => silo.Requests), IsPoll);
        Assert.Equal(Tenants, _slept.Count);
        await AssertAllLapsedAsync(within: TimeSpan.FromSeconds(1));
        Assert.Empty(_silos.SelectMany(silo => silo.Keeper.Troubles));
    }

    [Fact]
    public async Task The_cluster_wakes_64_ledgers_at_once_and_their_alarms_in_a_poll_do_not_wake_them_again()
    {
        await StartAsync(12, new Random(1));
        var (note, mayClose) = (Rows.BeforeHead, new TaskCompletionSource());
        Rows.BeforeHead = head => Task.WhenAll(note(head), mayClose.Task);

        await AdvanceToAsync(_expiry.AddSeconds(4));
        var during = _slept.Count;
        mayClose.SetResult();
        await Simulated.AdvanceAsync(Minute);

        Assert.Equal((SleepLoop.WakingsOfPoller, Tenants), (during, _slept.Count));
    }

    [Theory]
    [InlineData(SiloFault.CutOff)]
    [InlineData(SiloFault.NoTimers)]
    [InlineData(SiloFault.NoAlarms)]
    public async Task Silos_serve_their_own_timers_beside_a_poller_that_fails_and_is_not_demoted(SiloFault fault)
    {
        await StartAsync(10, new Random(1));
        _silos[0].Fault = fault;

        await AdvanceToAsync(_expiry.AddSeconds(72));

        Assert.Equal(Tenants * 9 / 10, _slept.Count(head => !head.Ledger.Value.EndsWith('0')));
        Assert.NotEmpty(_silos[0].Keeper.Troubles);
    }

    [Fact]
    public async Task A_silo_that_hangs_with_most_of_the_timers_holds_up_the_others_only_for_seconds()
    {
        await StartAsync(10, new Random(1));
        _silos.ForEach(silo => _silos[1..9].ForEach(silo.Demote));
        _silos[9].Fault = SiloFault.Dead;

        await AdvanceToAsync(_expiry.AddSeconds(2) + RemoteWakings.LateAfter);

        Assert.Equal(Tenants / 10, _slept.Count);
        Assert.Contains("silo 9 is slow", Assert.Single(_silos[0].Keeper.Troubles).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_ledger_that_keeps_failing_to_wake_adds_no_reads_of_all_alarms_after_five_minutes()
    {
        await StartAsync(6, new Random(1));
        _machine.Stores[0].BeforeWrite = (shard, _, _) =>
            shard.Ledger.Value == "t1" ? throw new StoreException("The row cannot be written.") : Task.CompletedTask;
        await AdvanceToAsync(_expiry + (6.5 * Minute));
        _silos[0].Requests.Clear();

        await Simulated.AdvanceAsync(2 * Minute);

        Assert.Equal(2, _silos[0].Requests.Count(method => method == nameof(IAlarmStore.ReadDueAsync)));
        Assert.Contains(_silos[0].Keeper.Troubles, trouble => trouble.Text.Contains("'t1' does not wake", StringComparison.Ordinal));
        _machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
        await Simulated.AdvanceAsync(2 * Minute);
        await AssertAllLapsedAsync(within: 11 * Minute);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_failing_poller_loses_no_timer(int seed)
    {
        var random = new Random(seed);
        await StartAsync(random.Next(6, seed % 10 == 9 ? 101 : 20), random);

        // Half of the storms begin between two wakings.
        await AdvanceToAsync(_expiry.AddMilliseconds(seed % 2 == 0 ? random.Next(100) : -random.Next(90_000)));
        foreach (var poller in _silos.Take(random.Next(1, 4)))
        {
            var other = _silos[random.Next(3, _silos.Count)];
            (poller.Fault, other.Fault) = ((SiloFault)random.Next(1, 5), (SiloFault)random.Next(5));

            // A silo of an older version may join meanwhile. Each silo learns of all this at its own time.
            var havePoller = random.Next(4) > 0;
            foreach (var silo in _silos.OrderBy(_ => random.Next()))
            {
                await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(random.Next(20_000 / _silos.Count)));
                silo.HavePoller = havePoller;
                silo.Demote(poller);
            }

            other.Fault = SiloFault.None;
        }

        await AdvanceToAsync(_expiry + (5 * Minute));
        await AssertAllLapsedAsync(within: 4 * Minute);
    }

    private static bool IsPoll(string method) => method is nameof(IAlarmStore.ReadDueAsync) or nameof(IAlarmStore.ReadDueTimersAsync);

    private static Task AdvanceToAsync(DateTimeOffset time) => Simulated.AdvanceAsync(time - Simulated.Time.GetUtcNow());

    private async Task AssertAllLapsedAsync(TimeSpan within)
    {
        var heads = await Rows.ReadHeadsAsync(null, int.MaxValue, default);
        Assert.Equal(Tenants, heads.Count);
        Assert.All(heads, head => Assert.InRange(head.Time.ToDateTimeOffset(), _expiry, _expiry + within));
        Assert.Empty(await Rows.ReadDueTimersAsync(default, Timestamp.Max, 1, default));
    }

    /// <summary>Lets the tenants fall asleep with a grant each, and starts the silos over three minutes before those expire.</summary>
    private async Task StartAsync(int silos, Random random)
    {
        var store = StoreAcceptors.Fixed(_machine.Stores);
        var blind = new FilteredAlarms(store, method => !IsPoll(method));
        var ports = new HostPorts(blind, _machine.Index, _machine.Signer, new SeededEntropy(1), Simulated.Time, "test.example");
        _server = new LocalLedgers(ports, Options, NullLoggerFactory.Instance);
        await _server.StartAsync(default);
        await _server.CreateLedgerAsync(LedgerName.Parse("oldest"), 1, default);
        _expiry = DateTimeOffset.FromUnixTimeSeconds(((Simulated.Time.GetUtcNow().ToUnixTimeSeconds() / 60) + 5) * 60);
        var grant = Pay("grant", "world", "a", 30) with { Expiries = [new(0, Timestamp.From(_expiry))] };
        foreach (var tenant in Enumerable.Range(0, Tenants).Select(number => LedgerName.Parse($"t{number}")))
        {
            await _server.CreateLedgerAsync(tenant, 1, default);
            await _server.SubmitAsync(tenant, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None), grant], default);
        }

        await Simulated.AdvanceAsync(Minute / 2);
        Rows.BeforeHead = head =>
        {
            _slept.Add(head);
            return Task.CompletedTask;
        };
        _silos.AddRange(Enumerable.Range(0, silos).Select(_ => new PollingSilo(_silos, _server, store, Options, random)));
        foreach (var silo in _silos)
        {
            await silo.PollAtStartAsync();
            _running.Add(silo.Keeper.RunAsync(Simulated.Time, _stop.Token));
            await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(random.Next(200)));
        }
    }
}
