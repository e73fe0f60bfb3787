using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Commands that end due reservations on their way, because the block has not ended them first. Every chain is audited.</summary>
public sealed class BacklogTests : IDisposable
{
    private static readonly PendingTerms AtNine = new(null) { PostAt = Make.At(9) };

    private readonly TestShard _shard = Open();

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_due_payment_posts_only_what_a_capture_of_the_same_block_has_left()
    {
        var rent = Make.Post("rent", Make.Move("ada", "sales", 30), Make.Move("bank", "sales", 10)) with { Pending = AtNine };
        _shard.Have(TopUp("pack", 50), Give("plan", 10, until: 100), rent, Freeze("ada"));

        _shard.Next(10, expire: false).Have(CaptureOfRent(0, 5), Unfreeze("ada"), Pay("coffee", 1));

        Assert.Equal("= 29", _shard.Next(11).Wallet());
        Assert.Equal(new Amount(41), _shard.Totals("sales").CreditsPosted);
    }

    [Fact]
    public void A_freeze_holds_back_a_due_payment_that_debits_the_account_since_a_capture_of_the_same_block()
    {
        var rent = Make.Post("rent", Make.Move("bob", "ada", 30), Make.Move("ada", "sales", 30)) with { Pending = AtNine };
        _shard.Have(TopUp("a", 30), TopUp("b", 30, "bob"), rent, Freeze("ada"), Freeze("bob"));

        _shard.Next(10, expire: false).Have(CaptureOfRent(30, 0), Unfreeze("bob"));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Make.Post("payout", Make.Move("sales", "bank", 30))));
    }

    [Fact]
    public void A_formula_reads_the_balance_after_the_lapses_that_its_command_causes()
    {
        var rent = Make.Post("rent", Make.Move("ada", "bob", 20)) with { Pending = AtNine };
        _shard.Have(Give("plan", 30, until: 9), TopUp("in", 10, "bob"), rent);
        var allOfPromo = new Formula(0, 1, 1, Make.Account("promo"), null);

        _shard.Next(10, expire: false).Have(Pay("fee", 0, "bob") with { Formulas = new([allOfPromo]) });

        Assert.Equal("= 10", _shard.Wallet("bob"));
    }

    private static ChangeAccount Freeze(string account) => Make.Change(account, status: AccountStatus.Frozen);

    private static ChangeAccount Unfreeze(string account) => Make.Change(account, status: AccountStatus.Open);

    private static CapturePending CaptureOfRent(uint first, uint second) =>
        new(Make.Id("part"), Make.Id("rent"), [new Amount(first), new Amount(second)]);
}
