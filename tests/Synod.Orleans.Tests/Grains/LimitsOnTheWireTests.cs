using Synod.Grains.Surrogates;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Debit limits between hosts, of which one may have version 1.8 or 1.9.</summary>
public class LimitsOnTheWireTests
{
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly TransactionId Id = TransactionId.Parse("t");
    private static readonly Transfer Transfer = new(Ada, AccountId.Parse("shop"), new Amount(5));
    private static readonly Asset Euro = Asset.Parse("EUR/2");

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

    [Fact]
    public void A_silo_of_1_9_refuses_a_change_with_a_term_that_it_does_not_know()
    {
        var converter = new CommandConverters();
        var change = new ChangeAccount(Ada, 3) { Status = AccountStatus.Frozen };
        var monthly = new DebitLimit(LimitPeriod.Month, new Amount(5));
        ChangeAccount[] changes =
        [
            change with { DebitLimits = [monthly with { Per = LimitPeriod.Week }] },
            change with { DebitLimits = [monthly with { StartDay = 2 }] },
            change with { DebitLimits = [monthly with { WarnAtPercent = 80 }] },
            change with { ThisPeriod = new(LimitPeriod.Day, new(9)) { Reset = true } },
        ];

        Assert.All(changes, asked =>
        {
            var older = converter.ConvertFromSurrogate(converter.ConvertToSurrogate(asked) with { Extended = null });
            Assert.Equal(CommandSyntax.NothingToChange, CommandSyntax.Problem(older));
        });
        Assert.NotNull(converter.ConvertToSurrogate(change with { DebitLimits = [monthly] }).Limiting);
    }

    [Fact]
    public void A_silo_of_1_9_finds_every_command_with_pastLimits_malformed()
    {
        var commands = new CommandConverters();
        var steps = new CrossShardConverters();
        var submit = new SubmitTransaction(Id, Transfer) { PastLimits = true };
        var reverse = new ReverseTransaction(Id, TransactionId.Parse("r")) { PastLimits = true };
        var leg = new PrepareTransaction(Id, 1, 1, IsPending: false, new([Transfer]), new([Euro])) { PastLimits = true };

        Command[] older =
        [
            OfSubmit(submit), OfSubmit(submit with { Replaces = reverse.Reverses }), OfSubmit(submit with { Expiries = [new(0, new(9))] }),
            commands.ConvertFromSurrogate(commands.ConvertToSurrogate(reverse) with { PastLimits = false }),
            steps.ConvertFromSurrogate(steps.ConvertToSurrogate(leg) with { TransfersPastLimits = null }),
        ];

        Assert.All(older, command => Assert.NotNull(CommandSyntax.Problem(command)));
        Assert.Equal(reverse, commands.ConvertFromSurrogate(commands.ConvertToSurrogate(reverse)));

        Command OfSubmit(SubmitTransaction sent) =>
            commands.ConvertFromSurrogate(commands.ConvertToSurrogate(sent) with { TransfersPastLimits = null });
    }

    [Fact]
    public void A_silo_of_1_9_finds_a_rule_with_limits_malformed()
    {
        var converter = new ChartConverters();
        var sent = converter.ConvertToSurrogate(new ChartRule("a:*") { Asset = Euro, DebitLimits = [new(LimitPeriod.Day, new(5))] });

        Assert.NotNull(converter.ConvertFromSurrogate(sent with { DebitLimits = null, LimitedAccounts = null }).Problem());
    }
}
