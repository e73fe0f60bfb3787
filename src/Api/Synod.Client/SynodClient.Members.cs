using Synod.Proofs;

namespace Synod.Client;

/// <content>Consortium ledgers (docs/operate/consortium.md).</content>
public sealed partial class SynodClient
{
    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> JoinConsortiumAsync(
        MemberList list, string member, CancellationToken cancellationToken = default) => JoinAsync(list, member, null, cancellationToken);

    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> JoinChangedConsortiumAsync(
        MemberList list, string member, string trust, CancellationToken cancellationToken = default) =>
        JoinAsync(list, member, trust ?? throw new ArgumentNullException(nameof(trust)), cancellationToken);

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> ChangeMembersAsync(
        MemberList list, bool afterStop = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(list);
        return await _sender.AskAsync(
            ApiRequest.Put(
                NextMembersPath(MemberBlocks.LedgerOf(list)), new NextMembersRequest(list.ToString(), afterStop),
                WireJson.Default.NextMembersRequest),
            SynodJson.Default.ConsortiumDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> CancelMemberChangeAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Delete(NextMembersPath(ledger)), SynodJson.Default.ConsortiumDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> ReadMembersAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledger(ledger) + "/members"), SynodJson.Default.ConsortiumDetails, cancellationToken);

    private static string NextMembersPath(LedgerName ledger) => ApiPath.Ledger(ledger) + "/members/next";

    private Task<Written<LedgerSummary>> JoinAsync(MemberList list, string member, string? trust, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(list);
        return WriteAsync(
            ApiRequest.Put(
                ApiPath.Ledger(MemberBlocks.LedgerOf(list)), new JoinRequest(list.ToString(), member, trust), WireJson.Default.JoinRequest),
            SynodJson.Default.LedgerSummary, cancellationToken);
    }
}
