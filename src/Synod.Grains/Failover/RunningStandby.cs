namespace Synod.Grains;

/// <summary>A running standby.</summary>
internal sealed class RunningStandby : IAsyncDisposable
{
    // A leader's push and its vote travel apart, so the push may be some blocks ahead.
    private const int MostAhead = 4;

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    // The height of the last vote of this silo's acceptor; 0 for none.
    private ulong _voted;

    public RunningStandby(ShardStandby standby, SemaphoreSlim replays)
    {
        Standby = standby;
        FirstRead = Task.Run(() => ReadFirstAsync(replays));
        _running = Task.Run(async () =>
        {
            await FirstRead;
            await standby.RunAsync(_stop.Token);
        });
    }

    public ShardStandby Standby { get; }

    /// <summary>Completes when the first read of the chain has reached its end, or has failed.</summary>
    public Task FirstRead { get; }

    /// <summary>Takes a block that this silo's acceptor has voted for.</summary>
    public void HearAcceptor(ulong height, ReadOnlyMemory<byte> block)
    {
        Volatile.Write(ref _voted, height);
        Standby.Hear(height, block);
    }

    /// <summary>Takes a block that the leader has pushed; true if this silo's acceptor gets the blocks too.</summary>
    public bool HearLeader(ulong height, ReadOnlyMemory<byte> block)
    {
        Standby.Hear(height, block);
        return Volatile.Read(ref _voted) is > 0 and var voted && voted + MostAhead >= height;
    }

    /// <summary>Ends the reading. The standby keeps what it has read.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    public async Task EndAsync()
    {
        await DisposeAsync();
        await Standby.EndAsync();
    }

    private async Task ReadFirstAsync(SemaphoreSlim replays)
    {
        await replays.WaitAsync(CancellationToken.None);
        try
        {
            await Standby.CatchUpAsync(_stop.Token);
        }
        catch (Exception)
        {
            // The standby's loop retries, and logs the cause.
        }
        finally
        {
            replays.Release();
        }
    }
}
