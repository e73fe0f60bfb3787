using System.Numerics;

namespace Synod.Ledger;

/// <summary>An account in an auditor's books.</summary>
/// <param name="opened">The entry that opened it.</param>
internal sealed class AuditedAccount(AccountOpened opened)
{
    private static readonly BigInteger MaxTotal = UInt128.MaxValue;

    // The upper bounds of the holds' debits and credits, and of how far the holds can lower a credit or a debit balance.
    private BigInteger _heldDebits;
    private BigInteger _heldCredits;
    private BigInteger _worstDebits;
    private BigInteger _worstCredits;

    private Overdraft _overdraft = opened.Overdraft;
    private AccountStatus _status;
    private int _revision;

    // Its posted totals at its closing; null while it is open.
    private AuditSums? _closedWith;

    // The balance after the last entry. It may be past an overdraft that was lowered, and may then only rise.
    private BigInteger _balance;

    public Asset Asset { get; } = opened.Asset;

    public AuditSums Sums { get; set; }

    public NormalSide NormalSide => opened.NormalSide;

    public bool IsClosed => _status == AccountStatus.Closed;

    public bool IsFrozen => _status == AccountStatus.Frozen;

    /// <summary>The lowest and the highest balance that its reservations and holds can lead to.</summary>
    public (BigInteger Lowest, BigInteger Highest) Range
    {
        get
        {
            var credit = Sums.CreditsPosted - Sums.DebitsPosted;
            var low = credit - Sums.DebitsPending - _worstDebits;
            var high = credit + Sums.CreditsPending + _worstCredits;
            return NormalSide == NormalSide.Credit ? (low, high) : (-high, -low);
        }
    }

    /// <summary>True if a balance is within its overdraft.</summary>
    public bool Allows(BigInteger balance) => _overdraft.Limit is not { } limit || balance >= -(BigInteger)limit.Value;

    /// <summary>Adds a hold's amounts, times a sign.</summary>
    /// <param name="sign">1 when it begins, -1 when it ends.</param>
    /// <param name="debits">The most that the hold may debit, in minor units.</param>
    /// <param name="credits">The most that the hold may credit, in minor units.</param>
    /// <param name="isPending">True if the hold may be posted in part. Otherwise its credits and debits offset each other.</param>
    public void Hold(int sign, BigInteger debits, BigInteger credits, bool isPending)
    {
        _heldDebits += sign * debits;
        _heldCredits += sign * credits;
        _worstDebits += sign * (isPending ? debits : BigInteger.Max(0, debits - credits));
        _worstCredits += sign * (isPending ? credits : BigInteger.Max(0, credits - debits));
    }

    /// <summary>Changes the account's terms. Returns the fault, or null.</summary>
    public string? Change(AccountChanged entry)
    {
        if (entry.Revision != ++_revision)
        {
            return $"It is no change after revision {_revision - 1} of the account '{entry.Id}'.";
        }

        _overdraft = entry.Overdraft;
        _status = entry.Status;
        _closedWith = _status == AccountStatus.Closed ? Sums : null;
        var isEmpty = Sums is { DebitsPending.IsZero: true, CreditsPending.IsZero: true } && Sums.DebitsPosted == Sums.CreditsPosted
            && _heldDebits.IsZero && _heldCredits.IsZero;
        return _status != AccountStatus.Closed || isEmpty ? null : $"It closes the account '{entry.Id}', which is not empty.";
    }

    /// <summary>The rule that the totals break after an entry that has touched them; null for none.</summary>
    /// <param name="isPastOverdraft">True if the overdraft does not apply to the entry.</param>
    /// <param name="mayFall">True for a lapse or a covered successor, which also ignore freezes.</param>
    public string? Problem(bool isPastOverdraft, bool mayFall)
    {
        var debits = Sums.DebitsPosted + Sums.DebitsPending;
        var credits = Sums.CreditsPosted + Sums.CreditsPending;
        var isInRange = debits + _heldDebits <= MaxTotal && credits + _heldCredits <= MaxTotal
            && Sums.DebitsPending.Sign >= 0 && Sums.CreditsPending.Sign >= 0;
        if (!isInRange)
        {
            return $"A total of the account '{opened.Id}' leaves the range of amounts.";
        }

        var balance = Range.Lowest;
        var before = _balance;
        _balance = balance;

        // A leg whose computed amount came to 0 may still end on a closed account.
        var isTouched = _closedWith is { } empty && (Sums != empty || !_heldDebits.IsZero || !_heldCredits.IsZero);
        return isTouched ? $"The account '{opened.Id}' is closed."
            : balance >= before || mayFall ? null
            : _status == AccountStatus.Frozen ? $"The account '{opened.Id}' is frozen, and its balance falls."
            : !isPastOverdraft && !Allows(balance) ? $"The account '{opened.Id}' passes its overdraft."
            : null;
    }
}

/// <summary>An asset in an auditor's books of one shard.</summary>
internal sealed class AuditedAsset(Asset asset)
{
    public Asset Asset { get; } = asset;

    /// <summary>How many accounts of the shard count it.</summary>
    public int Accounts { get; set; }

    /// <summary>The sums over the shard's accounts.</summary>
    public AuditSums Here { get; set; }

    /// <summary>The other sides of the same transfers, on other shards: with them debits equal credits.</summary>
    public AuditSums Elsewhere { get; set; }
}

/// <summary>Debits and credits in minor units, without a limit: an auditor must be able to add up even invalid amounts.</summary>
internal readonly record struct AuditSums(
    BigInteger DebitsPosted, BigInteger CreditsPosted, BigInteger DebitsPending, BigInteger CreditsPending)
{
    /// <summary>True if debits equal credits.</summary>
    public bool IsBalanced => DebitsPosted == CreditsPosted && DebitsPending == CreditsPending;

    public static AuditSums operator +(AuditSums left, AuditSums right) => new(
        Add(left.DebitsPosted, right.DebitsPosted),
        Add(left.CreditsPosted, right.CreditsPosted),
        Add(left.DebitsPending, right.DebitsPending),
        Add(left.CreditsPending, right.CreditsPending));

    /// <summary>True if an account's totals say the same.</summary>
    public bool Equal(Totals totals) => DebitsPosted == totals.DebitsPosted.Value && CreditsPosted == totals.CreditsPosted.Value
        && DebitsPending == totals.DebitsPending.Value && CreditsPending == totals.CreditsPending.Value;

    // A transfer adds to only one of the four, and the sum of a large number and 0 would be a copy of it.
    private static BigInteger Add(BigInteger left, BigInteger right) => right.IsZero ? left : left + right;
}
