using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <content>The operator's requests: to join a member list, and to begin or cancel a change of the members.</content>
internal sealed partial class ListChange
{
    /// <summary>
    /// The hash of the next member list if this member is committed to one, because a quorum has agreed on it or the change is signed. Null
    /// while any list can still follow.
    /// </summary>
    private Hash256? Bound => _kept?.List ?? _agreed?.Hash;

    public static RefusedException Conflict(string message) => new(new Refusal(RefusalCode.LedgerConflict, message));

    /// <summary>
    /// Handles a request to join a ledger that this server has joined before. If the request has the server's current or next member list,
    /// it updates that list's addresses. A different list is accepted only if the server's current list is no longer in force.
    /// </summary>
    /// <exception cref="RefusedException">The request has another member name, or the server's current list is still in force.</exception>
    public void Join(Membership joining)
    {
        var own = given.Membership;
        var list = joining.List;
        var isOver = Present.Hash != own.List.Hash || HasLeft
            || joining.ReadHistory().Any(key => key.Members!.Hash == own.List.Hash && key.Replacement is not null);
        if (joining.Name != own.Name)
        {
            throw Conflict($"This server has joined '{State.Key.Ledger}' as {own.Name}.");
        }

        if (list.Hash == own.List.Hash)
        {
            Save(joining with { Next = own.Next });
        }
        else if (list.Hash == own.Next?.Hash)
        {
            Save(own with { Next = list, Trust = joining.Trust });
        }
        else if (isOver)
        {
            Save(joining);
        }
        else
        {
            throw Conflict("This server is a member of the present list. Give it the next one with 'synod consortium change'.");
        }
    }

    /// <summary>
    /// Cancels a planned change of the members by forgetting the next member list. If this member has already requested that list in the
    /// chain, the member's loop later withdraws the request.
    /// </summary>
    /// <exception cref="RefusedException">
    /// The change can no longer be cancelled: it is agreed or signed, or it is the rescue of a stalled ledger (a "change after a stop").
    /// </exception>
    public void Cancel()
    {
        if (_isStopped)
        {
            throw Conflict("A change after a stop cannot be cancelled. Until it is signed, you can replace it with another list.");
        }

        if (Bound is { } bound)
        {
            throw Conflict($"The members have agreed on the list {bound}: the change cannot be cancelled any more.");
        }

        Save(given.Membership with { Next = null });
    }

    /// <summary>
    /// Begins a change of the members by saving the next member list. If the change is to rescue a stalled ledger (a "change after a
    /// stop"), this member also stops voting under the old list permanently.
    /// </summary>
    /// <exception cref="RefusedException">The member cannot change to that list.</exception>
    public void Begin(MemberList next, bool isAfterStop)
    {
        // The server already has this list, so this is a retry of a request whose change is complete.
        if (next.Hash == given.Membership.List.Hash && (State.Signers.Count > 1 || next.Hash != Present.Hash))
        {
            return;
        }

        if (RefusalOf(next, isAfterStop) is { } problem)
        {
            throw Conflict(problem);
        }

        Save(given.Membership with { Next = next }, stops: isAfterStop);
    }

    private string? RefusalOf(MemberList next, bool isAfterStop)
    {
        if (given.Membership.List.Hash != Present.Hash)
        {
            return "This server has not caught up to the member list that it has joined. Wait until it has. "
                + "A new member only needs to join.";
        }

        if (Bound is { } bound)
        {
            return bound == next.Hash ? null : $"The change to the list {bound} is agreed or signed: no other list can follow now.";
        }

        if (isAfterStop && !_isStopped && given.Contexts[0].View.Spare >= 0)
        {
            return "A quorum of the members is active, so the ledger still works. Make a planned change instead, which loses nothing.";
        }

        if ((State.Signers.ProblemOf(next, isAfterStop) ?? FormerIssuers.ProblemOf(Present, next)) is { } problem)
        {
            return problem;
        }

        // Enough members must be in both the old and the new list, because only they are connected to both groups. At least one of them
        // must be honest, to pass the old blocks on to the new members. If the change rescues a stalled ledger, only they can sign it, so
        // they must then be a quorum.
        var staying = Present.Members.Count(member => next.NumberOf(member.Name) >= 0);
        var willSign = isAfterStop || (_isStopped && State.Signers.ProblemOf(next, isAfterStop: true) is null);
        var needed = willSign ? Present.Quorum : new Committee(Present.Members.Count).MaxFaulty + 1;
        if (staying < needed)
        {
            return $"At least {needed} of the present members must stay in this change, and the new list has {staying}.";
        }

        if (isAfterStop && next.NumberOf(given.Name) < 0)
        {
            return $"{given.Name} is not in the new list, so it has no part in this change.";
        }

        return null;
    }

    private void Save(Membership membership, bool stops = false)
    {
        try
        {
            given.Save(membership);
            if (stops)
            {
                given.Journal.Write(Stopped, membership.List.Hash.ToArray());
            }

            Load();
        }
        catch (Exception e) when (e is not RefusedException)
        {
            IsLoaded = false;
            throw;
        }
    }
}
