using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Accounts as of a block or a time: an answer never changes afterwards.</summary>
public class ReadsAsOfTests
{
    [Theory]
    [InlineData(ReadConsistency.Strong)]
    [InlineData(ReadConsistency.Local)]
    public async Task A_read_as_of_the_future_is_refused_and_names_the_newest_block(ReadConsistency consistency)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var newest = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 10))).Place;
        machine.Time.Advance(TimeSpan.FromHours(1));

        var late = Timestamp.From(machine.Time.GetUtcNow().AddSeconds(10.001));
        AsOf[] all = [new(newest.Height + 1, null), new(ulong.MaxValue, null), new(null, late), new(null, Timestamp.Max)];
        foreach (var asOf in all)
        {
            var refused = await Assert.ThrowsAsync<NotYetException>(async () => await ReadAsync(server, asOf, consistency));
            Assert.Contains($"is {newest.Height}, of {newest.Timestamp}", refused.Message, StringComparison.Ordinal);
        }
    }

    // The next leader is another process on the same data, or the same one after a restart. Its clock is behind.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_answer_stays_though_the_next_leaders_clock_is_behind(bool isRestart)
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        var paid = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t1", "world", "a", 10))).Place;
        machine.Time.Advance(TimeSpan.FromHours(1));
        var asOf = new AsOf(null, Timestamp.From(machine.Time.GetUtcNow().AddSeconds(-1)));
        var before = await ReadAsync(server, asOf);
        if (isRestart)
        {
            await server.DisposeAsync();
        }

        machine.Time.AdjustTime(machine.Time.GetUtcNow().AddMinutes(-30));
        server = await machine.StartAsync();
        var next = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t2", "world", "a", 5))).Place;

        Assert.Equal((paid.Height, (UInt128)10), (before!.Seen.Height, before.Account.Totals.CreditsPosted.Value));
        Assert.True(next.Timestamp > asOf.Time);
        Assert.Equal(before, await ReadAsync(server, asOf));
    }

    [Fact]
    public async Task A_time_that_is_about_to_come_is_waited_for()
    {
        var never = TimeSpan.FromDays(1);
        await using var machine = new Machine { Options = new ShardOptions { SubmitTimeout = never, AcceptorTimeout = never } };
        var server = await machine.StartWithBankAsync();
        machine.Time.Advance(TimeSpan.FromHours(1));
        var time = Timestamp.From(machine.Time.GetUtcNow().AddSeconds(10));
        var reading = ReadAsync(server, new AsOf(null, time));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 10)));
        Assert.False(reading.IsCompleted);

        await machine.Time.AdvanceUntilAsync(TimeSpan.FromSeconds(10), () => reading.IsCompleted);

        Assert.Equal((UInt128)10, (await reading)!.Account.Totals.CreditsPosted.Value);
    }

    [Fact]
    public async Task Only_the_first_read_as_of_a_time_makes_a_block()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        machine.Time.Advance(TimeSpan.FromHours(1));
        var now = Timestamp.From(machine.Time.GetUtcNow());
        await ReadAsync(server, new AsOf(null, now));
        var writes = machine.Stores[0].Writes;

        for (var i = 0; i < 10; i++)
        {
            await ReadAsync(server, new AsOf(null, new Timestamp(now.Microseconds - i)));
        }

        Assert.Equal(writes, machine.Stores[0].Writes);
        var entries = BlockCodec.Decode((await server.RunAsync(Bank, new FindBlock(0, 3), default))!.Value).Entries;
        Assert.Equal(new TimePassed(now), Assert.Single(entries));
    }

    private static Task<AccountView?> ReadAsync(
        LocalLedgers server, AsOf asOf, ReadConsistency consistency = ReadConsistency.Strong) =>
        server.RunAsync(Bank, new FindAccount(AccountId.Parse("a"), asOf, consistency), default).AsTask();
}
