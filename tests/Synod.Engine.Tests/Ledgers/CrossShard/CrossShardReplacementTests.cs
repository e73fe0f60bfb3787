using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Replacements and overrides of freezes with accounts on several shards.</summary>
public class CrossShardReplacementTests
{
    private static readonly PendingTerms Pending = new(null);
    private static readonly AccountId Guest = On(0, 0);
    private static readonly AccountId Hotel = On(1, 1);
    private static readonly AccountId Tax = On(2, 1);
    private static readonly SubmitTransaction Stay = Pay("stay", Pending, (Guest, Hotel, 20), (Guest, Tax, 2));
    private static readonly CapturePending Part = new(TransactionId.Parse("part"), Stay.Id, [new Amount(5), Amount.Zero]);

    // The steps: two prepares, the decision, and the releases of two old legs. A bill has two commits more.
    public static TheoryData<int, bool> Crashes
    {
        get
        {
            var crashes = new TheoryData<int, bool>();
            for (var steps = 0; steps <= 7; steps++)
            {
                crashes.Add(steps, true);
                crashes.Add(steps, false);
            }

            return crashes;
        }
    }

    [Theory]
    [MemberData(nameof(Crashes))]
    public async Task After_a_crash_at_any_step_the_reservation_or_its_one_successor_stands(int steps, bool isBill)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        var (left, crashed) = (steps, new TaskCompletionSource());
        Array.ForEach(bank.Shards, shard => shard.Before = _ => left-- > 0 ? Task.CompletedTask : crashed.Task);

        _ = bank.SubmitAsync(Raise("first", 30) with { Pending = isBill ? null : Pending });
        await Simulated.RunUntilIdleAsync();
        left = int.MaxValue;

        var isDecided = steps >= 3;
        Assert.Equal(isDecided ? "33 30 3" : "22 20 2", await AmountsAsync(bank));
        var second = await bank.SubmitAsync(Raise("second", 40), bank.NewLedger());
        Assert.Equal(isDecided ? "first" : null, (second as CommandResult.Refused)?.Why.ReplacedBy?.Value);
        await bank.Time.AdvanceAsync(2 * bank.Options.HoldTimeout);
        Assert.Equal(isDecided ? "33 30 3" : "44 40 4", await AmountsAsync(bank));
        Assert.Equal(isDecided && isBill ? 0 : 2, (await bank.HoldsAsync()).Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_old_legs_are_released_without_a_read(int payeesShard)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);

        await bank.SubmitAsync(Pay("next", Pending, (Guest, On(payeesShard, 1), 5)) with { Replaces = Stay.Id });
        await Simulated.RunUntilIdleAsync();

        Assert.DoesNotContain(await bank.HoldsAsync(), hold => hold.Id == Stay.Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_that_a_replacement_overtakes_shows_the_successor(bool isList)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        var queries = 0;
        bank.Shards[0].BeforeDecisions = () => queries++ == 0 ? bank.SubmitAsync(Raise("next", 30)) : Task.CompletedTask;

        var list = new ListAccounts(new(Hotel.Value, null), null, 1);
        var hotel = isList
            ? (await bank.Ledger.RunAsync(list, default)).Accounts[0].Account
            : (await bank.Ledger.RunAsync(new FindAccount(Hotel), default))!.Account;

        Assert.Equal(new Amount(30), hotel.Totals.CreditsPending);
    }

    [Fact]
    public async Task A_replacement_keeps_its_place_among_the_actions_of_a_batch()
    {
        await using var bank = await StartAsync();
        var raise = Raise("next", 30) with { IfRemaining = [new Amount(15), new Amount(2)] };

        var results = await bank.Ledger.SubmitAsync([Stay, Part, raise, new VoidPending(Stay.Id)], default);

        Assert.Equal(RefusalCode.AlreadyReplaced, Assert.IsType<CommandResult.Refused>(results[3]).Why.Code);
        Assert.Equal("38 35 3", await AmountsAsync(bank));
    }

    [Fact]
    public async Task A_capture_between_the_prepares_and_the_decision_refuses_the_successor_and_frees_its_legs()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        var decide = new TaskCompletionSource();
        bank.Shards[0].Before = _ => decide.Task;
        var raise = bank.SubmitAsync(Raise("next", 30) with { IfRemaining = [new(20), new(2)] });
        await Simulated.RunUntilIdleAsync();
        Assert.Equal(4, (await bank.HoldsAsync()).Count);

        bank.Shards[0].Before = _ => Task.CompletedTask;
        Assert.Null(await CodeAsync(bank, Part));
        decide.SetResult();

        Assert.Equal([new(15), new(2)], Assert.IsType<CommandResult.Refused>(await raise).Why.Remaining!);
        await Simulated.RunUntilIdleAsync();
        Assert.All(await bank.HoldsAsync(), hold => Assert.Equal(Stay.Id, hold.Id));
        Assert.Equal("22 20 2", await AmountsAsync(bank));
        Assert.Null(await CodeAsync(bank, Raise("next", 25) with { IfRemaining = [new(15), new(2)] }));
        Assert.Equal("32 30 2", await AmountsAsync(bank));
    }

    [Fact]
    public async Task A_changed_rest_goes_before_the_funds_of_a_payer_on_another_shard()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        await bank.SubmitAsync(Part);
        var unfunded = Pay("next", Pending, (Guest, Tax, 1), (Hotel, Tax, 99)) with { Replaces = Stay.Id };

        Assert.Equal(RefusalCode.RemainingChanged, await CodeAsync(bank, unfunded with { IfRemaining = [new(20), new(2)] }));
        Assert.Equal(RefusalCode.InsufficientFunds, await CodeAsync(bank, unfunded with { IfRemaining = [new(15), new(2)] }));
    }

    [Fact]
    public async Task Another_home_and_computed_amounts_are_refused()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        var total = Pay("t", Pending, (On(0, 1), Hotel, 0), (Guest, Hotel, 0)) with { Total = new Amount(5), Replaces = Stay.Id };

        Assert.Equal(RefusalCode.FormulasApart, await CodeAsync(bank, total));
        Assert.Equal(RefusalCode.NotReplaceable, await CodeAsync(bank, Pay("t", null, (On(1, 0), Hotel, 1)) with { Replaces = Stay.Id }));
        Assert.Equal("22 20 2", await AmountsAsync(bank));
    }

    [Fact]
    public async Task A_payer_on_another_shard_needs_funds_for_both_legs_and_an_end_goes_before_that()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Pay("in", null, (On(1, 0), Hotel, 30)));
        await bank.SubmitAsync(Of("a", 20));

        Assert.Equal(RefusalCode.InsufficientFunds, await CodeAsync(bank, Of("b", 11) with { Replaces = TransactionId.Parse("a") }));
        Assert.Null(await CodeAsync(bank, Of("c", 10) with { Replaces = TransactionId.Parse("a") }));
        Assert.Equal(RefusalCode.AlreadyReplaced, await CodeAsync(bank, Of("d", 99) with { Replaces = TransactionId.Parse("a") }));

        static SubmitTransaction Of(string id, ulong amount) => Pay(id, Pending, (Guest, Tax, 1), (Hotel, Tax, amount));
    }

    [Fact]
    public async Task A_participant_passes_a_freeze_for_its_leg_only()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay with { Pending = null });
        await bank.SubmitAsync(new ChangeAccount(Hotel, null) { Status = AccountStatus.Frozen });
        var back = new ReverseTransaction(TransactionId.Parse("back"), Stay.Id);

        Assert.Equal(RefusalCode.AccountFrozen, await CodeAsync(bank, back));
        Assert.Null(await CodeAsync(bank, back with { PastFreeze = true }));

        var hotel = (await bank.Ledger.RunAsync(new FindAccount(Hotel), default))!.Account;
        Assert.Equal((AccountStatus.Frozen, 3, "0"), (hotel.Status, hotel.Revision, await bank.BalanceAsync(Hotel)));
    }

    private static SubmitTransaction Raise(string id, ulong amount) =>
        Pay(id, Pending, (Guest, Hotel, amount), (Guest, Tax, amount / 10)) with { Replaces = Stay.Id };

    private static async Task<RefusalCode?> CodeAsync(ShardedBank bank, Command command) =>
        await bank.SubmitAsync(command) is not CommandResult.Done and var other ? ((CommandResult.Refused)other).Why.Code : null;

    // All that is posted or reserved on each account, by one strong read.
    private static async Task<string> AmountsAsync(ShardedBank bank) => string.Join(
        ' ',
        from view in await bank.Ledger.RunAsync(new ReadAccounts([Guest, Hotel, Tax]), default)
        let totals = view!.Account.Totals
        select totals.DebitsPosted.Value + totals.DebitsPending.Value + totals.CreditsPosted.Value + totals.CreditsPending.Value);
}
