namespace Synod.Ledger;

/// <summary>
/// Decides whether a command repeats an earlier one. Erased metadata equals any: it can no longer be compared, and a client's retry must
/// not become a conflict.
/// </summary>
internal static class SameContent
{
    /// <summary>How the known transaction differs from the one submitted; null if it is the same.</summary>
    public static string? Difference(SubmitTransaction submit, KnownTransaction known)
    {
        var creation = known.Creation;
        var formulas = creation.Additions?.Formulas;
        var hasSameFormulas = formulas is null ? submit.Formulas is null : formulas.Equals(submit.Formulas);
        if (!hasSameFormulas)
        {
            return "other formulas";
        }

        // A repeat is compared by its formulas, not by computed amounts. It gets the amounts of the first execution.
        var asked = submit.Transfers as TransferList ?? new TransferList(submit.Transfers);
        var askedFirst = formulas is null ? creation.Transfers : Formula.Asked(creation.Transfers, formulas, creation.Additions!.Total);
        if (!asked.Equals(askedFirst))
        {
            return "other transfers";
        }

        return creation.Original is null && HasTerms(creation, submit.Pending) && TermsOf(submit.Additions) == TermsOf(creation.Additions)
            ? Difference(submit.Reference, submit.Metadata, submit.EffectiveAt, known)
            : "other terms";
    }

    /// <summary>How the known transaction differs from the reversal asked for; null if it is the same.</summary>
    /// <param name="expired">The original's transfers whose grants have expired. A reversal without amounts leaves them out.</param>
    public static string? Difference(ReverseTransaction reverse, KnownTransaction known, HashSet<int> expired)
    {
        var isSame = known.Creation.Original == reverse.Reverses
            && HasTerms(known.Creation, reverse.Pending)
            && reverse.PastOverdraft == IsPastOverdraft(known)
            && GivesBack(reverse.IsRest ? null : reverse.Amounts, known.Creation, expired);
        return isSame ? Difference(reverse.Reference, reverse.Metadata, reverse.EffectiveAt, known) : "other content";
    }

    /// <summary>How the known transaction differs from the part of a reservation asked for; null if it is the same.</summary>
    public static string? Difference(CapturePending capture, KnownTransaction known)
    {
        if (known.Creation is not TransactionPosted { Additions.Capture: { } part } || part.Reservation != capture.Reservation)
        {
            return "other content";
        }

        var transfers = known.Creation.Transfers;
        var hasSameAmounts = capture.Total is { } total
            ? transfers.Sum == total.Value
            : capture.Amounts?.SequenceEqual(transfers.Select(transfer => transfer.Amount)) ?? part.IsLast;
        return hasSameAmounts ? Difference(default, Metadata.None, capture.EffectiveAt, known) : "other content";
    }

    /// <summary>How the account differs from the one to be opened; null if it is the same.</summary>
    /// <param name="open">The command.</param>
    /// <param name="metadata">Its metadata; null if it is not known any more.</param>
    public static string? Difference(OpenAccount open, Account account, Metadata? metadata)
    {
        if (open.Asset != account.Asset)
        {
            return "asset";
        }

        if (open.NormalSide != account.NormalSide)
        {
            return "normal side";
        }

        if (open.Overdraft != account.Overdraft)
        {
            return "overdraft";
        }

        return metadata is null || metadata.MayEqual(open.Metadata) ? null : "metadata";
    }

    /// <summary>True if each debit limit of a command is one of those in an entry.</summary>
    public static bool AreAmong(IReadOnlyList<DebitLimit> asked, ValueList<DebitLimit>? recorded) =>
        recorded is not null && DebitLimit.InOrder(asked)!.All(recorded.Contains);

    /// <summary>True if a command to post matches the earlier posting.</summary>
    public static bool Posts(PostPending post, TransferList reserved, PendingPosted posted)
    {
        if (post.Total is { } total)
        {
            return posted.Transfers.Sum == total.Value && post.EffectiveAt == posted.Additions?.EffectiveAt;
        }

        // For a reservation that is posted in parts, "all" means the rest after those parts.
        if (posted.Additions?.Capture is { } capture && post.Amounts is null)
        {
            return capture.IsLast && !posted.Transfers.IsNothing && post.EffectiveAt == posted.Additions.EffectiveAt;
        }

        if (post.EffectiveAt != posted.Additions?.EffectiveAt
            || (post.Amounts is { } amounts && amounts.Count != posted.Transfers.Count))
        {
            return false;
        }

        for (var i = 0; i < posted.Transfers.Count; i++)
        {
            if (posted.Transfers[i].Amount != (post.Amounts?[i] ?? reserved[i].Amount))
            {
                return false;
            }
        }

        return true;
    }

    private static bool HasTerms(TransactionEntry creation, PendingTerms? pending) => creation is TransactionReserved reserved
        ? pending is { } terms && terms.ExpiryAfter(reserved.Timestamp) == reserved.Expiry
        : pending is null;

    // Dates are compared separately. Refund, capture and draws are not part of the client's command.
    private static Additions TermsOf(Additions? additions) => (additions ?? new Additions()) with
    {
        EffectiveAt = null,
        Refund = null,
        Capture = null,
        GrantChanges = WithoutDraws(additions?.GrantChanges),
    };

    private static ValueList<GrantChange>? WithoutDraws(ValueList<GrantChange>? changes) =>
        changes?.Where(change => change.Kind != GrantChangeKind.Drawn).ToArray() is [_, ..] others ? new(others) : null;

    private static bool IsPastOverdraft(KnownTransaction known) => known.Creation.Additions?.IsPastOverdraft ?? false;

    private static bool GivesBack(IReadOnlyList<Amount>? amounts, TransactionEntry refund, HashSet<int> expired)
    {
        // A reversal without refund totals gave back the whole amount.
        if (refund.Additions?.Refund is not { } part)
        {
            return amounts is null || amounts.Where(amount => !amount.IsZero).SequenceEqual(refund.Transfers.Select(one => one.Amount));
        }

        return amounts?.SequenceEqual(part.Now)
            ?? part.Left.Select((left, i) => left.IsZero || (part.Now[i].IsZero && expired.Contains(i))).All(isDone => isDone);
    }

    private static string? Difference(Reference reference, Metadata metadata, Timestamp? effectiveAt, KnownTransaction known)
    {
        if (effectiveAt != known.Creation.Additions?.EffectiveAt)
        {
            return "another date";
        }

        if (reference != known.Creation.Reference)
        {
            return "another reference";
        }

        return SameMetadata(known.Creation.MetadataCommitment, known.Metadata, metadata) ? null : "other metadata";
    }

    private static bool SameMetadata(Hash256? commitment, Metadata? known, Metadata asked) =>
        commitment is null ? asked.IsEmpty : known is null || known.MayEqual(asked);
}
