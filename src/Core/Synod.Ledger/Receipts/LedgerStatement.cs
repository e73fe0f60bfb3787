using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// A verified statement (docs/reference/formats.md, "Statement"): a balance, and all postings to the account since an earlier one. Postings
/// only ever add to an account's debits and credits, so a missing one shows in the totals. It is one file in recorded order:
/// <see cref="StatementVerifier"/> also takes closed periods, and statements of any size.
/// </summary>
/// <param name="Begin">The account's opening, or an earlier balance; null if the file proves a balance alone.</param>
/// <param name="Postings">The postings in between, in the order of the chain.</param>
/// <param name="End">The balance.</param>
public sealed record LedgerStatement(
    ProvenEntry<Entry>? Begin, IReadOnlyList<StatementPosting> Postings, ProvenEntry<BalanceStated> End)
{
    /// <summary>Verifies a statement's file, offline.</summary>
    /// <param name="file">The file's bytes.</param>
    /// <param name="trusted">The trusted keys, among them that of the account's shard.</param>
    /// <exception cref="ProofException">A part is not valid, or a posting is missing: the message says which, or how much.</exception>
    public static LedgerStatement Verify(ReadOnlySpan<byte> file, IReadOnlyList<VerifierKey> trusted) =>
        Of(ReceiptVerifier.VerifyBundle(file, trusted));

    /// <summary>Verifies a statement, offline.</summary>
    /// <param name="text">The statement, as it stands in its file.</param>
    /// <param name="trusted">The trusted keys, among them that of the account's shard.</param>
    /// <exception cref="ProofException">A part is not valid, or a posting is missing: the message says which, or how much.</exception>
    public static LedgerStatement Verify(string text, IReadOnlyList<VerifierKey> trusted) =>
        Of(ReceiptVerifier.VerifyBundle(text, trusted));

    /// <summary>Verifies a statement offline, and that each part satisfies the policy of witnesses, if there is one.</summary>
    /// <exception cref="ProofException">The statement proves nothing, or is not witnessed: the message says why.</exception>
    public static LedgerStatement Verify(ReadOnlySpan<byte> file, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy) =>
        Of(ReceiptVerifier.VerifyBundle(file, trusted, policy));

    /// <inheritdoc cref="Verify(ReadOnlySpan{byte}, IReadOnlyList{VerifierKey}, WitnessPolicy)"/>
    public static LedgerStatement Verify(string text, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy) =>
        Of(ReceiptVerifier.VerifyBundle(text, trusted, policy));

    private static LedgerStatement Of(IReadOnlyList<VerifiedReceipt> parts)
    {
        var tie = new StatementTie(expected: null);
        List<StatementPosting> postings = [.. parts.SkipLast(1).Select(tie.Add).OfType<StatementPosting>()];
        var statement = tie.Finish(parts[^1]);
        return statement.End is (BalanceStated end, var proof)
            ? new LedgerStatement(parts.Count > 1 ? statement.Begin : null, postings, new ProvenEntry<BalanceStated>(end, proof))
            : throw new ProofException(
                ProofFault.Unexpected, $"The statement is of a closed period. Verify it with {nameof(StatementVerifier)}.");
    }
}

/// <summary>An entry that posted to an account.</summary>
/// <param name="Proven">The entry.</param>
/// <param name="Debits">Its debits of the account, in minor units.</param>
/// <param name="Credits">Its credits of the account, in minor units.</param>
public sealed record StatementPosting(ProvenEntry<Entry> Proven, BigInteger Debits, BigInteger Credits);
