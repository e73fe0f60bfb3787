using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// Runs a <see cref="ShardStandby"/> in the background: first an initial read of its chain, with retries, and then its loop.
/// </summary>
internal sealed partial class RunningStandby : IAsyncDisposable
{
    // This silo's acceptor counts as supplying the standby's blocks while it is at most this many blocks behind the leader's pushes. Pushes
    // and votes travel in separate messages, so a small gap is normal.
    private const int MaxAhead = 4;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(0.5);

    // The initial read gives up after this long without progress, so that one unreadable shard cannot keep the silo from serving the
    // others.
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger _log;
    private readonly Task _running;

    // The height of the last vote of this silo's acceptor; 0 for none.
    private ulong _voted;
    private volatile string? _stall;

    public RunningStandby(ShardStandby standby, SemaphoreSlim replays, TimeProvider time, Func<Func<Task>, Task> runAsync, ILogger log)
    {
        Standby = standby;
        _log = log;
        FirstRead = runAsync(() => ReadFirstAsync(replays, time));
        _running = runAsync(async () =>
        {
            await FirstRead;
            await standby.RunAsync(_stop.Token);
        });
    }

    public ShardStandby Standby { get; }

    /// <summary>
    /// The time at which the standby was started, if the reason was that the periodic poll for awake (open) ledgers found its ledger. Null
    /// if it was started for another reason.
    /// </summary>
    public long? WokenAt { get; init; }

    /// <summary>
    /// Completes when the initial read has reached the end of the chain, has met a fault that waiting cannot fix, or has stalled for too
    /// long.
    /// </summary>
    public Task FirstRead { get; }

    /// <summary>Why the initial read is being retried; null if its last attempt needs no retry.</summary>
    public string? Stall => _stall;

    /// <summary>Passes the standby a block that this silo's acceptor has voted for.</summary>
    public void HearAcceptor(ulong height, ReadOnlyMemory<byte> block)
    {
        Volatile.Write(ref _voted, height);
        Standby.Hear(height, block);
    }

    /// <summary>
    /// Passes the standby consecutive blocks that the leader has pushed. Returns true if this silo's acceptor receives the blocks too, so
    /// that the pushes are unnecessary.
    /// </summary>
    public bool HearLeader(ulong first, ReadOnlyMemory<byte>[] blocks)
    {
        Standby.HearAll(first, blocks);
        return Volatile.Read(ref _voted) is > 0 and var voted && voted + MaxAhead >= first + (ulong)blocks.Length - 1;
    }

    /// <summary>Stops following the chain. The standby keeps its state, so that a leader can start from it.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        _stop.Dispose();
    }

    public async Task EndAsync()
    {
        await DisposeAsync();
        await Standby.EndAsync();
    }

    private async Task ReadFirstAsync(SemaphoreSlim replays, TimeProvider time)
    {
        (ulong Height, long Since)? stalled = null;
        while ((_stall = await TryReadAsync(replays)) is not null && !_stop.IsCancellationRequested)
        {
            if (stalled?.Height != Standby.Height)
            {
                stalled = (Standby.Height, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(stalled.Value.Since) >= MaxStall)
            {
                return;
            }

            await Task.Delay(RetryPause, time, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    // Returns why the read should be repeated; null if it should not.
    private async Task<string?> TryReadAsync(SemaphoreSlim replays)
    {
        await replays.WaitAsync(CancellationToken.None);
        try
        {
            await Standby.CatchUpAsync(_stop.Token);
            return null;
        }
        catch (NoQuorumException e) when (!e.HasDamage)
        {
            return e.Message;
        }
        catch (Exception e) when (BackgroundFailures.IsOutage(e))
        {
            // A damaged vote, or a fault of this silo's disk. End the initial read: the standby's loop retries, and logs the cause.
            return null;
        }
        catch (Exception e)
        {
            LogFirstReadFailed(_log, e, Standby.Key, e.Message);
            return null;
        }
        finally
        {
            replays.Release();
        }
    }

    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2111, Level = LogLevel.Critical, Message = "The first read of {Shard} has failed: {Reason}")]
    private static partial void LogFirstReadFailed(ILogger log, Exception cause, ShardKey shard, string reason);
}
