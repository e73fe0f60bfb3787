using Microsoft.Extensions.Diagnostics.HealthChecks;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>The application's grains that a subscription calls.</summary>
/// <param name="Interface">Their interface.</param>
/// <param name="Find">Returns the grain with a key.</param>
internal sealed record SubscriberGrains(Type Interface, Func<IGrainFactory, string, ISynodSubscriber> Find)
{
    public bool TakesBatches { get; } = Interface.IsAssignableTo(typeof(ISynodBatchSubscriber));
}

/// <summary>A subscription as one silo has it: its definition, and the status that the silo has last read.</summary>
/// <param name="ledgers">The name of its ledger, or the pattern of its ledgers.</param>
internal abstract class Subscription(string ledgers, SubscriberGrains subscribers, SynodSubscriptionOptions options) : IHealthCheck
{
    private volatile SubscriptionStatus _status = new();

    /// <summary>The key of its grain, and so of its stored state.</summary>
    public string Key { get; } = $"{ledgers}:{options.Name ?? subscribers.Interface.Name}";

    /// <summary>The name of its health check.</summary>
    public string Name => $"synod-subscription:{Key}";

    public SubscriberGrains Subscribers => subscribers;

    public SynodSubscriptionOptions Options => options;

    public SubscriptionStatus Status { get => _status; set => _status = value; }

    /// <summary>The cause of the status's problem, if this silo delivers; otherwise null.</summary>
    public string? Cause { get; set; }

    /// <summary>True if the silo's default grain storage gives the keys <c>a/b</c> and <c>a_b</c> one row.</summary>
    public bool HasSharedRows { get; set; }

    /// <summary>Calls its grain, which starts the delivery if need be.</summary>
    /// <param name="hasGrown">True if its ledger may have new entries.</param>
    public abstract Task<SubscriptionStatus> WakeAsync(IGrainFactory grains, bool hasGrown);

    public abstract bool Covers(LedgerName ledger);

    /// <summary>Has its grain take the position in a ledger back to the last common event; false if the ledger has not lost it.</summary>
    /// <param name="ledger">A ledger that it <see cref="Covers"/>.</param>
    public abstract Task<bool> ResumeAsync(IGrainFactory grains, LedgerName ledger);

    /// <summary>The keys that the options give an event.</summary>
    /// <exception cref="NotSupportedException">The grain of one of its accounts may share its stored state with another's.</exception>
    public IEnumerable<string> KeysOf(LedgerEvent happened) =>
        (options.Keys?.Invoke(happened) ?? AccountsOf(happened.Data).Select(RequireOwnRow)).Distinct();

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult(Status is { Problem: { } problem, IsPassing: var isPassing }
            ? new HealthCheckResult(isPassing ? HealthStatus.Degraded : HealthStatus.Unhealthy, Cause ?? problem)
            : HealthCheckResult.Healthy());

    // All keys begin with the prefix, so a slash in it confuses none of them.
    private string RequireOwnRow(string account) => HasSharedRows && account.AsSpan(options.Query.Prefix.Length).Contains('/')
        ? throw new NotSupportedException(
            $"Orleans' storage for Azure tables would give the grain of the account '{account}' the same row as one with '_' for '/'. "
            + "Replace AddAzureTableGrainStorageAsDefault with AddSynodTableStorageAsDefault, which reads your rows. If these grains keep "
            + "no state in the default storage, set the subscription's Keys.")
        : account;

    // A key for only some accounts gets sides in place of transfers.
    private IEnumerable<string> AccountsOf(EventData data)
    {
        AccountId[] accounts =
        [
            .. data.Account is { } opened ? [opened.Id] : Array.Empty<AccountId>(),
            .. data.DebitLimit is { } limit ? [limit.Account] : Array.Empty<AccountId>(),
            .. (data.Transaction?.Transfers ?? []).SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }),
            .. (data.Transaction?.Sides ?? []).Select(side => side.Account),
            .. (data.Balances ?? []).Select(balance => balance.Account),
        ];
        return accounts.Select(account => account.Value).Where(id => id.StartsWith(options.Query.Prefix, StringComparison.Ordinal));
    }
}

/// <summary>A subscription to one ledger.</summary>
internal sealed class LedgerSubscription : Subscription
{
    public LedgerSubscription(LedgerName ledger, SubscriberGrains subscribers, SynodSubscriptionOptions options)
        : base(ledger.Value, subscribers, options)
    {
        Ledger = ledger;
        Progress = new EventProgress(Name, ledger, options.Query, isShared: true);
    }

    public LedgerName Ledger { get; }

    public EventProgress Progress { get; }

    public override Task<SubscriptionStatus> WakeAsync(IGrainFactory grains, bool hasGrown) =>
        grains.GetGrain<ISubscriptionGrain>(Key).WakeAsync(hasGrown);

    public override bool Covers(LedgerName ledger) => ledger == Ledger;

    public override Task<bool> ResumeAsync(IGrainFactory grains, LedgerName ledger) =>
        grains.GetGrain<ISubscriptionGrain>(Key).ResumeAsync();
}
