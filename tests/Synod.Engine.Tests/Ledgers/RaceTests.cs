using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>A race never charges twice. The hotel has reserved 200 of Ada's money.</summary>
public class RaceTests
{
    private static readonly AccountId Ada = On(0, 0);
    private static readonly AccountId Hotel = On(0, 1);
    private static readonly SubmitTransaction Stay = Pay("stay", new PendingTerms(null), (Ada, Hotel, 200));

    [Fact]
    public async Task A_final_bill_without_the_remaining_amounts_is_refused_after_a_capture()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Stay);
        await bank.SubmitAsync(new CapturePending(TransactionId.Parse("deposit"), Stay.Id, [new Amount(80)]));

        var why = Assert.IsType<CommandResult.Refused>(await bank.SubmitAsync(Bill("bill", 200) with { Replaces = Stay.Id })).Why;

        Assert.Equal(RefusalCode.RemainingChanged, why.Code);
        var rest = Bill("bill", 120) with { Replaces = Stay.Id };
        Assert.Equal("new", Say(await bank.SubmitAsync(rest with { IfRemaining = why.Remaining })));
        Assert.Equal("repeat", Say(await bank.SubmitAsync(rest)));
        Assert.Equal("200", await bank.BalanceAsync(Hotel));
    }

    [Theory]
    [InlineData("void", RefusalCode.AlreadyVoided, "210")]
    [InlineData("post", RefusalCode.AlreadyPosted, "410")]
    [InlineData("capture", RefusalCode.TransactionConflict, "410")]
    [InlineData("reverse", RefusalCode.TransactionConflict, "210")]
    public async Task Only_one_worker_adds_its_bill_to_a_shared_step(string step, RefusalCode code, string balance)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(step == "reverse" ? Stay with { Pending = null } : Stay);
        Command shared = step switch
        {
            "void" => new VoidPending(Stay.Id),
            "post" => new PostPending(Stay.Id, null),
            "capture" => new CapturePending(TransactionId.Parse("all"), Stay.Id, null),
            _ => new ReverseTransaction(TransactionId.Parse("undone"), Stay.Id),
        };

        Assert.Equal(["new", "new"], (await AtomicAsync(bank, shared, Bill("a", 210))).Select(Say));

        AssertRefused(code, item: 0, await AtomicAsync(bank, shared, Bill("b", 210)));
        AssertRefused(code, item: 1, await AtomicAsync(bank, Bill("b", 210), shared));
        AssertRefused(code, item: 0, await bank.Ledger.SubmitBatchAsync([shared, Bill("b", 210)], atomic: true, preview: true, default));
        Assert.Equal(["repeat", "repeat"], (await AtomicAsync(bank, shared, Bill("a", 210))).Select(Say));
        Assert.Equal(balance, await bank.BalanceAsync(Hotel));
    }

    [Fact]
    public async Task A_batch_may_repeat_an_opening_a_payment_or_its_own_void()
    {
        await using var bank = await StartAsync();
        var open = new OpenAccount(On(0, 40), Asset.Parse("USD/2"));
        await AtomicAsync(bank, open, Stay);

        var results = await AtomicAsync(bank, open, Stay, new VoidPending(Stay.Id), new VoidPending(Stay.Id), Bill("a", 210));

        Assert.Equal(["repeat", "repeat", "new", "repeat", "new"], results.Select(Say));
    }

    private static SubmitTransaction Bill(string id, ulong amount) => Pay(id, null, (Ada, Hotel, amount));

    private static async Task<IReadOnlyList<CommandResult>> AtomicAsync(ShardedBank bank, params Command[] items) =>
        await bank.Ledger.SubmitBatchAsync(items, atomic: true, preview: false, default);

    private static void AssertRefused(RefusalCode code, int item, IReadOnlyList<CommandResult> results) => Assert.All(results, result =>
    {
        var why = Assert.IsType<CommandResult.Refused>(result).Why;
        Assert.Equal((code, item), (why.Code, why.Item));
    });
}
