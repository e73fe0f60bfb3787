using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The rules for a command that do not depend on the ledger's state. A gateway reports a violation to its client; execution throws. Rules
/// that depend on the state give a <see cref="Refusal"/> instead.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CommandSyntax
{
    /// <summary>The message for a reservation with a date.</summary>
    public const string DatedReservation = "A reservation has no date: it takes effect when it is posted, and the date is given then.";

    /// <summary>The message for a reservation with formulas.</summary>
    public const string ComputedReservation = "A reservation has amounts, and no formulas.";

    /// <summary>The message for a reservation that has an expiry on a transfer, and no date to post at.</summary>
    public const string ExpiringReservation = "A pending transaction can give a grant only with postAt, the time at which it begins.";

    /// <summary>The message for an expiry on a transfer whose amount is computed.</summary>
    public const string ComputedGrant = "A transfer with an expiry needs a given amount, not a formula or a total.";

    /// <summary>The message for a change that changes nothing.</summary>
    public const string NothingToChange = "It names nothing to change: an overdraft, a status, debit limits or metadata.";

    private const string ReplacesItself = "A transaction cannot replace itself. If a retry has looked up this id as the pending one, "
        + "its first attempt has succeeded. Otherwise give the replacement an id of its own.";

    /// <summary>An error message if a command is malformed; otherwise null.</summary>
    public static string? Problem(Command command)
    {
        return command switch
        {
            SubmitTransaction submit => ProblemOf(submit),
            PostPending post => ProblemOf(post),
            CapturePending capture => ProblemOf(capture.Amounts, capture.Total)
                ?? ProblemOfDate(capture.EffectiveAt) ?? ProblemOf(capture.Id) ?? ProblemOf(capture.Reservation),
            VoidPending @void => ProblemOf(@void.Id),
            ReverseTransaction { Pending.PostAt: not null } => "A refund cannot have postAt.",
            ReverseTransaction reverse => ProblemOf(reverse.Amounts, "give at least one amount to refund")
                ?? ProblemOf(reverse.Pending, reverse.EffectiveAt) ?? ProblemOfDate(reverse.EffectiveAt) ?? ProblemOf(reverse.Id)
                ?? ProblemOf(reverse.Reverses) ?? ProblemOf(reverse.Metadata),
            ChangeMetadata change => change.Problem() ?? ProblemOf(change.Id),
            ChangeGrant change => ProblemOf(change),
            OpenAccount open => ProblemOf(open),
            ChangeAccount change => ProblemOf(change),
            CreateLedger create => ProblemOf(create),
            PrepareTransaction prepare => ProblemOf(prepare),
            DecideTransaction decide => ProblemOf(decide),
            AbortTransaction abort => ProblemOfAttempt(abort.Attempt) ?? ProblemOf(abort.Id),
            CommitHold commit => commit.Transfers.Count == 0 ? "Nothing is posted." : ProblemOf(commit.Id),
            ReleaseHold release => ProblemOf(release.Id),
            CloseBooks close => ProblemOfDate(close.Before),
            RaiseRevision or RepeatRefusal => null,
            StateBalance state => state.Id == default ? "The account id is missing." : null,
            StateClosedBalance state => state.Id == default ? "The account id is missing." : ProblemOfDate(state.Before),
            SetChart set => Setting.IsValid(ChartDeclaration.SettingName, set.Declaration ?? "") ? null : Setting.Rule,
            ChangeLedgerState change => change.EntryAt(default).IsValid ? null : $"It is no step: {LedgerStateChanged.Rule}.",
            ChangeShardState change => change.EntryAt(default).IsValid ? null : $"It is no step: {ShardStateChanged.Rule}.",
            ChangeSetting { Name: EstimateSwitch.Name } => $"Only the ledger changes the setting '{EstimateSwitch.Name}'.",
            ChangeSetting change => Setting.IsValidChange(change.Name, change.Value) ? null : $"It is no setting: {Setting.Rule}.",
            _ => $"{command.GetType().Name} is not a kind of command.",
        };
    }

    private static string? ProblemOf(SubmitTransaction submit) => ProblemOf(submit.Pending, submit.EffectiveAt)
        ?? (submit is { Total: null, Pending: not null, Formulas: not null } ? ComputedReservation : null)
        ?? ProblemOfDate(submit.EffectiveAt)
        ?? ProblemOf(submit.Transfers, mayBeNothing: submit.Total is not null || submit.Formulas is not null)
        ?? (submit.Formulas is { } formulas ? Formula.Problem(submit.Transfers, formulas, submit.Total) : null)
        ?? (submit.Bounds is { } bounds ? Bound.Problem(submit.Transfers, bounds) : null)
        ?? (submit.Expiries is { } expiries ? ProblemOf(submit, expiries) : null)
        ?? ProblemOf(submit.Id) ?? ProblemOf(submit.Metadata)
        ?? (submit.Replaces == submit.Id ? ReplacesItself : null)
        ?? (submit.Replaces is { } replaced ? ProblemOf(replaced) : null)
        ?? ProblemOfCondition(submit)
        ?? (submit.SettlesDebt ? ProblemOfDebt(submit) : null);

    private static string? ProblemOfDebt(SubmitTransaction submit)
    {
        if (submit is not { Expiries: { } grants, Pending: null, Formulas: null })
        {
            return "settlesDebt needs a transfer with an expiry, in a transaction that is posted at once and has no formulas.";
        }

        return submit.Transfers.Count + grants.Count > Transfer.MaxPerTransaction
            ? $"With settlesDebt, each grant counts as two of at most {Transfer.MaxPerTransaction} transfers."
            : null;
    }

    private static string? ProblemOfCondition(SubmitTransaction submit) => submit switch
    {
        { IfRemaining: not null, Replaces: null } => "ifRemaining needs replaces, which names the pending transaction that it is about.",
        { IfRemaining.Count: 0 or > Transfer.MaxPerTransaction } =>
            $"ifRemaining must have 1 to {Transfer.MaxPerTransaction} amounts, one for each transfer of the replaced transaction.",
        _ => null,
    };

    private static string? ProblemOf(SubmitTransaction submit, IReadOnlyList<TransferExpiry> expiries) =>
        submit.Pending is { PostAt: null } ? ExpiringReservation
        : expiries is not [{ Transfer: >= 0 }, ..] || expiries[^1].Transfer >= submit.Transfers.Count
            || expiries.Zip(expiries.Skip(1)).Any(pair => pair.First.Transfer >= pair.Second.Transfer)
            ? "Expiries name one or more of the transfers, in order and each once."
        : expiries.Any(expiry => submit.Transfers[expiry.Transfer].Amount.IsZero) ? ComputedGrant
        : expiries.Select(expiry => ProblemOfDate(expiry.ExpiresAt)).FirstOrDefault(problem => problem is not null);

    private static string? ProblemOf(PendingTerms? pending, Timestamp? date) =>
        pending?.Problem() ?? (pending is not null && date is not null ? DatedReservation : null);

    private static string? ProblemOf(PrepareTransaction prepare) =>
        (prepare.Assets.Count == prepare.Transfers.Count ? null : "There is one asset for each transfer.")
        ?? ProblemOfAttempt(prepare.Attempt) ?? ProblemOf(prepare.Transfers, mayBeNothing: prepare.IsPending) ?? ProblemOf(prepare.Id);

    private static string? ProblemOf(DecideTransaction decide) =>
        decide.Transaction is SubmitTransaction or ReverseTransaction
            ? ProblemOfAttempt(decide.Agreement.Attempt) ?? Problem(decide.Transaction)
            : $"{decide.Transaction.GetType().Name} is not decided by several shards.";

    private static string? ProblemOfAttempt(int attempt) => attempt >= 1 ? null : "Attempts count from 1.";

    private static string? ProblemOf(IReadOnlyList<Transfer> transfers, bool mayBeNothing)
    {
        if (transfers is null)
        {
            return "A transaction needs at least one transfer.";
        }

        // Fast path for arrays: access through the interface would cost more than the checks.
        var array = transfers as Transfer[];
        var count = array?.Length ?? transfers.Count;
        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            return $"A transaction must have 1 to {Transfer.MaxPerTransaction} transfers, not {count}.";
        }

        for (var i = 0; i < count; i++)
        {
            if (ProblemOf(array is null ? transfers[i] : array[i], mayBeNothing) is { } problem)
            {
                return $"Transfer {i}: {problem}";
            }
        }

        return null;
    }

    private static string? ProblemOf(in Transfer transfer, bool mayBeNothing)
    {
        if (transfer.Debit == transfer.Credit)
        {
            return "the debit and the credit account are the same.";
        }

        if (transfer.Debit == default || transfer.Credit == default)
        {
            return "an account id is missing.";
        }

        return transfer.Amount.IsZero && !mayBeNothing ? "the amount is zero. Leave out such a transfer." : null;
    }

    private static string? ProblemOf(PostPending post) =>
        ProblemOf(post.Amounts, post.Total) ?? ProblemOfDate(post.EffectiveAt) ?? ProblemOf(post.Id);

    private static string? ProblemOf(IReadOnlyList<Amount>? amounts, Amount? total) =>
        amounts is not null && total is not null ? "Give amounts or a total, not both."
        : ProblemOf(total is { } sum ? [sum] : amounts, "to post nothing, void the transaction");

    private static string? ProblemOf(IReadOnlyList<Amount>? amounts, string nothing) => amounts switch
    {
        null => null,
        { Count: 0 or > Transfer.MaxPerTransaction } => $"Give 1 to {Transfer.MaxPerTransaction} amounts, not {amounts.Count}.",
        _ => amounts.All(amount => amount.IsZero) ? $"All amounts are zero: {nothing}." : null,
    };

    private static string? ProblemOf(OpenAccount open)
    {
        if (open.Id == default || open.Asset == default)
        {
            return "An account needs an id and an asset.";
        }

        if (open.DebitLimits is { } limits && DebitLimit.ProblemOf(limits) is { } ofLimits)
        {
            return ofLimits;
        }

        return open.NormalSide is NormalSide.Credit or NormalSide.Debit
            ? ProblemOf(open.Metadata)
            : "The normal side must be credit or debit.";
    }

    private static string? ProblemOfRemoval(ChangeAccount change, LimitPeriod period)
    {
        if (!LimitPeriods.IsKnown(period))
        {
            return "A period in removeLimits must be day, week or month.";
        }

        return change.ThisPeriod?.Per == period || change.DebitLimits?.Any(limit => limit.Per == period) == true
            ? $"The request both changes and removes the limit per {LimitPeriods.NameOf(period)}."
            : null;
    }

    private static string? ProblemOf(ChangeAccount change)
    {
        if (change.Id == default)
        {
            return "The account id is missing.";
        }

        if (change is { Overdraft: null, Status: null, Metadata: null, DebitLimits: null, RemoveLimits: null or [], ThisPeriod: null })
        {
            return NothingToChange;
        }

        if (change.Revision < 0)
        {
            return "A revision must be 0 or more.";
        }

        if (change.DebitLimits is { } limits && DebitLimit.ProblemOf(limits) is { } ofLimits)
        {
            return ofLimits;
        }

        if (change.RemoveLimits?.Select(period => ProblemOfRemoval(change, period)).FirstOrDefault(one => one is not null) is { } ofRemoval)
        {
            return ofRemoval;
        }

        if (change.ThisPeriod?.ProblemIn(change) is { } ofPeriod)
        {
            return ofPeriod;
        }

        return change.Status is { } status && !Enum.IsDefined(status) ? "The status must be open, frozen or closed." : null;
    }

    private static string? ProblemOf(ChangeGrant change)
    {
        if (change.Account == default(AccountId))
        {
            return "The account id is missing. Pass null for the grants of all accounts.";
        }

        if (change.EndsNow && change.ExpiresAt != default)
        {
            return "Give a new expiry or end the grant now, not both.";
        }

        return ProblemOfDate(change.ExpiresAt) ?? ProblemOf(change.Id);
    }

    private static string? ProblemOf(CreateLedger create)
    {
        if (create.Name == default || create.Name == LedgerName.Directory)
        {
            return $"A ledger needs a name, and '{LedgerName.Directory}' is reserved.";
        }

        if (create.Shards is < 1 or > ShardKey.MaxShards)
        {
            return $"A ledger must have 1 to {ShardKey.MaxShards} shards.";
        }

        if (create.Together is not (null or ShardLayout.FirstPart))
        {
            return "Set 'together' to 1, or leave it out.";
        }

        return LedgerCalendar.IsName(create.TimeZone) ? null : "A time zone must be an IANA name, such as Europe/Prague.";
    }

    // Callers that compile without nullable references get no warning.
    internal static string? ProblemOf(Metadata? metadata) => metadata is null ? "Pass Metadata.None instead of null." : null;

    private static string? ProblemOfDate(Timestamp? date) => date is { } time && (time.Microseconds < 0 || time > Timestamp.Max)
        ? "A date must be between 1970 and 2255."
        : null;

    private static string? ProblemOf(TransactionId id) => id == default ? "The transaction id is missing." : null;
}
