namespace Synod.Ledger;

/// <summary>
/// An estimate is a reservation that holds an amount, and no particular money. Its postings draw from grants as a payment would, so the
/// size of an estimate never decides which money pays (docs/internals/grants.md, "Estimates").
/// </summary>
/// <remarks>Pending refunds and scheduled grants are no estimates, and nor are reservations that drew when they were made.</remarks>
internal readonly struct EstimateRules(BlockOverlay block)
{
    /// <summary>True once the shard has its <see cref="EstimateSwitch"/>.</summary>
    public bool AreOn => block.Settings.HasEstimateSwitch;

    private PendingOverlay Pendings => block.Pendings;

    private GrantOverlay Grants => block.Grants;

    /// <summary>True for a new reservation that is an estimate. The successor of one with draws takes them over, and so is none.</summary>
    public bool IsEstimate(TransactionEntry? entry) =>
        entry is TransactionReserved { Original: null } && block.Replaced?.Draws is null && AreOn && !ScheduledGrantRules.IsMadeBy(entry);

    /// <summary>True for an open reservation that is an estimate.</summary>
    public bool IsEstimate(Reservation open) => !open.HoldsParticularMoney && AreOn;

    /// <summary>The switch that must precede the staged entry; null if it needs none, or if the store's format forbids it.</summary>
    public SettingChanged? SwitchBefore(Entry staged)
    {
        if (staged is not TransactionEntry || (Grants.AreNone && Grants.Changes.IsEmpty) || AreOn || !block.Allows(StoreFeature.Estimates))
        {
            return null;
        }

        foreach (var account in block.Accounts.Staged)
        {
            // The ledger posts a scheduled grant by itself, and its holder may have reservations by then.
            if (ScheduledGrantRules.IsMadeBy(staged) || (!account.Staged.DebitsPending.IsZero && Grants.StagedOf(account.Id).Count > 0))
            {
                return new(block.Time, EstimateSwitch.Name, Pendings.MayHaveRefunds ? EstimateSwitch.Later : EstimateSwitch.All);
            }
        }

        return null;
    }

    /// <summary>Stages the switch. A snapshot does not show which reservations are refunds, so the auditor checks its value.</summary>
    public Refusal? StageSwitch() => AreOn ? GrantRefusals.SecondSwitch : block.Use(StoreFeature.Estimates, StoreFeature.BeyondMaxFormat);

    /// <summary>Lets the open reservations keep their permanent money, if the switch says so.</summary>
    public void CommitSwitch(SettingChanged entry)
    {
        if (entry.Value != EstimateSwitch.Later)
        {
            return;
        }

        foreach (var open in Pendings.ListOpen().Where(open => !open.HoldsParticularMoney))
        {
            Pendings.Reduce(open with { IsPermanentOnly = true });
        }
    }

    /// <summary>The reservation that the staged entry makes.</summary>
    /// <param name="index">The entry's position in the tree.</param>
    public Reservation ReservationOf(TransactionReserved entry, ulong index) =>
        new Reservation(entry.Id, entry.Transfers, entry.Additions?.PostAt ?? entry.Expiry)
        {
            PostsWhenDue = entry.Additions?.PostAt is not null,
            IsPermanentOnly = AreOn && (entry.Original is not null || InheritsNoDraws(entry)),
            MadeAt = block.KeepRules.MadeAtOf(entry, index),
        }.Listing(entry.Additions?.GrantChanges);

    /// <summary>The sum of the estimates that debit a holder, after the committed entries.</summary>
    public UInt128 SumOf(AccountId holder) => AreOn ? SumOf(holder, block.Existing(holder).Totals.DebitsPending.Value) : 0;

    /// <summary>Stages a posting or the end of an estimate.</summary>
    /// <param name="posted">The transfers that are posted; null for none.</param>
    /// <param name="end">The entry that ends it; null for a capture, after which the rest stays reserved.</param>
    public void StagePosting(Reservation estimate, TransferList? posted, ResolutionEntry? end)
    {
        if (posted is not null)
        {
            Draw(estimate, posted);
        }

        block.KeepRules.Reduce(estimate, end is null ? posted! : estimate.Transfers);

        // A successor may still need the kept amounts.
        if (end is not PendingVoided { ReplacedBy: not null })
        {
            block.KeepRules.ReleaseSurplus(estimate, end?.EffectiveAt ?? block.Time);
        }
    }

    /// <summary>
    /// Prepares the check of an account's funds. Estimates count against its grants first, and against permanent money beyond those. So an
    /// entry takes permanent money if it leaves more of them uncovered, even if it draws only from grants.
    /// </summary>
    /// <param name="isEstimate">True if the staged entry makes an estimate.</param>
    public void StageCover(StagedAccount account, bool isEstimate)
    {
        var before = Grants.Of(account.Id);
        var after = Grants.StagedOf(account.Id);
        if (before.Count == 0 && after.Count == 0)
        {
            return;
        }

        var estimatedBefore = AreOn ? SumOf(account.Id, account.ReservedBefore) : 0;
        var estimated = estimatedBefore + (isEstimate ? account.Staged.DebitsPending.Value - account.ReservedBefore : 0);
        account.GrantedBefore = before.SpareBeside(estimatedBefore);
        account.Granted = after.SpareBeside(estimated);
        account.TakesPermanentMoney |= after.UncoveredOf(estimated) > before.UncoveredOf(estimatedBefore);
    }

    /// <summary>
    /// Draws the posted amounts of an estimate: first from the grants that are kept for it, and then as a payment does. It is never
    /// refused, since every other entry leaves the estimate covered.
    /// </summary>
    private void Draw(Reservation estimate, TransferList posted)
    {
        for (var i = 0; i < posted.Count; i++)
        {
            var holder = posted[i].Debit;
            var rest = block.KeepRules.Draw(i, posted[i], estimate);
            while (rest > 0 && Grants.HasRoomForDraw && Grants.StagedOf(holder).NextUsable is { } grant)
            {
                var drawn = new Amount(UInt128.Min(rest, grant.Left.Value));
                var after = grant with { Left = new Amount(grant.Left.Value - drawn.Value) };
                Grants.Stage(holder, after, grant.Change(i, GrantChangeKind.Drawn, drawn));
                rest -= drawn.Value;
            }
        }
    }

    /// <summary>True for a successor that is no estimate, although it lists no draws that would show this.</summary>
    private bool InheritsNoDraws(TransactionReserved entry) => block.Replaced?.Draws is not null && entry.Additions?.GrantChanges is null;

    private UInt128 SumOf(AccountId holder, UInt128 pendingDebits)
    {
        var particular = Pendings.ParticularDebitsOf(holder);

        // In a trial the replaced reservation has left the totals, but is still open.
        if (block.Replaced is { } replaced && Pendings.TryGetOpen(replaced.Id, out var open) && open.HoldsParticularMoney)
        {
            particular -= open.DebitsOf(holder);
        }

        return pendingDebits - particular;
    }
}
