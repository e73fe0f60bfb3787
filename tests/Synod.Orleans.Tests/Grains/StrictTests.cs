using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>An application's silos refuse ambiguous requests.</summary>
[Trait("Tier", "Thorough")]
public class StrictTests
{
    [Fact]
    public async Task Every_silo_refuses_a_total_that_reads_its_receiver()
    {
        var builder = SharedFormat.NewCluster();
        builder.ConfigureSilo((_, silo) => silo.AddSynodLedger());
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await cluster.StartAdditionalSiloAsync();
        await Bank.OpenAsync(cluster.Client);
        var sold = new OpenAccount(AccountId.Parse("sold"), Asset.Parse("USD/2")) { NormalSide = NormalSide.Debit };
        await Bank.SubmitAsync(cluster.Client, sold);
        var pick = Bank.Pay("order").Transfers[0] with { Debit = sold.Id, Amount = Amount.Zero };
        var order = new SubmitTransaction(TransactionId.Parse("order"), pick, pick) { Total = new Amount(5) };

        foreach (var silo in cluster.Silos)
        {
            var results = await silo.ServiceProvider.GetRequiredService<ILedgerService>().SubmitAsync(Bank.Name, [order], default);
            Assert.Equal(RefusalCode.AmbiguousRequest, Assert.IsType<CommandResult.Refused>(results[0]).Why.Code);
        }
    }
}
