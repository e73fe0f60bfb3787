using Synod.Ledger;

namespace Synod.Simulation;

/// <content>Scheduled grants: the reservation lists them, and only its posting gives them.</content>
public sealed partial class PlainGrants
{
    private readonly Dictionary<TransactionId, List<Change>> _promised = [];

    internal static bool IsScheduledGrant(Entry entry) =>
        entry is TransactionReserved && entry.Additions?.GrantChanges?.Any(change => change.Kind == GrantChangeKind.Given) == true;

    // It draws nothing, and its grants stay empty.
    private List<Change> Promise(TransactionEntry scheduled, IReadOnlyList<GrantChange> recorded)
    {
        var gifts = new List<Change>();
        foreach (var given in recorded.Where(one => one.Kind == GrantChangeKind.Given))
        {
            var (giver, holder, amount) = scheduled.Transfers[given.Transfer];
            Require(scheduled.Additions!.PostAt < given.ExpiresAt, () => $"{scheduled.Id} is not to be posted before its expiry.");
            Require(books.IsHere(giver) && books.IsHere(holder), () => $"{scheduled.Id} gives a grant across shards.");
            var grant = new PlainGrant(holder, given.ExpiresAt, scheduled.Id, giver);
            gifts.Add(new Change(given.Transfer, GrantChangeKind.Given, grant, amount.Value));
        }

        _promised.Add(scheduled.Id, gifts);
        return gifts;
    }

    // Like a return, a gift that comes after its expiry lapses at once.
    private List<Change> EndPromise(ResolutionEntry end)
    {
        _promised.Remove(end.Id, out var gifts);
        var changes = new List<Change>();
        foreach (var (transfer, _, promised, _) in gifts!)
        {
            if (end is not PendingPosted posted || posted.Transfers[transfer].Amount is not { IsZero: false } amount)
            {
                continue;
            }

            if (Find(promised.Holder, promised.OriginalExpiry, end.Id, promised.Giver) is not { } grant)
            {
                _grants.Add(grant = promised);
            }

            changes.Add(Return(end, transfer, grant, amount.Value) with { Kind = GrantChangeKind.Given });
        }

        return changes;
    }
}
