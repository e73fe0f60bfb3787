using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Keeps clients from writing erased metadata back. New metadata in its place needs a revision, since a change has no id, and a late retry
/// looks like a new one. An erasure also raises an account's revision, since a client may have read the metadata just before it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ErasedMetadata
{
    /// <summary>The command that refuses all changes which name a revision from before an account's erasure.</summary>
    public static Command RaiseRevisionOf(AccountId id) => new RaiseRevision(id);

    /// <summary>
    /// The refusal of a consortium member's command; null for none. Only that member has the metadata, so it checks before it signs.
    /// </summary>
    /// <param name="state">The member's state.</param>
    /// <param name="member">Its name.</param>
    /// <param name="command">The command.</param>
    /// <param name="history">The facts of earlier blocks that the command needs.</param>
    public static Refusal? RefusalOf(ShardState state, string member, Command command, History history) => command switch
    {
        ChangeAccount change when MetadataErased.MemberOf(new(change.Id)) == member && state.TryGetAccount(change.Id, out var account) =>
            RefusalOf(change, account, history),
        ChangeMetadata change when MetadataErased.MemberOf(new(change.Id)) == member && history.Find(change.Id) is { } known =>
            RefusalOf(change, known),
        _ => null,
    };

    internal static Refusal? RefusalOf(ChangeAccount change, Account account, History history)
    {
        var isErased = history.NewestMetadata.TryGetValue(change.Id, out var newest) && newest is null;
        return isErased && change is { Revision: null, Metadata.IsEmpty: false }
            ? new Refusal(RefusalCode.AccountChanged, Describe($"account '{change.Id}'", account.Revision))
            : null;
    }

    internal static Refusal? RefusalOf(ChangeMetadata change, KnownTransaction known) =>
        (known.NewestMetadata is null || known.Change?.IsLeftByErasure == true) && change is { Revision: null, Set.IsEmpty: false }
            ? new Refusal(RefusalCode.MetadataChanged, Describe($"transaction '{change.Id}'", known.Change?.Revision ?? 0))
            : null;

    private static string Describe(string owner, int revision) =>
        $"The metadata of the {owner} was erased, and a late retry must not write it back. New metadata needs the revision, {revision}.";
}
