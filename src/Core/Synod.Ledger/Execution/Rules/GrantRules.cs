namespace Synod.Ledger;

/// <summary>
/// Credits that expire (docs/internals/grants.md). An entry lists the grants that it gives, its returns or its lapse. Staging adds the
/// draws, so a leader completes the entry afterwards, and a replica compares it.
/// </summary>
internal readonly struct GrantRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private AccountOverlay Accounts => block.Accounts;

    private GrantOverlay Grants => block.Grants;

    private Closing Closing => block.Closing;

    /// <summary>True if the staged entry has the grant changes that its staging computed.</summary>
    public bool HasStagedChanges(Entry entry) =>
        entry.Additions?.GrantChanges is { } changes ? changes.AsSpan().SequenceEqual(Grants.Changes) : Grants.Changes.IsEmpty;

    /// <summary>The staged entry with its draws.</summary>
    public Entry WithDraws(Entry entry) => HasStagedChanges(entry)
        ? entry
        : entry with { Additions = (entry.Additions ?? new Additions()) with { GrantChanges = new(Grants.Changes.ToArray()) } };

    /// <summary>The entry that returns the rest of a due grant to its giver.</summary>
    public TransactionPosted LapseOf(AccountId holder, Grant due, TransactionId id)
    {
        var date = due.ReturnedAt > due.ExpiresAt ? due.ReturnedAt : due.ExpiresAt;
        Transfer[] transfers = [new(holder, due.Giver, due.Left)];
        GrantChange[] changes = [due.Change(0, GrantChangeKind.Lapsed, due.Left)];
        var reference = Reference.Parse("lapse of " + due.Transaction.Value);
        return new TransactionPosted(Time, id, new TransferList(transfers), reference, null, null)
        {
            Additions = new Additions { EffectiveAt = Closing.Before > date ? Closing.Before : date, GrantChanges = new(changes) },
        };
    }

    /// <summary>The first account from whose grants one of these transfers would have to draw; null for none.</summary>
    public AccountId? FindDebitedHolder(TransferList transfers)
    {
        if (Grants.AreNone)
        {
            return null;
        }

        foreach (var (debit, _, amount) in transfers)
        {
            if (!amount.IsZero && Grants.Of(debit).Next?.ExpiresAt > Time)
            {
                return debit;
            }
        }

        return null;
    }

    /// <summary>Stages a lapse, which must be exactly the entry that <see cref="LapseOf"/> makes.</summary>
    public Refusal? StageLapse(TransactionPosted lapse)
    {
        var holder = lapse.Transfers[0].Debit;
        var change = lapse.Additions!.GrantChanges![0];
        var grant = Grants.Find(holder, change);
        if (!grant.IsDue(Time) || lapse != LapseOf(holder, grant, lapse.Id) || block.KeepRules.KeepOf(holder, grant) is not null)
        {
            return GrantRefusals.NoLapse(holder, grant);
        }

        block.Apply(lapse.Transfers[0], Amount.Zero, grant.Left);
        Grants.Stage(holder, grant with { Left = Amount.Zero, ReturnedAt = default }, change);
        return block.TransactionRules.RefusalOfId(lapse);
    }

    /// <summary>Stages the effect of new transfers on grants, after their effect on the totals.</summary>
    /// <param name="entry">Their entry; null if they may only take permanent money.</param>
    public Refusal? StageTransfers(ReadOnlySpan<Transfer> transfers, TransactionEntry? entry)
    {
        var listed = entry?.Additions?.GrantChanges is { } changes ? changes.AsSpan() : default;
        if (Grants.AreNone && listed.IsEmpty && block.Pendings.Promised.AreNone)
        {
            return null;
        }

        var isEstimate = block.EstimateRules.IsEstimate(entry);
        var inherited = entry is TransactionPosted ? block.KeepRules.InheritedBy(entry) : null;
        for (var i = 0; i < transfers.Length; i++)
        {
            var own = listed[..CountOf(listed, i)];
            listed = listed[own.Length..];
            if (!transfers[i].Amount.IsZero && StageTransfer(i, transfers[i], entry, own, inherited) is { } refusal)
            {
                return refusal;
            }
        }

        if (entry is not null)
        {
            block.KeepRules.StageSuccession(entry);
        }

        foreach (var account in Accounts.Staged)
        {
            block.EstimateRules.StageCover(account, isEstimate);
        }

        return RefusalOfChanges(Grants.Changes) ?? CheckRoomForLapses(entry);

        static int CountOf(ReadOnlySpan<GrantChange> changes, int transfer)
        {
            var count = 0;
            while (count < changes.Length && changes[count].Transfer == transfer)
            {
                count++;
            }

            return count;
        }
    }

    /// <summary>
    /// Stages a new expiry for a transaction's grants. A spent grant is not in the state, so the auditor checks that it was given.
    /// </summary>
    public Refusal? StageExpiry(GrantExpiryChanged entry)
    {
        foreach (var (holder, original, giver) in entry.Grants)
        {
            if (RefusalOfParties(holder, giver) is { } refusal)
            {
                return refusal;
            }

            var grant = Grants.Find(holder, new Grant(entry.Id, original, giver, default, default));
            if (grant.ExpiresAt <= Time || grant.ExpiresAt == entry.ExpiresAt)
            {
                return GrantRefusals.NoChange(holder, grant);
            }

            Grants.StageExpiry(holder, grant, entry.ExpiresAt);
        }

        return null;
    }

    /// <summary>Stages the effect on grants of a posting or of the end of a reservation.</summary>
    /// <param name="posted">The transfers that are posted; null for none.</param>
    /// <param name="end">The entry that ends it; null for a capture, after which the rest stays reserved.</param>
    /// <returns>The reservation. After a capture it has only the draws that remain.</returns>
    public Reservation StageDraws(Reservation reservation, TransferList? posted, ResolutionEntry? end)
    {
        if (reservation.Draws is { } draws)
        {
            var rest = SpendDraws(reservation, draws, posted, end?.EffectiveAt);
            return end is null ? rest : reservation;
        }

        if (reservation.Gifts is { } gifts && end is PendingPosted posting)
        {
            block.ScheduledGrantRules.StagePosting(gifts, posting);
        }
        else if (!Grants.AreNone && block.EstimateRules.IsEstimate(reservation))
        {
            block.EstimateRules.StagePosting(reservation, posted, end);
        }

        return reservation;
    }

    /// <summary>Repays a grant's charge with an amount that returns to it. Returns the grant with the rest of that amount.</summary>
    public Grant Return(AccountId holder, in GrantChange change, UInt128 amount, Timestamp date)
    {
        var grant = Grants.Find(holder, change);
        var charge = amount == 0 ? UInt128.Zero : Grants.ChargeOf(holder, grant);
        var repaid = UInt128.Min(amount, charge);
        if (repaid > 0)
        {
            Grants.StageCharge(holder, grant, charge - repaid);
        }

        var isLate = grant.ExpiresAt <= Time && block.EstimateRules.AreOn;
        return isLate ? grant.ReturnLate(amount - repaid, date) : grant.Return(amount - repaid, date);
    }

    /// <summary>Spends the draws that a reservation made at its start, in order, as far as its transfers are posted.</summary>
    /// <param name="releasedAt">The date on which the other draws return to their grants; null if they stay reserved.</param>
    private Reservation SpendDraws(Reservation reservation, ValueList<GrantChange> draws, TransferList? posted, Timestamp? releasedAt)
    {
        var kept = new List<GrantChange>();
        var transfer = -1;
        var rest = UInt128.Zero;
        foreach (ref readonly var draw in draws.AsSpan())
        {
            if (draw.Transfer != transfer)
            {
                transfer = draw.Transfer;
                rest = posted?[transfer].Amount.Value ?? 0;
            }

            var spent = UInt128.Min(rest, draw.Amount.Value);
            var released = releasedAt is null ? 0 : draw.Amount.Value - spent;
            rest -= spent;
            if (spent + released < draw.Amount.Value)
            {
                kept.Add(draw with { Amount = new Amount(draw.Amount.Value - spent) });
            }

            if (spent + released > 0)
            {
                var holder = reservation.Transfers[transfer].Debit;
                var grant = Return(holder, draw, released, releasedAt.GetValueOrDefault());
                var after = grant with { Reserved = new Amount(checked(grant.Reserved.Value - spent - released)) };
                Grants.Stage(holder, after, draw with { Amount = new Amount(spent) });
            }
        }

        return kept.Count > 0
            ? reservation with { Draws = new ValueList<GrantChange>(kept) }
            : reservation with { Draws = null, IsPermanentOnly = block.EstimateRules.AreOn };
    }

    /// <summary>The refusal to close an account that holds grants, or that a lapse may still credit; null for any other.</summary>
    public Refusal? RefusalOfClosing(AccountId id)
    {
        if (Grants.Of(id).Count > 0)
        {
            return GrantRefusals.HasGrants(id);
        }

        return Grants.GivenBy(id) > 0 ? GrantRefusals.GaveGrants(id) : null;
    }

    /// <param name="listed">The transfer's grant changes that the entry lists.</param>
    /// <param name="inherited">The replaced estimate from whose kept grants it draws first; null for none.</param>
    private Refusal? StageTransfer(
        int number, in Transfer transfer, TransactionEntry? entry, ReadOnlySpan<GrantChange> listed, Reservation? inherited)
    {
        if (Grants.FirstDueOf(transfer.Debit, Time) is { } due && !MayDrawExpired(transfer.Debit))
        {
            return GrantRefusals.Due(transfer.Debit, due);
        }

        if (entry is TransactionPosted { Reverses: { } original } && listed is [{ Kind: GrantChangeKind.Drawn } reversed])
        {
            // An original that did not give the grant has restored it.
            var tooNew = original == reversed.Transaction
                ? null
                : block.Use(StoreFeature.RepeatedChargeback, GrantRefusals.RepeatedChargeback(original));
            return tooNew ?? StageReversal(number, transfer, Grants.Find(transfer.Debit, reversed), FundsRules.IsPassedBy(entry));
        }

        var permanent = entry is { Original: null } && !ScheduledGrantRules.IsMadeBy(entry)
            ? StageDebit(number, transfer, entry, inherited)
            : transfer.Amount.Value;
        if (block.StageAccount(transfer.Debit) is { } debit)
        {
            debit.TakesPermanentMoney |= permanent > 0;
            debit.Draws |= permanent < transfer.Amount.Value;
        }

        if (listed is [{ Kind: GrantChangeKind.Given }, ..] && permanent < transfer.Amount.Value)
        {
            return GrantRefusals.GiverDraws(number, transfer.Debit);
        }

        if (listed.IsEmpty)
        {
            return null;
        }

        return (entry, listed[0].Kind) switch
        {
            ({ Original: null }, GrantChangeKind.Given) => StageGift(number, transfer, entry, listed[0].ExpiresAt),
            (TransactionPosted { Reverses: not null }, GrantChangeKind.Returned) => StageReturns(transfer, listed, entry.EffectiveAt),
            _ => null,
        };
    }

    /// <summary>True if the staged entry replaces a reservation of this holder, and so may draw the amounts that it released.</summary>
    private bool MayDrawExpired(AccountId holder) => block.Replaced?.Transfers.Any(released => released.Debit == holder) == true;

    /// <summary>Stages the draws of a payment or a reservation. Returns the part that is sure to take permanent money.</summary>
    private UInt128 StageDebit(int number, in Transfer transfer, TransactionEntry entry, Reservation? inherited)
    {
        if (block.EstimateRules.IsEstimate(entry))
        {
            // It draws nothing yet. EstimateRules.StageCover finds whether the grants cover it.
            return Grants.Of(transfer.Debit).Count > 0 ? 0 : transfer.Amount.Value;
        }

        var rest = inherited is null ? transfer.Amount.Value : block.KeepRules.Draw(number, transfer, inherited);
        return Draw(number, transfer with { Amount = new Amount(rest) }, entry is TransactionReserved);
    }

    /// <summary>Takes a debit from its account's grants in order. Returns the part that they do not cover.</summary>
    private UInt128 Draw(int number, in Transfer transfer, bool reserves)
    {
        var rest = transfer.Amount.Value;
        while (rest > 0 && Grants.StagedOf(transfer.Debit).Next is { } grant)
        {
            var drawn = UInt128.Min(rest, grant.Left.Value);
            rest -= drawn;
            var after = grant with
            {
                Left = new Amount(grant.Left.Value - drawn),
                Reserved = new Amount(grant.Reserved.Value + (reserves ? drawn : 0)),

                // A release that a successor draws whole must not date a later lapse.
                ReturnedAt = drawn < grant.Left.Value ? grant.ReturnedAt : default,
            };
            Grants.Stage(transfer.Debit, after, grant.Change(number, GrantChangeKind.Drawn, new Amount(drawn)));
        }

        return rest;
    }

    private Refusal? StageGift(int number, in Transfer transfer, TransactionEntry entry, Timestamp expiry)
    {
        var given = new GrantChange(number, GrantChangeKind.Given, entry.Id, expiry, transfer.Debit, transfer.Amount);
        if (entry.Additions is { Total: not null } || entry.Additions?.Formulas?.Any(formula => formula.Transfer == number) == true)
        {
            return new Refusal(RefusalCode.AgainstGrant, CommandSyntax.ComputedGrant);
        }

        if (expiry <= Time)
        {
            return GrantRefusals.Expired(number, expiry, Time);
        }

        if (RefusalOfParties(transfer.Credit, transfer.Debit) is { } refusal)
        {
            return refusal;
        }

        if (entry is TransactionReserved scheduled)
        {
            return block.ScheduledGrantRules.StagePromise(scheduled, given);
        }

        // An earlier transfer of the transaction may have given the same grant.
        var grant = Grants.StagedOf(transfer.Credit).At(Grant.Of(given)) ?? Grant.Of(given);
        if (grant.IsSpent && block.ScheduledGrantRules.CountGrantsOf(transfer.Credit, entry) >= Grant.MaxGrantsPerAccount)
        {
            return GrantRefusals.TooManyGrants(transfer.Credit);
        }

        Grants.Stage(transfer.Credit, grant with { Left = new Amount(grant.Left.Value + transfer.Amount.Value) }, given);
        return null;
    }

    /// <summary>Takes a reversal from its grant. The part beyond the amount left is charged: it takes permanent money.</summary>
    private Refusal? StageReversal(int number, in Transfer transfer, Grant grant, bool mayCharge)
    {
        if (grant.Giver != transfer.Credit || block.StageAccount(transfer.Debit) is not { } holder)
        {
            return GrantRefusals.NoReversal(number);
        }

        if (grant.ExpiresAt <= Time)
        {
            return GrantRefusals.ReversalOfExpired(transfer.Debit, grant);
        }

        var taken = UInt128.Min(transfer.Amount.Value, grant.Left.Value);
        if (taken < transfer.Amount.Value)
        {
            if (!mayCharge)
            {
                return GrantRefusals.MoreThanLeft(transfer, grant, block.AssetOf(transfer));
            }

            Grants.StageCharge(transfer.Debit, grant, Grants.ChargeOf(transfer.Debit, grant) + (transfer.Amount.Value - taken));
        }

        holder.Draws = true;
        var after = grant with { Left = new Amount(grant.Left.Value - taken) };
        Grants.Stage(transfer.Debit, after, grant.Change(number, GrantChangeKind.Drawn, transfer.Amount));
        return null;
    }

    // The original is not known here, so the auditor checks that it drew these amounts.
    private Refusal? StageReturns(in Transfer transfer, ReadOnlySpan<GrantChange> returns, Timestamp date)
    {
        var holder = transfer.Credit;
        var rest = transfer.Amount.Value;
        foreach (ref readonly var change in returns)
        {
            if (change.Kind != GrantChangeKind.Returned || change.Amount.Value > rest || change.Giver == holder)
            {
                return GrantRefusals.NoReturn(change.Transfer);
            }

            if (RefusalOfParties(holder, change.Giver) is { } refusal)
            {
                return refusal;
            }

            // The giver need not be an account of the refund.
            var giver = block.Existing(change.Giver);
            var held = block.HeldOf(change.Giver).Credits;
            var lapses = block.ScheduledGrantRules.AddRoomFor(new AccountSide(giver.Id, IsDebit: false), Grants.GivenBy(giver.Id), null);
            var room = UInt128.MaxValue - giver.Totals.CreditsPosted.Value - giver.Totals.CreditsPending.Value - lapses.Value;
            if (giver.Status == AccountStatus.Closed)
            {
                return GrantRefusals.GiverClosed(change);
            }

            if (room - held < change.Amount.Value)
            {
                return GrantRefusals.Overflow(giver.Id, "credits", isHeld: room >= change.Amount.Value);
            }

            rest -= change.Amount.Value;
            Grants.Stage(holder, Return(holder, change, change.Amount.Value, date), change);
        }

        return null;
    }

    private Refusal? RefusalOfParties(AccountId holderId, AccountId giverId) =>
        !Accounts.TryGet(holderId, out var holder) ? GrantRefusals.Apart(holderId, block.Key)
        : !Accounts.TryGet(giverId, out var giver) ? GrantRefusals.Apart(giverId, block.Key)
        : holder.NormalSide == NormalSide.Debit ? GrantRefusals.DebitNormal(holderId)
        : holder.Asset != giver.Asset ? Refusals.AssetMismatch(giver, holder)
        : null;

    private static Refusal? RefusalOfChanges(ReadOnlySpan<GrantChange> changes)
    {
        var draws = 0;
        foreach (ref readonly var change in changes)
        {
            draws += change.Kind == GrantChangeKind.Drawn ? 1 : 0;
        }

        return draws > Grant.MaxDrawsPerTransaction ? GrantRefusals.TooManyDraws(draws) : null;
    }

    /// <summary>Checks that all lapses fit the totals of the staged accounts: a lapse must not fail.</summary>
    private Refusal? CheckRoomForLapses(TransactionEntry? entry)
    {
        foreach (var account in Accounts.Staged)
        {
            var id = account.Id;
            var left = block.ScheduledGrantRules.AddRoomFor(new AccountSide(id, IsDebit: true), Grants.StagedOf(id).Left, entry);
            var given = block.ScheduledGrantRules.AddRoomFor(new AccountSide(id, IsDebit: false), Grants.GivenBy(id), entry);
            if (!account.FitsDebit(left))
            {
                block.Lacking = new AccountSide(id, IsDebit: true);
                return GrantRefusals.Overflow(id, "debits", account.MayDebit(left));
            }

            if (!account.FitsCredit(given))
            {
                block.Lacking = new AccountSide(id, IsDebit: false);
                return GrantRefusals.Overflow(id, "credits", account.MayCredit(given));
            }
        }

        return null;
    }
}
