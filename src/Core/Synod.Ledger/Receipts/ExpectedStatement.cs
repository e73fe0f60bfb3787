namespace Synod.Ledger;

/// <summary>
/// The statement that a <see cref="StatementVerifier"/> expects. A valid statement of another ledger, account or period is refused.
/// </summary>
public sealed class ExpectedStatement
{
    private readonly LedgerName _ledger;
    private readonly AccountId _account;
    private readonly (Timestamp From, Timestamp Before)? _period;
    private readonly ulong _from;
    private readonly ulong? _to;

    private ExpectedStatement(LedgerName ledger, AccountId account, (Timestamp, Timestamp)? period, ulong from, ulong? to)
    {
        _ledger = ledger;
        _account = account;
        _period = period;
        _from = from;
        _to = to;
    }

    /// <summary>Expects the postings that are effective in a closed day, month, quarter or year.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="account">The account.</param>
    /// <param name="period">Such as <c>2026-11-30</c>, <c>2026-11</c>, <c>2026-Q4</c> or <c>2026</c>.</param>
    /// <param name="timeZone">The ledger's time zone, such as <c>UTC</c> or <c>Europe/Prague</c>. A statement does not name it.</param>
    /// <exception cref="ArgumentException">The text is not a period, or the time zone is unknown.</exception>
    public static ExpectedStatement OfPeriod(LedgerName ledger, AccountId account, string period, string timeZone) =>
        CalendarOf(timeZone).TryParsePeriod(period, out var from, out var before)
            ? OfDates(ledger, account, from, before)
            : throw new ArgumentException($"'{period}' is not a period, such as 2026-11 or 2026-Q4, from 1970 on.", nameof(period));

    /// <summary>Expects the postings that are effective in a closed month.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="account">The account.</param>
    /// <param name="month">Any day of the month.</param>
    /// <param name="timeZone">The ledger's time zone, such as <c>UTC</c> or <c>Europe/Prague</c>. A statement does not name it.</param>
    /// <exception cref="ArgumentException">The month is not between 1970 and 2255, or the time zone is unknown.</exception>
    public static ExpectedStatement OfMonth(LedgerName ledger, AccountId account, DateOnly month, string timeZone) =>
        CalendarOf(timeZone).TryFindMonth(month, out var from, out var before)
            ? OfDates(ledger, account, from, before)
            : throw new ArgumentOutOfRangeException(nameof(month), month, "A month must be between 1970 and 2255.");

    /// <summary>Expects the postings that are effective between two dates, up to which the books are closed.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="account">The account.</param>
    /// <param name="from">The first moment of the period.</param>
    /// <param name="before">The first moment after it.</param>
    /// <exception cref="ArgumentException">The period is empty.</exception>
    public static ExpectedStatement OfDates(LedgerName ledger, AccountId account, Timestamp from, Timestamp before) => from < before
        ? new ExpectedStatement(ledger, account, (from, before), 0, null)
        : throw new ArgumentException($"The period must end after it begins, at {from}.", nameof(before));

    /// <summary>Expects the postings that were recorded between two entries.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="account">The account.</param>
    /// <param name="from">The index of the stated balance at which the statement begins; 0 for the account's opening.</param>
    /// <param name="to">
    /// The index of the stated balance at which it ends. Null accepts any, so check the time of <see cref="VerifiedStatement.End"/>.
    /// </param>
    public static ExpectedStatement OfRecorded(LedgerName ledger, AccountId account, ulong from = 0, ulong? to = null) =>
        new(ledger, account, null, from, to);

    /// <summary>Checks a statement's first part, so that a wrong statement is refused before any of its postings is read.</summary>
    /// <exception cref="ProofException">It is of another statement.</exception>
    internal void CheckFirst(StatementBound first)
    {
        // One key may sign for many ledgers.
        var (entry, proof) = first.Proven;
        if (!ShardOrigin.TryParse(proof.Checkpoint.Origin, out var origin) || origin.Shard.Ledger != _ledger)
        {
            throw Unexpected($"is of {proof.Checkpoint.Origin}, not of the ledger '{_ledger}'");
        }

        if (first.Account != _account)
        {
            throw Unexpected($"is of the account '{first.Account}', not of '{_account}'");
        }

        if (_period is var (_, before))
        {
            RequireDate("ends", first, before);
        }
        else if (first.Before is not null)
        {
            throw Unexpected("is of a closed period, not in recorded order");
        }
        else if (_from == 0 ? entry is not AccountOpened : proof.Index != _from)
        {
            throw Unexpected($"begins at entry {proof.Index}, not at {(_from == 0 ? "the account's opening" : $"entry {_from}")}");
        }
    }

    /// <summary>Checks a statement's last part.</summary>
    /// <exception cref="ProofException">It is of another statement.</exception>
    internal void CheckLast(StatementBound last)
    {
        if (_period is var (from, _))
        {
            RequireDate("begins", last, from);
        }
        else if (_to is { } to && last.Proven.Proof.Index != to)
        {
            throw Unexpected($"ends at entry {last.Proven.Proof.Index}, not at entry {to}");
        }
    }

    private static LedgerCalendar CalendarOf(string timeZone) => LedgerCalendar.TryFind(timeZone, out var calendar)
        ? calendar
        : throw new ArgumentException($"'{timeZone}' is not a time zone, such as UTC or Europe/Prague.", nameof(timeZone));

    private static void RequireDate(string verb, StatementBound bound, Timestamp expected)
    {
        if (bound.Before is not { } date)
        {
            throw Unexpected("is in recorded order, not of a closed period");
        }

        if (date != expected)
        {
            throw Unexpected($"{verb} at {date}, not at {expected}. Check the period and the ledger's time zone");
        }
    }

    private static ProofException Unexpected(string predicate) => new(ProofFault.Unexpected, $"The statement {predicate}.");
}
