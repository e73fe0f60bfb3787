using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Many reservations that are due at one moment, while clients keep writing.</summary>
public class ExpiryTests
{
    private static readonly PendingTerms Minute = new(60);

    [Fact]
    public async Task However_many_are_due_a_block_has_room_for_as_many_commands()
    {
        const int Count = 3_000;
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, Count).Select(i => Pay($"r{i}", "world", "a", 1, Minute))], default);
        machine.Time.Advance(TimeSpan.FromMinutes(2));

        for (var i = 0; await PendingAsync(server) > 0; i++)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{i}", "world", "b", 1)));
        }

        var expired = new List<int>();
        for (var height = 1UL; await server.RunAsync(Bank, new FindBlock(0, height), default) is { } block; height++)
        {
            expired.Add(BlockCodec.Decode(block).Entries.Count(e => e is PendingExpired));
        }

        Assert.Equal(Count, expired.Sum());
        Assert.Equal(machine.Options.ExpiriesPerBlock, expired.Max());
    }

    [Fact]
    public async Task A_transfer_has_what_is_due_before_its_turn_comes()
    {
        await using var machine = new Machine { Options = new ShardOptions { ExpiriesPerBlock = 1 } };
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("fund", "world", "a", 5));
        await server.SubmitAsync(
            Bank, [.. Enumerable.Range(0, 500).Select(i => Pay($"r{i}", "world", "b", 1, Minute)), Pay("p", "a", "b", 5, Minute)], default);
        var disk = MakeAllDueAndHoldDisk(machine);

        var transfer = server.SubmitOneAsync(Pay("t", "a", "c", 5));
        disk.SetResult();

        // As of the transfer's block, since the others go on expiring.
        var then = new AsOf(Assert.IsType<CommandResult.Done>(await transfer).Place.Height, null);
        Assert.InRange(await PendingAsync(server, "b", then), 1UL, 499UL);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_payee_on_any_shard_spends_a_scheduled_payment_from_behind_a_backlog(int shard)
    {
        await using var bank = await ShardedBank.StartAsync(options: new ShardOptions { ExpiriesPerBlock = 1 });
        var (employer, other) = (ShardedBank.On(0, 0), ShardedBank.On(0, 3));
        var (payee, landlord) = (ShardedBank.On(shard, 1), ShardedBank.On(shard, 2));
        var payday = new PendingTerms { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(1)) };
        await bank.Ledger.SubmitAsync(
            [.. Enumerable.Range(0, 2_000).Select(i => ShardedBank.Pay($"s{i}", payday, (employer, other, 1)))], default);
        await bank.SubmitAsync(ShardedBank.Pay("salary", payday, (employer, payee, 5)));
        bank.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(ShardedBank.Pay("rent", null, (payee, landlord, 5))));
    }

    [Fact]
    public async Task A_command_that_waits_for_many_expiries_does_not_delay_others()
    {
        await using var machine = new Machine { Options = new ShardOptions { ExpiriesPerBlock = 2 } };
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("fund", "world", "a", 400));
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 400).Select(i => Pay($"r{i}", "a", "b", 1, Minute))], default);
        var disk = MakeAllDueAndHoldDisk(machine);

        var all = server.SubmitOneAsync(Pay("all", "a", "c", 400));
        var behind = server.SubmitOneAsync(Pay("other", "world", "d", 1));
        disk.SetResult();
        var other = Assert.IsType<CommandResult.Done>(await behind);

        Assert.True(other.Place.Height < Assert.IsType<CommandResult.Done>(await all).Place.Height);
        Assert.Equal("400", await server.BalanceAsync("c"));
    }

    [Fact]
    public async Task A_due_hold_on_another_shard_is_released_before_its_turn_to_expire()
    {
        await using var bank = await ShardedBank.StartAsync(options: new ShardOptions { ExpiriesPerBlock = 1 });
        var (home, other) = (ShardedBank.On(0, 0), ShardedBank.On(1, 1));
        await bank.SubmitAsync(ShardedBank.Pay("fund", null, (ShardedBank.On(1, 0), other, 5)));
        await bank.Ledger.SubmitAsync(
            [.. Enumerable.Range(0, 500).Select(i => ShardedBank.Pay($"r{i}", Minute, (home, ShardedBank.On(0, 1), 1)))], default);
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(
            ShardedBank.Pay("p", Minute, (home, ShardedBank.On(0, 2), 1), (other, ShardedBank.On(1, 2), 5))));
        bank.Time.Advance(TimeSpan.FromMinutes(2));

        var hold = Assert.Single(await bank.HoldsAsync());
        var decision = Assert.Single(await bank.Shards[0].RunAsync(new FindDecisions(1, [hold]), default));

        Assert.Equal(HoldOutcome.Released, decision.Outcome);
    }

    // Without the hold, the loop could end all reservations before the test has submitted its commands.
    private static TaskCompletionSource MakeAllDueAndHoldDisk(Machine machine)
    {
        var disk = new TaskCompletionSource();
        machine.Stores[0].BeforeWrite = (_, _, _) => disk.Task;
        machine.Time.Advance(TimeSpan.FromMinutes(2));
        return disk;
    }

    private static async Task<ulong> PendingAsync(LocalLedgers server, string account = "a", AsOf? asOf = null)
    {
        var view = await server.RunAsync(Bank, new FindAccount(AccountId.Parse(account), asOf), default);
        return (ulong)view!.Account.Totals.CreditsPending.Value;
    }
}
