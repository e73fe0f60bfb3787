using System.Numerics;

namespace Synod.Ledger;

/// <content> The rules for postings, reservations, holds and aborted attempts (docs/internals/cross-shard.md). </content>
internal sealed partial class BlockOverlay
{
    /// <summary>
    /// The account side whose reservations caused the refusal of the last staged entry; null if it was not refused for that reason.
    /// </summary>
    public AccountSide? Lacking { get; private set; }

    /// <param name="transfers">The transfers to post or reserve.</param>
    /// <param name="entry">Their entry; null for a plain posting or a held leg.</param>
    /// <param name="assets">The asset of each transfer, if some of the accounts are on other shards; null if none may be.</param>
    /// <param name="staging">Whether to post, reserve or hold them.</param>
    /// <param name="isPending">True if the entry's hold may be posted in part.</param>
    /// <param name="isPastOverdraft">True to post regardless of overdrafts.</param>
    private Refusal? StageTransfers(
        ReadOnlySpan<Transfer> transfers, TransactionEntry? entry, ValueList<Asset>? assets, Staging staging, bool isPending,
        bool isPastOverdraft)
    {
        // Faults that do not depend on totals are reported first, in any leg.
        Refusal? overflow = null;
        var skipsEmpty = MaySkipEmptySources(entry, staging, isPending);
        for (var i = 0; i < transfers.Length; i++)
        {
            if (StageTransfer(in transfers[i], assets?[i], staging, skipsEmpty, ref overflow) is { } refusal)
            {
                Lacking = null;
                return refusal;
            }
        }

        if (overflow is not null)
        {
            return overflow;
        }

        if (StageGrants(transfers, entry) is { } againstGrants)
        {
            return againstGrants;
        }

        // Funds are checked only after all transfers: a transaction is atomic, so an account may be overdrawn in between.
        foreach (var account in Accounts.Staged)
        {
            if (!isPastOverdraft && !account.HasFunds(isPending) && !account.IsCoveredByGrants)
            {
                var lacking = account.ToAccount();
                var shortfall = account.ShortfallOf(isPending);
                var refusal = Refusals.InsufficientFunds(lacking, shortfall, account.MayHaveFunds(isPending));
                if (LowersDebt(account, gain: -shortfall.Needed))
                {
                    refusal = Refusals.WithAdviceToNet(refusal);
                    if (Use(StoreFeature.LoweredDebt, refusal) is null)
                    {
                        continue;
                    }
                }

                Lacking = account.MayHaveFundsWithoutReservations(isPending)
                    ? new AccountSide(lacking.Id, IsDebit: lacking.NormalSide == NormalSide.Credit)
                    : null;
                return refusal;
            }
        }

        return null;
    }

    /// <summary>True if the staged entry raises an account's permanent money, and does not lower its available amount.</summary>
    /// <param name="gain">The change of its available amount. Pending income is not available, so a reservation never passes.</param>
    private bool LowersDebt(StagedAccount account, BigInteger gain) =>
        gain >= 0 && gain > (BigInteger)account.Granted - Grants.Of(account.Id).Left;

    private StagedAccount? Stage(AccountId id)
    {
        var place = Accounts.FindNumber(id);
        return place >= 0 ? Accounts.Stage(place, Holds.HeldOf(place)) : Accounts.StageSupposed(id);
    }

    /// <summary>Checks the bounds of the transaction that was just staged.</summary>
    private Refusal? RefusalOfBounds(ValueList<Bound> bounds)
    {
        foreach (var bound in bounds)
        {
            if (Stage(bound.Account) is not { } account)
            {
                return Formula.Apart;
            }

            var after = account.ToAccount() with { Totals = account.Staged };
            var held = HeldOf(bound.Account);
            if (!bound.Contains(after, held))
            {
                return Refusals.OutOfBounds(bound, after, held);
            }
        }

        return null;
    }

    private bool HasSeveralAssets(TransactionEntry entry)
    {
        var assets = entry.Agreement?.Assets ?? entry.Transfers.Select(DebitedAsset);
        return assets.Where(asset => asset != default).Distinct().Count() > 1;

        Asset DebitedAsset(Transfer transfer) => Accounts.TryGet(transfer.Debit, out var account) ? account.Asset : default;
    }

    /// <summary>True if the transfers may be those of a total, whose transfers of 0 may debit closed or frozen accounts.</summary>
    /// <remarks>A leg's entry does not show whether it belongs to a total. Its command does, and the decider checks that.</remarks>
    private static bool MaySkipEmptySources(TransactionEntry? entry, Staging staging, bool isPending) =>
        entry?.Additions?.Total is not null || (staging == Staging.Hold && isPending);

    /// <summary>The refusal of the first closed or frozen account that a transfer of 0 debits; null if there is none.</summary>
    public Refusal? RefusalOfEmptySource(PrepareTransaction leg)
    {
        foreach (var (debit, _, amount) in leg.Transfers)
        {
            if (amount.IsZero && Accounts.TryGet(debit, out var source) && RefusalOfStatus(source, NormalSide.Credit) is { } refusal
                && !(leg.PastFreeze && refusal.Code == RefusalCode.AccountFrozen))
            {
                return refusal;
            }
        }

        return null;
    }

    private Refusal? StageTransfer(in Transfer transfer, Asset? asset, Staging staging, bool skipsEmpty, ref Refusal? overflow)
    {
        var debit = Stage(transfer.Debit);
        if (debit is null && (asset is null || Elsewhere(transfer.Debit) is null))
        {
            return Missing(transfer.Debit);
        }

        var credit = Stage(transfer.Credit);
        if (credit is null && (asset is null || Elsewhere(transfer.Credit) is null))
        {
            return Missing(transfer.Credit);
        }

        if (AssetMismatch(debit, credit, asset) is { } mismatch)
        {
            return mismatch;
        }

        // A total that takes nothing from a source lets that source be closed or frozen.
        if (RefusalOfStatus(debit, NormalSide.Credit) is { } debitRefusal && !(skipsEmpty && transfer.Amount.IsZero))
        {
            return debitRefusal;
        }

        if (RefusalOfStatus(credit, NormalSide.Debit) is { } creditRefusal)
        {
            return creditRefusal;
        }

        if (debit?.TryDebit(transfer.Amount, staging) == false)
        {
            Lacking ??= AccountSide.OfDebit(transfer);
            overflow ??= Refusals.Overflow(transfer.Debit, "debits", debit.MayDebit(transfer.Amount));
        }

        if (credit?.TryCredit(transfer.Amount, staging) == false)
        {
            Lacking ??= AccountSide.OfCredit(transfer);
            overflow ??= Refusals.Overflow(transfer.Credit, "credits", credit.MayCredit(transfer.Amount));
        }

        return null;
    }

    private static Refusal? AssetMismatch(StagedAccount? debit, StagedAccount? credit, Asset? asset)
    {
        if (debit is not null && credit is not null && debit.Terms.Asset != credit.Terms.Asset)
        {
            return Refusals.AssetMismatch(debit.ToAccount(), credit.ToAccount());
        }

        return asset is { } stated && (debit ?? credit) is { } account && account.Terms.Asset != stated
            ? Refusals.AssetMismatch(account.ToAccount(), stated)
            : null;
    }

    /// <param name="account">The account; null for one of another shard.</param>
    /// <param name="lowered">The normal side of the accounts whose balance would fall.</param>
    private Refusal? RefusalOfStatus(StagedAccount? account, NormalSide lowered)
    {
        if (account is null || account.Terms.Status == AccountStatus.Open)
        {
            return null;
        }

        var refusal = RefusalOfStatus(account.ToAccount(), lowered);
        return refusal?.Code == RefusalCode.AccountFrozen && TryPassFreeze(account.Id) ? null : refusal;
    }

    private static Refusal? RefusalOfStatus(Account account, NormalSide lowered) => account.Status switch
    {
        AccountStatus.Frozen when account.NormalSide == lowered => Refusals.AccountFrozen(account.Id),
        AccountStatus.Closed => Refusals.AccountClosed(account.Id),
        _ => null,
    };

    private Refusal Missing(AccountId id) =>
        Elsewhere(id) is { } other ? Refusals.CrossShard(id, other, state.Key) : Refusals.AccountNotFound(id);

    private Refusal? StageCapture(TransactionPosted entry, Capture capture)
    {
        if (RefusalOfId(entry) is { } refusal)
        {
            return refusal;
        }

        if (!Pendings.TryGetOpen(capture.Reservation, out var reservation))
        {
            return Refusals.NotPending(capture.Reservation);
        }

        if (MustEnd(reservation))
        {
            return Refusals.AlreadyExpired(capture.Reservation);
        }

        var left = reservation.Transfers;
        var part = entry.Transfers;
        if (left.Problem(part) is { } mismatch)
        {
            return MoreThanReserved(reservation, part, mismatch);
        }

        if (capture.Previous != reservation.LastCapture || capture.IsLast != left.Equals(part))
        {
            return Refusals.NotNextPart(capture.Reservation);
        }

        foreach (ref readonly var transfer in part.AsSpan())
        {
            Apply(transfer, transfer.Amount, transfer.Amount);
        }

        if (capture.IsLast)
        {
            StageRelease(reservation.Id, left, part);
        }

        _ending = StageDraws(reservation, part, releasedAt: null);
        return null;
    }

    private Refusal MoreThanReserved(Reservation reservation, TransferList posted, string mismatch)
    {
        var (id, reserved, _) = reservation;
        var explanation = Explanations.MoreThanReserved(id, reserved, posted, [.. reserved.Select(AssetOf)]);
        return Refusals.AmountExceedsPending(id, mismatch, explanation);
    }

    /// <summary>The asset of a transfer; null if both of its accounts are on other shards.</summary>
    public Asset? AssetOf(Transfer transfer) =>
        Accounts.TryGet(transfer.Debit, out var account) || Accounts.TryGet(transfer.Credit, out account) ? account.Asset : null;

    private void CommitCapture(TransactionPosted part, ulong index)
    {
        if (part.ToResolution() is { } end)
        {
            Pendings.End(_ending!, end, index);
        }
        else
        {
            Pendings.Reduce(_ending!.Without(part.Transfers, index));
        }
    }

    /// <summary>The entry that ends a due reservation.</summary>
    public ResolutionEntry EndOfDue(Reservation due)
    {
        if (due is not { PostsWhenDue: true, Expiry: { } date })
        {
            return new PendingExpired(time, due.Id) { Additions = Additions.Of(null, Capture.OfEnd(due, null)) };
        }

        return new PendingPosted(time, due.Id, due.Transfers)
        {
            Additions = new Additions
            {
                EffectiveAt = date < Closing.Before ? Closing.Before : date,
                Capture = Capture.OfEnd(due, due.Transfers),
                GrantChanges = due.Draws,
            },
        };
    }

    private Refusal? StageEnd(ResolutionEntry entry, TransferList? posted)
    {
        if (!Pendings.TryGetOpen(entry.Id, out var reservation))
        {
            return Refusals.NotPending(entry.Id);
        }

        if (reservation.IsDue(time) && RefusalOfDueEnd(reservation, entry) is { } late)
        {
            return late;
        }

        var reserved = reservation.Transfers;
        if (posted is not null && reserved.Problem(posted) is { } mismatch)
        {
            return MoreThanReserved(reservation, posted, mismatch);
        }

        if (entry.Additions?.Capture != Capture.OfEnd(reservation, posted))
        {
            return Refusals.NotNextPart(entry.Id);
        }

        for (var i = 0; i < reserved.Count; i++)
        {
            Apply(reserved[i], reserved[i].Amount, posted is null ? Amount.Zero : posted[i].Amount);
        }

        // The successor of a replaced reservation settles it with the limits.
        if (entry is not PendingVoided { ReplacedBy: not null })
        {
            StageRelease(reservation.Id, reserved, posted);
        }

        _ending = StageDraws(reservation, posted, entry.EffectiveAt);
        return null;
    }

    private Refusal? RefusalOfDueEnd(Reservation due, ResolutionEntry entry)
    {
        if (!due.PostsWhenDue)
        {
            return entry is PendingExpired ? null : Refusals.AlreadyExpired(entry.Id);
        }

        if (entry == EndOfDue(due))
        {
            return null;
        }

        // A client may end a scheduled payment that a freeze holds back.
        return entry is PendingExpired || MustEnd(due) ? Refusals.AlreadyPosted(entry.Id) : null;
    }

    /// <summary>Releases the pending amount and posts the given one. Accounts of other shards are skipped.</summary>
    private void Apply(Transfer transfer, Amount pending, Amount posted)
    {
        Stage(transfer.Debit)?.ApplyDebit(pending, posted);
        Stage(transfer.Credit)?.ApplyCredit(pending, posted);
    }

    /// <summary>Computes the amounts of a transaction from the block's current balances; null if one would pass 2^128 - 1.</summary>
    /// <param name="transfers">The transfers. Those with a formula have the amount 0.</param>
    /// <param name="formulas">The formulas, whose accounts are all here.</param>
    /// <param name="total">Its total; null for none.</param>
    public TransferList? Compute(IReadOnlyList<Transfer> transfers, ValueList<Formula> formulas, Amount? total)
    {
        var accounts = formulas.Select(formula => formula.Of).Distinct().ToDictionary(id => id, id => (Existing(id), HeldOf(id)));
        return Formula.Compute(transfers, formulas, accounts, total);
    }

    private Held HeldOf(AccountId id) => Holds.HeldOf(Accounts.FindNumber(id));

    private PlacedHold Place(Hold hold) => PlacedHold.Of(hold, Accounts.FindNumber);

    public Account Existing(AccountId id) =>
        Accounts.TryGet(id, out var account) ? account : throw new ArgumentException($"There is no account '{id}' here.", nameof(id));

    private Refusal? StagePrepared(TransactionPrepared entry)
    {
        if (IsKnown(entry.Id))
        {
            return Refusals.TransactionConflict(entry.Id, "another entry");
        }

        if (Holds.TryGet(entry.Id, out var hold))
        {
            return Refusals.Undecided(entry.Id, $"attempt {hold.Attempt} is held");
        }

        return StageTransfers(entry.Transfers.AsSpan(), null, entry.Assets, Staging.Hold, entry.IsPending, IsPastOverdraft(entry))
            ?? StageDebits(entry.Transfers.AsSpan(), entry.Id, IsPastOverdraft(entry));
    }

    private Refusal? StageAbort(TransactionAborted entry)
    {
        if (IsKnown(entry.Id))
        {
            return Refusals.TransactionConflict(entry.Id, "another entry");
        }

        return entry.Attempt <= (FindAbort(entry.Id, History.Empty)?.Attempt ?? 0)
            ? Refusals.Undecided(entry.Id, $"attempt {entry.Attempt} was aborted")
            : null;
    }

    private Refusal? StageHoldEnd(HoldEnded entry, TransferList? posted)
    {
        var capture = entry.Additions?.Capture;
        var id = capture?.Reservation ?? entry.Id;
        if (!Holds.TryGet(id, id.GetHashCode(), out var placed) || placed.Hold.Position != entry.Position
            || (capture is not null && entry.Decision.Position <= placed.Hold.LastCapture))
        {
            return Refusals.NotPending(entry.Id);
        }

        var hold = placed.Hold;
        if (posted is not null && hold.Transfers.Problem(posted) is { } mismatch)
        {
            return Refusals.AmountExceedsPending(entry.Id, mismatch);
        }

        // A hold that is not pending must be posted whole: it reserves only its net amount, and a part might need more than that.
        if (posted is not null && !hold.IsPending && !posted.Equals(hold.Transfers))
        {
            return Refusals.AmountExceedsPending(entry.Id, "it is posted as a whole");
        }

        for (var i = 0; i < posted?.Count; i++)
        {
            Apply(posted[i], Amount.Zero, posted[i].Amount);
        }

        if (capture is not { IsLast: false })
        {
            StageRelease(hold.Id, hold.Transfers, posted);
        }

        _endingHold = placed;
        return null;
    }
}
