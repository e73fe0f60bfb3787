using System.Threading.Channels;

namespace Synod.Engine.Tests;

/// <summary>
/// Votes that share messages. Each call is answered with its letter in upper case.
/// </summary>
public class VoteQueueTests
{
    private static readonly AsyncLocal<string> Caller = new();

    private readonly ManualTime _time = new();
    private readonly Channel<Message> _sent = Channel.CreateUnbounded<Message>();
    private readonly VoteQueue<char, char> _gathering;

    public VoteQueueTests() => _gathering = new VoteQueue<char, char>(SendAsync, _time, maxVotes: 3);

    [Fact]
    public async Task Calls_that_wait_share_the_next_messages_and_each_gets_its_own_answer()
    {
        var first = CallAsync("a");
        var underWay = await NextAsync();
        var later = CallAsync("bcde");
        Assert.Equal(0, _sent.Reader.Count);

        underWay.Answer();
        Assert.Equal("A", await first);
        Assert.False(later.IsCompleted);

        Assert.Equal("bcd", (await NextAsync()).Answer());
        Assert.Equal("e", (await NextAsync()).Answer());
        Assert.Equal("BCDE", await later);
    }

    [Fact]
    public async Task A_lost_message_is_lost_for_each_of_its_callers_and_for_no_other()
    {
        var (lost, calls) = await ShareAsync("bc");
        var later = CallAsync("d");

        lost.Answers.SetException(new TimeoutException());

        await Assert.ThrowsAsync<TimeoutException>(() => calls[0]);
        await Assert.ThrowsAsync<TimeoutException>(() => calls[1]);
        Assert.Equal("d", (await NextAsync()).Answer());
        Assert.Equal("D", await later);
    }

    [Fact]
    public async Task A_call_that_is_cancelled_before_its_message_leaves_is_dropped()
    {
        using var cancel = new CancellationTokenSource();
        _ = CallAsync("a");
        var underWay = await NextAsync();
        var (cancelled, other) = (_gathering.CallAsync('b', cancel.Token), CallAsync("c"));

        cancel.Cancel();
        underWay.Answer();

        Assert.Equal("c", (await NextAsync()).Answer());
        Assert.Equal("C", await other);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
    }

    [Fact]
    public async Task A_call_that_is_cancelled_in_its_message_harms_no_other()
    {
        using var cancel = new CancellationTokenSource();
        var (shared, calls) = await ShareAsync("bc", cancel.Token);

        cancel.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[0]);
        shared.Answer();

        Assert.Equal('C', await calls[1]);
    }

    [Fact]
    public async Task A_slow_message_holds_up_no_later_one_and_still_answers()
    {
        var first = CallAsync("a");
        var slow = await NextAsync();
        var later = CallAsync("b");

        await _time.AdvanceAsync(VoteQueue<char, char>.Patience);

        Assert.Equal("b", (await NextAsync()).Answer());
        Assert.Equal("B", await later);
        slow.Answer();
        Assert.Equal("A", await first);
    }

    [Fact]
    public async Task A_message_has_the_context_of_no_caller()
    {
        Caller.Value = "Ada";
        _ = CallAsync("a");

        Assert.Null((await NextAsync()).Caller);
    }

    private async Task<string> CallAsync(string calls) =>
        new(await Task.WhenAll(calls.Select(call => _gathering.CallAsync(call, default))));

    // Puts calls into one message. The token is that of the first.
    private async Task<(Message Message, Task<char>[] Calls)> ShareAsync(string calls, CancellationToken first = default)
    {
        _ = CallAsync("a");
        var before = await NextAsync();
        Task<char>[] tasks = [.. calls.Select((call, i) => _gathering.CallAsync(call, i == 0 ? first : default))];
        before.Answer();
        return (await NextAsync(), tasks);
    }

    private ValueTask<Message> NextAsync() => _sent.Reader.ReadAsync();

    private Task<char[]> SendAsync(char[] calls)
    {
        var message = new Message(new string(calls), Caller.Value);
        _sent.Writer.TryWrite(message);
        return message.Answers.Task;
    }

    private sealed record Message(string Calls, string? Caller)
    {
        public TaskCompletionSource<char[]> Answers { get; } = new();

        /// <returns>Its calls.</returns>
        public string Answer()
        {
            Answers.SetResult([.. Calls.ToUpperInvariant()]);
            return Calls;
        }
    }
}
