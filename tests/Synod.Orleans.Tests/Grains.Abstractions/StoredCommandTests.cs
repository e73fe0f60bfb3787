using Synod.Grains.Surrogates;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Commands in grain state of Orleans' binary form. Version 1.10 emptied their usual fields, and used others.</summary>
public class StoredCommandTests
{
    private static readonly TransactionId Id = TransactionId.Parse("t");
    private static readonly TransactionId Other = TransactionId.Parse("r");
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly Transfer[] Transfers = [new(Ada, AccountId.Parse("shop"), new Amount(5))];
    private static readonly TransferExpiry[] Expiries = [new(0, new(9))];
    private static readonly DebitLimit[] Limits = [new(LimitPeriod.Week, new Amount(5))];

    private readonly CommandConverters _commands = new();

    [Fact]
    public void A_transaction_keeps_its_transfers_in_each_field_that_ever_had_them()
    {
        var empty = new SubmitTransactionSurrogate { Id = Id, Transfers = [] };
        SubmitTransactionSurrogate[] stored =
        [
            empty with { Granting = new(Transfers, Expiries) },
            empty with { Replaces = Other, Successor = Transfers, Granting = new([], Expiries) },
            empty with { Replaces = Other, IfRemaining = [new(1)], ConditionalSuccessor = Transfers },
            empty with { TransfersPastLimits = Transfers, Granting = new([], Expiries) },
        ];

        Assert.All(stored, one => Assert.Equal(Transfers, _commands.FromSurrogate(one).Transfers));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transaction_keeps_its_options(bool pastLimits)
    {
        var submit = new SubmitTransaction(Id, Transfers[0])
        {
            Expiries = Expiries,
            Replaces = Other,
            IfRemaining = [new(1)],
            PastLimits = pastLimits,
        };

        var read = _commands.FromSurrogate(_commands.ToSurrogate(submit));

        Assert.Equal(Transfers, read.Transfers);
        Assert.Equal(Expiries, read.Expiries);
        Assert.Equal((Other, new Amount(1), pastLimits), (read.Replaces, Assert.Single(read.IfRemaining!), read.PastLimits));
    }

    [Fact]
    public void A_reversal_past_limits_keeps_its_amounts()
    {
        var written = _commands.ToSurrogate(new ReverseTransaction(Id, Other) { Amounts = [new(3)], PastLimits = true });

        Assert.Equal([new Amount(3)], _commands.FromSurrogate(written).Amounts);
        Assert.Equal([new Amount(3)], _commands.FromSurrogate(written with { Amounts = [] }).Amounts);
        Assert.Null(_commands.FromSurrogate(written with { Amounts = [], AmountsPastLimits = null }).Amounts);
    }

    [Fact]
    public void A_change_of_limits_keeps_its_other_changes()
    {
        var all = new LimitingChange(Overdraft.Unlimited, AccountStatus.Frozen, Metadata: null, Limits, ThisPeriod: null);
        var change = new ChangeAccount(Ada, 3) { Overdraft = all.Overdraft, Status = all.Status, DebitLimits = Limits };
        var empty = new ChangeAccountSurrogate { Id = Ada, Revision = 3 };
        ChangeAccountSurrogate[] stored =
            [empty with { Limiting = all }, empty with { Extended = all }, _commands.ToSurrogate(change)];

        Assert.All(stored.Select(one => _commands.FromSurrogate(one)), read =>
        {
            Assert.Equal(Limits, read.DebitLimits);
            Assert.Equal(change, read with { DebitLimits = Limits });
        });
    }

    [Fact]
    public void A_rule_with_limits_keeps_its_pattern()
    {
        var stored = new ChartRuleSurrogate { Accounts = "", DebitLimits = Limits, LimitedAccounts = "a:*" };

        Assert.Equal("a:*", new ChartConverters().FromSurrogate(stored).Accounts);
    }
}
