using System.Runtime.CompilerServices;

namespace Synod.Ledger;

/// <content>The fast path for nearly all transactions: a few transfers between accounts that are not near a limit.</content>
internal sealed partial class AccountOverlay
{
    // If at most this is held on a side, two 64-bit numbers still fit: the total, and the grants that the account gave. Those are at most
    // its posted debits.
    private static readonly UInt128 MaxHeld = UInt128.MaxValue - ulong.MaxValue - ulong.MaxValue;

    // The accounts that the current posting has changed, each with its totals before it.
    private readonly List<(int Row, PostedTotals Before)> _posted = [];

    /// <summary>
    /// Posts a transaction if no rule could refuse any of its transfers, taken one after the other. Otherwise returns false and changes
    /// nothing; the caller then stages the transaction, which reports any refusal.
    /// </summary>
    /// <param name="transfers">Its <see cref="FetchedTransaction.Transfers"/>, each between two accounts that differ.</param>
    /// <param name="holds">The holds on accounts.</param>
    /// <param name="after">The new totals of its accounts, in the order of first touch.</param>
    public bool TryPost(ReadOnlySpan<FetchedTransfer> transfers, HoldOverlay holds, out ArraySegment<AccountTotals> after)
    {
        after = default;
        if (transfers.IsEmpty)
        {
            return false;
        }

        Begin();
        _posted.Clear();
        foreach (ref readonly var transfer in transfers)
        {
            if (!TryMove(transfer, holds))
            {
                UndoMoves();
                return false;
            }
        }

        after = _totals.Take(_posted.Count);
        for (var i = 0; i < after.Count; i++)
        {
            ref var draft = ref _drafts[_posted[i].Row];
            after[i] = Commit(ref draft, _posted[i].Row, draft.Totals);
        }

        return true;
    }

    /// <summary>True if the account was found, and has this asset.</summary>
    public bool HasAsset(in FetchedAccount account, Asset asset) => account.Row >= 0 && _drafts[account.Row].Terms.Asset == asset;

    /// <summary>True if no rule about the account can refuse a debit. The account must have no grants.</summary>
    /// <param name="amount">The debit.</param>
    /// <param name="holds">The holds on accounts.</param>
    /// <param name="after">The account's totals if the debit is posted.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayDebit(in FetchedAccount account, ulong amount, HoldOverlay holds, out PostedTotals after)
    {
        after = default;
        return account.Row >= 0
            && _drafts[account.Row] is { Totals: { IsPosted: true } totals, Terms: { Status: AccountStatus.Open } terms }
            && !terms.HasDebitLimits && totals.Posted.TryDebit(amount, out after)
            && Permits(terms, after, NormalSide.Credit, holds, account.Place);
    }

    /// <summary>True if no rule about the account can refuse a credit, whether it is to be posted or held.</summary>
    /// <param name="amount">The credit.</param>
    /// <param name="holds">The holds on accounts.</param>
    /// <param name="after">The account's totals if the credit is posted.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayCredit(in FetchedAccount account, ulong amount, HoldOverlay holds, out PostedTotals after) =>
        FitsCredit(account, amount, out after) && _drafts[account.Row].Terms is { Status: AccountStatus.Open } terms
        && Permits(terms, after, NormalSide.Debit, holds, account.Place);

    /// <summary>True if the account's totals have 64 bits and nothing pending, before a credit and after it.</summary>
    /// <param name="amount">The credit.</param>
    /// <param name="after">The account's totals if the credit is posted.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool FitsCredit(in FetchedAccount account, ulong amount, out PostedTotals after)
    {
        after = default;
        return account.Row >= 0 && _drafts[account.Row].Totals is { IsPosted: true } totals && totals.Posted.TryCredit(amount, out after);
    }

    /// <summary>Commits an entry that posts to one account, and returns the totals after it.</summary>
    public ArraySegment<AccountTotals> Post(in FetchedAccount account, PostedTotals totals)
    {
        var after = _totals.Take(1);
        after[0] = Commit(ref _drafts[account.Row], account.Row, new PackedTotals(totals));
        return after;
    }

    private bool TryMove(in FetchedTransfer transfer, HoldOverlay holds)
    {
        if (!MayDebit(transfer.Debit, transfer.Amount, holds, out var debitAfter)
            || !MayCredit(transfer.Credit, transfer.Amount, holds, out var creditAfter))
        {
            return false;
        }

        ref var debit = ref _drafts[transfer.Debit.Row];
        ref var credit = ref _drafts[transfer.Credit.Row];
        if (!ReferenceEquals(debit.Terms, credit.Terms) && debit.Terms.Asset != credit.Terms.Asset)
        {
            return false;
        }

        SetPosted(ref debit, transfer.Debit.Row, debitAfter);
        SetPosted(ref credit, transfer.Credit.Row, creditAfter);
        return true;
    }

    private void SetPosted(ref AccountDraft draft, int row, PostedTotals totals)
    {
        if (draft.Staging.Entry != _entry)
        {
            draft.Staging = (_entry, _posted.Count);
            _posted.Add((row, draft.Totals.Posted));
        }

        draft.Totals = new PackedTotals(totals);
    }

    private void UndoMoves()
    {
        foreach (var (row, totals) in _posted)
        {
            _drafts[row].Totals = new PackedTotals(totals);
        }
    }

    /// <summary>True if an account may have these totals, after one of its sides was raised.</summary>
    /// <param name="terms">The account's terms.</param>
    /// <param name="after">The totals.</param>
    /// <param name="lowered">Credit if the debits were raised, and the reverse: accounts with this normal side lose balance.</param>
    /// <param name="holds">The holds on accounts.</param>
    /// <param name="place">The account's place.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool Permits(AccountTerms terms, PostedTotals after, NormalSide lowered, HoldOverlay holds, int place)
    {
        // Small credits count only against a debit-normal account that is credited. Otherwise the holds need no lookup.
        if (holds.AreNone || (holds.AreSmallCredits && (terms.NormalSide == NormalSide.Credit || lowered == NormalSide.Credit)))
        {
            return terms.NormalSide != lowered || terms.Permit(after);
        }

        return Permits(terms, after, lowered, holds.HeldOf(place));
    }

    private static bool Permits(AccountTerms terms, PostedTotals after, NormalSide lowered, in Held held)
    {
        var all = lowered == NormalSide.Credit ? held.Debits : held.Credits;
        var against = lowered == NormalSide.Credit ? held.NetDebits : held.NetCredits;
        return all <= MaxHeld && (terms.NormalSide != lowered || terms.Permit(after.ToTotals(), against));
    }

    // Accounts are spread over memory, so using one mostly means waiting for it. Callers that use many prefetch all of them first, step by
    // step. The results must be consumed: see RowHashes.Fetch.

    /// <summary>Prefetches the slot where the search for an account begins.</summary>
    /// <param name="hash">The hash of its name.</param>
    public int FetchHash(int hash) => accounts.FetchHash(hash);

    /// <summary>The place of the first candidate in the state for a hash. It is nearly always the right account.</summary>
    /// <param name="hash">The hash of its name.</param>
    public int GuessNumber(int hash) => accounts.GuessNumber(hash);

    /// <summary>Prefetches an account of the state.</summary>
    /// <param name="place">Its number in the order of opening.</param>
    public int FetchAccount(int place) => accounts.FetchNumber(place);

    /// <inheritdoc cref="AccountBook.FetchName"/>
    public int FetchName(int place) => accounts.FetchName(place);

    /// <summary>Prefetches the account's slots in the tables of this block and the previous one.</summary>
    /// <param name="place">Its number in the order of opening.</param>
    public int FetchNumber(int place) => _rows.Fetch(HashOf(place)) + (_before?._rows.Fetch(HashOf(place)) ?? 0);

    /// <summary>Prefetches the account's draft in this block or the previous one.</summary>
    /// <param name="account">An account whose place, and row if it has one, were found.</param>
    public int FetchDraft(in FetchedAccount account)
    {
        if (account.Row >= 0)
        {
            return _drafts[account.Row].Place;
        }

        var earlierRow = _before?.FindRow(account.Place) ?? -1;
        return earlierRow >= 0 ? _before!._drafts[earlierRow].Place : 0;
    }
}
