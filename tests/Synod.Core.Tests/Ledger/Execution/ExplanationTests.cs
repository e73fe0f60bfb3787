namespace Synod.Ledger.Tests;

/// <summary>Refusals give amounts in major units. Only the explanation has a balance, never the detail.</summary>
public class ExplanationTests
{
    private readonly TestShard _shard = new TestShard().Have(
        Make.Open("world", "unlimited"), Make.Open("a"), Make.Open("b", "1000"),
        Make.Post("in", Make.Move("world", "a", 10_025)), Make.Reserve("held", null, Make.Move("a", "world", 800)));

    [Fact]
    public void Insufficient_funds_name_the_available_and_the_net_amount()
    {
        var why = Refused(Make.Post("t", Make.Move("a", "world", 50_100), Make.Move("world", "a", 100)));

        Assert.Equal("Account 'a' has 92.25 USD available, and this transaction needs 500.00 USD.", why.Explanation);
        Assert.Equal(Make.Account("a"), why.Lacking);
        Assert.DoesNotContain("92", why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_overdraft_is_named_beside_the_available_amount() => Assert.Equal(
        "Account 'b' has 0.00 USD available with an overdraft of 10.00 USD, and this transaction needs 10.01 USD.",
        Refused(Make.Reserve("t", null, Make.Move("b", "world", 1001))).Explanation);

    [Fact]
    public void An_account_past_its_overdraft_is_not_said_to_need_a_negative_amount()
    {
        _shard.Have(Make.Post("debt", Make.Move("b", "world", 3000)) with { PastOverdraft = true });

        Assert.Equal(
            "Account 'b' has -30.00 USD available with an overdraft of 10.00 USD, "
            + "and would be past its overdraft after this transaction.",
            Refused(Make.Post("t", Make.Move("b", "world", 2), Make.Move("world", "b", 2))).Explanation);
    }

    [Fact]
    public void Posting_too_much_names_the_reserved_amount()
    {
        _shard.Have(Make.Reserve("two", null, Make.Move("a", "b", 100), Make.Move("a", "world", 200)));

        Assert.Equal(
            "Transaction 'held' has 8.00 USD reserved, and this request posts 9.00 USD.", Refused(Make.PostIt("held", 900)).Explanation);
        Assert.Equal(
            "Transfer 1 of transaction 'two', counted from 0, has 2.00 USD reserved, and this request posts 2.01 USD.",
            Refused(Make.PostIt("two", 100, 201)).Explanation);
    }

    [Fact]
    public void Refunding_too_much_names_what_is_left()
    {
        _shard.Have(Make.Reverse("r", "in") with { Amounts = [Make.Units(25)] });

        Assert.Equal(
            "Transaction 'in' has 100.00 USD left to refund, and this request refunds 200.00 USD.",
            Refused(Make.Reverse("s", "in") with { Amounts = [Make.Units(20_000)] }).Detail);
    }

    [Fact]
    public void A_broken_bound_is_named_with_the_amount_that_breaks_it()
    {
        var pay = Make.Post("t", Make.Move("a", "b", 9000));

        Assert.Equal(
            "Account 'a' would have 2.25 USD available, and the transaction's bound is at least 5.00 USD.",
            Refused(pay with { Bounds = [new Bound(Make.Account("a"), AtLeast: Make.Units(500))] }).Explanation);
        Assert.Equal(
            "Account 'b' would reach a balance of 90.00 USD with its pending amounts, and the transaction's bound is at most 5.00 USD.",
            Refused(pay with { Bounds = [new Bound(Make.Account("b"), AtMost: Make.Units(500))] }).Explanation);
    }

    [Fact]
    public void An_account_that_cannot_be_closed_is_shown_with_its_balance() => Assert.Equal(
        "Account 'a' has a balance of 100.25 USD. Bring it to zero before you close the account.",
        Refused(Make.Change("a", status: AccountStatus.Closed)).Explanation);

    [Theory]
    [InlineData("EUR", "'EUR' has no number of decimal places. Did you mean EUR/2, for two of them?")]
    [InlineData("eur/2", "'eur/2' is not in upper case. Did you mean EUR/2?")]
    [InlineData("E\u001bR/2", "'E?R/2' is not valid. An asset is a code")]
    [InlineData("AccountName=a;AccountKey=secret", "The value is not valid. An asset is a code")]
    public void A_wrong_asset_is_quoted_with_the_likely_one(string text, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => Asset.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_long_value_is_cut_even_inside_a_surrogate_pair() =>
        Assert.Equal($"'{new string('a', 63)}\uFFFD…'", InvalidText.Quote(new string('a', 63) + "😀 and more"));

    private Refusal Refused(Command command) => Assert.IsType<Outcome.Refused>(_shard.Do(command)).Why;
}
