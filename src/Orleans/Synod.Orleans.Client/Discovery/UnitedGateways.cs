namespace Synod.Orleans;

/// <summary>The gateways of all sources that answer. One source is not enough, since an account that was away has an old list.</summary>
internal sealed class UnitedGateways(IReadOnlyList<IGatewaySource> sources, TimeProvider time) : IGatewaySource
{
    // How long the others may take after one source has listed gateways.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(0.5);

    public TimeSpan AvoidFor => sources.Max(source => source.AvoidFor);

    public async Task<Uri[]> FindAsync(CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        var answers = await Task.WhenAll(sources.Select(AskAsync));
        Uri[] found = [.. answers.SelectMany(answer => answer.Gateways).Distinct()];
        if (found.Length > 0)
        {
            return found;
        }

        // A refusal ends a start, so it is the cause only if every source refuses.
        var failures = answers.Select(answer => answer.Failure!).ToArray();
        throw new SiloUnavailableException(
            string.Join(' ', failures.Select(failure => failure.Message).Distinct()),
            failures.MinBy(failure => StartRetries.IsRefusal(failure.InnerException))!.InnerException!);

        async Task<(Uri[] Gateways, Exception? Failure)> AskAsync(IGatewaySource source)
        {
            try
            {
                var gateways = await source.FindAsync(limit.Token).WaitAsync(limit.Token);
                patience.CancelAfter(Patience);
                return (gateways, null);
            }
            catch (Exception error) when (error is SiloUnavailableException || patience.IsCancellationRequested)
            {
                return ([], error);
            }
        }
    }
}
