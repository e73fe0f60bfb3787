using Synod.Ledger;
using static Synod.Engine.Tests.Orders;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>An allowance of 50 first settles its holder's debt.</summary>
public class DebtTests
{
    private static readonly SubmitTransaction Allowance =
        Pay("plan", null, (World, Wallet, 50)) with { Expiries = [new(0, Timestamp.Max)], SettlesDebt = true };

    [Theory]
    [InlineData(90, "60/0", "50")]
    [InlineData(103, "47/0", "47")]
    [InlineData(150, "0/0", "")]
    [InlineData(170, "-20/0", "")]
    public async Task Only_the_rest_is_a_grant_and_a_retry_is_recognized(ulong spent, string wallet, string granted)
    {
        await using var bank = await StartInDebtAsync(spent);

        await bank.DoAsync(Allowance);

        Assert.Equal((wallet, granted), (await bank.StateAsync(Wallet), await bank.GrantsAsync(Wallet)));
        Assert.Equal("repeat", Say(await bank.SubmitAsync(Allowance)));
        Assert.Equal("TransactionConflict", Say(await bank.SubmitAsync(Allowance with { Transfers = [new(World, Wallet, new(51))] })));
    }

    [Fact]
    public async Task An_earlier_grant_does_not_hide_the_debt()
    {
        await using var bank = await StartInDebtAsync(103);
        await bank.GrantAsync("earlier", Wallet, 20, TimeSpan.FromDays(1));

        await bank.DoAsync(Allowance);

        Assert.Equal("20 47", await bank.GrantsAsync(Wallet));
    }

    [Fact]
    public async Task Two_grants_settle_it_once_beside_a_transfer_to_another_shard()
    {
        await using var bank = await StartInDebtAsync(103);
        var both = Pay("plan", null, (World, Wallet, 2), (World, On(1, 1), 7), (World, Wallet, 50)) with
        {
            Expiries = [new(0, Timestamp.Max), new(2, Timestamp.Max)],
            SettlesDebt = true,
        };

        await bank.DoAsync(both);

        Assert.Equal(("49", "7"), (await bank.GrantsAsync(Wallet), await bank.BalanceAsync(On(1, 1))));
        Assert.Equal("repeat", Say(await bank.SubmitAsync(both)));
    }

    [Fact]
    public void It_needs_a_grant_that_is_given_at_once()
    {
        Assert.NotNull(CommandSyntax.Problem(Allowance with { Expiries = null }));
        Assert.NotNull(CommandSyntax.Problem(Allowance with { Pending = new PendingTerms { PostAt = new Timestamp(1) } }));
    }

    private static async Task<ShardedBank> StartInDebtAsync(ulong spent)
    {
        var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", null, (Wallet, World, spent)) with { PastOverdraft = true });
        return bank;
    }
}
