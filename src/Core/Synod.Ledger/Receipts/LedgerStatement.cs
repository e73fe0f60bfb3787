using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// A verified statement (docs/reference/formats.md, "Statement"): a balance, and all postings to the account since an earlier one. Postings
/// only ever add to an account's debits and credits, so a missing one shows in the totals.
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
        var last = parts.Count - 1;
        var end = ReceiptTie.Decode(parts, last) as BalanceStated
            ?? throw ReceiptTie.Fault(last, "it states no balance, and a statement ends with one.");
        var proven = new ProvenEntry<BalanceStated>(end, parts[last]);
        if (last == 0)
        {
            return new LedgerStatement(null, [], proven);
        }

        var begin = ReceiptTie.Decode(parts, 0);
        var (debits, credits) = begin switch
        {
            AccountOpened opened when opened.Id == end.Id => (BigInteger.Zero, BigInteger.Zero),
            BalanceStated stated when stated.Id == end.Id => Posted(stated),
            _ => throw ReceiptTie.Fault(0, $"it is neither the opening of the account '{end.Id}' nor a balance of it."),
        };
        var postings = new List<StatementPosting>(last - 1);
        for (var i = 1; i <= last; i++)
        {
            if (parts[i].Checkpoint.Origin != parts[0].Checkpoint.Origin || parts[i].Index <= parts[i - 1].Index)
            {
                throw ReceiptTie.Fault(i, "it does not come after the part before it in the same chain.");
            }

            if (i < last)
            {
                var posting = PostingOf(parts, i, end.Id);
                postings.Add(posting);
                debits += posting.Debits;
                credits += posting.Credits;
            }
        }

        var (allDebits, allCredits) = Posted(end);
        return (debits, credits) == (allDebits, allCredits)
            ? new LedgerStatement(new ProvenEntry<Entry>(begin, parts[0]), postings, proven)
            : throw new ProofException(
                ProofFault.Untied,
                $"The statement is not complete: debits of {allDebits - debits} and credits of {allCredits - credits} are missing, in "
                + "minor units.");
    }

    private static (BigInteger Debits, BigInteger Credits) Posted(BalanceStated stated) =>
        (stated.Totals.DebitsPosted.Value, stated.Totals.CreditsPosted.Value);

    private static StatementPosting PostingOf(IReadOnlyList<VerifiedReceipt> parts, int part, AccountId account)
    {
        var entry = ReceiptTie.Decode(parts, part);
        IReadOnlyList<Transfer> transfers = entry switch
        {
            TransactionPosted posted => posted.Transfers,
            PendingPosted posted => posted.Transfers,
            HoldCommitted committed => committed.Transfers,
            _ => [],
        };
        var debits = BigInteger.Zero;
        var credits = BigInteger.Zero;
        foreach (var (debit, credit, amount) in transfers)
        {
            debits += debit == account ? amount.Value : 0;
            credits += credit == account ? amount.Value : 0;
        }

        return debits.IsZero && credits.IsZero
            ? throw ReceiptTie.Fault(part, $"it posts nothing to the account '{account}'.")
            : new StatementPosting(new ProvenEntry<Entry>(entry, parts[part]), debits, credits);
    }
}

/// <summary>An entry that posted to an account.</summary>
/// <param name="Proven">The entry.</param>
/// <param name="Debits">Its debits of the account, in minor units.</param>
/// <param name="Credits">Its credits of the account, in minor units.</param>
public sealed record StatementPosting(ProvenEntry<Entry> Proven, BigInteger Debits, BigInteger Credits);
