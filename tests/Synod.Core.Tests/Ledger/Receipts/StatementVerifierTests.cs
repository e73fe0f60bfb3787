using System.Text;
using System.Text.Json;
using Synod.Proofs;

namespace Synod.Ledger.Tests;

/// <summary>The verifier in JavaScript finds the same in these golden statements.</summary>
public class StatementVerifierTests
{
    private static readonly JsonElement Statements = Golden.Json("statements.json");
    private static readonly IReadOnlyList<VerifierKey> Keys = TrustedKeys.Parse(TextOf(Statements.GetProperty("keys")));

    public static TheoryData<string> Names => [.. Cases.Select(one => one.Text("name"))];

    private static IEnumerable<JsonElement> Cases => Statements.GetProperty("cases").EnumerateArray();

    [Theory]
    [MemberData(nameof(Names))]
    public void A_statement_gets_its_verdict_wherever_it_is_cut(string name)
    {
        var known = Cases.Single(one => one.Text("name") == name);
        foreach (var pieceBytes in (int[])[1, 23, 700, 100_000])
        {
            var verifier = new StatementVerifier(ExpectedOf(known.GetProperty("expected")), Keys);
            var postings = 0;
            if (known.TryGetProperty("fault", out var fault))
            {
                Assert.Matches(fault.GetString()!, Assert.Throws<ProofException>(Verify).Message);
                continue;
            }

            var statement = Verify();
            Assert.Equal(Number("opening"), statement.Opening);
            Assert.Equal(Number("closing"), statement.Closing);
            Assert.Equal((Number("postings"), Number("postings")), (postings, (int)statement.Postings));

            VerifiedStatement Verify()
            {
                postings = BytesOf(known).Chunk(pieceBytes).Sum(piece => verifier.Add(piece).Count);
                return verifier.Finish();
            }
        }

        int Number(string property) => known.GetProperty(property).GetInt32();
    }

    [Fact]
    public void A_statement_that_2_0_issued_verifies()
    {
        var expected = ExpectedStatement.OfRecorded(LedgerName.Parse("bank"), AccountId.Parse("customers:42"));
        var verifier = new StatementVerifier(expected, TrustedKeys.Parse(Encoding.UTF8.GetString(Golden.Bytes("statement.vkey"))));

        Assert.Equal(5, verifier.Add(Golden.Bytes("statement.tlog-proof")).Count);
        Assert.Equal(2074, verifier.Finish().Closing);
    }

    [Fact]
    public void The_verifier_of_one_file_names_the_one_for_a_period()
    {
        var fault = Assert.Throws<ProofException>(() => LedgerStatement.Verify(BytesOf(Cases.First()), Keys));

        Assert.Contains(nameof(StatementVerifier), fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_part_without_an_end_is_refused_before_it_fills_the_memory_and_the_verifier_stays_failed()
    {
        var verifier = new StatementVerifier(null, Keys);
        var piece = new byte[Receipt.MaxLength];

        var fault = Assert.Throws<ProofException>(() => Enumerable.Range(0, 4).Sum(_ => verifier.Add(piece).Count));

        Assert.Equal(ProofFault.Malformed, fault.Fault);
        Assert.Throws<InvalidOperationException>(() => verifier.Add([]));
        Assert.Throws<InvalidOperationException>(verifier.Finish);
    }

    [Theory]
    [InlineData("January", "UTC", "period")]
    [InlineData("2026-01", "Prague", "timeZone")]
    public void A_malformed_period_is_refused_by_its_argument(string period, string timeZone, string argument) =>
        Assert.Throws<ArgumentException>(
            argument, () => ExpectedStatement.OfPeriod(LedgerName.Parse("bank"), AccountId.Parse("ada"), period, timeZone));

    private static string TextOf(JsonElement lines) => string.Concat(lines.EnumerateArray().Select(line => $"{line.GetString()}\n"));

    private static byte[] BytesOf(JsonElement known) => Encoding.UTF8.GetBytes(string.Concat(known.GetProperty("parts").EnumerateArray()
        .Select(name => TextOf(Statements.GetProperty("parts").GetProperty(name.GetString()!)))));

    private static ExpectedStatement? ExpectedOf(JsonElement fields)
    {
        if (fields.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        var (ledger, account) = (LedgerName.Parse(fields.Text("ledger")), AccountId.Parse(fields.Text("account")));
        return fields.TryGetProperty("period", out _)
            ? ExpectedStatement.OfPeriod(ledger, account, fields.Text("period"), fields.Text("timeZone"))
            : ExpectedStatement.OfRecorded(ledger, account, Index("from") ?? 0, Index("to"));

        ulong? Index(string name) => fields.TryGetProperty(name, out var index) ? index.GetUInt64() : null;
    }
}
