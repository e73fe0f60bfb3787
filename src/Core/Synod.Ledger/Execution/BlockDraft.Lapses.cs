namespace Synod.Ledger;

/// <content>
/// Grants that are due. Only a portion lapses in each block, so that commands never wait long. The grants of a command's accounts lapse
/// before it is decided, so a backlog changes no holder's outcome. An amount that returns to an expired grant lapses right after its entry.
/// </content>
public sealed partial class BlockDraft
{
    // An upper bound: a lapse has five names of at most 128 characters, and a few short fields.
    private const int MaxBytesOfLapse = 840;

    // The block's lapses in order, each with its grant as it was before. Null while there is none.
    private List<(ulong Index, AccountId Holder, Grant Grant)>? _lapses;

    /// <summary>The source of the ids of lapses. No id is looked up for a lapse, so clients must not be able to predict them.</summary>
    public RandomSource? Entropy { get; set; }

    /// <summary>True if no account has a grant, or is scheduled to get one.</summary>
    private bool HasNoGrants => Overlay.Grants.AreNone && Overlay.Pendings.Promised.AreNone;

    /// <summary>The grants that have lapsed after an entry of this block, each as it was before its lapse.</summary>
    /// <param name="index">The entry's position in the shard's tree.</param>
    public IEnumerable<(AccountId Holder, Grant Grant)> LapsesAfter(ulong index) => _lapses is null
        ? []
        : _lapses.Skip(_lapses.FindLastIndex(lapse => lapse.Index <= index) + 1).Select(lapse => (lapse.Holder, lapse.Grant));

    /// <summary>Appends lapses in the order of expiry, until there are this many or the block is full. Returns their number.</summary>
    private int LapseDue(int limit)
    {
        var count = 0;
        if (Overlay.Grants.AreNone || Overlay.IsSealed)
        {
            return count;
        }

        foreach (var (_, holder) in _state.GrantBook.ByExpiry.TakeWhile(next => next.Expiry <= Timestamp))
        {
            while (Overlay.Grants.FirstDueOf(holder, Timestamp) is { } grant)
            {
                if (count == limit || !TryLapse(holder, grant))
                {
                    return count;
                }

                count++;
            }
        }

        return count;
    }

    /// <summary>
    /// Ends the due reservations and lapses the due grants of each holder that a command names. Returns false if the block has no room.
    /// </summary>
    private bool TryLapseFor(Command command, History history)
    {
        if (HasNoGrants || Overlay.IsSealed)
        {
            return true;
        }

        var asked = (command as DecideTransaction)?.Transaction ?? command;
        IReadOnlyList<Transfer>? transfers = asked switch
        {
            SubmitTransaction { Replaces: { } id } submit when TransfersOfOpen(id) is { } released => [.. released, .. submit.Transfers],
            SubmitTransaction submit => submit.Transfers,
            PrepareTransaction prepare => prepare.Transfers,
            ReverseTransaction reverse => Overlay.Find(reverse.Reverses, history)?.Creation.Transfers,
            PostPending post => TransfersOfOpen(post.Id),
            CapturePending capture => TransfersOfOpen(capture.Reservation),
            VoidPending @void => TransfersOfOpen(@void.Id),
            _ => null,
        };
        for (var i = 0; i < transfers?.Count; i++)
        {
            if (!TryCatchUp(transfers[i].Debit) || !TryCatchUp(transfers[i].Credit))
            {
                return false;
            }
        }

        return asked switch
        {
            SubmitTransaction { Formulas: { } formulas } => formulas.All(formula => TryCatchUp(formula.Of)),
            ChangeAccount change => TryCatchUp(change.Id),
            _ => true,
        };
    }

    private TransferList? TransfersOfOpen(TransactionId id) => Overlay.Pendings.TryGetOpen(id, out var open) ? open.Transfers : null;

    private bool TryCatchUp(AccountId id) => TryGiveDue(id) && (!IsBehind(id) || (TryExpireOnBothSides(id) && TryLapseOn(id)));

    /// <summary>True if an account has grants, and one of them or one of its reservations is due.</summary>
    private bool IsBehind(AccountId id)
    {
        if (Overlay.Grants.Of(id).Count == 0)
        {
            return false;
        }

        return Overlay.Grants.FirstDueOf(id, Timestamp) is not null
            || (!_isNothingDue && (HasDueReservation(isDebit: true) || HasDueReservation(isDebit: false)));

        bool HasDueReservation(bool isDebit) => Overlay.FirstDueOf(new AccountSide(id, isDebit)) is not null;
    }

    /// <summary>
    /// Lapses the due grants of a reservation's payers before it ends, so that their rest keeps the date of the expiry. The receivers of a
    /// scheduled grant catch up too: if it has expired, its own lapse must follow it directly.
    /// </summary>
    private bool TryLapseBefore(Reservation due) => Overlay.Grants.AreNone || Overlay.IsSealed
        || due.Transfers.All(transfer => TryLapseOn(transfer.Debit) && (due.Gifts is null || TryLapseOn(transfer.Credit)));

    /// <summary>Appends the entry that makes the shard's reservations estimates. Returns false if the block has no room.</summary>
    private bool TrySwitchToEstimates(SettingChanged entry)
    {
        StageAccepted(entry);
        if (!TryAppendWithoutAuthor(entry))
        {
            return false;
        }

        NoteStagedFeature();
        return true;
    }

    /// <summary>
    /// False if an entry must wait for the next block, because the lapses that it causes might not fit into this one. An empty block takes
    /// it anyway, since no later block has more room.
    /// </summary>
    /// <param name="entry">The entry.</param>
    /// <param name="metadata">Its metadata.</param>
    /// <param name="companions">The entries around it; null for none.</param>
    private bool HasRoomWithLapses(Entry entry, Metadata metadata, Companions? companions)
    {
        var lapses = CountExpiredGrants(companions?.Before is [.., PendingVoided release] ? release : entry);
        if (lapses == 0 || IsEmpty)
        {
            return true;
        }

        Entry[] all = [.. companions?.Before ?? [], entry, .. companions?.After ?? []];
        return HasRoomFor(SizeOf(all) + SizeOfAttachment(metadata) + (lapses * MaxBytesOfLapse), all.Length + lapses);
    }

    /// <summary>An upper bound of the expired grants to which an entry refunds or releases amounts.</summary>
    private int CountExpiredGrants(Entry entry)
    {
        if (entry is TransactionPosted { Reverses: not null, Additions.GrantChanges: { } returns } refund)
        {
            return CountExpired(returns, refund.Transfers, transfer => transfer.Credit);
        }

        if (entry is PendingPosted { Additions.GrantChanges: [{ Kind: GrantChangeKind.Given }, ..] gifts } scheduled)
        {
            return CountExpired(gifts, scheduled.Transfers, transfer => transfer.Credit);
        }

        if (Overlay.Grants.AreNone || entry is not ResolutionEntry end || !Overlay.Pendings.TryGetOpen(end.Id, out var open))
        {
            return 0;
        }

        return open.Draws is { } draws
            ? CountExpired(draws, open.Transfers, transfer => transfer.Debit)
            : open.Transfers.Select(transfer => transfer.Debit).Distinct().Sum(holder => Overlay.Grants.Of(holder).ListKept().Length);
    }

    private int CountExpired(ValueList<GrantChange> changes, TransferList transfers, Func<Transfer, AccountId> holderOf) =>
        changes.Count(change => Overlay.Grants.ExpiryOf(GrantKey.Of(holderOf(transfers[change.Transfer]), Grant.Of(change))) <= Timestamp);

    /// <summary>
    /// Lapses the due grants of each holder whose grants the newest entries have changed, as far as there is room. Those entries may have
    /// ended a grant, or refilled an expired one.
    /// </summary>
    /// <param name="first">The length that <see cref="GrantOverlay.Touched"/> had before those entries.</param>
    private void LapseTouched(int first)
    {
        var end = Overlay.IsSealed ? first : Overlay.Grants.Touched.Length;
        for (var i = first; i < end; i++)
        {
            if (!TryLapseOn(Overlay.Grants.Touched[i].Holder))
            {
                return;
            }
        }
    }

    private bool TryLapseOn(AccountId holder)
    {
        while (Overlay.Grants.FirstDueOf(holder, Timestamp) is { } grant)
        {
            if (!TryLapse(holder, grant))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Appends the next entry that a due grant needs: first the amount that it keeps, and then the lapse of its rest.</summary>
    private bool TryLapse(AccountId holder, Grant due)
    {
        if (Overlay.KeepRules.KeepOf(holder, due) is { } kept)
        {
            StageAccepted(kept);
            return TryAppendWithoutAuthor(kept);
        }

        var entropy = Entropy
            ?? throw new InvalidOperationException($"A grant of '{holder}' is due, and the draft has no {nameof(Entropy)}.");
        Span<byte> random = stackalloc byte[16];
        entropy(random);
        var lapse = Overlay.GrantRules.LapseOf(holder, due, TransactionId.Parse("lapse:" + Convert.ToHexStringLower(random)));
        if (Overlay.Stage(lapse) is { } refusal)
        {
            throw new InvalidOperationException($"The lapse of the grant '{due.Transaction}' is refused. {refusal.Detail}");
        }

        if (!TryAppendWithoutAuthor(lapse))
        {
            return false;
        }

        _lapses ??= [];
        _lapses.Add((NextIndex - 1, holder, due));
        return true;
    }

    /// <summary>True if a holder's due entries must precede a credit. Nothing is due in a draft on an undecided block.</summary>
    private bool MustCatchUp(AccountId id) => !Overlay.Grants.AreNone && _before is null && IsBehind(id);

    /// <summary>True if an account has grants, or is scheduled to get one.</summary>
    private bool MayDraw(AccountId id) => Overlay.Grants.Of(id).Count > 0 || Overlay.Pendings.Promised.HasHolder(id);

    /// <summary>True if a transaction of a batch debits an account that has grants, or credits a holder that must catch up.</summary>
    private bool InvolvesGrants(TransactionBatch transactions, int number)
    {
        if (HasNoGrants)
        {
            return false;
        }

        foreach (ref readonly var transfer in TransfersOf(transactions, number))
        {
            if (MayDraw(transfer.Debit) || MustCatchUp(transfer.Credit))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>True if a transaction of a batch debits an account that has grants, and so is not a plain posting.</summary>
    private bool DebitsGrants(TransactionBatch transactions, int number)
    {
        if (HasNoGrants)
        {
            return false;
        }

        foreach (ref readonly var transfer in TransfersOf(transactions, number))
        {
            if (MayDraw(transfer.Debit))
            {
                return true;
            }
        }

        return false;
    }
}
