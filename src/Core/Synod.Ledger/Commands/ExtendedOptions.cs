using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Totals, bounds, expiries, dates of posting, replacements, debit limits, and overrides of freezes and limits. Bulk transactions and a
/// consortium's orders have no bytes for these options.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ExtendedOptions
{
    /// <summary>True if any of the commands has such an option.</summary>
    public static bool AreIn(IReadOnlyList<Command> commands) => commands is TransactionBatch batch
        ? !batch.ArePostings && Enumerable.Range(0, batch.Count).Any(number => AreIn(batch.OptionsOf(number)))
        : commands.Any(AreIn);

    /// <summary>True if any of the commands replaces a reservation.</summary>
    public static bool HaveReplacements(IReadOnlyList<Command> commands) => commands is TransactionBatch batch
        ? !batch.ArePostings && HaveReplacements(batch)
        : commands.Any(one => one is SubmitTransaction { Replaces: not null });

    internal static bool IsPastLimits(Command command) => ((command as DecideTransaction)?.Transaction ?? command)
        is SubmitTransaction { PastLimits: true } or ReverseTransaction { PastLimits: true } or PrepareTransaction { PastLimits: true };

    internal static bool AreIn(Command command) => command switch
    {
        SubmitTransaction submit =>
            AreInEntryOf(submit) || submit.Replaces is not null || submit.PastFreeze || submit.PastLimits || submit.SettlesDebt,
        ReverseTransaction reverse => reverse.PastFreeze || reverse.PastLimits,
        OpenAccount open => open.DebitLimits is not null,
        ChangeAccount change => change.DebitLimits is not null || change.RemoveLimits is not null || change.ThisPeriod is not null,
        _ => command is PostPending { Total: not null } or CapturePending { Total: not null },
    };

    internal static bool AreIn(TransactionOptions? options) => options
        is { Total: not null } or { Bounds: not null } or { Pending.PostAt: not null } or { Expiries: not null }
        or { Replaces: not null } or { PastFreeze: true } or { PastLimits: true } or { SettlesDebt: true };

    /// <summary>True if a transaction has one of those options that its own entry records.</summary>
    internal static bool AreInEntryOf(SubmitTransaction submit) =>
        submit is { Total: not null } or { Bounds: not null } or { Pending.PostAt: not null } or { Expiries: not null };

    // A method of its own, so that postings do not allocate its closure.
    private static bool HaveReplacements(TransactionBatch batch) =>
        Enumerable.Range(0, batch.Count).Any(number => batch.PredecessorOf(number) is not null);
}
