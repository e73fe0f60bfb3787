using System.Numerics;

namespace Synod.Ledger;

/// <summary>Checks that the parts of a statement belong together, after each was verified by itself. It keeps no postings.</summary>
/// <remarks>
/// The order of the postings is strict, so none counts twice. Each lies between the two bounds, and adds at least 1 to a total. So if they
/// add up to the difference of the bounds' totals, none is missing.
/// </remarks>
internal sealed class StatementTie(ExpectedStatement? expected)
{
    private StatementBound? _first;
    private ProvenEntry<Entry>? _previous;
    private int _parts;
    private long _postings;
    private BigInteger _debits;
    private BigInteger _credits;

    /// <summary>Takes any part but the last.</summary>
    /// <returns>The part's posting; null for the first part.</returns>
    /// <exception cref="ProofException">The part does not belong here.</exception>
    public StatementPosting? Add(VerifiedReceipt proof)
    {
        var part = Decode(proof);
        if (_first is null)
        {
            Start(part);
            return null;
        }

        var posting = PostingOf(part, _first.Account);
        RequireOrder(part, _first);
        _previous = part;
        _postings++;
        _debits += posting.Debits;
        _credits += posting.Credits;
        return posting;
    }

    /// <summary>Takes the last part.</summary>
    /// <exception cref="ProofException">The part does not end the statement, or a posting is missing.</exception>
    public VerifiedStatement Finish(VerifiedReceipt proof)
    {
        var part = Decode(proof);
        if (part.Entry is AccountOpened || StatementBound.Of(part) is not { } last)
        {
            throw Fault("it states no balance, and a statement ends with one.");
        }

        var first = _first ?? Start(part);
        RequireEnd(first, last);
        expected?.CheckLast(last);

        // A statement of a closed period has its newest part first.
        var (begin, end) = first.Before is null ? (first, last) : (last, first);
        var debits = (BigInteger)end.Totals.DebitsPosted.Value - begin.Totals.DebitsPosted.Value;
        var credits = (BigInteger)end.Totals.CreditsPosted.Value - begin.Totals.CreditsPosted.Value;
        if ((debits, credits) != (_debits, _credits))
        {
            throw new ProofException(
                ProofFault.Untied,
                $"The statement is not complete: debits of {debits - _debits} and credits of {credits - _credits} are missing, in "
                + "minor units.");
        }

        return new VerifiedStatement(
            end.Account, end.Asset, begin.Proven, end.Proven, begin.Balance, end.Balance, _postings, debits, credits);
    }

    private ProvenEntry<Entry> Decode(VerifiedReceipt proof)
    {
        _parts++;
        if (_first?.Proven.Proof.Checkpoint.Origin is { } origin && proof.Checkpoint.Origin != origin)
        {
            throw Fault($"it is of {proof.Checkpoint.Origin}, and the first part of {origin}.");
        }

        return new ProvenEntry<Entry>(ReceiptTie.Decode(proof, _parts), proof);
    }

    private StatementBound Start(ProvenEntry<Entry> part)
    {
        _first = StatementBound.Of(part) ?? throw Fault("it is neither the opening of an account nor a balance.");
        expected?.CheckFirst(_first);
        return _first;
    }

    private void RequireOrder(ProvenEntry<Entry> part, StatementBound first)
    {
        if (first.Before is not { } before)
        {
            if (part.Proof.Index <= (_previous ?? first.Proven).Proof.Index)
            {
                throw Fault("it does not come after the part before it in the same chain.");
            }
        }
        else if (part.Entry.EffectiveAt >= before)
        {
            throw Fault($"it is effective at {part.Entry.EffectiveAt}, and the period ends at {before}.");
        }
        else if (_previous is not null && PlaceOf(part).CompareTo(PlaceOf(_previous)) >= 0)
        {
            throw Fault("it is not older than the posting before it.");
        }

        static (long, ulong) PlaceOf(ProvenEntry<Entry> posting) => (posting.Entry.EffectiveAt.Microseconds, posting.Proof.Index);
    }

    private void RequireEnd(StatementBound first, StatementBound last)
    {
        if (last.Account != first.Account)
        {
            throw Fault($"it is a balance of '{last.Account}', and the first part is of '{first.Account}'.");
        }

        switch (first.Before, last.Before)
        {
            // A balance alone is both bounds.
            case (null, null) when _parts == 1:
                break;
            case (null, null):
                RequireOrder(last.Proven, first);
                break;
            case (null, _):
                throw Fault("it is the balance of a closed period, and the statement is in recorded order.");
            case ({ } before, { } from) when from < before:
                if (_previous?.Entry.EffectiveAt < from)
                {
                    throw Fault($"the period begins at {from}, and the posting before it is effective earlier.");
                }

                break;
            default:
                throw Fault($"it is not the opening balance of a period that ends at {first.Before}.");
        }
    }

    private StatementPosting PostingOf(ProvenEntry<Entry> part, AccountId account)
    {
        IReadOnlyList<Transfer> transfers = part.Entry switch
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
            ? throw Fault($"it posts nothing to the account '{account}'.")
            : new StatementPosting(part, debits, credits);
    }

    private ProofException Fault(string message) => ReceiptTie.Fault(_parts - 1, message);
}

/// <summary>The first or the last part of a statement: an entry that gives an account's totals.</summary>
/// <param name="Before">The date before which the totals' postings are effective; null if they are all that precede the entry.</param>
internal sealed record StatementBound(
    ProvenEntry<Entry> Proven, AccountId Account, Asset Asset, NormalSide NormalSide, Totals Totals, Timestamp? Before = null)
{
    public BigInteger Balance => Totals.Balance(NormalSide);

    /// <summary>Reads a part as a bound; null if its entry gives no totals.</summary>
    public static StatementBound? Of(ProvenEntry<Entry> part) => part.Entry switch
    {
        AccountOpened opened => new(part, opened.Id, opened.Asset, opened.NormalSide, Totals: default),
        BalanceStated stated => new(part, stated.Id, stated.Asset, stated.NormalSide, stated.Totals),
        ClosedBalanceStated closed => new(
            part, closed.Id, closed.Asset, closed.NormalSide, new Totals(closed.Debits, closed.Credits, Amount.Zero, Amount.Zero),
            closed.Before),
        _ => null,
    };
}
