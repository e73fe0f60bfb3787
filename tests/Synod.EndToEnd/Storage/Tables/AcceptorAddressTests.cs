using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>Accounts under other addresses than those in the plan. <c>PostgresAddressTests</c> has real copies.</summary>
public sealed class AcceptorAddressTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Among_several_a_new_address_is_read_at_once_and_votes_after_a_rename(bool hasHome)
    {
        using var accounts = await GrowAsync(hasHome);
        accounts['d'].LeadTo(accounts['b']);
        var store = await accounts.OpenAsync("adc");
        Assert.Contains("synod acceptors rename 2", Assert.Single(store.Warnings), StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreException>(() => store.VerifyAsync(2, default));
        Assert.Equal("d", await (await accounts.ReadAsync("adc")).VerifyAsync(2, default));

        await RenameAsync(accounts, "adc", [2], "d");
        await RenameAsync(accounts, "adc", [2], "d");

        await store.Sets.RefreshAsync(default);
        Assert.Equal("d", await store.VerifyAsync(2, default));
        Assert.Empty(store.Warnings);
    }

    [Fact]
    public async Task Votes_that_were_opened_before_a_rename_go_to_the_new_address()
    {
        using var accounts = new SixAccounts();
        var sets = (await accounts.OpenAsync()).Sets;
        var votes = sets.VotesOf(2)!;
        Move(accounts, 'b', 'd');

        await RenameAsync(accounts, "ac", [2], "d");
        await sets.RefreshAsync(default);

        Assert.Null(await votes.ReadAsync(Sample.Shard, new Slot(1), default));
        Assert.Equal(["", "d", ""], sets.Plan.Acceptors.Select(place => place.At));
    }

    [Fact]
    public async Task A_majority_that_moves_during_a_change_can_be_renamed()
    {
        using var accounts = await GrowAsync(hasHome: false);
        await (await accounts.OpenAsync()).Sets.RequestChangeAsync([1], ["f"], default);
        Move(accounts, 'b', 'd');
        Move(accounts, 'c', 'e');
        await Assert.ThrowsAsync<TableStoreException>(() => accounts.OpenAsync("ade"));

        await RenameAsync(accounts, "ade", [2, 3], "de");

        var store = await accounts.OpenAsync("ade");
        Assert.Empty(store.Warnings);
        Assert.Equal(["d", "e", "f"], store.Sets.Plan.Next.Select(place => place.At));
    }

    [Theory]
    [InlineData(false, 9, "d", "has no acceptor 9")]
    [InlineData(false, 3, "d", "does not hold it")]
    [InlineData(false, 2, "d", "only a copy")]
    [InlineData(true, 2, "d", "only a copy")]
    [InlineData(true, 1, "a", "give the new one as --store")]
    public async Task A_rename_needs_the_acceptors_own_account(bool hasHome, int number, string at, string words)
    {
        using var accounts = await GrowAsync(hasHome);
        Move(accounts, 'b', 'd');
        accounts['d'].Name = "copy of b";

        var refusal = await Assert.ThrowsAsync<AcceptorChangeException>(() => RenameAsync(accounts, "ac", [number], at));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_row_that_a_refused_change_has_left_is_no_acceptor()
    {
        using var accounts = new SixAccounts();
        var sets = (await accounts.OpenAsync("a")).Sets;
        accounts['e'].Refuses = true;
        await Assert.ThrowsAsync<AcceptorChangeException>(() => sets.RequestChangeAsync([], ["d", "e"], default));
        await SixAccounts.ChangeAsync(sets, [1], "b");

        Assert.Equal("b", await (await accounts.OpenAsync("ad")).VerifyAsync(2, default));
        await Assert.ThrowsAsync<AcceptorChangeException>(() => RenameAsync(accounts, "b", [2], "d"));
    }

    private static async Task<SixAccounts> GrowAsync(bool hasHome)
    {
        var accounts = new SixAccounts();
        var store = await (hasHome ? accounts.OpenWithHomeAsync("a") : accounts.OpenAsync("a"));
        await SixAccounts.ChangeAsync(store.Sets, [], "bc");
        return accounts;
    }

    private static void Move(SixAccounts accounts, char from, char to)
    {
        accounts[to].LeadTo(accounts[from]);
        accounts[from].Refuses = true;
    }

    private static Task<StoreAcceptors> RenameAsync(SixAccounts accounts, string given, int[] numbers, string at) =>
        SharedTables.RenameAsync(
            accounts.Backend, SixAccounts.Of(given), null, numbers.Zip(at, (number, to) => new AcceptorPlace(number, $"{to}")), default);
}
