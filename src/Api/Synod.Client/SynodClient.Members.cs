using System.Runtime.CompilerServices;
using Synod.Proofs;

namespace Synod.Client;

/// <content>Consortium ledgers (docs/operate/consortium.md).</content>
public sealed partial class SynodClient
{
    private RetryingSender MemberSender => RemoteSender("Only a server can be a member of a consortium.");

    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> JoinConsortiumAsync(
        MemberList list, string member, CancellationToken cancellationToken = default) =>
        JoinAsync(MemberSender, list, member, null, cancellationToken);

    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> JoinChangedConsortiumAsync(
        MemberList list, string member, string trust, CancellationToken cancellationToken = default) =>
        JoinAsync(MemberSender, list, member, trust ?? throw new ArgumentNullException(nameof(trust)), cancellationToken);

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> ChangeMembersAsync(
        MemberList list, bool afterStop = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(list);
        return await MemberSender.AskAsync(
            ApiRequest.Put(
                NextMembersPath(MemberBlocks.LedgerOf(list)), new NextMembersRequest(list.ToString(), afterStop),
                WireJson.Default.NextMembersRequest),
            SynodJson.Default.ConsortiumDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> CancelMemberChangeAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await MemberSender.AskAsync(ApiRequest.Delete(NextMembersPath(ledger)), SynodJson.Default.ConsortiumDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<ConsortiumDetails> ReadMembersAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await MemberSender.AskAsync(
            ApiRequest.Get(ApiPath.Ledger(ledger) + "/members"), SynodJson.Default.ConsortiumDetails, cancellationToken);

    private static string NextMembersPath(LedgerName ledger) => ApiPath.Ledger(ledger) + "/members/next";

    private static async Task<Written<LedgerSummary>> JoinAsync(
        RetryingSender sender, MemberList list, string member, string? trust, CancellationToken cancellationToken,
        [CallerMemberName] string method = "")
    {
        ArgumentNullException.ThrowIfNull(list);
        var request = ApiRequest.Put(
            ApiPath.Ledger(MemberBlocks.LedgerOf(list)), new JoinRequest(list.ToString(), member, trust), WireJson.Default.JoinRequest);
        return WrittenOf(await sender.SendAsync(request, cancellationToken, method), SynodJson.Default.LedgerSummary);
    }
}
