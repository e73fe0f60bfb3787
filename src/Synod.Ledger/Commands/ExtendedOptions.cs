namespace Synod.Ledger;

/// <summary>
/// Totals, bounds, expiries and dates of posting. Bulk transactions and a consortium's orders have no bytes for these options, and an older
/// silo would drop them without a word.
/// </summary>
public static class ExtendedOptions
{
    /// <summary>True if any of the commands has such an option.</summary>
    public static bool AreIn(IReadOnlyList<Command> commands) => commands is TransactionBatch batch
        ? !batch.ArePostings && Enumerable.Range(0, batch.Count).Any(number => AreIn(batch.OptionsOf(number)))
        : commands.Any(AreIn);

    /// <summary>True if any of the commands gives a grant. Silos that know the other options may not know this one.</summary>
    public static bool HaveExpiries(IReadOnlyList<Command> commands) => commands is TransactionBatch batch
        ? !batch.ArePostings && Enumerable.Range(0, batch.Count).Any(number => batch.OptionsOf(number)?.Expiries is not null)
        : commands.Any(one => ((one as DecideTransaction)?.Transaction ?? one) is SubmitTransaction { Expiries: not null });

    internal static bool AreIn(Command command) => command
        is SubmitTransaction and ({ Total: not null } or { Bounds: not null } or { Pending.PostAt: not null } or { Expiries: not null })
        or PostPending { Total: not null } or CapturePending { Total: not null };

    internal static bool AreIn(TransactionOptions? options) =>
        options is { Total: not null } or { Bounds: not null } or { Pending.PostAt: not null } or { Expiries: not null };
}
