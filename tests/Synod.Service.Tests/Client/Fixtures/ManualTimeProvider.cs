using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Client.Tests;

/// <summary>A clock that stands still until a test moves it, and that tells the test of every wait that begins.</summary>
internal sealed class ManualTimeProvider() : FakeTimeProvider(new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.Zero))
{
    private readonly Channel<TimeSpan> _waits = Channel.CreateUnbounded<TimeSpan>();

    /// <summary>The waits between attempts. Time-outs of attempts, which a cancellation source owns, are not among them.</summary>
    public ChannelReader<TimeSpan> Waits => _waits.Reader;

    /// <summary>Waits until a wait of this length has begun, and moves the clock to its end.</summary>
    public async Task PassAsync(TimeSpan wait)
    {
        while (await Waits.ReadAsync() != wait)
        {
            // Another wait, which may have been cancelled since.
        }

        Advance(wait);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (state is not CancellationTokenSource)
        {
            _waits.Writer.TryWrite(dueTime);
        }

        return timer;
    }
}
