using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>
/// Tracks whether this silo takes part in the cluster. A silo does not take part before it is active, or once it is leaving. After its
/// process was paused, it also does not take part until it has checked that the other silos have not declared it dead.
/// </summary>
/// <remarks>
/// Only <see cref="NotJoined"/> makes the silo refuse requests. The other reasons for being unavailable are only reported to load
/// balancers, so a leaving silo responds as long as it can.
/// </remarks>
internal sealed partial class SiloReadiness : IDisposable
{
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    private readonly IClusterMembershipService _members;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _leaving = new();
    private readonly TaskCompletionSource _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile UnavailableException? _unavailable = new(UnavailableReason.Starting, "The silo is joining the cluster.");
    private long _lastBeat;

    // Readiness ends as soon as the host begins to stop. Waiting until the silo leaves would be too late, because the HTTP API has ended by
    // then.
    public SiloReadiness(
        IHostApplicationLifetime host, IClusterMembershipService members, ClusterPorts ports, ILogger<SiloReadiness> log)
    {
        _members = members;
        _time = ports.Time;
        _log = log;
        host.ApplicationStopping.Register(Leave);
    }

    /// <summary>Why this silo does not take part in the cluster; null while it does.</summary>
    public UnavailableException? Unavailable => _unavailable ?? (WasStalled()
        ? new UnavailableException(
            UnavailableReason.Starting, "The process was stalled. The silo is checking whether it is still in the cluster.")
        : null);

    /// <summary>Why the silo cannot answer at all yet; null once it has joined.</summary>
    public UnavailableException? NotJoined => _unavailable is { Reason: UnavailableReason.Starting } starting ? starting : null;

    /// <summary>Completes when the silo has joined. It is cancelled if the silo leaves before that.</summary>
    public Task Joined => _joined.Task;

    /// <summary>
    /// Reports the progress of the start. Until the silo has joined, the message is given as the reason why it is unavailable.
    /// </summary>
    public void Starting(string message) => Replace(new UnavailableException(UnavailableReason.Starting, message));

    /// <summary>Marks the silo as ready. Call it once the silo is active, and has found all other active silos compatible.</summary>
    public void Join()
    {
        Volatile.Write(ref _lastBeat, _time.GetTimestamp());
        Replace(null);
        _joined.TrySetResult();
        _ = BeatAsync();
    }

    /// <summary>Marks the silo as draining, because it begins to leave the cluster.</summary>
    public void Leave()
    {
        _unavailable = new UnavailableException(UnavailableReason.Draining, "The silo is leaving the cluster.");
        _joined.TrySetCanceled();
        _leaving.Cancel();
    }

    public void Dispose() => _leaving.Dispose();

    // Changes the state only while it is "starting", so that a shutdown that has begun meanwhile is not undone.
    private void Replace(UnavailableException? by)
    {
        if (_unavailable is { Reason: UnavailableReason.Starting } starting)
        {
            Interlocked.CompareExchange(ref _unavailable, by, starting);
        }
    }

    private bool WasStalled() => _time.GetElapsedTime(Volatile.Read(ref _lastBeat)) > Timeouts.Standstill;

    private async Task BeatAsync()
    {
        while (!_leaving.IsCancellationRequested)
        {
            if (!WasStalled() || await TryReadMembersAsync())
            {
                Volatile.Write(ref _lastBeat, _time.GetTimestamp());
            }

            await SharedTimer.NextAsync(Beat, _time, CancellationToken.None);
        }
    }

    // Rereads the membership table. If the table lists this silo as dead, Orleans ends the process.
    private async Task<bool> TryReadMembersAsync()
    {
        try
        {
            await _members.Refresh();
            return true;
        }
        catch (Exception e)
        {
            LogCannotRead(e);
            return false;
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-silo-cannot-read-the-membership-table"/>
    [LoggerMessage(
        EventId = 2103, Level = LogLevel.Warning,
        Message = "The silo was stalled and cannot read the membership table. It will retry.")]
    private partial void LogCannotRead(Exception e);
}
