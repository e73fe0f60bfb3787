using Synod.Engine.Consortium;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Tells this consortium member which member list the consortium should change to (docs/operate/members.md). Repeating the request is
/// harmless.
/// </summary>
/// <param name="Members">The new member list as text, with addresses; null to cancel a planned change.</param>
/// <param name="IsAfterStop">True if the ledger has halted because the current members can no longer decide blocks.</param>
public sealed record ChangeMembers(string? Members, bool IsAfterStop = false) : ILedgerQuery<ConsortiumView?>
{
    /// <inheritdoc/>
    public string Kind => "change-members";

    ValueTask<ConsortiumView?> ILedgerQuery<ConsortiumView?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger is { Info.Members: not null, Shards: [Shard shard] }
            ? MemberRole.Of(shard).ChangeMembersAsync(Members is null ? null : MemberList.Parse(Members), IsAfterStop)
            : default;
}
