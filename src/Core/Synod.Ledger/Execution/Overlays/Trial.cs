namespace Synod.Ledger;

/// <summary>
/// Replacements, overrides of freezes, and debit limits put entries before a transaction's own (docs/internals/architecture.md,
/// "Execute"). Entries cannot be undone, so a leader first stages the transaction on trial, as if those entries were committed. A trial
/// lets the rules assume them. Outside one, both values are null.
/// </summary>
/// <param name="Frozen">Receives the frozen accounts that must be opened for the transaction; null if their freezes refuse it.</param>
/// <param name="Calendar">The calendar by which its debits begin the periods of their limits; null if they may not.</param>
internal readonly record struct Trial(List<AccountId>? Frozen, LedgerCalendar? Calendar);
