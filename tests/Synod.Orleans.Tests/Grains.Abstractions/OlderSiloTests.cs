using Synod.Grains.Surrogates;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>
/// An older silo skips the fields that it does not know in a call of <see cref="ILedgerGrain"/>. What is left of a command that uses one
/// must be malformed (src/CHANGING.md, "Extend a call of ILedgerGrain").
/// </summary>
public class OlderSiloTests
{
    private static readonly TransactionId Id = TransactionId.Parse("t");
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly ValueList<Amount> Remaining = new([new Amount(5)]);

    private readonly CommandConverters _commands = new();
    private readonly LimitConverters _limits = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_grant_is_refused_only_if_it_settles_debt(bool pastLimits)
    {
        var grant = new SubmitTransaction(Id, new Transfer(AccountId.Parse("shop"), Ada, new Amount(5)))
        {
            Expiries = [new(0, Timestamp.Max)],
            PastLimits = pastLimits,
        };

        AssertRefusesOnlyNewer(grant, grant with { SettlesDebt = true }, sent =>
            _commands.FromSurrogate(_commands.ToSurrogate(sent) with { TransfersSettlingDebt = null }));
    }

    [Fact]
    public void An_opening_is_refused_only_with_debit_limits()
    {
        var opening = new OpenAccount(Ada, Asset.Parse("EUR/2"));

        AssertRefusesOnlyNewer(opening, opening with { DebitLimits = [new(LimitPeriod.Day, new Amount(5))] }, sent =>
            _commands.FromSurrogate(_commands.ToSurrogate(sent) with { DebitLimits = null, LimitedId = null }));
    }

    [Fact]
    public void A_post_is_refused_only_with_a_condition() =>
        AssertRefusesOnlyNewer(new PostPending(Id, null), new PostPending(Id, null) { IfRemaining = Remaining }, sent =>
            _commands.FromSurrogate(_commands.ToSurrogate(sent) with { IfRemaining = null, ConditionalId = null }));

    [Fact]
    public void A_void_is_refused_only_with_a_condition() =>
        AssertRefusesOnlyNewer(new VoidPending(Id), new VoidPending(Id) { IfRemaining = Remaining }, sent =>
            _commands.FromSurrogate(_commands.ToSurrogate(sent) with { IfRemaining = null, ConditionalId = null }));

    [Theory]
    [InlineData(LimitPeriod.Day)]
    [InlineData(LimitPeriod.Month)]
    public void A_limit_of_an_account_or_of_a_chart_is_refused_only_with_several_thresholds(LimitPeriod per)
    {
        var limit = new DebitLimit(per, new Amount(5));
        var (one, several) = (limit.WithThresholds([80]), limit.WithThresholds([50, 80]));

        AssertRefusesOnlyNewer(new ChangeAccount(Ada, 0) { DebitLimits = [one] }, new(Ada, 0) { DebitLimits = [several] }, sent =>
            sent with { DebitLimits = [ReadByOlder(sent.DebitLimits![0])] });
        Assert.Null(RuleWith(ReadByOlder(one)).Problem());
        Assert.NotNull(RuleWith(ReadByOlder(several)).Problem());
    }

    private static void AssertRefusesOnlyNewer<T>(T known, T newer, Func<T, T> readByOlder)
        where T : Command
    {
        Assert.Null(CommandSyntax.Problem(newer));
        Assert.Null(CommandSyntax.Problem(readByOlder(known)));
        Assert.NotNull(CommandSyntax.Problem(readByOlder(newer)));
    }

    private static ChartRule RuleWith(DebitLimit limit) => new("a:*") { Asset = Asset.Parse("EUR/2"), DebitLimits = [limit] };

    private DebitLimit ReadByOlder(DebitLimit sent) =>
        _limits.FromSurrogate(_limits.ToSurrogate(sent) with { WarnAtPercents = null, PerWithPercents = null });
}
