namespace Synod.Client;

/// <summary>What an application's declarations add to the calls of its client.</summary>
/// <param name="prefixes">The declarations with a prefix.</param>
/// <param name="applied">Waits for the ledgers that are declared by name.</param>
/// <param name="build">The tool that runs the application during its build; null in a deployment.</param>
internal sealed class ClientDeclarations(PrefixDeclarations prefixes, AwaitDeclarations applied, BuildTool? build)
{
    public PrefixDeclarations Prefixes => prefixes;

    /// <summary>The declarations for one of an application's clients; null if it has none.</summary>
    /// <param name="key">The client's key; null for none.</param>
    public static ClientDeclarations? Of(IServiceProvider services, string? key = null)
    {
        if (!LedgerDeclarations.AreIn(services, key))
        {
            return null;
        }

        return new ClientDeclarations(
            KeyedClients.Find<PrefixDeclarations>(services, key)!, KeyedClients.Find<AwaitDeclarations>(services, key)!,
            BuildTool.Of(services));
    }

    /// <summary>Waits until the ledgers that are declared by name exist, but no longer than a call may take.</summary>
    /// <exception cref="SynodUnavailableException">The time is over.</exception>
    /// <exception cref="InvalidOperationException">The service refuses a declaration.</exception>
    public async Task WaitAsync(SynodClientOptions options, CancellationToken cancellationToken)
    {
        if (build is not null)
        {
            throw await build.RefuseAsync(cancellationToken);
        }

        var applying = applied(cancellationToken);
        if (applying.IsCompletedSuccessfully)
        {
            return;
        }

        try
        {
            await applying.WaitAsync(LimitOf(options.Retry), options.Clock, cancellationToken);
        }
        catch (TimeoutException e)
        {
            throw new SynodUnavailableException("The call was not sent, because the declared ledgers are not set up yet. See the log.", e);
        }
    }

    /// <summary>Prepares a request of <see cref="SynodClient"/>: it waits for the declarations, and a write for its chart.</summary>
    public async Task BeforeAsync(ApiRequest request, SynodClientOptions options, IChartAccess charts, CancellationToken cancellationToken)
    {
        // Other requests may be the remedy for a declaration that waits, as the acceptance of the clock is.
        if (!request.Path.StartsWith(ApiPath.Ledgers, StringComparison.Ordinal))
        {
            return;
        }

        await WaitAsync(options, cancellationToken);
        if (!prefixes.IsEmpty && LedgerWrittenBy(request) is { } ledger)
        {
            await prefixes.BeforeWriteAsync(ledger, charts, cancellationToken);
        }
    }

    // A timer takes at most 49 days.
    private static TimeSpan LimitOf(RetryPolicy retry) => retry.TotalTime.TotalDays < 49 ? retry.TotalTime : Timeout.InfiniteTimeSpan;

    // A preview counts, since it predicts a write. Changes of the chart itself and the steps of a deletion do not.
    private static LedgerName? LedgerWrittenBy(ApiRequest request)
    {
        if (request.Method == HttpMethod.Get
            || request.Path.Split('/') is not [_, _, var name, not ("chart" or "deletion" or "purge" or "members"), ..])
        {
            return null;
        }

        return LedgerName.Parse(name);
    }
}
