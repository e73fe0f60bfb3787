using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>A subscription to all ledgers whose names begin with a prefix (docs/internals/subscriptions.md).</summary>
internal sealed class PrefixSubscription(string prefix, SubscriberGrains subscribers, SynodSubscriptionOptions options)
    : Subscription(prefix + "*", subscribers, options), IManyLedgersProgress
{
    private readonly long _addedAt = Stopwatch.GetTimestamp();

    public string Prefix => prefix;

    /// <summary>The time since this silo was configured.</summary>
    public TimeSpan Age => Stopwatch.GetElapsedTime(_addedAt);

    public FailureMailbox Failures { get; } = new();

    public override bool Covers(LedgerName ledger) =>
        ledger != LedgerName.Directory && ledger.Value.StartsWith(prefix, StringComparison.Ordinal);

    // Its grain reads the heads itself.
    public override Task<SubscriptionStatus> WakeAsync(IGrainFactory grains, bool hasGrown) =>
        grains.GetGrain<IPrefixSubscriptionGrain>(Key).KeepAsync();

    public override Task<bool> ResumeAsync(IGrainFactory grains, LedgerName ledger) =>
        grains.GetGrain<IPrefixSubscriptionGrain>(Key).ResumeAsync(ledger);

    Exception? IManyLedgersProgress.PollFailure() => Failures.Poll();

    async Task<IReadOnlyList<EventProgress>> IManyLedgersProgress.ReadAsync(IServiceProvider host, CancellationToken cancellationToken)
    {
        var client = host.GetRequiredService<ISynodClient>();
        var storage = new PrefixStorage(this, host);
        var skipsUntil = (await storage.ReadWatchAsync(cancellationToken)).State.SkipsUntil;
        var found = new Dictionary<LedgerName, EventProgress>();

        // A grain may create a ledger, and its own position may be saved before it is read here.
        while (await ListAsync() is [_, ..] ledgers)
        {
            foreach (var ledger in ledgers)
            {
                var position = (await storage.ReadPositionAsync(ledger, cancellationToken)).State;
                found[ledger] = new EventProgress($"{Name}:{ledger}", ledger, Options.Query, isShared: true);
                found[ledger].Reach(position.Cursor ?? await FindFirstCursorAsync(ledger));
            }
        }

        return [.. found.Values];

        ValueTask<List<LedgerName>> ListAsync() => client
            .FindLedgersAsync(new LedgerQuery { Prefix = prefix }, cancellationToken: cancellationToken)
            .Select(ledger => ledger.Name).Where(name => !found.ContainsKey(name)).ToListAsync(cancellationToken);

        Task<string> FindFirstCursorAsync(LedgerName ledger) =>
            LedgerFeed.FindFirstCursorAsync((SynodClient)client, ledger, Options.Query, skipsUntil, cancellationToken);
    }
}
