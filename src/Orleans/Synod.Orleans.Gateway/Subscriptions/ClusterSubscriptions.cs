using System.Text.Json;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Orleans;

/// <summary>Answers the operator's routes from the <see cref="IWatchGrain"/> of each set of subscriptions in the cluster.</summary>
internal sealed class ClusterSubscriptions(SubscriptionMonitor monitor) : IClusterSubscriptions
{
    public async Task<IReadOnlyList<SubscriptionDetails>> ListAsync(CancellationToken cancellationToken)
    {
        var reports = await AskAllAsync(watch => watch.ListAsync(), cancellationToken);
        var statuses = reports.SelectMany(report => report).DistinctBy(one => one.Key).OrderBy(one => one.Key, StringComparer.Ordinal);
        return [.. statuses.Select(one => Describe(one.Key, one.Value))];
    }

    public async Task<IReadOnlyList<string>> ResumeAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        var reports = await AskAllAsync(watch => watch.ResumeAsync(ledger), cancellationToken);
        return [.. reports.SelectMany(keys => keys).Distinct().Order(StringComparer.Ordinal)];
    }

    private static SubscriptionDetails Describe(string key, SubscriptionStatus status)
    {
        SubscribedLedger[] ledgers =
            [.. status.Ledgers.Select(one => new SubscribedLedger(one.Ledger, WordOf(one.State), (long)one.Lag.TotalSeconds))];
        return new(key, WordOf(status.State), (long)status.Lag.TotalSeconds, status.LedgersBehind, ledgers) { Problem = status.Problem };
    }

    private static string WordOf(DeliveryState state) => JsonNamingPolicy.KebabCaseLower.ConvertName(state.ToString());

    private async Task<T[]> AskAllAsync<T>(Func<IWatchGrain, Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await monitor.AskAllAsync(ask).WaitAsync(cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new UnavailableException(UnavailableReason.Starting, $"A subscription cannot answer now. Try again. {e.Message}");
        }
    }
}
