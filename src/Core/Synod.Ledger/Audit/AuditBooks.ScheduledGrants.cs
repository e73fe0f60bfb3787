namespace Synod.Ledger;

/// <content>Scheduled payments that give grants.</content>
internal sealed partial class AuditBooks
{
    // The open reservations that will give a grant, by its holder.
    private readonly Dictionary<AccountId, List<TransactionReserved>> _promises = [];

    // The time of the newest block that may have begun or ended a freeze.
    private Timestamp _freezesChangedAt;

    private static bool IsScheduledGrant(TransactionEntry? entry) => entry is TransactionReserved && GiftsOf(entry).Any();

    private static IEnumerable<GrantChange> GiftsOf(TransactionEntry entry) =>
        (entry.Additions?.GrantChanges ?? NoChanges).Where(change => change.Kind == GrantChangeKind.Given);

    /// <summary>Checks an entry before it is booked: no payer of it may still await a grant that is due.</summary>
    private string? PromiseProblem(Entry entry)
    {
        if (entry is AccountChanged or SettingChanged)
        {
            _freezesChangedAt = entry.Timestamp;
        }

        // A transaction with pastFreeze opens the giver only for a moment, and its scheduled grant stays held back.
        if (_promises.Count == 0 || _freezesChangedAt == entry.Timestamp)
        {
            return null;
        }

        var debits = entry switch
        {
            TransactionEntry { IsLapse: false } made => made.Transfers,
            TransactionPrepared leg => leg.Transfers,
            PendingPosted posted when !IsScheduledGrant(_reserved.GetValueOrDefault(posted.Id)) => posted.Transfers,
            _ => Enumerable.Empty<Transfer>(),
        };

        // One that was made in this block may have found no room for its posting.
        return debits.SelectMany(transfer => _promises.GetValueOrDefault(transfer.Debit) ?? [])
            .Where(gift => gift.Additions!.PostAt <= entry.Timestamp && gift.Timestamp < entry.Timestamp && !PaysFromFrozen(gift))
            .Select(gift => $"It debits an account before its due grant '{gift.Id}' is given.")
            .FirstOrDefault();
    }

    private string? Promise(TransactionReserved entry, ValueList<GrantChange> stated)
    {
        var expected = new List<GrantChange>();
        _takenFrom.UnionWith(entry.Transfers.Select(transfer => transfer.Debit));
        foreach (var gift in GiftsOf(entry).DistinctBy(gift => gift.Transfer))
        {
            var (giver, holder, amount) = entry.Transfers[gift.Transfer];
            if (!(entry.Additions!.PostAt < gift.ExpiresAt) || gift.ExpiresAt <= entry.Timestamp || !MayHold(holder, giver))
            {
                return $"Its transfer {gift.Transfer} cannot be a scheduled grant.";
            }

            expected.Add(new GrantChange(gift.Transfer, GrantChangeKind.Given, entry.Id, gift.ExpiresAt, giver, amount));
            _promises.TryAdd(holder, []);
            _promises[holder].Add(entry);
        }

        return Differ(expected, stated);
    }

    /// <summary>Books the end of a scheduled grant, which gives the amounts that it posts.</summary>
    private string? EndPromise(Entry entry, TransactionReserved promise, ValueList<GrantChange> stated)
    {
        if (entry is not ResolutionEntry)
        {
            return $"It posts a part of the scheduled grant '{promise.Id}'.";
        }

        var expected = new List<GrantChange>();
        foreach (var gift in GiftsOf(promise))
        {
            var holder = promise.Transfers[gift.Transfer].Credit;
            _promises[holder].Remove(promise);
            if (_promises[holder] is [])
            {
                _promises.Remove(holder);
            }

            if (entry is PendingPosted posted && posted.Transfers[gift.Transfer].Amount is { IsZero: false } amount)
            {
                expected.Add(gift with { Amount = amount });
                Return(holder, expected[^1], reserved: 0, entry.EffectiveAt);
            }
        }

        return Differ(expected, stated);
    }
}
