using Microsoft.Extensions.Time.Testing;
using Synod.Runtime;

namespace Synod.Silo.Tests;

public sealed class VoteConnectionTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly VoteConnection _connection;
    private Task _probe = Task.CompletedTask;
    private int _probes;

    public VoteConnectionTests() => _connection = new VoteConnection(ProbeAsync, _time);

    [Fact]
    public async Task Votes_use_http_1_from_a_probe_until_a_long_pause()
    {
        Assert.Equal(2, await VoteAsync());
        for (var i = 0; i < 3; i++)
        {
            _time.Advance(VoteConnection.Period / 2);
            Assert.Equal((1, 1), (await VoteAsync(), _probes));
        }

        _time.Advance(VoteConnection.Period);
        Assert.Equal((2, 1), (await VoteAsync(), await VoteAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_probe_that_hangs_or_fails_costs_no_vote_and_is_repeated_later(bool hangs)
    {
        _probe = hangs ? new TaskCompletionSource().Task : Task.FromException(new StoreException("Only HTTP/2."));
        Assert.Equal((2, 2, 1), (await VoteAsync(), await VoteAsync(), _probes));

        _probe = Task.CompletedTask;
        _time.Advance(VoteConnection.Period);
        Assert.Equal((2, 1), (await VoteAsync(), await VoteAsync()));
    }

    [Fact]
    public async Task Votes_avoid_a_connection_that_hangs_or_has_failed()
    {
        await VoteAsync();
        var answer = new TaskCompletionSource<int>();
        var hanging = _connection.SendAsync(_ => new ValueTask<int>(answer.Task)).AsTask();
        Assert.Equal(2, await VoteAsync());

        answer.SetException(new StoreException("Reset."));
        await Assert.ThrowsAsync<StoreException>(() => hanging);
        Assert.Equal(2, await VoteAsync());
    }

    private ValueTask<int> VoteAsync() => _connection.SendAsync(version => ValueTask.FromResult(version.Major));

    private Task ProbeAsync()
    {
        _probes++;
        return _probe;
    }
}
