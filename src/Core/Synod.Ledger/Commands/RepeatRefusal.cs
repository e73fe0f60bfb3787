using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Is always refused, in the name of a debit limit, so that the leader warns of that limit. A shard submits it to itself, so it never
/// travels.
/// </summary>
/// <param name="Limit">The limit as an earlier refusal has named it.</param>
internal sealed record RepeatRefusal(AccountDebitLimit Limit) : Command;

/// <summary>Refusals by debit limits that only a ledger's router knows to be final.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FinalRefusals
{
    /// <summary>The limit that must warn of a refusal; null if no limit with a threshold has caused it.</summary>
    public static AccountDebitLimit? LimitToWarnOf(Refusal refusal) =>
        refusal.DebitLimit is { } limit && limit.ToLimit().Thresholds() is not [] ? limit : null;

    /// <summary>The command that makes the limit's shard warn.</summary>
    public static Command Repeat(AccountDebitLimit limit) => new RepeatRefusal(limit);
}
