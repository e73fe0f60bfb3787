using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Grains.Surrogates;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Grants between hosts, of which one may have version 1.4.</summary>
public class GrantsOnTheWireTests
{
    [Fact]
    public void A_silo_that_skips_the_expiries_refuses_the_transaction()
    {
        var converter = new SubmitTransactionConverter();
        var transfer = new Transfer(AccountId.Parse("giver"), AccountId.Parse("holder"), new Amount(1));
        var grant = new SubmitTransaction(TransactionId.Parse("t"), transfer) { Expiries = [new(0, new(9))] };

        var sent = converter.ConvertToSurrogate(grant);

        Assert.Null(CommandSyntax.Problem(converter.ConvertFromSurrogate(sent)));
        Assert.NotNull(CommandSyntax.Problem(converter.ConvertFromSurrogate(sent with { Granting = null })));
    }

    [Fact]
    public void The_refusal_of_a_first_grant_reaches_a_client_app_with_its_processes()
    {
        var serializer = new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();
        var sent = new UpgradeIncompleteException(6, ["silo 1"]);

        var bytes = serializer.SerializeToArray<Exception>(sent);
        var arrived = Assert.IsType<UpgradeIncompleteException>(serializer.Deserialize<Exception>(bytes));

        Assert.Equal(sent.Message, arrived.Message);
        Assert.Equal(sent.Processes, arrived.Processes);
    }
}
