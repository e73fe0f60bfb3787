using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Client;

namespace Synod.Orleans;

/// <summary>
/// Fails the start if subscriptions by name would give one grain the events of two ledgers by default. With
/// <see cref="SynodSubscriptionOptions.Keys"/> an application may want that, and gets one warning for each grain interface.
/// </summary>
internal sealed partial class SharedKeys(
    IEnumerable<Subscription> subscriptions, IOptions<GrainTypeOptions> types, ILogger<SharedKeys> log) : IConfigurationValidator
{
    private readonly ILookup<Type, LedgerSubscription> _byGrainType =
        subscriptions.OfType<LedgerSubscription>().ToLookup(one => GrainTypeOf(one, types.Value));

    private readonly ConcurrentDictionary<Type, bool> _warned = new();

    public void ValidateConfiguration()
    {
        foreach (var one in _byGrainType.SelectMany(group => group).Where(one => one.Options.Keys is null))
        {
            if (PeersOf(one).FirstOrDefault(peer => peer.Options.Keys is null) is { } other)
            {
                throw new OrleansConfigurationException(
                    $"The subscriptions '{one.Key}' and '{other.Key}' would give one grain the events of both ledgers, since a grain's key "
                    + "is only the account's id. Subscribe to all ledgers with a prefix with AddSynodSubscriptions, or set Keys to a "
                    + "function that puts the ledger into each key. To share the grains on purpose, set Keys too.");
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
            var isShared = subscription.KeysOf(happened).Intersect(other.KeysOf(ofOther)).Any();
            if (isShared && _warned.TryAdd(subscription.Subscribers.Interface, true))
            {
                LogShared(log, subscription.Key, other.Key);
            }
        }
        catch (Exception)
        {
            // The other function need not cope with this event. The delivery reports a failure of the subscription's own.
        }
    }

    // Two interfaces of one class lead to the same grains. The class is unknown if only other silos have it, or if there are several.
    private static Type GrainTypeOf(Subscription subscription, GrainTypeOptions types) =>
        types.Classes.Where(subscription.Subscribers.Interface.IsAssignableFrom).ToArray() is [var only]
            ? only
            : subscription.Subscribers.Interface;

    private static bool MayShareAccounts(EventQuery one, EventQuery other) =>
        one.Prefix.StartsWith(other.Prefix, StringComparison.Ordinal) || other.Prefix.StartsWith(one.Prefix, StringComparison.Ordinal);

    private IEnumerable<LedgerSubscription> PeersOf(LedgerSubscription one) => _byGrainType[GrainTypeOf(one, types.Value)]
        .Where(other => other.Ledger != one.Ledger && MayShareAccounts(one.Options.Query, other.Options.Query));

    /// <seealso href="docs/reference/orleans.md#subscriptions"/>
    [LoggerMessage(
        EventId = 2510, Level = LogLevel.Warning,
        Message = "The subscriptions '{Subscription}' and '{Other}' use the same grain keys, so one grain may get the events of both "
            + "ledgers. Put the ledger into their Keys, or subscribe to all ledgers with a prefix with AddSynodSubscriptions.")]
    private static partial void LogShared(ILogger log, string subscription, string other);
}
