namespace Synod.Ledger;

/// <summary>A hold, with its share of each account of this shard. Accounts are named by their places.</summary>
internal readonly struct PlacedHold
{
    // Nearly every hold is one credit, which needs no array.
    private readonly int _credited;
    private readonly HeldShare[]? _shares;

    private PlacedHold(Hold hold, int credited, HeldShare[]? shares)
    {
        Hold = hold;
        _credited = credited;
        _shares = shares;
    }

    /// <summary>The hold.</summary>
    public Hold Hold { get; }

    /// <summary>How many accounts of this shard it concerns.</summary>
    public int Count => _shares?.Length ?? 1;

    /// <summary>
    /// True if it is one credit of at most 64 bits. Any number of such holds plus a 64-bit total stays below 2^128, and they restrict only
    /// accounts whose normal side is debit.
    /// </summary>
    public bool IsSmallCredit => _shares is null && Hold.Transfers[0].Amount.Value <= ulong.MaxValue;

    /// <summary>Its share of one of them.</summary>
    public HeldShare this[int number] =>
        _shares?[number] ?? new HeldShare(_credited, Held.Of(0, Hold.Transfers[0].Amount.Value, Hold.IsPending));

    /// <summary>A hold of one transfer, whose debit account is on another shard.</summary>
    /// <param name="credited">The place of the credit account.</param>
    public static PlacedHold OfCredit(Hold hold, int credited) => new(hold, credited, null);

    /// <summary>Any hold.</summary>
    /// <param name="placeOf">Finds an account's place; -1 for an account of another shard.</param>
    public static PlacedHold Of(Hold hold, Func<AccountId, int> placeOf)
    {
        if (hold.Transfers is [var only] && placeOf(only.Debit) < 0)
        {
            return OfCredit(hold, placeOf(only.Credit));
        }

        var sums = new Dictionary<int, (UInt128 Debits, UInt128 Credits)>();
        foreach (var (debit, credit, amount) in hold.Transfers.AsSpan())
        {
            Add(placeOf(debit), amount.Value, 0);
            Add(placeOf(credit), 0, amount.Value);
        }

        return new(hold, -1, [.. sums.Select(sum => new HeldShare(sum.Key, Held.Of(sum.Value.Debits, sum.Value.Credits, hold.IsPending)))]);

        void Add(int place, UInt128 debits, UInt128 credits)
        {
            if (place >= 0)
            {
                var before = sums.GetValueOrDefault(place);
                sums[place] = (before.Debits + debits, before.Credits + credits);
            }
        }
    }

    /// <summary>True if it is one transfer that credits the account at a place, and nothing else here.</summary>
    public bool IsCreditOf(int place) => _shares is null && _credited == place;

    /// <summary>True if it concerns the account at a place.</summary>
    public bool Concerns(int place) => _shares?.Any(share => share.Place == place) ?? _credited == place;
}

/// <summary>The part of a hold that concerns one account.</summary>
/// <param name="Place">The account's number in the order of opening.</param>
/// <param name="Held">The amounts.</param>
internal readonly record struct HeldShare(int Place, Held Held);
