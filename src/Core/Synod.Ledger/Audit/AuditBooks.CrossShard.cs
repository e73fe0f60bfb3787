using System.Numerics;

namespace Synod.Ledger;

/// <content>The entries of transactions across shards, as one shard books them.</content>
internal sealed partial class AuditBooks
{
    private readonly SortedDictionary<ulong, TransactionPrepared> _holds = [];
    private readonly HashSet<TransactionId> _heldIds = [];

    // The newest recorded part of each hold, by the hold's position.
    private readonly Dictionary<ulong, ulong> _parts = [];

    /// <summary>The legs that are held, by the positions of their entries.</summary>
    public IReadOnlyDictionary<ulong, TransactionPrepared> Holds => _holds;

    /// <summary>The sums over all of the shard's accounts, one item for each asset.</summary>
    public IEnumerable<(Asset Asset, int Accounts, AuditSums Sums)> Sums => _assets.Values.Select(a => (a.Asset, a.Accounts, a.Here));

    /// <summary>The asset of an account; null if it was not opened here.</summary>
    public Asset? AssetOf(AccountId id) => _accounts.GetValueOrDefault(id)?.Asset;

    /// <summary>Compares the holds of the executed state with these books. Returns the difference, or null.</summary>
    public string? Compare(IReadOnlyCollection<Hold> holds)
    {
        var isSame = holds.Count == _holds.Count && holds.All(hold =>
            _holds.TryGetValue(hold.Position, out var entry)
            && hold == new Hold(
                entry.Id, hold.Position, entry.Home, entry.Attempt, entry.IsPending, entry.Timestamp, entry.Transfers)
            {
                LastCapture = _parts.TryGetValue(hold.Position, out var last) ? last : null,
            });
        return isSame ? null : "The executed state holds something else than the entries do.";
    }

    /// <summary>Checks an agreement as far as the shard's own chain allows. Returns the fault, or null.</summary>
    private string? Agree(TransactionEntry entry)
    {
        if (entry.Agreement is not { } agreement)
        {
            return null;
        }

        // A reversal is decided on the shard of its original, which must be this one.
        var decides = entry.Additions?.Formulas?[0].Of ?? entry.Additions?.Bounds?[0].Account ?? entry.Transfers[0].Debit;
        if (entry.Original is null && !IsHere(decides))
        {
            return $"It is for shard {_layout.ShardOf(decides)} to decide.";
        }

        if (agreement.Assets.Count != entry.Transfers.Count)
        {
            return $"It names {agreement.Assets.Count} assets for {entry.Transfers.Count} transfers.";
        }

        var others = new SortedSet<int>();
        foreach (var (debit, credit, _) in entry.Transfers)
        {
            others.Add(_layout.ShardOf(debit));
            others.Add(_layout.ShardOf(credit));
        }

        others.Remove(_number);
        return others.Count > 0 && others.SequenceEqual(agreement.Votes.Select(vote => vote.Shard))
            ? null
            : $"It needs one vote of each of the shards {string.Join(", ", others)}.";
    }

    private string? Hold(TransactionPrepared entry, ulong position)
    {
        if (entry.Home == _number || entry.Home >= _layout.Shards)
        {
            return $"Shard {entry.Home} of {_layout.Shards} cannot decide for this one.";
        }

        if (!_heldIds.Add(entry.Id))
        {
            return $"It holds for '{entry.Id}', which is held already.";
        }

        for (var i = 0; i < entry.Transfers.Count; i++)
        {
            var transfer = entry.Transfers[i];
            if (Misplaced(transfer, entry.Assets[i]) is { } problem)
            {
                return problem;
            }

            if (!IsHere(transfer.Debit) && !IsHere(transfer.Credit))
            {
                return $"It moves from '{transfer.Debit}' to '{transfer.Credit}', and neither is on this shard.";
            }
        }

        _holds.Add(position, entry);
        Take(entry, 1);
        return ProblemOf(entry, entry.Transfers);
    }

    private string? EndHold(HoldEnded entry, TransferList? posted)
    {
        var capture = entry.Additions?.Capture;
        if (!_holds.Remove(entry.Position, out var hold) || hold.Id != (capture?.Reservation ?? entry.Id))
        {
            return $"Nothing is held for '{entry.Id}' by the entry at position {entry.Position}, or not any more.";
        }

        _heldIds.Remove(hold.Id);
        Take(hold, -1);
        if (posted is null)
        {
            return ProblemOf(entry, hold.Transfers);
        }

        if (capture is { IsLast: false } && IsPart(posted, hold.Transfers))
        {
            var left = hold with { Transfers = hold.Transfers.Less(posted) };
            _heldIds.Add(hold.Id);
            _holds.Add(entry.Position, left);
            _parts[entry.Position] = entry.Decision.Position;
            Take(left, 1);
        }

        // Only a pending hold may be posted in part. For any other, an account holds only the net amount that the whole leg needs.
        return (hold.IsPending ? IsPart(posted, hold.Transfers) : posted.Equals(hold.Transfers))
            ? Book(posted, hold.Assets, 1, 0) ?? ProblemOf(entry, posted)
            : $"It posts what is not held for '{entry.Id}'.";
    }

    /// <summary>Adds a hold's amounts, times a sign, to its accounts.</summary>
    private void Take(TransactionPrepared hold, int sign)
    {
        var taken = new Dictionary<AuditedAccount, (BigInteger Debits, BigInteger Credits)>();
        foreach (var (from, to, amount) in hold.Transfers)
        {
            if (_accounts.TryGetValue(from, out var debit))
            {
                var (debits, credits) = taken.GetValueOrDefault(debit);
                taken[debit] = (debits + amount.Value, credits);
            }

            if (_accounts.TryGetValue(to, out var credit))
            {
                var (debits, credits) = taken.GetValueOrDefault(credit);
                taken[credit] = (debits, credits + amount.Value);
            }
        }

        foreach (var (account, (debits, credits)) in taken)
        {
            account.Hold(sign, debits, credits, hold.IsPending);
        }
    }
}
