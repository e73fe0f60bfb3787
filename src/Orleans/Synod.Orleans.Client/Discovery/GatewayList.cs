using Orleans.Messaging;

namespace Synod.Orleans;

/// <summary>A place that lists the gateways of silos.</summary>
internal interface IGatewaySource
{
    /// <summary>How long Orleans avoids a listed gateway after a connection to it has failed.</summary>
    TimeSpan AvoidFor { get; }

    /// <summary>Returns at least one gateway.</summary>
    /// <exception cref="SiloUnavailableException">There is none. The message gives the cause.</exception>
    Task<Uri[]> FindAsync(CancellationToken cancellationToken);
}

/// <summary>Gives Orleans the gateways of a source. Once it has had some, it keeps them while the source fails.</summary>
/// <remarks>Orleans asks every second. A long list is read only every ten seconds, unless a connection was lost lately.</remarks>
internal sealed class GatewayList(IGatewaySource source, DiscoveryLog log, TimeProvider time)
    : IGatewayListProvider, IClusterConnectionStatusObserver
{
    private const int FewGateways = 5;

    // So many seconds leave the silos time to declare the lost one dead.
    private const int ReadsAfterLoss = 30;

    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private volatile Uri[]? _last;
    private volatile int _readsDue;
    private long _readAt;

    public TimeSpan MaxStaleness => source.AvoidFor;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken)
    {
        if (_last is { Length: > FewGateways } kept && _readsDue == 0 && time.GetElapsedTime(Volatile.Read(ref _readAt)) < KeptFor)
        {
            return [.. kept];
        }

        _readsDue = Math.Max(0, _readsDue - 1);
        try
        {
            // A slow search is reported and not cancelled, because fetching the first token can take longer.
            await using (time.CreateTimer(_ => ReportSilence(), null, Patience, Timeout.InfiniteTimeSpan))
            {
                _last = await source.FindAsync(cancellationToken);
            }

            Volatile.Write(ref _readAt, time.GetTimestamp());
            log.FoundSilos();
        }
        catch (SiloUnavailableException error) when (_last is null)
        {
            throw new SiloUnavailableException(log.FoundNoSilo(error.Message), error.InnerException!);
        }
        catch (SiloUnavailableException error)
        {
            log.KeptList(error.Message);
        }

        return [.. _last!];
    }

    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        if (currentNumberOfGateways < previousNumberOfGateways)
        {
            _readsDue = ReadsAfterLoss;
        }
    }

    public void NotifyClusterConnectionLost() => _readsDue = ReadsAfterLoss;

    private void ReportSilence()
    {
        if (_last is null && log.IsEmpty)
        {
            log.FoundNoSilo($"There is no response after {Patience.Seconds} seconds.");
        }
    }
}
