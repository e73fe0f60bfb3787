namespace Synod.Ledger.Tests;

public class SubmitTransactionTests
{
    private static readonly Transfer Paid = Make.Move("bank", "ada", 100);
    private static readonly Transfer Bonus = Make.Move("promo", "ada", 10);

    [Fact]
    public void A_grant_is_a_transfer_with_an_expiry()
    {
        var grant = SubmitTransaction.OfGrant(Make.Id("bonus"), Bonus, Make.At(9));

        Assert.Equal(Bonus, Assert.Single(grant.Transfers));
        Assert.Equal(new TransferExpiry(0, Make.At(9)), Assert.Single(grant.Expiries!));
    }

    [Fact]
    public void Only_the_transfers_that_are_added_as_grants_expire()
    {
        var topUp = new SubmitTransaction(Make.Id("pack"), Paid);
        Transfer[] transfers = [Paid, Bonus, Bonus];
        TransferExpiry[] expiries = [new(1, Make.At(9)), new(2, Make.At(5))];

        var pack = topUp.WithGrant(Bonus, Make.At(9)).WithGrant(Bonus, Make.At(5));

        Assert.Equal(transfers, pack.Transfers.ToArray());
        Assert.Equal(expiries, pack.Expiries!.ToArray());
        Assert.Null(CommandSyntax.Problem(pack));
        Assert.Null(topUp.Expiries);
    }
}
