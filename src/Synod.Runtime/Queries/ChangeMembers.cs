using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>Gives a member of a consortium the list to change to (docs/operate/members.md). Repeating it is harmless.</summary>
/// <param name="Members">The text of the list, with addresses; null to cancel a planned change.</param>
/// <param name="IsAfterStop">True if the present members cannot decide any more.</param>
public sealed record ChangeMembers(string? Members, bool IsAfterStop = false) : ILedgerQuestion<ConsortiumView?>
{
    /// <inheritdoc/>
    public string Kind => "change-members";

    ValueTask<ConsortiumView?> ILedgerQuestion<ConsortiumView?>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger is { Info.Members: not null, Shards: [Shard shard] }
            ? MemberRole.Of(shard).ChangeMembersAsync(Members is null ? null : MemberList.Parse(Members), IsAfterStop)
            : default;
}
