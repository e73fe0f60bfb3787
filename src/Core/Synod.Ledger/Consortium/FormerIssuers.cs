using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Keeps a member from posting the new money that it reserved while it was the asset's issuer.</summary>
/// <remarks>
/// From <see cref="MemberList.WithFormerIssuerRule"/> on this is one of the <see cref="MemberRules"/>, which all members check. The rules
/// of an older list cannot change, so there each member checks only its own commands, before it signs them.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FormerIssuers
{
    /// <summary>The refusal of a member's command; null if the member may sign it.</summary>
    /// <param name="state">The state of a consortium ledger.</param>
    /// <param name="member">The member's name.</param>
    /// <param name="history">The facts of earlier blocks about its id. A repeat is not refused.</param>
    public static Refusal? RefusalOf(ShardState state, string member, Command command, History history)
    {
        TransactionId? posted = command switch
        {
            PostPending post => post.Id,
            CapturePending capture when history.Find(capture.Id) is null => capture.Reservation,
            _ => null,
        };
        if (posted is not { } id || !state.TryGetPending(id, out var reservation))
        {
            return null;
        }

        foreach (var transfer in reservation.Transfers)
        {
            if (state.TryGetAccount(transfer.Debit, out var account)
                && MemberRules.RefusalOfPosting(state.Signers, member, id, account) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>
    /// Why a member must not ask for a list, in sentences: it takes an asset from an issuer that stays, and has a version whose rules let
    /// that member go on making money. Null otherwise.
    /// </summary>
    public static string? ProblemOf(MemberList present, MemberList next)
    {
        var (asset, member) = present.Issuers.Except(next.Issuers).FirstOrDefault(issuer => next.NumberOf(issuer.Member) >= 0);
        return member is null || next.Version >= MemberList.WithFormerIssuerRule
            ? null
            : $"{member} would no longer issue {asset}, but could still post the new money that it has reserved. "
                + "Begin the new list with 'synod members 3', once all members run Synod 2.0 or later.";
    }
}
