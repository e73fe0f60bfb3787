namespace Synod.Ledger;

/// <content>Lookups of accounts, transactions, metadata and ledgers that include this block's entries.</content>
internal sealed partial class BlockOverlay
{
    /// <summary>
    /// True if a transaction may be in the state, the history or this block. Otherwise it is new, unless it is in the previous block
    /// (<see cref="IsInBlockBefore"/>).
    /// </summary>
    /// <param name="history">The facts of earlier blocks about its id.</param>
    public bool MayKnow(TransactionId id, int hash, History history) => history.Find(id) is not null
        || FindCached(id, hash) >= 0 || Pendings.TryGetOpen(id, out _) || Pendings.FindEnded(id) is not null
        || (!Holds.AreNone && Holds.TryGet(id, hash, out _));

    /// <summary>Prefetches a transaction's slots in the tables of this block and the previous one.</summary>
    public int Fetch(int hash) => _created.Fetch(hash) + (_before?._created.Fetch(hash) ?? 0);

    /// <summary>True if the previous block has an entry about a transaction, and is not part of the state yet.</summary>
    public bool IsInBlockBefore(TransactionId id, int hash) => _before?.Concerns(id, hash) == true;

    /// <summary>The facts of a transaction, including those of this block; null if it does not exist.</summary>
    public KnownTransaction? Find(TransactionId id, History history)
    {
        var before = history.Find(id);
        var position = FindCached(id);
        if (position >= 0)
        {
            before = new KnownTransaction(
                (TransactionEntry)entries[position], firstIndex + (ulong)position,
                _createdMetadata.ElementAtOrDefault(position) ?? Metadata.None, null, null, null);
        }

        if (before is null)
        {
            return null;
        }

        var ended = Pendings.FindEnded(id);
        var known = before with
        {
            Resolution = ended?.Resolution ?? before.Resolution,
            ResolutionIndex = ended?.ResolutionIndex ?? before.ResolutionIndex,
            Change = FindChange(id) ?? before.Change,
        };
        return FindReversal(id) is { } reversal ? known.With(reversal.Entry, reversal.Index) : known;
    }

    /// <summary>
    /// True if this block changes the result of a lookup of a transaction or its attempts. Once all commands are executed, several threads
    /// may call it: sealing and committing the block change nothing here.
    /// </summary>
    public bool Concerns(TransactionId id) => Concerns(id, id.GetHashCode());

    private bool Concerns(TransactionId id, int hash) => FindCreated(id, hash) >= 0
        || _reversed.ContainsKey(id) || _changed.ContainsKey(id) || _aborted.ContainsKey(id) || Pendings.FindEnded(id) is not null;

    /// <summary>The last attempt at a transaction that was aborted, this block included; null for none.</summary>
    public AbortedAttempt? FindAbort(TransactionId id, History history) =>
        _aborted.TryGetValue(id, out var here) ? here : history.FindAbort(id);

    /// <summary>The newest entry of this block that undoes a transaction, or a part of it; null for none.</summary>
    public (TransactionEntry Entry, ulong Index)? FindReversal(TransactionId original) =>
        _reversed.TryGetValue(original, out var reversal) ? reversal : null;

    /// <summary>The newest change that this block made to a transaction's metadata; null for none.</summary>
    public KnownChange? FindChange(TransactionId id) => _changed.TryGetValue(id, out var change) ? change : null;

    /// <summary>The metadata that this block opened an account with; null for every other account.</summary>
    public Metadata? FindMetadata(AccountId id) => _metadata.GetValueOrDefault(id);

    /// <summary>The debit limits that an account began with, from the changes right after its opening; null for none.</summary>
    public ValueList<DebitLimit>? FindFirstLimits(Account account, History history)
    {
        var end = Math.Min(account.OpenedAt + History.MaxChangesAfterOpening + 1, NextIndex);
        ValueList<DebitLimit>? limits = null;
        for (var index = account.OpenedAt + 1; index < end; index++)
        {
            var entry = account.OpenedAt >= firstIndex
                ? entries[(int)(index - firstIndex)]
                : history.ChangesAfterOpenings?.GetValueOrDefault(index);
            if (entry is not AccountChanged change || change.Id != account.Id)
            {
                break;
            }

            limits = change.DebitLimits;
        }

        return limits;
    }

    /// <summary>The newest metadata that this block gave an account; null for none.</summary>
    public Metadata? FindNewestMetadata(AccountId id) => _newMetadata.GetValueOrDefault(id) ?? FindMetadata(id);

    public (LedgerCreated Entry, ulong Index)? FindLedger(LedgerName name)
    {
        if (state.Ledgers.TryGetValue(name, out var entry))
        {
            return (entry, state.LedgerListBook.PositionOf(name));
        }

        return _ledgers.TryGetValue(name, out var ledger) ? ledger : null;
    }

    /// <summary>In the ledger list: a ledger's deletion after the block's entries.</summary>
    public LedgerDeletion DeletionOf(LedgerName name) => _deletions.GetValueOrDefault(name) ?? state.DeletionOf(name);

    /// <summary>True if this block made the transaction, or it is an open reservation.</summary>
    public bool IsKnown(TransactionId id) => FindCached(id) >= 0 || Pendings.TryGetOpen(id, out _);

    /// <summary>An account of this shard, after the committed entries.</summary>
    public Account Existing(AccountId id) =>
        Accounts.TryGet(id, out var account) ? account : throw new ArgumentException($"There is no account '{id}' here.", nameof(id));

    /// <summary>The sum of an account's holds.</summary>
    public Held HeldOf(AccountId id) => Holds.HeldOf(Accounts.FindNumber(id));

    /// <summary>The asset of a transfer; null if both of its accounts are on other shards.</summary>
    public Asset? AssetOf(Transfer transfer) =>
        Accounts.TryGet(transfer.Debit, out var account) || Accounts.TryGet(transfer.Credit, out account) ? account.Asset : null;

    /// <summary>
    /// The first reservation of earlier blocks on a side of an account that is due, and that no freeze holds back; null for none.
    /// </summary>
    public Reservation? FirstDueOf(AccountSide side, DueSearch kind = DueSearch.All) =>
        Pendings.FirstDueOf(side, _mustEnd ??= MustEndNow, kind);

    // A search finds a reservation as it was before this block, and a capture may have changed whom it debits since.
    private bool MustEndNow(Reservation found) => Pendings.TryGetOpen(found.Id, out var open) && FreezeRules.MustEnd(open);

    private int FindCreated(TransactionId id, int hash)
    {
        var position = _created.First(hash, out var at);
        while (position >= 0 && !entries.IsMakingOf(position, id))
        {
            position = _created.Next(hash, ref at);
        }

        return position;
    }

    private int FindCached(TransactionId id) => id == _lastLookup.Id ? _lastLookup.Position : FindCached(id, id.GetHashCode());

    private int FindCached(TransactionId id, int hash)
    {
        _lastLookup = (id, hash, FindCreated(id, hash));
        return _lastLookup.Position;
    }
}
