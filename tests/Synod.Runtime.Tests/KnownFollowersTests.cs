using static Synod.Runtime.Tests.Machine;

namespace Synod.Runtime.Tests;

/// <summary>A ledger notes its followers in its chain, at a bounded cost.</summary>
public class KnownFollowersTests
{
    [Fact]
    public async Task A_follower_costs_one_entry_a_day_and_is_recent_for_a_month()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var before = Entries();

        await NoteAsync(server, "http://a");
        await NoteAsync(server, "http://a");
        Assert.Equal(before + 1, Entries());
        Assert.Equal(["http://a"], await ListAsync(server, onlyRecent: true));

        machine.Time.Advance(TimeSpan.FromDays(32));
        Assert.Empty(await ListAsync(server, onlyRecent: true));
        Assert.Equal(["http://a"], await ListAsync(server, onlyRecent: false));
        await NoteAsync(server, "http://a");
        Assert.Equal(["http://a"], await ListAsync(server, onlyRecent: true));

        ulong Entries() => server.Shards.Last().Read(state => state.TreeSize);
    }

    [Fact]
    public async Task In_a_full_list_only_a_follower_that_is_gone_makes_room()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        for (var i = 0; i < NoteFollower.Most; i++)
        {
            Assert.True(await NoteAsync(server, $"http://f{i}"));
        }

        Assert.False(await NoteAsync(server, "http://late"));
        machine.Time.Advance(TimeSpan.FromDays(32));
        Assert.True(await NoteAsync(server, "http://late"));

        Assert.Equal(NoteFollower.Most, (await ListAsync(server, onlyRecent: false)).Length);
    }

    private static async Task<bool> NoteAsync(EmbeddedLedgers server, string address) =>
        await server.AskAsync(Bank, new NoteFollower(address), default);

    private static async Task<string[]> ListAsync(EmbeddedLedgers server, bool onlyRecent) =>
        [.. (await server.AskAsync(Bank, new ListFollowers(onlyRecent), default)).Select(follower => follower.Address)];
}
