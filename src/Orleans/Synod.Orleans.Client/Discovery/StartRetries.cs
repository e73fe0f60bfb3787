using Orleans.Runtime.Messaging;

namespace Synod.Orleans;

/// <summary>Repeats a client's start every second until a timeout, which counts from the first failure.</summary>
internal sealed class StartRetries(TimeSpan timeout, DiscoveryLog log, TimeProvider time) : IClientConnectionRetryFilter
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private long? _firstFailure;
    private bool _hasLoggedConnection;

    /// <summary>True if a source refuses the app, which ends its start.</summary>
    public static bool IsRefusal(Exception? error) => TableGateways.IsRefusal(error) || DatabaseGateways.IsRefusal(error);

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        if (exception is not (OrleansMessageRejectionException or ConnectionFailedException)
            || IsRefusal(exception.InnerException))
        {
            return false;
        }

        Log(exception);
        _firstFailure ??= time.GetTimestamp();
        if (timeout != Timeout.InfiniteTimeSpan && time.GetElapsedTime(_firstFailure.Value) >= timeout)
        {
            return false;
        }

        await Task.Delay(Pause, time, cancellationToken);
        return true;
    }

    // A list of gateways has logged its own failures already.
    private void Log(Exception exception)
    {
        if (exception is ConnectionFailedException && !_hasLoggedConnection)
        {
            _hasLoggedConnection = true;
            log.FoundNoSilo($"No gateway accepts a connection: {exception.GetBaseException().Message.TrimEnd('.')}. "
                + "Check that the silos run, and that ClusterId is theirs. "
                + "If they have a --certificate, set TlsHost to the host name in it, or CertificateHashes to its SHA-256. "
                + "Otherwise set neither.");
        }
        else if (exception is SiloUnavailableException && log.IsEmpty)
        {
            log.FoundNoSilo(exception.Message);
        }
    }
}
