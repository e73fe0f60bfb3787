using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// Verifies a statement of any size offline, in fixed memory (docs/reference/formats.md, "Statement"). Add its files in their order, and
/// then call <see cref="Finish"/>. Only that call proves that the statement is complete.
/// </summary>
/// <param name="expected">
/// The ledger, the account and the period. Null accepts any valid statement, so the caller must check the result.
/// </param>
/// <param name="trusted">The trusted keys. Postings from before a key rotation need the ledger's key history.</param>
/// <param name="policy">The witnesses that must have cosigned each part; null for none.</param>
public sealed class StatementVerifier(ExpectedStatement? expected, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy = null)
{
    private readonly PartVerifier _parts = new(trusted, policy);
    private readonly StatementTie _tie = new(expected);
    private bool _hasEnded;

    /// <summary>Takes the statement's next file, or its next bytes: it may be cut anywhere.</summary>
    /// <returns>
    /// The postings that these bytes complete, in the statement's order. A file's last posting comes with the next file. Rely on them only
    /// after <see cref="Finish"/> has returned.
    /// </returns>
    /// <exception cref="ProofException">A part is not valid, is out of place, or is not of the expected statement.</exception>
    /// <exception cref="InvalidOperationException">The verifier has failed or finished.</exception>
    public IReadOnlyList<StatementPosting> Add(ReadOnlySpan<byte> bytes)
    {
        // The verifier stays ended if a part fails. Otherwise a caller that went on would lose postings that were counted.
        End();
        List<StatementPosting> postings = [.. _parts.Add(bytes).Select(_tie.Add).OfType<StatementPosting>()];
        _hasEnded = false;
        return postings;
    }

    /// <summary>Checks that the statement has ended, and that no posting is missing.</summary>
    /// <exception cref="ProofException">The statement is cut short, is not complete, or is not the expected one.</exception>
    /// <exception cref="InvalidOperationException">The verifier has failed or finished.</exception>
    public VerifiedStatement Finish()
    {
        End();
        return _tie.Finish(_parts.Finish());
    }

    private void End()
    {
        if (_hasEnded)
        {
            throw new InvalidOperationException("This verifier has failed or finished. Create a new one for each statement.");
        }

        _hasEnded = true;
    }
}

/// <summary>The summary of a statement that is proved to be complete. Amounts are in minor units.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Begin">
/// The entry with the opening balance: a <see cref="ClosedBalanceStated"/> for a closed period, and otherwise an
/// <see cref="AccountOpened"/> or a <see cref="BalanceStated"/>. A statement of a balance alone begins and ends with the same entry.
/// </param>
/// <param name="End">The entry with the closing balance: a <see cref="ClosedBalanceStated"/> or a <see cref="BalanceStated"/>.</param>
/// <param name="Opening">The opening balance, on the account's normal side.</param>
/// <param name="Closing">The closing balance, on the account's normal side.</param>
/// <param name="Postings">The number of postings.</param>
/// <param name="Debits">The sum of their debits of the account.</param>
/// <param name="Credits">The sum of their credits of the account.</param>
public sealed record VerifiedStatement(
    AccountId Account, Asset Asset, ProvenEntry<Entry> Begin, ProvenEntry<Entry> End, BigInteger Opening, BigInteger Closing,
    long Postings, BigInteger Debits, BigInteger Credits);
