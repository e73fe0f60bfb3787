namespace Synod.Grains;

/// <summary>
/// Fails the start of a silo whose store or protocol version conflicts with that of an active silo. Marks any other silo as ready.
/// </summary>
/// <remarks>
/// It checks twice. The first check comes before the silo joins, so that a refused silo leaves no trace. But that check misses a silo that
/// joins at the same time, and cannot wait for a crashed silo to be declared dead. The second check is complete: silos become active one
/// after the other, so the later of two silos sees the earlier one, and Orleans declares an unresponsive silo dead.
/// </remarks>
internal sealed class SiloAdmission(LedgerSilos silos, SiloReadiness readiness) : ILifecycleParticipant<ISiloLifecycle>
{
    // The first check runs after Orleans has read the membership table, and before it adds this silo. Orleans would not remove a silo whose
    // start fails while it joins.
    private const int FirstStage = ServiceLifecycleStage.AfterRuntimeGrainServices - 1;

    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    public void Participate(ISiloLifecycle observer)
    {
        observer.Subscribe(nameof(SiloAdmission), FirstStage, stop => CheckAsync(FirstTimeout, stop));
        observer.Subscribe(nameof(SiloAdmission), ServiceLifecycleStage.Active, JoinAsync, LeaveAsync);
    }

    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CheckAsync(TimeSpan.MaxValue, cancellationToken);
            readiness.Join();
        }
        catch
        {
            // Cancel the waits of startup tasks in the same stage, which may be waiting for Synod to be ready. The silo itself stops when
            // its host is disposed.
            readiness.Leave();
            throw;
        }
    }

    private Task LeaveAsync(CancellationToken cancellationToken)
    {
        readiness.Leave();
        return Task.CompletedTask;
    }

    private async Task CheckAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var start = ClusterPorts.SiloTime.GetTimestamp();
        while (!silos.KnowsAll && silos.Objection is null && ClusterPorts.SiloTime.GetElapsedTime(start) < timeout)
        {
            await Task.Delay(Pause, ClusterPorts.SiloTime, cancellationToken);
        }

        if (silos.Objection is { } why)
        {
            throw new SiloRefusedException(why);
        }
    }
}

/// <summary>
/// A silo does not join its cluster, since an active silo has another store or a version of Synod that it cannot work with. The message is
/// for an operator: it names both silos' stores or versions, and says what to do.
/// </summary>
public sealed class SiloRefusedException(string message) : Exception(message);
