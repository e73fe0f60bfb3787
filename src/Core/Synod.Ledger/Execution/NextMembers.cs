using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// The settings by which the members of a consortium agree on their next list (docs/operate/members.md). The block after which a quorum has
/// the same list is the last one of the present members.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NextMembers
{
    /// <summary>The names of the members, by the text of the list that they ask for.</summary>
    public static ILookup<string, string> RequestsIn(ShardState state)
    {
        return state.Signers.Members!.Members.Select(member => member.Name).Where(name => RequestOf(state, name).Length > 0)
            .ToLookup(name => RequestOf(state, name), StringComparer.Ordinal);
    }

    /// <summary>The list that a quorum asks for; null if there is none that can follow the present one.</summary>
    public static MemberList? AgreedIn(ShardState state)
    {
        var quorum = RequestsIn(state).FirstOrDefault(names => names.Count() >= state.Signers.Members!.Quorum);
        if (quorum is null)
        {
            return null;
        }

        var next = MemberList.FromKey(Encoding.UTF8.GetBytes(quorum.Key));
        return next is not null && state.Signers.ProblemOf(next, isAfterStop: false) is null ? next : null;
    }

    /// <summary>The command by which a member asks for a list, or for none; null if the state says so already.</summary>
    public static ChangeSetting? Request(ShardState state, string member, MemberList? next)
    {
        var name = SettingOf(member);
        var text = next is null ? "" : Encoding.UTF8.GetString(next.Key.Span);
        return RequestOf(state, member) == text ? null : new ChangeSetting(name, text, state.Settings.GetValueOrDefault(name)?.Position);
    }

    /// <summary>Why the next block cannot be this change of the members, or no change (null); null if it can.</summary>
    internal static string? Problem(ShardState state, SignerChanged? change)
    {
        var isPlanned = change is not null && state.Signers.IsAfterStop(change.Signature) == false;
        if (AgreedIn(state) is not { } agreed)
        {
            return isPlanned ? "No quorum of the members has asked for this list." : null;
        }

        return isPlanned && change!.SignerKey.Span.SequenceEqual(agreed.Key.Span)
            ? null
            : "The members have agreed on their next list, and the block is not the change to it.";
    }

    private static string SettingOf(string member) => member + ":next-members";

    // Requests that were made under an earlier list do not count.
    private static string RequestOf(ShardState state, string member) =>
        state.Settings.TryGetValue(SettingOf(member), out var setting) && setting.Position > state.Signers.Newest!.Position
            ? setting.Value
            : "";
}
