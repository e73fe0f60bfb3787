using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>An id counts once in a ledger of several shards (docs/internals/cross-shard.md).</summary>
public class IdRegisterTests
{
    private static readonly ulong[] NoHeights = new ulong[Count];

    [Fact]
    public async Task A_term_is_one_entry_a_shard_without_an_author_and_begins_with_the_first_id()
    {
        await using var bank = await StartAsync();
        Assert.Equal([null, null, null], await TermsAsync(bank));
        var before = await bank.Ledger.EndsAsync(default);

        Authorship.Current = new AuthorId(7);
        await bank.SubmitAsync(Local("t", 1));
        await bank.SubmitAsync(Local("u", 1));

        Assert.Equal(["1", "1", "1"], await TermsAsync(bank));
        var after = await bank.Ledger.EndsAsync(default);
        Assert.Equal((before[0] + 1, before[2] + 1), (after[0], after[2]));
    }

    [Fact]
    public async Task A_term_is_above_that_of_every_shard_as_after_a_restore()
    {
        await using var bank = await StartAsync();
        await bank.Shards[2].SubmitAsync([new ChangeSetting("ids", "41", null)], default, default);

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Local("t", 1)));

        Assert.Equal(["42", "42", "42"], await TermsAsync(bank));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_command_that_another_process_has_overtaken_with_its_id_is_a_conflict(bool isAcross)
    {
        await using var bank = await StartAsync();
        var (reached, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        bank.Shards[1].Before = command =>
            command is SubmitTransaction or DecideTransaction && reached.TrySetResult() ? go.Task : Task.CompletedTask;
        var slow = bank.SubmitAsync(Pay("t", null, (On(1, 0), On(isAcross ? 0 : 1, 1), 1)));
        await reached.Task;

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Local("t", 2), bank.NewLedger()));
        go.SetResult();

        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(await slow).Why.Code);
        Assert.Equal(["0", "0", "1"], await bank.BalancesAsync(On(0, 1), On(1, 1), On(2, 1)));
    }

    [Fact]
    public async Task A_batch_whose_term_is_over_goes_through_in_the_next_and_in_its_order()
    {
        // The second line may meet the hold of the first, and then pauses: the clock must run.
        await using var bank = await StartAsync(Simulated.Time);
        await bank.SubmitAsync(Local("first", 0));

        // Only the first line's home has a newer term. So at the first try that line does not pay, and the second lacks the money.
        var read = (await bank.Shards[0].RunAsync(ListSettings.Instance, default)).Single();
        await bank.Shards[0].SubmitAsync([new ChangeSetting("ids", "2", read.Position)], default, default);
        var results = await bank.Ledger.SubmitAsync(
            BulkTransactions.ToBatch([Pay("in", null, (On(0, 0), On(1, 2), 5)), Pay("out", null, (On(1, 2), On(1, 3), 5))]), default);

        Assert.All(results, result => Assert.False(Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.Equal(["3", "3", "3"], await TermsAsync(bank));
    }

    [Fact]
    public async Task No_new_id_gets_past_the_register()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Local("t", 1));

        var result = Assert.Single(await bank.Shards[1].SubmitAsync([Local("u", 1)], default, default));

        Assert.True(CommandSender.IsTermOver(result));
    }

    [Fact]
    public async Task An_id_whose_outcome_is_unknown_is_kept_for_its_home_until_the_next_term()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Local("first", 0));
        bank.Shards[1].Before = _ => throw new OutcomeUnknownException("The answer was lost.");
        Assert.IsType<CommandResult.Failed>(await bank.SubmitAsync(Local("t", 1)));
        bank.Shards[1].Before = _ => Task.CompletedTask;

        var kept = Assert.IsType<CommandResult.Failed>(await bank.SubmitAsync(Local("t", 2)));
        bank.Time.Advance(bank.Options.ClaimTimeout + TimeSpan.FromSeconds(1));

        Assert.Equal(UnavailableReason.Overloaded, Assert.IsType<UnavailableException>(kept.Why).Reason);
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Local("t", 2)));
        Assert.True(CommandSender.IsTermOver(
            Assert.Single(await bank.Shards[1].SubmitAsync([Local("t", 1)], new SubmitOptions(1), default))));
    }

    [Fact]
    public async Task An_id_that_was_refused_is_free_for_another_home_at_once()
    {
        await using var bank = await StartAsync();
        Assert.IsType<CommandResult.Refused>(await bank.SubmitAsync(Pay("t", null, (On(1, 1), On(1, 2), 1))));

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Local("t", 2)));
        Assert.Equal(["1", "1", "1"], await TermsAsync(bank));
    }

    [Fact]
    public async Task A_release_counts_once_and_only_in_its_term()
    {
        await using var bank = await StartAsync();
        var register = new IdRegister(bank.Shards, bank.Options, bank.Time);
        var (first, second) = (await ClaimAsync(register, home: 1), await ClaimAsync(register, home: 1));

        await register.ReleaseAsync(ReleaseOf(first));
        await register.ReleaseAsync(ReleaseOf(first));
        Assert.Equal([0], (await ClaimAsync(register, home: 2)).Denied);

        await register.ReleaseAsync(ReleaseOf(second) with { IsTermOver = true });
        var next = await ClaimAsync(register, home: 1);
        Assert.Equal((first.Term + 1, first.Number), (next.Term, next.Number));
        await register.ReleaseAsync(ReleaseOf(first));
        Assert.Equal([0], (await ClaimAsync(register, home: 2)).Denied);

        await register.ReleaseAsync(ReleaseOf(next) with { Heights = [0, 99, 0] });
        var free = await ClaimAsync(register, home: 2);
        Assert.Empty(free.Denied);
        Assert.Equal([next.Heights[0], 99, next.Heights[2]], free.Heights);
    }

    [Fact]
    public async Task Of_two_registers_that_want_the_same_number_one_takes_the_next()
    {
        await using var bank = await StartAsync();
        var (reached, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        bank.Shards[0].Before = _ => reached.TrySetResult() ? go.Task : Task.CompletedTask;
        var slow = ClaimAsync(new IdRegister(bank.Shards, bank.Options, bank.Time), home: 1);
        await reached.Task;

        var quick = await ClaimAsync(new IdRegister(bank.Shards, bank.Options, bank.Time), home: 2);
        go.SetResult();

        Assert.Equal((1, 2), (quick.Term, (await slow).Term));
    }

    [Fact]
    public async Task No_claim_is_given_while_a_shard_lacks_the_term()
    {
        await using var bank = await StartAsync();
        bank.Shards[2].Before = _ => throw new OutcomeUnknownException("The answer was lost.");

        await Assert.ThrowsAsync<UnavailableException>(() => bank.SubmitAsync(Local("t", 1)));

        bank.Shards[2].Before = _ => Task.CompletedTask;
        Assert.False(Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Local("t", 1))).IsRepeat);
    }

    private static SubmitTransaction Local(string id, int shard) => Pay(id, null, (On(shard, 0), On(shard, 1), 1));

    private static async Task<IdClaim> ClaimAsync(IdRegister register, byte home) =>
        await register.ClaimAsync(new IdsAndHomes(new ulong[] { 7 }, new[] { home }), default);

    private static IdRelease ReleaseOf(IdClaim claim) => new(claim.Term, claim.Number, NoHeights, [], IsTermOver: false);

    private static async Task<IEnumerable<string?>> TermsAsync(ShardedBank bank) =>
        await Task.WhenAll(
            bank.Shards.Select(async shard => (await shard.RunAsync(ListSettings.Instance, default)).SingleOrDefault()?.Value));
}
