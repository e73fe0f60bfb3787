namespace Synod.Ledger;

/// <summary>An account as it would be after the current entry. The object is reused for the next entry.</summary>
/// <param name="accounts">The block's accounts.</param>
internal sealed class StagedAccount(AccountOverlay accounts)
{
    private int _place;

    // Set for an account that is not opened yet.
    private Account? _supposed;

    // The held amounts, and those that the current entry would add.
    private Held _held;
    private UInt128 _heldDebits;
    private UInt128 _heldCredits;

    /// <summary>Its row among the block's accounts.</summary>
    public int Row { get; private set; }

    /// <summary>Its totals as they would be after the current entry.</summary>
    public Totals Staged { get; private set; }

    /// <summary>True if the current entry raises the side on which the account runs out of funds.</summary>
    public bool NeedsFundsCheck { get; private set; }

    /// <summary>The account's terms.</summary>
    public AccountTerms Terms { get; private set; } = null!;

    /// <summary>Its name.</summary>
    public AccountId Id => _supposed?.Id ?? accounts.IdAt(_place);

    /// <summary>The amount reserved against it before the current entry.</summary>
    public UInt128 ReservedBefore { get; private set; }

    /// <summary>The amounts left of its grants after the current entry, less those that its estimates need.</summary>
    public UInt128 Granted { get; set; }

    /// <summary>The same before the current entry.</summary>
    public UInt128 GrantedBefore { get; set; }

    /// <summary>True if the current entry debits more than it draws from grants. It must then have the funds without them.</summary>
    public bool TakesPermanentMoney { get; set; }

    /// <summary>True if the current entry draws from its grants, or is an estimate that they may cover.</summary>
    public bool Draws { get; set; }

    /// <summary>True if grants cover all debits of the current entry. The overdraft applies only to permanent money.</summary>
    public bool IsCoveredByGrants => Draws && !TakesPermanentMoney;

    /// <summary>Begins an entry's work on an account.</summary>
    /// <param name="row">The account's row among the block's.</param>
    /// <param name="place">Its number in the order of opening.</param>
    /// <param name="totals">Its totals in the block so far.</param>
    /// <param name="held">Its held amounts.</param>
    public void Begin(int row, int place, AccountTerms terms, in Totals totals, in Held held)
    {
        Row = row;
        Terms = terms;
        Staged = totals;
        NeedsFundsCheck = false;
        Granted = 0;
        GrantedBefore = 0;
        TakesPermanentMoney = false;
        Draws = false;
        _place = place;
        _supposed = null;
        _held = held;
        _heldDebits = 0;
        _heldCredits = 0;
        ReservedBefore = terms.NormalSide == NormalSide.Credit ? totals.DebitsPending.Value : totals.CreditsPending.Value;
    }

    /// <summary>Begins an entry's work on an account that is only supposed. That entry cannot be committed.</summary>
    public void Begin(Account supposed)
    {
        Begin(row: -1, place: -1, new AccountTerms(supposed.Asset, supposed.NormalSide, supposed.Overdraft), default, default);
        _supposed = supposed;
    }

    /// <summary>The account in its state in the block so far.</summary>
    public Account ToAccount() => _supposed ?? accounts.AccountAt(_place);

    /// <summary>Adds to the debit side; false if posted, pending and held together would pass 2^128 - 1.</summary>
    public bool TryDebit(Amount amount, Staging staging)
    {
        var totals = Staged;
        if (!FitsDebit(amount))
        {
            return false;
        }

        switch (staging)
        {
            case Staging.Hold:
                _heldDebits += amount.Value;
                break;
            case Staging.Reserve:
                Staged = totals with { DebitsPending = new Amount(totals.DebitsPending.Value + amount.Value) };
                break;
            default:
                Staged = totals with { DebitsPosted = new Amount(totals.DebitsPosted.Value + amount.Value) };
                break;
        }

        NeedsFundsCheck |= Terms.NormalSide == NormalSide.Credit && !amount.IsZero;
        return true;
    }

    /// <summary>Adds to the credit side; false if posted, pending and held together would pass 2^128 - 1.</summary>
    public bool TryCredit(Amount amount, Staging staging)
    {
        var totals = Staged;
        if (!FitsCredit(amount))
        {
            return false;
        }

        switch (staging)
        {
            case Staging.Hold:
                _heldCredits += amount.Value;
                break;
            case Staging.Reserve:
                Staged = totals with { CreditsPending = new Amount(totals.CreditsPending.Value + amount.Value) };
                break;
            default:
                Staged = totals with { CreditsPosted = new Amount(totals.CreditsPosted.Value + amount.Value) };
                break;
        }

        NeedsFundsCheck |= Terms.NormalSide == NormalSide.Debit && !amount.IsZero;
        return true;
    }

    /// <summary>True if another debit would not overflow.</summary>
    public bool FitsDebit(Amount amount) => Room(Staged.DebitsPosted, Staged.DebitsPending, _held.Debits, _heldDebits) >= amount.Value;

    /// <summary>True if another credit would not overflow.</summary>
    public bool FitsCredit(Amount amount) => Room(Staged.CreditsPosted, Staged.CreditsPending, _held.Credits, _heldCredits) >= amount.Value;

    /// <summary>True if an overflowing debit would fit without the account's holds.</summary>
    public bool MayDebit(Amount amount) => Room(Staged.DebitsPosted, Staged.DebitsPending, 0, _heldDebits) >= amount.Value;

    /// <summary>True if an overflowing credit would fit without the account's holds.</summary>
    public bool MayCredit(Amount amount) => Room(Staged.CreditsPosted, Staged.CreditsPending, 0, _heldCredits) >= amount.Value;

    /// <summary>
    /// Releases a reserved debit and posts the given amount. It cannot overflow: see <see cref="TryDebit"/>. For a hold nothing is
    /// released, since holds are not part of the totals.
    /// </summary>
    public void ApplyDebit(Amount reserved, Amount posted) => Staged = Staged with
    {
        DebitsPending = new Amount(checked(Staged.DebitsPending.Value - reserved.Value)),
        DebitsPosted = new Amount(checked(Staged.DebitsPosted.Value + posted.Value)),
    };

    /// <summary>Releases a reserved credit and posts the given amount.</summary>
    public void ApplyCredit(Amount reserved, Amount posted) => Staged = Staged with
    {
        CreditsPending = new Amount(checked(Staged.CreditsPending.Value - reserved.Value)),
        CreditsPosted = new Amount(checked(Staged.CreditsPosted.Value + posted.Value)),
    };

    /// <summary>False if the current entry would take the account past its overdraft.</summary>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    public bool HasFunds(bool isPending = false) =>
        !NeedsFundsCheck || WouldHaveFunds(isPending, gained: 0, lost: Against(_held), released: 0);

    /// <summary>
    /// True if the account, which lacks the funds for the current entry, would have them if all its holds ended in its favour.
    /// </summary>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    public bool MayHaveFunds(bool isPending = false) => WouldHaveFunds(isPending, gained: InFavour(_held), lost: 0, released: 0);

    /// <summary>
    /// Like <see cref="MayHaveFunds"/>, but also assumes that its earlier reservations are released. False if it has none.
    /// </summary>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    public bool MayHaveFundsWithoutReservations(bool isPending) =>
        ReservedBefore > 0 && WouldHaveFunds(isPending, gained: InFavour(_held), lost: 0, released: ReservedBefore);

    /// <summary>The amounts that explain why the account lacks the funds for the current entry.</summary>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    public Shortfall ShortfallOf(bool isPending)
    {
        var before = ToAccount();
        var own = Held.Of(_heldDebits, _heldCredits, isPending);
        var after = (before with { Totals = Staged }).Free(_held) - Against(own) + (isPending ? 0 : InFavour(own));
        return new(before.Free(_held), before.Free(_held) - after, TakesPermanentMoney ? Granted : 0);
    }

    private bool WouldHaveFunds(bool isPending, UInt128 gained, UInt128 lost, UInt128 released)
    {
        // A transaction that is posted as a whole may spend its own incoming amounts, even if the account is past its overdraft.
        var own = Held.Of(_heldDebits, _heldCredits, isPending);
        if (!isPending)
        {
            gained += InFavour(own);
        }

        var hoped = Terms.NormalSide == NormalSide.Credit
            ? Staged with
            {
                CreditsPosted = new Amount(Staged.CreditsPosted.Value + gained),
                DebitsPending = new Amount(Staged.DebitsPending.Value - released),
            }
            : Staged with
            {
                DebitsPosted = new Amount(Staged.DebitsPosted.Value + gained),
                CreditsPending = new Amount(Staged.CreditsPending.Value - released),
            };
        return Terms.Permit(hoped, lost + Against(own) + (TakesPermanentMoney ? Granted : 0));
    }

    private static UInt128 Room(Amount posted, Amount pending, UInt128 held, UInt128 staged) =>
        UInt128.MaxValue - posted.Value - pending.Value - held - staged;

    private UInt128 Against(Held held) => Terms.NormalSide == NormalSide.Credit ? held.NetDebits : held.NetCredits;

    private UInt128 InFavour(Held held) => Terms.NormalSide == NormalSide.Credit ? held.NetCredits : held.NetDebits;
}

/// <summary>The effect of an entry on an amount.</summary>
internal enum Staging
{
    /// <summary>Posts it.</summary>
    Post,

    /// <summary>Reserves it: it is pending.</summary>
    Reserve,

    /// <summary>Holds it for a transaction that another shard decides.</summary>
    Hold,
}
