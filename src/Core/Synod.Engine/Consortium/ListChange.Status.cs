using System.Text;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <content>
/// The progress of a change of the members, for the status and for warnings. Any thread may read the public properties here.
/// </content>
internal sealed partial class ListChange
{
    private volatile Progress _progress = new(null, null, HasLeft: false);

    /// <summary>True once the chain shows that this member is not in the next list.</summary>
    public bool HasLeft => _progress.HasLeft;

    public ConsortiumView View => given.Contexts[0].View with { Next = _progress.Next };

    /// <summary>The warnings for the member's operator. Their texts stay the same while their causes last.</summary>
    public IEnumerable<string> Warnings => HasLeft ? [] : MemberWarnings.Of(chain.Observe(state => state.Key.Ledger), View, _progress.Wait);

    /// <summary>
    /// The names of those members of the next member list whose reported newest block is the same as this member's. This member counts too.
    /// </summary>
    private IEnumerable<string> Reporting => Awaited?.List.Members
        .Where((_, number) => number == Awaited.Self || Awaited.Reports.GetValueOrDefault(number) == OwnReport)
        .Select(member => member.Name) ?? [];

    /// <summary>
    /// The names of those members of the next member list that the change of members still waits for. In a planned change, these are the
    /// members that could not vote yet (see <see cref="IsReady"/>). In the rescue of a stalled ledger, they are those that have not
    /// reported the same newest block as this member has.
    /// </summary>
    private IEnumerable<string> Missing
    {
        get
        {
            if (Awaited is null)
            {
                return [];
            }

            return _isStopped
                ? Awaited.List.Members.Select(member => member.Name).Except(Reporting)
                : Awaited.View.Members.Where(view => !IsReady(view)).Select(view => view.Member.Name);
        }
    }

    // Returns true if a member of the next member list is connected and could vote right after a planned change of the members. The change
    // waits for this, for two reasons. The ledger would otherwise stall while new members fetch the chain. And it would stall permanently
    // if too many of the members that keep their keys were not allowed to vote.
    private bool IsReady(MemberView view)
    {
        if (!view.IsConnected || !Rules.IsOpen || given.Under(Present) is not { } present)
        {
            return view.IsConnected;
        }

        var old = present.View.Members.FirstOrDefault(one => one.Member.Name == view.Member.Name && one.IsConnected);
        return Present.HasKeyOf(view.Member) ? old is { TakesPart: true } : old is not null || view.Height >= _heightToReach;
    }

    private void Publish()
    {
        var next = ViewOfNextList();
        var newest = _agreed ?? Present;
        _progress = new(next, ReasonToWait(newest), HasLeft: Awaited is null && newest.NumberOf(given.Name) < 0);
    }

    /// <summary>
    /// Describes the member list that this member is changing to, or else the list that most members have requested; null if there is
    /// neither.
    /// </summary>
    private NextListView? ViewOfNextList()
    {
        var requests = NextMembers.RequestsIn(State).OrderByDescending(names => names.Count())
            .Select(names => new NextListView(Hash256.Of(Encoding.UTF8.GetBytes(names.Key)), [.. names], [])).ToList();
        if ((Successor ?? given.Membership.Next)?.Hash is not { } hash)
        {
            return requests.FirstOrDefault();
        }

        var agreed = _isStopped ? [.. Reporting] : requests.Find(request => request.List == hash)?.Agreed ?? [];
        return new NextListView(hash, agreed, [.. Missing]);
    }

    /// <summary>Returns why a change of the members currently keeps this member from voting; null if no change does.</summary>
    private string? ReasonToWait(MemberList newest)
    {
        if (Awaited == given.Contexts[0])
        {
            return "its chain has not reached the list that it has joined";
        }

        if (given.Under(newest) is null)
        {
            return $"the members have agreed on the list {newest.Hash}, which it has not been given";
        }

        if (Rules.IsOpen)
        {
            return null;
        }

        return _agreed is not null || IsSigned
            ? "the new list has not decided its first block yet"
            : "it is stopped, until all members of a list with new keys report one block and a quorum of the old keys has signed";
    }

    private sealed record Progress(NextListView? Next, string? Wait, bool HasLeft);
}
