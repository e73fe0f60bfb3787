namespace Synod.Runtime;

/// <summary>A page of an account's balance over time.</summary>
/// <param name="Account">The account.</param>
/// <param name="Steps">The days or months in which something was posted, newest first.</param>
/// <param name="Next">Where the next page ends, in days or months since 1970; null at the end.</param>
/// <param name="Height">The newest block that counts.</param>
public sealed record BalanceHistory(Account Account, IReadOnlyList<BalanceStep> Steps, ulong? Next, ulong Height);

/// <summary>A day or a month of an account.</summary>
/// <param name="Period">Its name in the ledger's calendar: <c>2026-11-30</c> or <c>2026-11</c>.</param>
/// <param name="Totals">The posted totals at both of its ends.</param>
public sealed record BalanceStep(string Period, StatementPeriod Totals);
