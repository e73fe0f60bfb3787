using System.Numerics;
using System.Text;
using Synod.Proofs;

namespace Synod.Ledger.Tests;

/// <summary>A statement verifies only as a whole: no part may be left out, repeated or moved.</summary>
public sealed class StatementTests : IDisposable
{
    private const int Postings = 40;

    private readonly TestSigner _signer = new();
    private readonly SignedChain _chain;
    private readonly string[] _parts;
    private readonly VerifierKey[] _keys;

    // Every second entry of the chain is of other accounts. Each kind of posting occurs.
    public StatementTests()
    {
        _chain = new SignedChain(_signer, "synod/test/bank/0");
        var positions = new List<ulong> { Add(new AccountOpened(Make.At(1), Ada, Euro, NormalSide.Credit, Overdraft.None, null)) };
        var (debits, credits) = (0ul, 0ul);
        for (var i = 1; i <= Postings; i++)
        {
            Add(new TransactionPosted(Make.At(2), Make.Id($"x{i}"), new([Make.Move("cash", "bob", 1)]), default, null, null));
            var isIn = i % 3 != 0;
            var moved = new TransferList([isIn ? Make.Move("cash", "ada", (UInt128)i) : Make.Move("ada", "cash", (UInt128)i)]);
            (debits, credits) = isIn ? (debits, credits + (ulong)i) : (debits + (ulong)i, credits);
            positions.Add(Add((i % 4) switch
            {
                0 => new PendingPosted(Make.At(2), Make.Id($"t{i}"), moved),
                1 => new HoldCommitted(Make.At(2), Make.Id($"t{i}"), 0, new EntryReference(0, Hash256.Zero), moved),
                _ => new TransactionPosted(Make.At(2), Make.Id($"t{i}"), moved, default, null, null),
            }));
        }

        positions.Add(Add(new BalanceStated(
            Make.At(3), Ada, Euro, NormalSide.Credit, new Totals(new(debits), new(credits), Amount.Zero, new(7)))));
        _keys = [_chain.Key];
        _parts = [.. positions.Select(_chain.Receipt)];
    }

    private static AccountId Ada => Make.Account("ada");

    private static Asset Euro => Asset.Parse("EUR/2");

    public void Dispose() => _signer.Dispose();

    [Fact]
    public void A_whole_statement_says_what_led_to_the_balance()
    {
        var statement = LedgerStatement.Verify(string.Concat(_parts), _keys);

        Assert.Equal(Postings, statement.Postings.Count);
        Assert.IsType<AccountOpened>(statement.Begin!.Entry);
        Assert.Equal(
            statement.End.Entry.Totals.Balance(NormalSide.Credit),
            statement.Postings.Aggregate(BigInteger.Zero, (sum, posting) => sum + posting.Credits - posting.Debits));
        Assert.Null(LedgerStatement.Verify(_parts[^1], _keys).Begin);
    }

    [Fact]
    public void A_balance_at_index_0_does_not_pass_for_the_opening()
    {
        var lying = new SignedChain(_signer, "synod/test/bank/0");
        lying.Add(new BalanceStated(Make.At(1), Ada, Euro, NormalSide.Credit, new Totals(Amount.Zero, new(7), Amount.Zero, Amount.Zero)));
        var verifier = new StatementVerifier(ExpectedStatement.OfRecorded(LedgerName.Parse("bank"), Ada), _keys);
        verifier.Add(Encoding.UTF8.GetBytes(lying.Receipt(0)));

        Assert.Equal(ProofFault.Unexpected, Assert.Throws<ProofException>(verifier.Finish).Fault);
    }

    [Fact]
    public void The_golden_statement_holds()
    {
        var keys = Encoding.UTF8.GetString(Golden.Bytes("statement.vkey")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

        var statement = LedgerStatement.Verify(Golden.Bytes("statement.tlog-proof"), [.. keys.Select(VerifierKey.Parse)]);

        Assert.Equal([2500, -300, -200, 70, 4], statement.Postings.Select(posting => (int)(posting.Credits - posting.Debits)));
        Assert.Equal(2074, (int)statement.End.Entry.Totals.Balance(NormalSide.Credit));
    }

    [Fact]
    public void An_omitted_posting_is_detected_and_named_by_its_amount()
    {
        for (var i = 1; i <= Postings; i++)
        {
            var fault = FaultOf([.. _parts[..i], .. _parts[(i + 1)..]]);
            var (debits, credits) = i % 3 == 0 ? (i, 0) : (0, i);
            Assert.Contains($"debits of {debits} and credits of {credits} are missing", fault, StringComparison.Ordinal);
        }

        Assert.Contains("Part 1: it is neither the opening", FaultOf(_parts[1..]), StringComparison.Ordinal);
        Assert.Contains("states no balance", FaultOf(_parts[..^1]), StringComparison.Ordinal);
    }

    [Fact]
    public void No_part_may_be_repeated_exchanged_or_of_another_account()
    {
        Assert.Contains("Part 4: it does not come after", FaultOf([.. _parts[..3], .. _parts[2..]]), StringComparison.Ordinal);
        Assert.Contains(
            "does not come after", FaultOf([_parts[0], _parts[2], _parts[1], .. _parts[3..]]), StringComparison.Ordinal);
        Assert.Contains(
            "Part 2: it posts nothing to the account 'ada'", FaultOf([_parts[0], _chain.Receipt(1), .. _parts[1..]]),
            StringComparison.Ordinal);
    }

    private ulong Add(Entry entry) => _chain.Add(entry).Position;

    private string FaultOf(string[] parts)
    {
        var fault = Assert.Throws<ProofException>(() => LedgerStatement.Verify(string.Concat(parts), _keys));
        Assert.Equal(ProofFault.Untied, fault.Fault);
        return fault.Message;
    }
}
