using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Client;

namespace Synod.Orleans;

/// <summary>Warns if subscriptions by name would give one grain the events of two ledgers, once for each grain interface.</summary>
internal sealed partial class SharedKeys(IEnumerable<Subscription> subscriptions, ILogger<SharedKeys> log)
{
    private readonly ILookup<Type, LedgerSubscription> _byInterface =
        subscriptions.OfType<LedgerSubscription>().ToLookup(one => one.Subscribers.Interface);

    private readonly ConcurrentDictionary<Type, bool> _warned = new();

    /// <summary>Checks the subscriptions without <see cref="SynodSubscriptionOptions.Keys"/>, whose keys are the ids of accounts.</summary>
    public void CheckDefaults()
    {
        foreach (var one in _byInterface.SelectMany(group => group).Where(one => one.Options.Keys is null))
        {
            if (PeersOf(one).FirstOrDefault(peer => peer.Options.Keys is null) is { } other)
            {
                Warn(one, other);
            }
        }
    }

    /// <summary>Checks if an event would go to the same grain if another subscribed ledger had it.</summary>
    public void Check(LedgerSubscription subscription, LedgerEvent happened)
    {
        if (PeersOf(subscription).FirstOrDefault() is not { } other)
        {
            return;
        }

        try
        {
            var ofOther = happened with { Source = $"/v1/ledgers/{other.Ledger}" };
            if (subscription.KeysOf(happened).Intersect(other.KeysOf(ofOther)).Any())
            {
                Warn(subscription, other);
            }
        }
        catch (Exception)
        {
            // The other function need not cope with this event. The delivery reports a failure of the subscription's own.
        }
    }

    private static bool MayShareAccounts(EventQuery one, EventQuery other) =>
        one.Prefix.StartsWith(other.Prefix, StringComparison.Ordinal) || other.Prefix.StartsWith(one.Prefix, StringComparison.Ordinal);

    private IEnumerable<LedgerSubscription> PeersOf(LedgerSubscription one) => _byInterface[one.Subscribers.Interface]
        .Where(other => other.Ledger != one.Ledger && MayShareAccounts(one.Options.Query, other.Options.Query));

    private void Warn(LedgerSubscription one, LedgerSubscription other)
    {
        if (_warned.TryAdd(one.Subscribers.Interface, true))
        {
            LogShared(log, one.Key, other.Key);
        }
    }

    /// <seealso href="docs/guides/orleans.md#events-in-your-grains"/>
    [LoggerMessage(
        EventId = 2510, Level = LogLevel.Warning,
        Message = "The subscriptions '{Subscription}' and '{Other}' use the same grain keys, so one grain may get the events of both "
            + "ledgers. Put the ledger into their Keys, or subscribe to all ledgers with a prefix with AddSynodSubscriptions.")]
    private static partial void LogShared(ILogger log, string subscription, string other);
}
