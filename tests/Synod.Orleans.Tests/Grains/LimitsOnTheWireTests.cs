using Synod.Grains.Surrogates;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Debit limits between hosts, of which one may have version 1.8.</summary>
public class LimitsOnTheWireTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_silo_that_skips_the_limits_refuses_the_whole_change(int count)
    {
        var converter = new CommandConverters();
        var change = new ChangeAccount(AccountId.Parse("ada"), 3)
        {
            Overdraft = Overdraft.Unlimited,
            Status = AccountStatus.Open,
            Metadata = Metadata.None,
            DebitLimits = [.. Enumerable.Repeat(new DebitLimit(LimitPeriod.Month, new Amount(5)), count)],
        };

        var sent = converter.ConvertToSurrogate(change);

        var arrived = converter.ConvertFromSurrogate(sent);
        Assert.Equal(change.DebitLimits, arrived.DebitLimits);
        Assert.Equal(change, arrived with { DebitLimits = change.DebitLimits });
        Assert.Equal(CommandSyntax.NothingToChange, CommandSyntax.Problem(converter.ConvertFromSurrogate(sent with { Limiting = null })));
    }
}
