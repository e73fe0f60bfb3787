namespace Synod.Ledger;

/// <content>Transactions in columns: those that only move money are executed without an object for any of them.</content>
public sealed partial class BlockDraft
{
    private TransactionPrefetch? _prefetch;

    // The transfers of the transaction being executed.
    private Transfer[] _transfers = new Transfer[1];

    /// <summary>
    /// Divides postings by their bytes into even shares, for the fewest blocks that hold them. Returns the length of the first share.
    /// </summary>
    /// <param name="postings">The batch.</param>
    /// <param name="first">The first posting to divide.</param>
    /// <param name="count">How many to divide, at least 1.</param>
    public static int FirstShareOf(TransactionBatch postings, int first, int count)
    {
        var bytes = 0L;
        for (var i = first; i < first + count; i++)
        {
            bytes += SizeInBlock(postings, i);
        }

        var blocks = (bytes + Block.MaxBytes - 1) / Block.MaxBytes;
        var excess = bytes - (bytes / blocks);
        while (SizeInBlock(postings, first + count - 1) is var last && last <= excess)
        {
            excess -= last;
            count--;
        }

        return count;
    }

    /// <summary>
    /// Executes a transaction of a batch, as <see cref="TryExecute(Command, History, MetadataSalt, out Outcome)"/> would its command.
    /// </summary>
    /// <param name="transactions">The batch.</param>
    /// <param name="number">Which of them.</param>
    /// <param name="history">The facts of earlier blocks about its id.</param>
    /// <param name="salt">32 random bytes, used only if it has metadata, and then never again.</param>
    /// <param name="index">The position in the shard's tree of its new entry, if it has one.</param>
    /// <param name="other">The outcome if it has no new entry; otherwise null.</param>
    /// <returns>
    /// False if the block is full, or the previous block must be decided first. Nothing changed then, and the transaction belongs in the
    /// next block.
    /// </returns>
    /// <exception cref="InvalidOperationException">As for any command; nothing changed.</exception>
    public bool TryExecute(
        TransactionBatch transactions, int number, History history, MetadataSalt salt, out ulong index, out Outcome? other)
    {
        var metadata = transactions.MetadataOf(number);
        var commitment = metadata.Count == 0 ? default : MetadataCommitment.Of(metadata, salt);
        return TryExecute(transactions, number, history, (salt, commitment), out index, out other);
    }

    /// <summary>The same with the block's salts, which is faster for many transactions with metadata.</summary>
    /// <exception cref="InvalidOperationException">As for any command; nothing changed.</exception>
    public bool TryExecuteWith(
        DrawnSalts salts, TransactionBatch transactions, int number, History history, out ulong index, out Outcome? other)
    {
        var salted = transactions.MetadataOf(number).IsEmpty ? default : salts.Of(transactions, number);
        return TryExecute(transactions, number, history, salted, out index, out other);
    }

    /// <summary>Call this when the previous block has become part of the state. From then on this is an ordinary draft.</summary>
    /// <exception cref="InvalidOperationException">The state's newest block is another one.</exception>
    public void Settle()
    {
        if (_before is null || _state.Height != _baseHeight || _state.HeadHash != _before.BlockHash)
        {
            throw new InvalidOperationException($"The draft does not stand on the head of shard {_state.Key}, block {_state.Height}.");
        }

        _baseHash = _state.HeadHash;
        _before = null;
        Overlay.Rebase();
    }

    /// <summary>Executes a posting of a block that is replayed; false if a rule may refuse it, and then nothing changed.</summary>
    /// <param name="postings">The postings of the block.</param>
    /// <param name="position">The entry's position in the block.</param>
    /// <param name="entry">Its bytes.</param>
    /// <param name="attachment">Its metadata, which the caller has checked; null for none.</param>
    internal bool TryReplay(TransactionBatch postings, int position, ReadOnlyMemory<byte> entry, Attachment? attachment)
    {
        if (!HasRoomFor(BlockFrame.EntryOverhead + entry.Length + SizeOfAttachment(attachment?.Metadata ?? Metadata.None))
            || !IsNew(postings, position, History.Empty)
            || DebitsGrants(postings, position)
            || Post(postings, position, EntryCodec.DateOfPosting(entry.Span), out var accounts) is not null)
        {
            return false;
        }

        Commit(entry, accounts, attachment);
        return true;
    }

    internal bool TryExecuteWhole(Command command, History history, MetadataSalt salt, out ulong index, out Outcome? other)
    {
        var isExecuted = TryExecute(command, history, salt, out other);
        index = 0;
        if (other is Outcome.Applied applied)
        {
            index = applied.Index;
            other = null;
        }

        return isExecuted;
    }

    private bool TryExecute(
        TransactionBatch transactions, int number, History history, in (MetadataSalt Salt, Hash256 Commitment) salted, out ulong index,
        out Outcome? other)
    {
        RequireOpen();
        RequireLedger();
        index = NextIndex;
        other = null;
        if (!transactions.IsPosting(number) || !IsNew(transactions, number, history) || InvolvesGrants(transactions, number))
        {
            // Repeats, draws and lapses need the whole command, and the previous block must be decided first.
            return _before is null && TryExecuteWhole(transactions[number], history, salted.Salt, out index, out other);
        }

        var bytes = transactions.BytesOf(number);
        var effectiveAt = transactions.DateOf(number);
        var metadata = transactions.MetadataOf(number);
        var size = EntryCodec.SizeOfPosting(bytes, isDated: effectiveAt is not null, hasMetadata: !metadata.IsEmpty);
        if (!HasRoomFor(BlockFrame.EntryOverhead + size + SizeOfAttachment(metadata)))
        {
            return false;
        }

        if (Post(transactions, number, effectiveAt, out var accounts) is { } refusal)
        {
            if (!_isNothingDue && _before is null && FirstDueFor(refusal, Overlay.Lacking) is not null)
            {
                // Due reservations may hold or bring the missing amount.
                return TryExecuteWhole(transactions[number], history, salted.Salt, out index, out other);
            }

            if (refusal.Code == RefusalCode.DayNotBegun
                || (refusal.Code == RefusalCode.AccountNotFound && Overlay.ChartRules.OpenedBy(transactions[number]) is not []))
            {
                // Other entries must accompany it.
                return _before is null && TryExecuteWhole(transactions[number], history, salted.Salt, out index, out other);
            }

            other = new Outcome.Refused(refusal);
            return true;
        }

        var entry = _arena.Take(size);
        EntryCodec.WritePosting(entry, Timestamp, bytes, effectiveAt, metadata.IsEmpty ? null : salted.Commitment);
        Commit(entry, accounts, metadata.IsEmpty ? null : new Attachment(EntryCount, salted.Salt, metadata));
        return true;
    }

    private static int SizeInBlock(TransactionBatch postings, int number)
    {
        var metadata = postings.MetadataOf(number);
        var size = EntryCodec.SizeOfPosting(postings.BytesOf(number), postings.DateOf(number) is not null, !metadata.IsEmpty);
        return BlockFrame.EntryOverhead + size + SizeOfAttachment(metadata);
    }

    // True if the id is not in the history, the state, this block or the previous one.
    private bool IsNew(TransactionBatch transactions, int number, History history)
    {
        ref readonly var fetched = ref Fetch(transactions, number);
        return !fetched.IsInBlockBefore && !Overlay.MayKnow(transactions.IdOf(number), fetched.IdHash, history);
    }

    private Refusal? Post(TransactionBatch transactions, int number, Timestamp? effectiveAt, out ArraySegment<AccountTotals> accounts)
    {
        if (Overlay.IsSealed)
        {
            accounts = default;
            return ShardStage.Sealed(Key.Ledger);
        }

        if (Overlay.Members is not null && RefusalOfMember(transactions, number, effectiveAt is not null) is { } foreign)
        {
            accounts = default;
            return foreign;
        }

        if (effectiveAt is { } date && Overlay.DateRules.RefusalOf(date) is { } misdated)
        {
            accounts = default;
            return misdated;
        }

        if (Overlay.Chart.RestrictsTransfers && Overlay.ChartRules.RefusalOf(TransfersOf(transactions, number)) is { } forbidden)
        {
            accounts = default;
            return forbidden;
        }

        if (Overlay.Accounts.TryPost(Fetch(transactions, number).Transfers, Overlay.Holds, out accounts))
        {
            return null;
        }

        if (Overlay.StageNew(TransfersOf(transactions, number)) is { } refusal)
        {
            return refusal;
        }

        if (Overlay.Limits.Staged is { NeedsEntries: true })
        {
            return LimitRefusals.WarningDue;
        }

        NoteStagedFeature();
        Overlay.Limits.Commit();
        accounts = Overlay.Accounts.Commit();
        return null;
    }

    // Valid until the next call.
    private ReadOnlySpan<Transfer> TransfersOf(TransactionBatch transactions, int number)
    {
        var count = transactions.ReadTransfers(number, ref _transfers);
        return _transfers.AsSpan(0, count);
    }

    private ref readonly FetchedTransaction Fetch(TransactionBatch transactions, int number)
    {
        _prefetch ??= new TransactionPrefetch(Overlay);
        return ref _prefetch.Of(transactions, number);
    }

    private void Commit(ReadOnlyMemory<byte> entry, ArraySegment<AccountTotals> accounts, Attachment? attachment)
    {
        if (attachment is not null)
        {
            _attachments.Add(attachment);
            Bytes += SizeOfAttachment(attachment.Metadata);
        }

        var index = NextIndex;
        AddWithoutObject(entry, accounts);
        Overlay.CommitNew(EntryCodec.IdOfPosting(entry), index, attachment?.Metadata ?? Metadata.None);
    }

    private void AddWithoutObject(ReadOnlyMemory<byte> entry, ArraySegment<AccountTotals> accounts)
    {
        Add(entry, null, accounts);
        Bytes += BlockFrame.EntryOverhead + entry.Length;
    }
}
