namespace Synod.Ledger;

/// <summary>
/// The present period of a debit limit was set. It precedes the first counted debit of a week or an anniversary month. It also follows a
/// change of the account that alters a running period.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The account.</param>
/// <param name="Per">The limit's period.</param>
/// <param name="EndsAt">The first moment after the period, by the leader's calendar.</param>
/// <param name="Extra">The amount that adds to the limit until then.</param>
/// <param name="IsReset">True if the used amount becomes 0.</param>
public sealed record LimitPeriodSet(Timestamp Timestamp, AccountId Id, LimitPeriod Per, Timestamp EndsAt, Amount Extra, bool IsReset)
    : Entry(Timestamp);

/// <summary>The block's next transaction or leg passes debit limits, and does not count.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">That transaction.</param>
public sealed record LimitsPassed(Timestamp Timestamp, TransactionId Id) : Entry(Timestamp);

/// <summary>The debit before this entry has reached a share of a limit at which the ledger warns, or the limit has refused one.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Limit">The limit at this entry, with the cause.</param>
public sealed record LimitWarned(Timestamp Timestamp, AccountDebitLimit Limit) : Entry(Timestamp)
{
    /// <summary>
    /// The setting from which on a shard's warnings count posted amounts. Before it, they count pending ones too, as in store format 12.
    /// </summary>
    internal const string RuleSetting = "limit-warnings";

    /// <summary>
    /// The most warnings of posted amounts that follow one entry. The posting of a scheduled payment or of a decided leg cannot be refused,
    /// so it must fit into a block with its draws and its warnings.
    /// </summary>
    internal const int MaxPerEntry = 1_000;

    /// <summary>True for a warning from before the <see cref="RuleSetting"/>, which states no cause.</summary>
    internal bool CountsPending => Limit is { ReachedPercent: null, HasRefused: false };
}
