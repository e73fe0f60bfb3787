using Synod.Proofs;

namespace Synod.Client;

/// <content>Consortium ledgers (docs/operate/consortium.md).</content>
public partial interface ISynodClient
{
    /// <summary>Makes the server a member of a consortium, and creates the consortium's ledger on it. It is safe to retry.</summary>
    /// <param name="list">The consortium's first member list, with the members' addresses.</param>
    /// <param name="member">The member whose key the server has.</param>
    /// <returns>The consortium's ledger.</returns>
    /// <exception cref="FormatException">The list's origin names no ledger, or an issuer's asset is malformed.</exception>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: the server has another list for this ledger, or lacks the member's key.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The server may have joined. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<Written<LedgerSummary>> JoinConsortiumAsync(MemberList list, string member, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes the server a member of a consortium under a later list than its first. The other members can change to that list before or
    /// after this call.
    /// </summary>
    /// <param name="list">The later member list, with the members' addresses.</param>
    /// <param name="member">The member whose key the server has.</param>
    /// <param name="trust">The ledger's key history, as another member's <see cref="ReadKeyHistoryAsync"/> returns it.</param>
    /// <returns>The consortium's ledger.</returns>
    /// <exception cref="FormatException">The list's origin names no ledger, or an issuer's asset is malformed.</exception>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: the server has another list for this ledger, or lacks the member's key.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The server may have joined. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<Written<LedgerSummary>> JoinChangedConsortiumAsync(
        MemberList list, string member, string trust, CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks the server to change its consortium's member list. The change needs the other members too, and the call does not wait for it.
    /// It is safe to retry.
    /// </summary>
    /// <param name="list">The new member list, with the members' addresses.</param>
    /// <param name="afterStop">
    /// True if the ledger has stopped for lack of a quorum. Such a change can lose a block, and cannot be cancelled.
    /// </param>
    /// <returns>The consortium as the server sees it. <see cref="ConsortiumDetails.Next"/> has the progress of the change.</returns>
    /// <exception cref="FormatException">The list's origin names no ledger, or an issuer's asset is malformed.</exception>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: it is not a consortium ledger, or its state does not allow this change.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The server may have accepted the request. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<ConsortiumDetails> ChangeMembersAsync(MemberList list, bool afterStop = false, CancellationToken cancellationToken = default);

    /// <summary>Withdraws the server's request for a planned change of its consortium's members.</summary>
    /// <returns>The consortium as the server sees it.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: a quorum has already agreed to the change, or it is not a consortium ledger.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The request may have been withdrawn. <see cref="ReadMembersAsync"/> shows which members ask for the change.
    /// </exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<ConsortiumDetails> CancelMemberChangeAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>Reads the members of a consortium ledger.</summary>
    /// <returns>The members as the server sees them, with the evidence against faulty ones.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.LedgerConflict"/>: it is not a consortium ledger.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<ConsortiumDetails> ReadMembersAsync(LedgerName ledger, CancellationToken cancellationToken = default);
}
