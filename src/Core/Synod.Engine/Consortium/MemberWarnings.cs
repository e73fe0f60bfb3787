using Synod.Engine.Ports;

namespace Synod.Engine.Consortium;

/// <summary>The warnings in status and log about a stalled consortium, and about wrong clocks.</summary>
internal static class MemberWarnings
{
    /// <summary>Returns this member's current warnings about a consortium ledger.</summary>
    /// <param name="view">The consortium's members, as this member sees them.</param>
    /// <param name="wait">Why a change of the members keeps this member from voting; null if no change does.</param>
    public static IEnumerable<string> Of(LedgerName ledger, ConsortiumView view, string? wait)
    {
        var maxFaulty = view.Members.Count - view.List.Quorum;
        if (view.Members.Count(member => member.HasOtherFirstBlock) > maxFaulty)
        {
            yield return $"The other members of the ledger '{ledger}' began with another list than this server. "
                + "Join again in an empty data directory, with the ledger's whole key history as --trust.";
        }
        else if (wait is not null)
        {
            yield return $"This member of the ledger '{ledger}' takes no writes: {wait}. See 'synod consortium status {ledger}'.";
        }
        else if (view.Spare < 0)
        {
            var cure = view.Members.Count(member => member is { IsConnected: true, TakesPart: false }) <= maxFaulty ? ""
                : " Too many have new journals, or are stopped. If that lasts, each member runs 'synod consortium init NAME --address "
                    + "HOST:PORT --new-key', and then 'synod consortium change FILE --after-stop' with the list of the new keys.";
            yield return $"The ledger '{ledger}' has stalled: fewer than {view.List.Quorum} of its members take part.{cure}";
        }

        var wrong = view.Members.Where(member => member.ClockAhead > MemberSlot.MaxAhead || -member.ClockAhead > MemberSlot.MaxBehind);
        if (wrong.Count() > maxFaulty)
        {
            yield return $"This server's clock differs from those of several members of the ledger '{ledger}'. Correct it.";
            yield break;
        }

        foreach (var member in wrong)
        {
            yield return $"The clock of the member {member.Member.Name} of the ledger '{ledger}' is "
                + $"{(member.ClockAhead > TimeSpan.Zero ? "ahead of" : "behind")} this server's, so its blocks are refused here.";
        }
    }
}
