using System.Globalization;

namespace Synod.Import;

/// <summary>The ledger of an import, an undo or a reconciliation, and the dates that it takes.</summary>
/// <param name="ClosedBefore">The end of its closed period; null for none.</param>
/// <param name="Effective">The date for lines that fall into that period; null to have them refused.</param>
internal sealed record ImportLedger(LedgerName Name, LedgerCalendar Calendar, Timestamp? ClosedBefore = null, Timestamp? Effective = null)
{
    /// <summary>The problem of a date in the closed period.</summary>
    public const string PeriodClosed = "period-closed";

    /// <summary>Its shards. A ledger that an import creates has one.</summary>
    public ShardLayout Layout { get; init; } = new(1);

    /// <summary>The service's time, after which no line can be dated; null if it is not known.</summary>
    public Timestamp? Now { get; init; }

    /// <summary>A refusal's detail, followed by the advice that avoids the refusal, if there is one.</summary>
    public static string Advise(string problem, string detail) => problem != PeriodClosed ? detail : detail + Wording.Of(
        cli: " --effective DATE gives it a date in the open period.", form: " Enter a date in the open period for such lines.");

    /// <summary>The date on which a line is booked or undone.</summary>
    public Timestamp? DateFor(Timestamp? date) => date < ClosedBefore ? Effective ?? date : date;

    /// <summary>Why the ledger would refuse a line of this date; null if it takes it.</summary>
    public string? ClosedProblem(Timestamp? date) =>
        DateFor(date) < ClosedBefore ? Advise(PeriodClosed, $"The books are closed for {Calendar.DayOf(date!.Value):O}.") : null;

    /// <summary>A line's transaction as it is sent. One that is moved out of the closed period keeps its day in its metadata.</summary>
    public SubmitTransaction Dated(SubmitTransaction line) => DateFor(line.EffectiveAt) == line.EffectiveAt ? line : line with
    {
        EffectiveAt = Effective,
        Metadata = line.Metadata.With(ImportedLine.DayKey, Calendar.DayOf(line.EffectiveAt!.Value).ToIso()),
    };

    /// <summary>
    /// True if a transaction matches a line, regardless of its metadata. Layouts differ in the time of day, and a line of a closed period
    /// may have been given a later date.
    /// </summary>
    /// <param name="own">The account of the line's statement, to ignore the other accounts; null to compare them too.</param>
    public bool IsLine(BookedTransaction known, SubmitTransaction line, AccountId? own = null)
    {
        return known.Transfers.Select(Compared).SequenceEqual(line.Transfers.Select(Compared)) && known.Reference == line.Reference.Value
            && (line.EffectiveAt is not { } date || (known.EffectiveAt is { } booked
                && (Calendar.DayOf(booked) == Calendar.DayOf(date) || (date < ClosedBefore && booked > date))));

        (AccountId?, AccountId?, Amount) Compared(Transfer transfer) => (Kept(transfer.Debit), Kept(transfer.Credit), transfer.Amount);
        AccountId? Kept(AccountId account) => own is null || account == own ? account : null;
    }
}

/// <summary>Days of a ledger.</summary>
internal static class LedgerDays
{
    /// <summary>The last year of a statement, well before the time of ledgers ends.</summary>
    public const int LastYear = 2199;

    /// <summary>A day as <c>2026-01-31</c>.</summary>
    public static string ToIso(this DateOnly day) => day.ToString("O", CultureInfo.InvariantCulture);

    /// <summary>Reads a day in that form; null for any other text.</summary>
    public static DateOnly? FromIso(string? text) =>
        DateOnly.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) ? day : null;

    /// <summary>A day's first moment; the beginning of time for a day that ledgers do not have.</summary>
    public static Timestamp BeginOf(this LedgerCalendar calendar, DateOnly day) =>
        calendar.TryFind(day.ToDateTime(TimeOnly.MinValue), out var begin) ? begin : default;
}
