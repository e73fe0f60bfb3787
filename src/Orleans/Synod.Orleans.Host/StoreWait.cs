namespace Synod.Silo;

/// <summary>Prints why a starting silo waits for its store. From then until its disposal, the silo is live and not ready.</summary>
/// <remarks>A supervisor would otherwise restart a silo that waits for others.</remarks>
internal sealed class StoreWait(GatewayHost host, TextWriter output) : IAsyncDisposable
{
    private Task<BareServer>? _listening;

    // Later steps of the start still report here, when the real gateway has the addresses.
    private bool _isDisposed;

    /// <summary>Is called by one step of the start at a time.</summary>
    public void Report(string why)
    {
        output.WriteLine(why);
        if (_listening is null && !_isDisposed)
        {
            // The cause may name hosts and files, and any caller sees the response.
            var gateway = new WaitingGateway(TextWriter.Null);
            gateway.Report(new NodeWait("The silo waits for its store. Its log says why.", ""));
            _listening = gateway.ListenAsync(host.Urls, host.Certificate);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (_listening is { } listening)
        {
            // The real gateway reports an address that cannot be bound.
            await ((Task)listening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (listening.IsCompletedSuccessfully)
            {
                await (await listening).DisposeAsync();
            }
        }
    }
}
