using System.Text.Json;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>Users' tables hold these texts and ids, so they must not change.</summary>
public class StoredCommandTests
{
    private static readonly TransactionId Own = TransactionId.Parse("t");
    private static readonly TransactionId Other = TransactionId.Parse("u");
    private static readonly AccountId A = AccountId.Parse("a");
    private static readonly Amount One = new(1);
    private static readonly Timestamp Date = new(1);
    private static readonly Transfer Transfer = new(A, AccountId.Parse("b"), One);

    // Each has all fields, although the ledger refuses some together.
    private static readonly Dictionary<string, (Command Command, string Json)> Samples = new()
    {
        ["submit"] = (
            new SubmitTransaction(Own, [Transfer], new PendingTerms(5) { PostAt = Date }, Metadata.None, Reference.Parse("r"))
            {
                Replaces = Other,
                IfRemaining = [One],
                EffectiveAt = Date,
                Formulas = new([new Formula(1, 2, 3, A, One)]),
                Bounds = [new(A, One, One)],
                Expiries = [new(1, Date)],
                PastOverdraft = true,
                PastFreeze = true,
                PastLimits = true,
                SettlesDebt = true,
            },
            """
            {"kind":"submit","id":"t","target":"u","transfers":[{"debit":"a","credit":"b","amount":"1"}],"amounts":["1"],
            "pending":{"timeoutSeconds":5,"postAt":"DATE"},"reference":"r","effectiveAt":"DATE",
            "formulas":[{"transfer":1,"share":2,"parts":3,"of":"a","atMost":"1"}],"bounds":[{"account":"a","atLeast":"1","atMost":"1"}],
            "expiries":[{"transfer":1,"expiresAt":"DATE"}],"pastOverdraft":true,"pastFreeze":true,"pastLimits":true,"settlesDebt":true}
            """),
        ["total"] = (
            new SubmitTransaction(Own, Transfer with { Amount = Amount.Zero }) { Total = One, Pending = new PendingTerms(null) },
            """{"kind":"submit","id":"t","transfers":[{"debit":"a","credit":"b"}],"total":"1","pending":{}}"""),
        ["reverse"] = (
            new ReverseTransaction(Own, Other, Metadata.None, Reference.Parse("r"))
            {
                Amounts = [One],
                Pending = new PendingTerms(5),
                EffectiveAt = Date,
                PastOverdraft = true,
                PastFreeze = true,
                PastLimits = true,
            },
            """
            {"kind":"reverse","id":"t","target":"u","amounts":["1"],"pending":{"timeoutSeconds":5},"reference":"r","effectiveAt":"DATE",
            "pastOverdraft":true,"pastFreeze":true,"pastLimits":true}
            """),
        ["capture"] = (
            new CapturePending(Own, Other, [One]) { Total = One, EffectiveAt = Date },
            """{"kind":"capture","id":"t","target":"u","amounts":["1"],"total":"1","effectiveAt":"DATE"}"""),
        ["post"] = (
            new PostPending(Own, [One]) { Total = One, EffectiveAt = Date },
            """{"kind":"post","id":"t","amounts":["1"],"total":"1","effectiveAt":"DATE"}"""),
        ["void"] = (new VoidPending(Own), """{"kind":"void","id":"t"}"""),
    };

    [Theory]
    [InlineData("submit")]
    [InlineData("total")]
    [InlineData("reverse")]
    [InlineData("capture")]
    [InlineData("post")]
    [InlineData("void")]
    public void A_command_keeps_its_text_and_all_its_fields(string name)
    {
        var json = Samples[name].Json.ReplaceLineEndings("").Replace("DATE", "1970-01-01T00:00:00.000001Z", StringComparison.Ordinal);

        Assert.Equal(json, StoredCommand.Of(Samples[name].Command).ToJson());
        Assert.Equal(json, StoredCommand.Of(StoredCommand.Read(json, metadataJson: null)).ToJson());
    }

    [Theory]
    [InlineData("null", "command")]
    [InlineData("""{"kind":"submit","id":"t"}""", "transfers")]
    [InlineData("""{"kind":"capture","id":"t","amounts":["1"]}""", "target")]
    public void A_damaged_row_names_what_it_lacks(string json, string part) => Assert.EndsWith(
        $"lacks its {part}.",
        Assert.Throws<JsonException>(() => StoredCommand.Read(json, metadataJson: null)).Message,
        StringComparison.Ordinal);

    // A field that StoredCommand lacks would be dropped without an error. Store a new one there, and add it to a sample above.
    [Theory]
    [InlineData(typeof(SubmitTransaction), 17)]
    [InlineData(typeof(ReverseTransaction), 11)]
    [InlineData(typeof(CapturePending), 5)]
    [InlineData(typeof(PostPending), 5)]
    [InlineData(typeof(VoidPending), 2)]
    public void A_new_field_of_a_command_must_be_stored(Type command, int fields) =>
        Assert.Equal(fields, command.GetProperties().Count(property => property.CanWrite));

    [Fact]
    public void Rows_and_reservations_keep_their_ids()
    {
        var row = PaymentRow.OfCommand(LedgerName.Parse("shop"), new SubmitTransaction(Own, Transfer), isReserved: true, time: 0);

        Assert.Equal("fb1183ea27549fd30f8f721059ad5a02", row.Id);
        Assert.Equal("synod:attempt:mark:666f2dba6d8a5a71deb18fa52cdb120f:2", PaymentIds.OfAttempt("mark", row, 2).Value);
    }
}
