namespace Synod.Ledger;

/// <content> Reservations that are due. Only a portion expires in each block, so that commands never wait long. A due reservation that has
/// not expired yet blocks nothing: it expires first if a command needs its funds, or names its id. One with a date to post at ends by the
/// same steps, but is posted, unless a freeze holds it back. </content>
public sealed partial class BlockDraft
{
    // How many more reservations may expire on behalf of commands.
    private int _expiriesLeft = Block.MaxEntries;
    private bool _isNothingDue;

    // The limit of the expiries that the block began with; 0 if it began with none.
    private int _firstExpiries;

    /// <summary>
    /// Appends a lapse for each grant that is due, and then an expiry for each such reservation, in the order of expiry and then of
    /// reservation, until the block is full.
    /// </summary>
    /// <returns>How many grants and reservations expired.</returns>
    public int ExpireDue() => ExpireDue(Block.MaxEntries);

    /// <summary>Expires a limited number of due grants and reservations. A leader calls this before the first command.</summary>
    /// <param name="most">How many may expire now, at least 1. As many more may expire on behalf of the commands that follow.</param>
    /// <returns>How many grants and reservations expired.</returns>
    public int ExpireDue(int most)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(most);
        RequireOpen();
        RequireDecided();
        _firstExpiries = most;
        _expiriesLeft = most;
        var count = LapseDue(most);
        foreach (var reservation in _state.PendingBook.ByExpiry)
        {
            if (Stage.HasEnded || !reservation.IsDue(Timestamp))
            {
                break;
            }

            if (Overlay.Pendings.FindEnded(reservation.Id) is not null)
            {
                continue;
            }

            if (count == most || !TryExpire(reservation))
            {
                return count;
            }

            count++;
        }

        _isNothingDue = true;
        return count;
    }

    /// <summary>
    /// Expires the due reservation that a command names, due reservations on the accounts that it reads, and the due refunds of a
    /// transaction that it refunds. If that transaction is scheduled and due, it is posted.
    /// </summary>
    /// <returns>False if the block has no room for that.</returns>
    private bool TryExpireFor(Command command, History history)
    {
        var asked = (command as DecideTransaction)?.Transaction ?? command;
        if (asked is ReverseTransaction reverse)
        {
            return Overlay.Pendings.TryGetOpen(reverse.Reverses, out var original) && original.PostsWhenDue
                ? TryExpireIfDue(original.Id)
                : Overlay.Find(reverse.Reverses, history)?.PendingRefunds.All(TryExpireIfDue) ?? true;
        }

        if (asked is SubmitTransaction { Replaces: { } replaced } && !TryExpireIfDue(replaced))
        {
            return false;
        }

        if (asked is SubmitTransaction { ReadsBalances: true } submit && !_isNothingDue)
        {
            return submit.AccountsRead().All(TryExpireOnBothSides);
        }

        TransactionId? id = command switch
        {
            PostPending post => post.Id,
            CapturePending capture => capture.Reservation,
            VoidPending @void => @void.Id,
            AbortTransaction abort => abort.Id,
            ChangeGrant change => change.Id,
            _ => null,
        };
        return id is null || TryExpireIfDue(id.Value);
    }

    private bool TryExpireIfDue(TransactionId id) =>
        !Overlay.Pendings.TryGetOpen(id, out var reservation) || !Overlay.FreezeRules.MustEnd(reservation) || TryExpire(reservation);

    private bool TryExpireOnBothSides(AccountId id) =>
        TryExpireOn(new AccountSide(id, IsDebit: true)) && TryExpireOn(new AccountSide(id, IsDebit: false));

    /// <summary>Expires all due reservations on one side of an account; false if the block has no room.</summary>
    private bool TryExpireOn(AccountSide side)
    {
        while (Overlay.FirstDueOf(side) is { } reservation)
        {
            if (!TryExpire(reservation))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Stages an entry. Begins a day if the entry needs one. While an account lacks funds or room in its limits that due reservations
    /// hold, expires some of them and tries again. Due scheduled payments to an account that lacks funds are posted in the same way.
    /// </summary>
    /// <param name="refusal">The rule that refuses it; null if it is accepted.</param>
    /// <returns>False if the block has no room for that, or allows no more expiries.</returns>
    private bool TryStage(Command command, Entry entry, PendingVoided? release, List<AccountId>? frozen, out Refusal? refusal)
    {
        var passesLimits = ExtendedOptions.IsPastLimits(command) || Overlay.DebitRules.OnlyPassesThroughLimits(command, entry);
        for (var limit = 1; ; limit *= 2)
        {
            refusal = Overlay.StageOnTrial(entry, release, frozen, passesLimits, Calendar);
            if (refusal?.Code == RefusalCode.DayNotBegun && StageNextDay() is { } day)
            {
                return TryAppendWithoutAuthor(day) && TryStage(command, entry, release, frozen, out refusal);
            }

            if (refusal is null && Overlay.EstimateRules.SwitchBefore(entry) is { } estimates)
            {
                return TrySwitchToEstimates(estimates) && TryStage(command, entry, release, frozen, out refusal);
            }

            if (refusal is null || _isNothingDue)
            {
                return true;
            }

            var count = 0;
            var held = Overlay.Lacking;
            while (count < limit && FirstDueFor(refusal, held) is { } reservation)
            {
                if (_expiriesLeft == 0 || !TryExpire(reservation))
                {
                    return false;
                }

                _expiriesLeft--;
                count++;
            }

            if (count == 0)
            {
                return true;
            }
        }
    }

    /// <summary>The first due reservation whose end may lift a refusal; null for none.</summary>
    /// <param name="held">The side of an account whose reservations may have caused the refusal; null for none.</param>
    private Reservation? FirstDueFor(Refusal refusal, AccountSide? held)
    {
        if (held is { } side && Overlay.FirstDueOf(side) is { } holding)
        {
            return holding;
        }

        if (refusal is not { Code: RefusalCode.InsufficientFunds, Lacking: { } payer } || !Overlay.Accounts.TryGet(payer, out var account))
        {
            return null;
        }

        var income = new AccountSide(payer, IsDebit: account.NormalSide == NormalSide.Debit);
        return Overlay.FirstDueOf(income, DueSearch.Scheduled);
    }

    /// <summary>Stages the entry that begins the block's day; null without a calendar, and at the end of time.</summary>
    private DayBegun? StageNextDay()
    {
        var day = Overlay.Limits.Ends.At(Timestamp, Calendar) is { } ends ? new DayBegun(Timestamp, ends.Day, ends.Month) : null;
        return day is not null && Overlay.Stage(day) is null ? day : null;
    }

    private bool TryExpire(Reservation reservation)
    {
        if (!TryGiveBefore(reservation) || !TryLapseBefore(reservation))
        {
            return false;
        }

        // The searches find a reservation as it was before this block, and a capture may have reduced it since.
        if (!Overlay.Pendings.TryGetOpen(reservation.Id, out var open))
        {
            return true;
        }

        Entry entry = Overlay.ReservationRules.EndOfDue(open);
        var touched = Overlay.Grants.Touched.Length;
        StageAccepted(entry);
        entry = Overlay.GrantRules.WithDraws(entry);
        var companions = CompanionsOf(entry, decision: default, missing: [], frozen: null);
        var isReady = HasRoomWithLapses(entry, Metadata.None, companions)
            && (companions is null || TryPrecede(entry, Metadata.None, companions));
        if (!isReady || !TryAppend(entry, Metadata.None, default, out _))
        {
            return false;
        }

        companions?.After.ForEach(AppendAccepted);
        LapseTouched(touched);
        return true;
    }
}
