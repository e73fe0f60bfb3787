using System.Diagnostics.Metrics;
using System.Text;

namespace Synod.Engine.Tests;

/// <summary>The link between two silos (docs/internals/orleans.md, "The link"). A shard responds with its call in upper case.</summary>
public class ShardLinkTests
{
    private static readonly AsyncLocal<string> Caller = new();
    private static readonly LinkLimits Limits = new(TimeSpan.FromSeconds(30))
    {
        MaxMessageBytes = 100,
        MaxCallBytes = 50,
        MaxQueuedBytes = 1_000,
    };

    private readonly ManualTime _time = new();
    private readonly End _here;
    private readonly End _there;

    public ShardLinkTests()
    {
        _here = new End(_time);
        _there = new End(_time) { Other = _here };
        _here.Other = _there;
    }

    [Fact]
    public async Task Calls_of_all_ledgers_share_messages_up_to_their_size_and_each_gets_its_own_response()
    {
        var responses = await Task.WhenAll("abcde".Select(letter => CallAsync($"{letter}", shard: $"l-{letter}/0")));

        Assert.Equal("ABCDE", string.Concat(responses));
        Assert.Equal([3, 2], _here.Sent.Select(message => LinkMessage.Decode(message).Frames.Count));
        Assert.Equal(["l-a/0", "l-b/0", "l-c/0", "l-d/0", "l-e/0"], _there.Executed.Select(call => call.Shard));
    }

    [Fact]
    public async Task A_call_carries_its_confirmed_height_and_its_message_no_caller()
    {
        Caller.Value = "first";

        await _here.Link.CallAsync("bank/0", confirmed: ulong.MaxValue, "a"u8.ToArray());

        Assert.Equal(ulong.MaxValue, Assert.Single(_there.Executed).Confirmed);
        Assert.Null(_here.LastSender);
    }

    [Fact]
    public async Task A_shard_that_never_responds_neither_delays_other_calls_nor_fills_the_link()
    {
        var slow = new List<Task<string?>>();
        for (var i = 0; i < 200; i++)
        {
            slow.Add(CallAsync("x", shard: End.SlowShard));
            Assert.Equal("A", await CallAsync("a"));
        }

        Assert.DoesNotContain(slow, call => call.IsCompleted);
    }

    [Fact]
    public async Task A_large_call_is_declined_and_a_large_response_travels_alone()
    {
        Assert.Null(await CallAsync(new string('a', Limits.MaxCallBytes + 1)));
        Assert.Empty(_here.Sent);

        var responses = await Task.WhenAll(CallAsync("a"), CallAsync("b", shard: End.WordyShard), CallAsync("c"));

        Assert.Equal([1, 500, 1], responses.Select(response => response!.Length));
        Assert.Equal([1, 1, 1], _there.Sent.Select(message => LinkMessage.Decode(message).Frames.Count));
    }

    [Fact]
    public async Task A_full_link_declines_calls_until_the_other_end_has_caught_up()
    {
        _here.Stall = new TaskCompletionSource();
        var calls = Enumerable.Range(0, 100).Select(_ => CallAsync("a")).ToArray();
        await Simulated.RunUntilIdleAsync();
        Assert.Null(await CallAsync("b"));
        Assert.InRange(_here.Sent.Sum(message => message.Length), Limits.MaxQueuedBytes, 1.2 * Limits.MaxQueuedBytes);

        _here.Stall.SetResult();
        var responses = await Task.WhenAll(calls);

        Assert.Equal(_there.Executed.Count, responses.Count(response => response is not null));
        Assert.Equal("B", await CallAsync("b"));
    }

    [Fact]
    public async Task A_metric_counts_only_the_calls_that_a_full_link_declines()
    {
        var thread = Environment.CurrentManagedThreadId;
        var counted = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "synod.link.declined")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };

        // Other tests fill their links on threads of their own.
        listener.SetMeasurementEventCallback<long>((_, value, _, _) =>
            Interlocked.Add(ref counted, Environment.CurrentManagedThreadId == thread ? value : 0));
        listener.Start();

        var large = CallAsync(new string('a', Limits.MaxCallBytes + 1));
        var calls = Enumerable.Range(0, 100).Select(_ => CallAsync("a")).ToArray();
        listener.Dispose();

        var responses = await Task.WhenAll(calls);
        Assert.Null(await large);
        Assert.InRange(counted, 1, 99);
        Assert.Equal(responses.Count(response => response is null), counted);
    }

    [Fact]
    public async Task A_call_for_a_shard_that_is_not_active_is_returned_and_one_whose_response_fails_is_lost()
    {
        var (returned, failed, other) = (CallAsync("a", End.AbsentShard), CallAsync("b", End.FailingShard), CallAsync("c"));

        Assert.Null(await returned);
        await Assert.ThrowsAsync<TimeoutException>(() => failed);
        Assert.Equal("C", await other);
    }

    [Fact]
    public async Task A_repeated_message_is_not_executed_again_however_late_it_is()
    {
        await CallAsync("a");
        _there.Link.Receive(_here.Sent[0]);
        for (var i = 0; i < 2_000; i++)
        {
            await CallAsync("b");
        }

        _there.Link.Receive(_here.Sent[0]);

        Assert.Equal(2_001, _there.Executed.Count);
    }

    [Fact]
    public async Task A_lost_call_times_out_and_its_late_response_reaches_no_other_caller()
    {
        _there.Stall = new TaskCompletionSource();
        var lost = CallAsync("a");
        await _time.AdvanceAsync(Limits.CallTimeout - Limits.Tick);
        Assert.False(lost.IsCompleted);
        await _time.AdvanceAsync(Limits.Tick);
        await Assert.ThrowsAsync<TimeoutException>(() => lost);
        var next = CallAsync("b");
        await Simulated.RunUntilIdleAsync();

        _there.Stall.SetResult();

        Assert.Equal("B", await next);
    }

    [Fact]
    public async Task A_refused_connection_fails_each_call_at_once_until_it_works_again()
    {
        _here.Failure = new IOException("The connection is refused.");

        await Assert.ThrowsAsync<IOException>(() => CallAsync("a"));
        await Assert.ThrowsAsync<IOException>(() => CallAsync("b"));

        _here.Failure = null;
        Assert.Equal("C", await CallAsync("c"));
    }

    [Fact]
    public async Task A_shortage_of_memory_fails_the_waiting_calls_as_lost_so_that_they_are_resent()
    {
        var earlier = CallAsync("a", End.SlowShard);
        await _time.AdvanceAsync(Limits.Tick);
        _here.Failure = new InsufficientMemoryException();

        var lost = await Assert.ThrowsAsync<TimeoutException>(() => CallAsync("b"));

        Assert.False(MemoryShortage.HasCaused(lost));
        Assert.Same(lost, await Assert.ThrowsAsync<TimeoutException>(() => earlier));
        _here.Failure = null;
        Assert.Equal("C", await CallAsync("c"));
    }

    [Fact]
    public async Task A_busy_link_asks_for_one_acknowledgement_in_a_tick_and_then_notices_a_refusal()
    {
        await CallAsync("a");
        await CallAsync("b");
        _here.Failure = new IOException("The connection is refused.");
        var refused = CallAsync("c");
        await Simulated.RunUntilIdleAsync();
        Assert.Equal((1, 0), (_here.Acknowledged, _there.Acknowledged));

        await _time.AdvanceAsync(Limits.Tick);

        await Assert.ThrowsAsync<IOException>(() => refused);
    }

    [Fact]
    public async Task A_closing_link_declines_new_calls_and_waits_only_briefly_for_earlier_ones()
    {
        var (quick, slow) = (CallAsync("a"), CallAsync("b", End.SlowShard));

        var closing = _here.Link.CloseAsync(TimeSpan.FromSeconds(1));

        Assert.Null(await CallAsync("c"));
        Assert.Equal("A", await quick);
        Assert.False(closing.IsCompleted);
        await _time.AdvanceAsync(TimeSpan.FromSeconds(1));
        await closing;
        await Assert.ThrowsAsync<TimeoutException>(() => slow);
    }

    [Fact]
    public void A_message_has_these_bytes_and_one_that_is_cut_has_no_effect()
    {
        var call = new LinkFrame(LinkFrameKind.Call, Id: 2, "a"u8.ToArray(), "b/0", Confirmed: 3);
        var bytes = new LinkMessage(1, [call]).Encode();
        var two = new LinkMessage(1, [call, call]).Encode();

        Assert.Equal(
            "0000000000000001" + "01" + "0000000000000002" + "0000000000000003" + "0300000001622F3061", Convert.ToHexString(bytes));
        for (var length = bytes.Length + 1; length < two.Length; length++)
        {
            Assert.Throws<FormatException>(() => _there.Link.Receive(two.AsMemory(0, length)));
        }

        Assert.Throws<FormatException>(() => _there.Link.Receive(new byte[3]));
        Assert.Empty(_there.Executed);
    }

    private async Task<string?> CallAsync(string body, string shard = "bank/0") =>
        await _here.Link.CallAsync(shard, confirmed: 0, Encoding.ASCII.GetBytes(body)) is { } response
            ? Encoding.ASCII.GetString(response.Span)
            : null;

    private sealed class End : ILinkHost
    {
        public const string SlowShard = "slow/0";
        public const string WordyShard = "wordy/0";
        public const string AbsentShard = "absent/0";
        public const string FailingShard = "failing/0";

        public End(TimeProvider time) => Link = new ShardLink(this, Limits, time);

        public ShardLink Link { get; }

        public End? Other { get; set; }

        public List<byte[]> Sent { get; } = [];

        public List<LinkFrame> Executed { get; } = [];

        /// <summary>The number of messages that have asked for an acknowledgement.</summary>
        public int Acknowledged { get; private set; }

        public string? LastSender { get; private set; }

        /// <summary>Fails this end's messages.</summary>
        public Exception? Failure { get; set; }

        /// <summary>Holds this end's messages back until it completes.</summary>
        public TaskCompletionSource? Stall { get; set; }

        public void Post(byte[] message) => _ = SendAsync(message);

        public Task DeliverAsync(byte[] message)
        {
            Acknowledged++;
            return SendAsync(message);
        }

        public async ValueTask<byte[]?> ExecuteAsync(LinkFrame call)
        {
            Executed.Add(call);
            return call.Shard switch
            {
                SlowShard => await new TaskCompletionSource<byte[]>().Task,
                WordyShard => new byte[500],
                AbsentShard => null,
                FailingShard => throw new InvalidOperationException("The response has no encoding."),
                _ => Encoding.ASCII.GetBytes(Encoding.ASCII.GetString(call.Body.Span).ToUpperInvariant()),
            };
        }

        private async Task SendAsync(byte[] message)
        {
            LastSender = Caller.Value;
            if (Failure is not null)
            {
                throw Failure;
            }

            Sent.Add(message);
            await (Stall?.Task ?? Task.CompletedTask);
            Other!.Link.Receive(message);
        }
    }
}
