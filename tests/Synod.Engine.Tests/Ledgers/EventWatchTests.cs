using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Engine.Tests;

/// <summary>Readers that wait with a prefix share one read of each block.</summary>
public class EventWatchTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("")]
    [InlineData("b")]
    public async Task A_wait_does_not_spin_for_its_last_fraction_of_a_millisecond(string prefix)
    {
        await using var machine = new Machine { Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync();
        var start = Simulated.Time.GetTimestamp();

        // Virtual time stands still during a spin.
        var read = new ReadEvents(new(prefix, EventKinds.All), null, 1, TimeSpan.FromMicroseconds(2_500));
        await server.RunAsync(Machine.Bank, read, default);

        Assert.InRange(Simulated.Time.GetElapsedTime(start).TotalMilliseconds, 2.5, 4);
    }

    [Fact]
    public async Task A_block_is_read_once_for_all_unconcerned_readers_and_not_after_they_left()
    {
        await using var bank = await EventBank.StartAsync(1);
        using var stop = new CancellationTokenSource();
        var others = Enumerable.Range(0, 1_000).Select(number => WaitAsync(bank, $"c:{number}", stop.Token)).ToArray();
        var concerned = WaitAsync(bank, "b");
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(1, await ReadsOfPaymentAsync("a"));
        Assert.Equal(1, await ReadsOfPaymentAsync("a"));
        Assert.Equal(2, await ReadsOfPaymentAsync("b"));
        Assert.Equal(bank.Reads[^1].From, Assert.Single((await concerned).Events).Place.Index);

        stop.Cancel();
        await Simulated.RunUntilIdleAsync();
        Assert.All(others, reader => Assert.True(reader.IsCanceled));
        Assert.Equal(0, await ReadsOfPaymentAsync("a"));

        async Task<int> ReadsOfPaymentAsync(string credit)
        {
            bank.Reads.Clear();
            await bank.PayAsync("world", credit);
            await Simulated.RunUntilIdleAsync();
            return bank.Reads.Count;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_reader_gets_the_event_of_a_block_during_or_after_whose_shared_read_it_joins(bool isDuring)
    {
        await using var bank = await EventBank.StartAsync(1);
        var (other, gate) = (WaitAsync(bank, "a"), new TaskCompletionSource());
        var query = new ReadEvents(new EventFilter("b", EventKinds.All), null, 10);
        var empty = await bank.Ledger.RunAsync(query, default);
        bank.BeforeRead = _ => isDuring ? gate.Task : Task.CompletedTask;
        var ids = await bank.PayAsync("world", "b");
        await Simulated.RunUntilIdleAsync();

        var waiting = bank.Ledger.RunAsync(new AwaitEvents(query.Filter, empty, Hour), default).AsTask();
        gate.SetResult();
        await Simulated.RunUntilIdleAsync();

        Assert.Equal((true, false), (waiting.IsCompleted, other.IsCompleted));
        Assert.Equal(ids, EventBank.IdsOf(await bank.Ledger.RunAsync(query with { From = await waiting }, default)));
    }

    [Theory]
    [InlineData("failover")]
    [InlineData("lost position")]
    [InlineData("new timeline")]
    public async Task Trouble_wakes_all_readers_at_their_positions(string trouble)
    {
        await using var bank = await EventBank.StartAsync(1);
        var empty = await bank.Ledger.RunAsync(new ReadEvents(new("", EventKinds.All), null, 10), default);
        var readers = Task.WhenAll("bc".Select(
            prefix => bank.Ledger.RunAsync(new AwaitEvents(new($"{prefix}", EventKinds.All), empty, Hour), default).AsTask()));
        bank.Shards[0].Altered = answer => (answer, trouble) switch
        {
            (ShardEvents page, "lost position") => page with { IsLost = true },
            (ShardEvents page, "new timeline") => page with { Timeline = new Timeline(7) },
            (_, "failover") => throw new UnavailableException(UnavailableReason.Fenced, "Another process leads."),
            _ => answer,
        };

        await bank.PayAsync("world", "a");
        await Simulated.RunUntilIdleAsync();

        Assert.True(readers.IsCompleted);
        Assert.All(await readers, positions => Assert.Equal(empty.Next, positions));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 4)]
    [InlineData(4, 4)]
    public async Task Waiting_readers_get_the_same_events_as_a_later_one_although_reads_are_slow_or_fail(int seed, int shards)
    {
        await using var bank = await EventBank.StartAsync(shards);
        using var stop = new CancellationTokenSource();
        var random = new Random(seed);
        bank.BeforeRead = _ =>
            random.Next(100) == 0 ? throw new UnavailableException(UnavailableReason.Starting, "Failover.") : PauseAsync();
        string[] prefixes = ["", "a", "b", "c", "w", "world"];
        EventKinds[] kinds = [EventKinds.All, EventKinds.Posted, EventKinds.PendingVoided];
        var readers = prefixes.SelectMany(_ => kinds, (prefix, kind) => new EventFilter(prefix, kind))
            .Append(new EventFilter("a", EventKinds.All).WithBalances(true, null))
            .ToDictionary(filter => filter, _ => new List<LedgerEvent>());
        var reading = Task.WhenAll(readers.Select(reader => ReadAsync(reader.Key, reader.Value)));
        for (var order = 0; order < 25; order++)
        {
            var id = TransactionId.Parse($"r-{order}");
            await DoAsync(Machine.Pay(id.Value, "world", $"{"abcd"[order % 4]}", 3, new PendingTerms(null)));
            await DoAsync(new CapturePending(TransactionId.Parse($"part-{order}"), id, [new Amount(1)]));
            await DoAsync(new VoidPending(id));
        }

        // Shorter than a wait's time-out, which would hide a missed wake-up.
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));
        stop.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        foreach (var (filter, seen) in readers)
        {
            var later = await bank.Server.RunAsync(Machine.Bank, new ReadEvents(filter, [], 1_000), default);
            Assert.NotEmpty(seen);
            Assert.Equal(ByShard(later.Events), ByShard(seen));
        }

        Task PauseAsync() => Simulated.PassAsync(TimeSpan.FromMilliseconds(random.Next(8)));

        async Task DoAsync(Command command)
        {
            Assert.IsType<CommandResult.Done>(await bank.Server.SubmitOneAsync(command));
            await PauseAsync();
            await PauseAsync();
        }

        async Task ReadAsync(EventFilter filter, List<LedgerEvent> seen)
        {
            for (IReadOnlyList<ulong> next = []; !stop.IsCancellationRequested;)
            {
                try
                {
                    var wait = random.Next(3) == 0 ? TimeSpan.FromMilliseconds(20) : Hour;
                    (_, var events, next) = await bank.Ledger.RunAsync(new ReadEvents(filter, next, random.Next(1, 9), wait), stop.Token);
                    seen.AddRange(events);
                }
                catch (UnavailableException)
                {
                    await PauseAsync();
                }
            }
        }
    }

    private static EntryPlace[] ByShard(IEnumerable<LedgerEvent> events) => [.. events.Select(one => one.Place).OrderBy(at => at.Shard)];

    private static Task<EventPage> WaitAsync(EventBank bank, string prefix, CancellationToken stop = default) =>
        bank.Ledger.RunAsync(new ReadEvents(new EventFilter(prefix, EventKinds.All), null, 10, Hour), stop).AsTask();
}
