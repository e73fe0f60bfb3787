namespace Synod.Runtime;

/// <summary>A page of an account's balance over time.</summary>
/// <param name="Account">The account.</param>
/// <param name="Steps">The days or months in which something was posted, newest first.</param>
/// <param name="Next">
/// The cursor for the next page, which has only earlier periods: a number of days or months since 1970. Null at the end.
/// </param>
/// <param name="Height">The height of the newest block whose postings are included.</param>
public sealed record BalanceHistory(Account Account, IReadOnlyList<BalanceStep> Steps, ulong? Next, ulong Height);

/// <summary>One day or month in an account's balance history.</summary>
/// <param name="Period">Its name in the ledger's calendar: <c>2026-11-30</c> or <c>2026-11</c>.</param>
/// <param name="Totals">The account's posted totals at the start and at the end of the period.</param>
public sealed record BalanceStep(string Period, StatementPeriod Totals);
