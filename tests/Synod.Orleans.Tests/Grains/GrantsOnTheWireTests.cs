using Synod.Grains.Surrogates;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Grants between hosts, of which one may have version 1.4.</summary>
public class GrantsOnTheWireTests
{
    [Fact]
    public void A_silo_that_skips_the_expiries_refuses_the_transaction()
    {
        var converter = new CommandConverters();
        var transfer = new Transfer(AccountId.Parse("giver"), AccountId.Parse("holder"), new Amount(1));
        var grant = new SubmitTransaction(TransactionId.Parse("t"), transfer) { Expiries = [new(0, new(9))] };

        var sent = converter.ConvertToSurrogate(grant);

        Assert.Null(CommandSyntax.Problem(converter.ConvertFromSurrogate(sent)));
        Assert.NotNull(CommandSyntax.Problem(converter.ConvertFromSurrogate(sent with { Granting = null })));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silo_that_drops_replaces_finds_no_transfers_with_or_without_a_grant(bool gives)
    {
        var converter = new CommandConverters();
        var transfer = new Transfer(AccountId.Parse("giver"), AccountId.Parse("holder"), new Amount(1));
        var sent = converter.ConvertToSurrogate(new SubmitTransaction(TransactionId.Parse("t"), transfer)
        {
            Replaces = TransactionId.Parse("r"),
            Expiries = gives ? [new(0, new(9))] : null,
        });

        Assert.Equal([transfer], converter.ConvertFromSurrogate(sent).Transfers);
        Assert.Empty(converter.ConvertFromSurrogate(sent with { Replaces = null, Successor = null }).Transfers);
    }

    [Fact]
    public void A_silo_that_drops_the_condition_of_a_replacement_finds_no_transfers()
    {
        var converter = new CommandConverters();
        var transfer = new Transfer(AccountId.Parse("giver"), AccountId.Parse("holder"), new Amount(1));
        var sent = converter.ConvertToSurrogate(new SubmitTransaction(TransactionId.Parse("t"), transfer)
        {
            Replaces = TransactionId.Parse("r"),
            IfRemaining = [new(1)],
        });

        Assert.Equal([transfer], converter.ConvertFromSurrogate(sent).Transfers);
        Assert.Empty(converter.ConvertFromSurrogate(sent with { IfRemaining = null, ConditionalSuccessor = null }).Transfers);
    }
}
