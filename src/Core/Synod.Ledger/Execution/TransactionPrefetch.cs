namespace Synod.Ledger;

/// <summary>
/// Looks up consecutive transactions of a batch together ("group prefetching", Chen et al. 2004). A lookup mostly waits for memory, and
/// the processor overlaps such waits only if there is little work between them.
/// </summary>
/// <param name="overlay">The block that they are for.</param>
internal sealed class TransactionPrefetch(BlockOverlay overlay)
{
    private const int AtOnce = 32;
    private FetchedTransaction[] _fetched = [];
    private FetchedTransfer[] _transfers = [];
    private TransactionBatch? _transactions;
    private int _first;

    // Software prefetch: the value must be consumed, or the compiler removes the read.
    private int _consumed;

    /// <summary>
    /// The lookup's result for a transaction. It stays valid while the block grows, with two exceptions: the block may open an account
    /// that was not found, or give the id to another transaction.
    /// </summary>
    public ref readonly FetchedTransaction Of(TransactionBatch transactions, int number)
    {
        if (transactions != _transactions || number < _first || number >= _first + AtOnce)
        {
            _transactions = transactions;
            _first = number;
            var count = Math.Min(AtOnce, transactions.Count - number);
            if (_fetched.Length < count)
            {
                _fetched = new FetchedTransaction[count];
                _transfers = new FetchedTransfer[count * FetchedTransaction.MaxTransfers];
            }

            LookUp(transactions, _fetched.AsSpan(0, count));
        }

        return ref _fetched[number - _first];
    }

    // Each loop does one step for all transactions, and prefetches the data of the next step.
    private void LookUp(TransactionBatch transactions, Span<FetchedTransaction> fetched)
    {
        var transfers = 0;
        for (var i = 0; i < fetched.Length; i++)
        {
            fetched[i] = transactions.ReadKeys(_first + i, new(_transfers, transfers, FetchedTransaction.MaxTransfers));
            transfers += fetched[i].Transfers.Count;
        }

        foreach (ref readonly var one in fetched)
        {
            _consumed += overlay.Fetch(one.IdHash);
        }

        LookUpAccounts(transactions, _transfers.AsSpan(0, transfers));
        for (var i = 0; i < fetched.Length; i++)
        {
            fetched[i].IsInBlockBefore = overlay.IsInBlockBefore(transactions.IdOf(_first + i), fetched[i].IdHash);
        }
    }

    private void LookUpAccounts(TransactionBatch transactions, Span<FetchedTransfer> fetched)
    {
        var accounts = overlay.Accounts;
        foreach (ref readonly var one in fetched)
        {
            _consumed += accounts.FetchHash(one.Debit.Hash) + accounts.FetchHash(one.Credit.Hash);
        }

        foreach (ref var one in fetched)
        {
            one.Debit.Place = accounts.GuessNumber(one.Debit.Hash);
            one.Credit.Place = accounts.GuessNumber(one.Credit.Hash);
            _consumed += accounts.FetchAccount(one.Debit.Place) + accounts.FetchAccount(one.Credit.Place);
        }

        foreach (ref readonly var one in fetched)
        {
            _consumed += accounts.FetchName(one.Debit.Place) + accounts.FetchName(one.Credit.Place);
        }

        foreach (ref var one in fetched)
        {
            one.Debit.Place = Find(transactions, one.Debit);
            one.Credit.Place = Find(transactions, one.Credit);
            _consumed += accounts.FetchNumber(one.Debit.Place) + accounts.FetchNumber(one.Credit.Place);
        }

        foreach (ref var one in fetched)
        {
            one.Debit.Row = accounts.FindRow(one.Debit.Place);
            one.Credit.Row = accounts.FindRow(one.Credit.Place);
            _consumed += accounts.FetchDraft(one.Debit) + accounts.FetchDraft(one.Credit);
        }

        // Adds the accounts that the block has not used yet. Two of these transfers may share such an account.
        foreach (ref var one in fetched)
        {
            if (one.Debit.Row < 0)
            {
                one.Debit.Row = accounts.RowOf(one.Debit.Place);
            }

            if (one.Credit.Row < 0)
            {
                one.Credit.Row = accounts.RowOf(one.Credit.Place);
            }
        }
    }

    private int Find(TransactionBatch transactions, in FetchedAccount account) =>
        overlay.Accounts.FindNumber(transactions.TextAt(account.NameAt), account.Hash, account.Place);
}
