namespace Synod.Client;

/// <content>The operator's view of the subscriptions of an application's grains (docs/reference/orleans.md).</content>
public sealed partial class SynodClient
{
    internal async Task<IReadOnlyList<SubscriptionDetails>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        (await _sender.AskAsync(ApiRequest.Get("v1/subscriptions"), WireJson.Default.SubscriptionList, cancellationToken)).Subscriptions;

    internal async Task<ResumedSubscriptions> ResumeSubscriptionsAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Post(WithQuery("v1/subscriptions/resume", [Query("ledger", ledger.Value)]));
        return await _sender.AskAsync(request, WireJson.Default.ResumedSubscriptions, cancellationToken);
    }
}
