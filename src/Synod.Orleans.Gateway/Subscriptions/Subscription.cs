using Microsoft.Extensions.Diagnostics.HealthChecks;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>A subscription as one silo has it: its definition, and the status that the silo has last read.</summary>
internal sealed class Subscription(
    LedgerName ledger, string name, SynodSubscriptionOptions options, Func<IGrainFactory, string, ISynodSubscriber> findGrain)
    : IHealthCheck
{
    private volatile SubscriptionStatus _status = new();

    public LedgerName Ledger => ledger;

    /// <summary>The key of its grain, and so of its stored position.</summary>
    public string Key { get; } = $"{ledger}:{name}";

    public SynodSubscriptionOptions Options => options;

    public EventProgress Progress { get; } = new($"synod-subscription:{ledger}:{name}", ledger, options.Query, isShared: true);

    public SubscriptionStatus Status { get => _status; set => _status = value; }

    /// <summary>The cause of the status's problem, if this silo delivers; otherwise null.</summary>
    public string? Cause { get; set; }

    public ISynodSubscriber FindGrain(IGrainFactory grains, string key) => findGrain(grains, key);

    public IEnumerable<string> KeysOf(LedgerEvent happened) => (options.Keys?.Invoke(happened) ?? AccountsOf(happened.Data)).Distinct();

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult(Status is { Problem: { } problem, IsPassing: var isPassing }
            ? new HealthCheckResult(isPassing ? HealthStatus.Degraded : HealthStatus.Unhealthy, Cause ?? problem)
            : HealthCheckResult.Healthy());

    // A key for only some accounts gets sides in place of transfers.
    private IEnumerable<string> AccountsOf(EventData data)
    {
        AccountId[] accounts =
        [
            .. data.Account is { } opened ? [opened.Id] : Array.Empty<AccountId>(),
            .. (data.Transaction?.Transfers ?? []).SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }),
            .. (data.Transaction?.Sides ?? []).Select(side => side.Account),
            .. (data.Balances ?? []).Select(balance => balance.Account),
        ];
        return accounts.Select(account => account.Value).Where(id => id.StartsWith(options.Query.Prefix, StringComparison.Ordinal));
    }
}
