using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>
/// Turns a command into its entry. This is where exactly-once is enforced, before any other rule: a command that was already executed gets
/// the position of its entry, and one that reuses another's id is refused.
/// </summary>
/// <param name="overlay">The block so far.</param>
/// <param name="history">The facts of earlier blocks.</param>
/// <param name="salt">The salt for the command's metadata.</param>
/// <param name="calendar">See <see cref="BlockDraft.Calendar"/>.</param>
internal readonly ref partial struct CommandDecider(BlockOverlay overlay, History history, MetadataSalt salt, LedgerCalendar? calendar)
{
    private Timestamp Time => overlay.Time;

    public Decision Decide(Command command) => command switch
    {
        SubmitTransaction submit => Decide(submit, null, null),
        PostPending post => Decide(post),
        CapturePending capture => Decide(capture),
        VoidPending @void => Decide(@void),
        ReverseTransaction reverse => Decide(reverse, null),
        ChangeMetadata change => Decide(change),
        ChangeGrant change => Decide(change),
        OpenAccount open => Decide(open),
        ChangeAccount change => Decide(change),
        RaiseRevision raise => Decision.Try(overlay.AccountRules.NextRevisionOf(raise.Id)),
        RepeatRefusal repeat => Decision.Refused(LimitRefusals.Repeated(repeat.Limit)),
        CreateLedger create => Decide(create),
        ChangeLedgerState change => Decide(change),
        ChangeShardState change => Decide(change),
        ChangeSetting change => Decide(change),
        StateBalance state => Decide(state),
        StateClosedBalance state => Decide(state),
        SetChart set => Decide(set),
        CrossShardCommand step => Decide(step),
        _ => throw new ArgumentException(CommandSyntax.Problem(command), nameof(command)),
    };

    private Decision Decide(SubmitTransaction submit, Agreement? agreement, ValueList<Amount>? estimates)
    {
        if (overlay.Find(submit.Id, history) is { } known)
        {
            // An answer of "done" would hide that the reservation still holds its amounts.
            var difference = SameContent.Difference(submit.SettlesDebt ? DebtSplit.AsIn(submit, known.Creation) : submit, known);
            return difference is null && submit.Replaces is { } open && overlay.Pendings.TryGetOpen(open, out _)
                ? Decision.Refused(Refusals.DidNotReplace(submit.Id, open))
                : Repeat(known, difference);
        }

        return submit.Replaces is { } replaced
            ? DecideSuccessor(submit, replaced, agreement, estimates)
            : DecideNew(submit, agreement, estimates);
    }

    private Decision DecideSuccessor(SubmitTransaction submit, TransactionId replaced, Agreement? agreement, ValueList<Amount>? estimates)
    {
        if (!overlay.Pendings.TryGetOpen(replaced, out var reservation))
        {
            return NotOpen(replaced);
        }

        var creation = overlay.Find(replaced, history)?.Creation;
        if (creation?.Original is not null)
        {
            return Decision.Refused(Refusals.ReplacedRefund(replaced));
        }

        if (reservation.IsDue(Time) && !overlay.FreezeRules.MustEnd(reservation))
        {
            return Decision.Refused(Refusals.ReplacedOverdue(replaced));
        }

        // The home decides every capture too, so none can come between these checks and the release.
        if (submit.IfRemaining is null && reservation.LastCapture is not null)
        {
            return Decision.Refused(Refusals.Captured(reservation));
        }

        if (RefusalOfRemaining(reservation, submit.IfRemaining) is { } changed)
        {
            return Decision.Refused(changed);
        }

        // Formulas and totals read the balances after the release.
        var release = VoidOf(reservation) with { ReplacedBy = submit.Id };
        try
        {
            var decision = overlay.BeginTrial(release) is { } refusal ? Decision.Refused(refusal) : DecideNew(submit, agreement, estimates);
            return decision.Entry is TransactionEntry successor && overlay.PassingRules.RefusalOfSuccessor(creation, successor) is { } why
                ? Decision.Refused(why)
                : decision with { Release = release };
        }
        finally
        {
            overlay.EndTrial();
        }
    }

    private Refusal? RefusalOfRemaining(Reservation reservation, IReadOnlyList<Amount>? read) =>
        read is null || read.SequenceEqual(reservation.Transfers.Select(transfer => transfer.Amount))
            ? null
            : Refusals.RemainingChanged(reservation, read, [.. reservation.Transfers.Select(overlay.AssetOf)]);

    private Decision DecideNew(SubmitTransaction submit, Agreement? agreement, ValueList<Amount>? estimates)
    {
        if (submit.SettlesDebt)
        {
            var split = DebtSplit.ByDebts(submit, overlay.FundsRules.DebtOf);

            // Both accounts of a grant are on this shard, so no leg changes. Only the agreement's assets do.
            if (agreement?.Assets.Count == submit.Transfers.Count)
            {
                agreement = agreement with { Assets = DebtSplit.AssetsOf(split, submit.Transfers, agreement.Assets) };
            }

            submit = split;
        }

        var transfers = submit.Transfers as TransferList ?? new TransferList(submit.Transfers);
        if (submit.ReadsBalances && Compute(submit, agreement, estimates, ref transfers) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        var commitment = Commit(submit.Metadata);
        TransactionEntry entry = submit.Pending is { } terms
            ? new TransactionReserved(Time, submit.Id, transfers, submit.Reference, commitment, terms.ExpiryAfter(Time))
            {
                Additions = submit.Additions,
            }
            : new TransactionPosted(Time, submit.Id, transfers, submit.Reference, commitment, null)
            {
                Additions = submit.Additions,
            };
        return TryWith(agreement, entry, submit.Metadata);
    }

    private Decision Decide(PostPending post)
    {
        if (!overlay.Pendings.TryGetOpen(post.Id, out var reservation))
        {
            if (Ended(post.Id, out var reserved) is { Entry: PendingPosted earlier } ended && SameContent.Posts(post, reserved, earlier))
            {
                return Decision.Repeated(ended.Index);
            }

            return NotOpen(post.Id);
        }

        if ((RefusalOfRemaining(reservation, post.IfRemaining) ?? RefusalOfPart(reservation, post.Amounts, post.Total)) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        if (post.EffectiveAt is not null && overlay.Find(post.Id, history)?.Creation.Original is { } refunded
            && RefusalOfRefundDate(post.EffectiveAt, overlay.Find(refunded, history)) is { } early)
        {
            return Decision.Refused(early);
        }

        var posted = WithAmounts(reservation.Transfers, post.Amounts, post.Total);
        if (RefusalOfPassing(reservation, posted, released: reservation.Transfers) is { } uneven)
        {
            return Decision.Refused(uneven);
        }

        return Decision.Try(new PendingPosted(Time, post.Id, posted)
        {
            Additions = Additions.Of(post.EffectiveAt, Capture.OfEnd(reservation, posted)),
        });
    }

    private Decision Decide(CapturePending capture)
    {
        if (overlay.Find(capture.Id, history) is { } known)
        {
            return Repeat(known, SameContent.Difference(capture, known));
        }

        if (!overlay.Pendings.TryGetOpen(capture.Reservation, out var reservation))
        {
            return NotOpen(capture.Reservation);
        }

        // A reserved refund cannot be posted in parts: later refunds read only the entry that ends it.
        if (overlay.Find(capture.Reservation, history)?.Creation.Original is not null)
        {
            return Decision.Refused(Refusals.RefundInParts(capture.Reservation));
        }

        if (RefusalOfPart(reservation, capture.Amounts, capture.Total) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        var part = WithAmounts(reservation.Transfers, capture.Amounts, capture.Total);
        if (RefusalOfPassing(reservation, part, released: part) is { } uneven)
        {
            return Decision.Refused(uneven);
        }

        return Decision.Try(new TransactionPosted(Time, capture.Id, part, default, null, null)
        {
            Additions = Additions.Of(
                capture.EffectiveAt, new Capture(capture.Reservation, part.Equals(reservation.Transfers), reservation.LastCapture)),
        });
    }

    // A single transfer passes through no account. Amounts beyond the reserved ones are refused for that, when the entry is staged.
    private Refusal? RefusalOfPassing(Reservation reservation, TransferList posted, TransferList released) =>
        posted.Count > 1 && reservation.Transfers.Problem(posted) is null
            ? overlay.PassingRules.RefusalOfPosting(
                overlay.Find(reservation.Id, history)?.Creation, reservation.Transfers, posted, released)
            : null;

    private Refusal? RefusalOfPart(Reservation reservation, IReadOnlyList<Amount>? amounts, Amount? total)
    {
        var (id, left, _) = reservation;
        if (amounts is not null && amounts.Count != left.Count)
        {
            return Refusals.AmountCount(id, left.Count, amounts.Count);
        }

        if (total is not { } sum)
        {
            return null;
        }

        if (overlay.Find(id, history)?.Creation.Additions?.Total is null)
        {
            return Refusals.NoTotal(id);
        }

        return left.Sum < sum.Value ? Refusals.TotalExceedsPending(id, left.Sum, sum, overlay.AssetOf(left[0])) : null;
    }

    private Decision Decide(VoidPending @void)
    {
        if (overlay.Pendings.TryGetOpen(@void.Id, out var reservation))
        {
            return RefusalOfRemaining(reservation, @void.IfRemaining) is { } changed
                ? Decision.Refused(changed)
                : Decision.Try(VoidOf(reservation));
        }

        return Ended(@void.Id, out _) is { Entry: PendingVoided { ReplacedBy: null } } ended
            ? Decision.Repeated(ended.Index)
            : NotOpen(@void.Id);
    }

    private PendingVoided VoidOf(Reservation reservation) =>
        new(Time, reservation.Id) { Additions = Additions.Of(null, Capture.OfEnd(reservation, null)) };

    private Decision Decide(ReverseTransaction reverse, Agreement? agreement)
    {
        if (overlay.Find(reverse.Id, history) is { } known)
        {
            return Repeat(known, SameContent.Difference(reverse, known, ExpiredGiftsOf(overlay.Find(reverse.Reverses, history))));
        }

        if (overlay.Pendings.TryGetOpen(reverse.Reverses, out var open))
        {
            return Decision.Refused(Refusals.NotPosted(reverse.Reverses, successor: null, hasCaptures: open.LastCapture is not null));
        }

        if (overlay.Find(reverse.Reverses, history) is not { } original)
        {
            return Decision.Refused(Refusals.TransactionNotFound(reverse.Reverses));
        }

        if (Reversal.PostedBy(original.Creation, original.Resolution) is not { } posted)
        {
            return Decision.Refused(Refusals.NotPosted(
                reverse.Reverses, (original.Resolution as PendingVoided)?.ReplacedBy, original.Resolution?.Additions?.Capture is not null));
        }

        original = AfterEndedRefunds(original);
        if (original.ReversedBy is { } other)
        {
            return Decision.Refused(Refusals.AlreadyReversed(reverse.Reverses, other));
        }

        var refund = Refund.Next(posted, original.RefundedAmounts, reverse.Amounts) with { Previous = original.Refunded?.Index };
        var problem = refund.Problem();
        if (problem is null && reverse.IsRest && !refund.IsLast)
        {
            problem = "More is left than other shards hold for it.";
        }

        if (problem is not null)
        {
            var assets = original.Creation.Agreement?.Assets.Select(asset => (Asset?)asset) ?? posted.Select(overlay.AssetOf);
            var amounts = Explanations.MoreThanRefundable(reverse.Reverses, refund, [.. assets]);
            return Decision.Refused(Refusals.AmountExceedsOriginal(reverse.Reverses, problem, amounts));
        }

        if (RefusalOfRefundDate(reverse.EffectiveAt, original) is { } early)
        {
            return Decision.Refused(early);
        }

        if (reverse.Pending is not null && original.PendingRefunds.Count == Refund.MaxPending)
        {
            return Decision.Refused(Refusals.TooManyPendingRefunds(reverse.Reverses));
        }

        return DecideRefund(reverse, original, refund, agreement);
    }

    // Skips a date in the future or in a closed period: staging the entry refuses it for that reason.
    private Refusal? RefusalOfRefundDate(Timestamp? effectiveAt, KnownTransaction? original) =>
        calendar is not null && original is not null && effectiveAt is { } date && overlay.DateRules.RefusalOf(date) is null
            ? RefundDates.RefusalOf(date, original.Creation, original.Resolution, calendar)
            : null;

    private KnownTransaction AfterEndedRefunds(KnownTransaction original)
    {
        foreach (var id in original.PendingRefunds)
        {
            var refund = overlay.Find(id, history)
                ?? throw new InvalidOperationException($"The history of shard {overlay.Key} lacks the reserved refund '{id}'.");
            original = original.After(refund);
        }

        return original;
    }

    private TransactionEntry EntryOf(ReverseTransaction reverse, Refund refund, IReadOnlyList<TransactionId> pending)
    {
        // A reversal that posts the whole amount needs no running totals.
        var isWhole = reverse.Pending is null && refund is { Previous: null, IsLast: true };
        var additions = isWhole ? Additions.Of(reverse.EffectiveAt, reverse.PastOverdraft) : new Additions
        {
            EffectiveAt = reverse.EffectiveAt,
            IsPastOverdraft = reverse.PastOverdraft,
            Refund = refund,
            Reverses = reverse.Pending is null ? null : reverse.Reverses,
            PendingRefunds = pending.Count == 0 ? null : new ValueList<TransactionId>(pending),
        };
        var commitment = Commit(reverse.Metadata);
        TransactionEntry entry = reverse.Pending is { } terms
            ? new TransactionReserved(Time, reverse.Id, refund.Transfers, reverse.Reference, commitment, terms.ExpiryAfter(Time))
            : new TransactionPosted(Time, reverse.Id, refund.Transfers, reverse.Reference, commitment, reverse.Reverses);
        return entry with { Additions = additions };
    }

    private Decision Decide(ChangeMetadata change)
    {
        if (overlay.Find(change.Id, history) is not { } known)
        {
            return Decision.Refused(Refusals.TransactionNotFound(change.Id));
        }

        if (overlay.Members is null && ErasedMetadata.RefusalOf(change, known) is { } erased)
        {
            return Decision.Refused(erased);
        }

        var revision = known.Change?.Revision ?? 0;
        var before = known.Change?.Index ?? known.Index;
        var (metadata, isSame) = change.ResultOn(known.NewestMetadata, out var limit);

        // A retry names the revision from before its own change, so it is one behind.
        var behind = revision - (change.Revision ?? revision);
        if (isSame && behind is 0 or 1)
        {
            return Decision.Repeated(before);
        }

        if (behind != 0)
        {
            return Decision.Refused(Refusals.MetadataChanged(change.Id, revision));
        }

        if (metadata is null)
        {
            return Decision.Refused(Refusals.MetadataLimit(change.Id, limit));
        }

        if (YearEndMark.RefusalOf(metadata, known, overlay.Closing) is { } closed)
        {
            return Decision.Refused(closed);
        }

        if (revision == MetadataChanged.MaxRevision)
        {
            return Decision.Refused(
                Refusals.MetadataLimit(change.Id, $"Metadata can be changed at most {MetadataChanged.MaxRevision} times."));
        }

        return Decision.Try(new MetadataChanged(Time, change.Id, known.Index, revision + 1, before, Commit(metadata)), metadata);
    }

    private Decision Decide(StateBalance state)
    {
        RequireHere(state.Id);
        return overlay.Accounts.TryGet(state.Id, out var account)
            ? Decision.Try(new BalanceStated(Time, account.Id, account.Asset, account.NormalSide, account.Totals))
            : Decision.Refused(Refusals.AccountNotFound(state.Id));
    }

    private Decision Decide(StateClosedBalance closed) => overlay.Accounts.TryGet(closed.Id, out var account)
        ? Decision.Try(
            new ClosedBalanceStated(Time, account.Id, account.Asset, account.NormalSide, closed.Before, closed.Debits, closed.Credits))
        : Decision.Refused(Refusals.AccountNotFound(closed.Id));

    private Decision Decide(SetChart set)
    {
        var recorded = overlay.Settings.GetValueOrDefault(ChartDeclaration.SettingName)?.Value ?? "";
        var declaration = set.Declaration ?? recorded;
        if (set.Chart.Equals(overlay.Chart) && declaration == recorded)
        {
            // The chart of a new ledger came with its first entry.
            return Decision.Repeated(overlay.Settings.GetValueOrDefault(Setting.OfChart)?.Position ?? 0);
        }

        return Decision.Try(new ChartSet(Time, set.Chart)) with
        {
            Following = declaration == recorded ? null : [new SettingChanged(Time, ChartDeclaration.SettingName, declaration)],
        };
    }

    private Decision Decide(CreateLedger create)
    {
        if (overlay.FindLedger(create.Name) is not { } ledger)
        {
            return Decision.Try(new LedgerCreated(Time, create.Name, create.Shards)
            {
                Additions = Additions.OfLedger(create.Together, create.TimeZone, create.Members, create.MarksEventIds),
            });
        }

        if (overlay.DeletionOf(create.Name).State >= LedgerState.Ending)
        {
            return Decision.Refused(Refusals.NameIsSpent(create.Name));
        }

        // As a repeat, it would give a new tenant of that name the former tenant's books.
        if (overlay.DeletionOf(create.Name).State == LedgerState.Sealed)
        {
            return Decision.Refused(Refusals.NameIsSealed(create.Name));
        }

        var isSame = ledger.Entry.Layout == new ShardLayout(create.Shards, create.Together)
            && TimeZoneNames.AreSame(ledger.Entry.TimeZone, create.TimeZone) && ledger.Entry.Additions?.Members == create.Members;
        return isSame ? Decision.Repeated(ledger.Index) : Decision.Refused(Refusals.LedgerConflict(ledger.Entry));
    }

    private Decision Decide(ChangeLedgerState change)
    {
        var known = overlay.DeletionOf(change.Name);
        return known.Step == change.Step && known.State == change.State
            ? Decision.Repeated(known.Position)
            : Decision.Try(change.EntryAt(Time));
    }

    private Decision Decide(ChangeShardState change) => change.Step <= overlay.ShardStage.Step
        ? Decision.Repeated(overlay.Settings[Setting.OfStage].Position)
        : Decision.Try(change.EntryAt(Time));

    private Decision Decide(ChangeSetting change)
    {
        var current = overlay.Settings.GetValueOrDefault(change.Name);
        if (current?.Position == change.After)
        {
            return Decision.Try(new SettingChanged(Time, change.Name, change.Value));
        }

        return current?.Value == change.Value
            ? Decision.Repeated(current.Position)
            : Decision.Refused(Refusals.SettingChanged(change.Name));
    }

    /// <summary>A repeat, or a conflict if the known transaction differs from the one that is asked for.</summary>
    private static Decision Repeat(KnownTransaction known, string? difference) => difference is null
        ? Decision.Repeated(known.Index)
        : Decision.Refused(Refusals.TransactionConflict(known.Creation.Id, difference));

    /// <summary>How a reservation ended, and what it had reserved; null if the transaction never was one or does not exist.</summary>
    private (ResolutionEntry Entry, ulong Index)? Ended(TransactionId id, out TransferList reserved)
    {
        if (overlay.Pendings.FindEnded(id) is { } here)
        {
            reserved = here.Reservation.Transfers;
            return (here.Resolution!, here.ResolutionIndex);
        }

        var before = history.Find(id);
        reserved = before?.Creation.Transfers ?? new TransferList([]);
        return before is { Resolution: { } resolution, ResolutionIndex: { } index } ? (resolution, index) : null;
    }

    /// <summary>Refuses a command for a reservation that has ended, or for a transaction that is not a reservation.</summary>
    private Decision NotOpen(TransactionId id) => Ended(id, out _)?.Entry switch
    {
        PendingPosted => Decision.Refused(Refusals.AlreadyPosted(id)),
        PendingVoided { ReplacedBy: { } successor } => Decision.Refused(Refusals.AlreadyReplaced(id, successor)),
        PendingVoided => Decision.Refused(Refusals.AlreadyVoided(id)),
        PendingExpired => Decision.Refused(Refusals.AlreadyExpired(id)),
        _ => NeverPending(id),
    };

    private Decision NeverPending(TransactionId id) => overlay.Find(id, history)?.Creation switch
    {
        null => Decision.Refused(Refusals.TransactionNotFound(id)),
        TransactionPosted => Decision.Refused(Refusals.NotPending(id)),

        // It was reserved and is not open, but the history has no end for it: the caller fetched too little.
        _ => throw new InvalidOperationException($"The history of transaction '{id}' ends before the head of shard {overlay.Key}."),
    };

    private void RequireHere(AccountId id)
    {
        if (overlay.Elsewhere(id) is { } other)
        {
            throw new InvalidOperationException(
                $"The account '{id}' belongs to shard {other} of its ledger: it was sent to shard {overlay.Key}.");
        }
    }

    private Hash256? Commit(Metadata metadata) =>
        metadata.IsEmpty ? null : metadata.Seal?.Commitment ?? MetadataCommitment.Of(metadata, salt);

    private static TransferList WithAmounts(TransferList transfers, IReadOnlyList<Amount>? amounts, Amount? total)
    {
        if (amounts is null)
        {
            return total is { } sum ? transfers.Fill(sum) : transfers;
        }

        var posted = new Transfer[transfers.Count];
        for (var i = 0; i < posted.Length; i++)
        {
            posted[i] = transfers[i] with { Amount = amounts[i] };
        }

        return new TransferList(posted);
    }
}

/// <summary>The result of a command before the state's rules are checked: a known outcome, or an entry to try.</summary>
internal readonly record struct Decision
{
    private Decision(Entry? entry, Metadata metadata, Outcome? outcome)
    {
        Entry = entry;
        Metadata = metadata;
        Outcome = outcome;
    }

    /// <summary>The entry to try.</summary>
    public Entry? Entry { get; }

    /// <summary>The metadata that the entry commits to.</summary>
    public Metadata Metadata { get; }

    /// <summary>The command's outcome.</summary>
    public Outcome? Outcome { get; }

    /// <summary>The end of the reservation that the entry replaces; null for none.</summary>
    public PendingVoided? Release { get; init; }

    /// <summary>The entries that must follow it, and that no rule refuses if it is accepted; null for none.</summary>
    public IReadOnlyList<Entry>? Following { get; init; }

    public static Decision Try(Entry entry) => new(entry, Metadata.None, null);

    public static Decision Try(Entry entry, Metadata metadata) => new(entry, metadata, null);

    public static Decision Repeated(ulong index) => new(null, Metadata.None, new Outcome.Repeated(index));

    public static Decision Refused(Refusal why) => new(null, Metadata.None, new Outcome.Refused(why));

    /// <summary>True if there is an entry to try, and no outcome yet.</summary>
    public bool IsOpen([NotNullWhen(true)] out Entry? entry, [NotNullWhen(false)] out Outcome? outcome)
    {
        entry = Entry;
        outcome = Outcome;
        return entry is not null;
    }
}
