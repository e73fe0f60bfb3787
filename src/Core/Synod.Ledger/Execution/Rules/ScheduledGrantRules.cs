namespace Synod.Ledger;

/// <summary>
/// A scheduled payment may give grants (docs/internals/grants.md, "Scheduled grants"). Its reservation lists them and changes none, and
/// its posting gives them. That posting is never refused, so everything is checked at the reservation, which holds only permanent money.
/// </summary>
internal readonly struct ScheduledGrantRules(BlockOverlay block)
{
    private GrantOverlay Grants => block.Grants;

    private PromisedGrants Promised => block.Pendings.Promised;

    /// <summary>True for a reservation that lists a gift.</summary>
    public static bool IsMadeBy(Entry? entry) =>
        entry is TransactionReserved { Additions.GrantChanges: [{ Kind: GrantChangeKind.Given }, ..] };

    /// <summary>Stages a gift of a reservation, after the checks that every gift has.</summary>
    public Refusal? StagePromise(TransactionReserved entry, in GrantChange gift)
    {
        if (entry.Additions?.PostAt is not { } start || entry.Original is not null)
        {
            return new Refusal(RefusalCode.AgainstGrant, CommandSyntax.ExpiringReservation);
        }

        if (gift.ExpiresAt <= start)
        {
            return GrantRefusals.ExpiresBeforeStart(gift.Transfer, gift.ExpiresAt, start);
        }

        // A successor's funds are not checked if it moves no more. Grants may have covered any other reservation.
        if (block.Replaced is { Gifts: null } replaced)
        {
            return GrantRefusals.ReplacesPayment(replaced.Id);
        }

        var holder = entry.Transfers[gift.Transfer].Credit;
        if (CountGrantsOf(holder, entry) >= Grant.MaxGrantsPerAccount)
        {
            return GrantRefusals.TooManyGrants(holder);
        }

        Grants.StageListed(gift);
        return block.Use(StoreFeature.ScheduledGrant, StoreFeature.BeyondMaxFormat);
    }

    /// <summary>Gives the posted amounts of a reservation's gifts. One that has expired meanwhile is then due, and lapses next.</summary>
    public void StagePosting(ValueList<GrantChange> gifts, PendingPosted posted)
    {
        foreach (var gift in gifts)
        {
            var (_, holder, amount) = posted.Transfers[gift.Transfer];
            if (!amount.IsZero)
            {
                var grant = block.GrantRules.Return(holder, gift, amount.Value, posted.EffectiveAt);
                Grants.Stage(holder, grant, gift with { Amount = amount });
            }
        }
    }

    /// <summary>Counts the present and the scheduled grants of an account, with those that the staged entry has so far.</summary>
    public int CountGrantsOf(AccountId holder, TransactionEntry entry)
    {
        var count = Grants.StagedOf(holder).Count + Promised.Of(new AccountSide(holder, IsDebit: true)).Count;
        foreach (ref readonly var gift in IsMadeBy(entry) ? Grants.Changes : [])
        {
            count += entry.Transfers[gift.Transfer].Credit == holder ? 1 : 0;
        }

        return count;
    }

    /// <summary>Adds the room that the lapses of scheduled grants need on a side of an account, with those of the staged entry.</summary>
    /// <param name="side">The side.</param>
    /// <param name="ofGrants">The room that the lapses of present grants need there.</param>
    /// <param name="entry">The staged entry.</param>
    public Amount AddRoomFor(AccountSide side, UInt128 ofGrants, TransactionEntry? entry)
    {
        var promised = Promised.Of(side).Sum;
        foreach (ref readonly var gift in IsMadeBy(entry) ? Grants.Changes : [])
        {
            var transfer = entry!.Transfers[gift.Transfer];
            promised = SumUpToMax(promised, side.Account == (side.IsDebit ? transfer.Credit : transfer.Debit) ? gift.Amount.Value : 0);
        }

        return new Amount(SumUpToMax(ofGrants, promised));
    }

    private static UInt128 SumUpToMax(UInt128 one, UInt128 other) => one + UInt128.Min(other, UInt128.MaxValue - one);
}
