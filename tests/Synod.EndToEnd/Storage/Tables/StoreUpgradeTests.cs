using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>The removal of a store's home.</summary>
public sealed class StoreUpgradeTests : IDisposable
{
    private readonly SixAccounts _accounts = new();

    public void Dispose() => _accounts.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_may_be_interrupted_after_each_write(bool hasKeyLog)
    {
        var writes = 0;
        while (await IsInterruptedAsync(writes, hasKeyLog))
        {
            writes++;
        }

        Assert.InRange(writes, 25, 60);
    }

    [Fact]
    public async Task A_store_without_keys_stays_open_and_one_account_may_grow_afterwards()
    {
        await _accounts.OpenWithHomeAsync("a");
        Assert.True(await _accounts.Upgrade("a").RunAsync(default));
        Assert.False(await _accounts.Upgrade("a").RunAsync(default));

        await SixAccounts.ChangeAsync((await _accounts.OpenAsync("a")).Sets, [], "bc");
        _accounts['a'].Refuses = true;

        Assert.Null((await _accounts.KeysOfAsync(await _accounts.OpenAsync())).Keys);
        Assert.False(await _accounts.Upgrade().CheckAsync(default));
    }

    [Fact]
    public async Task A_home_without_an_acceptor_is_not_needed_afterwards()
    {
        var store = await _accounts.OpenWithHomeAsync();
        var key = await SixAccounts.CreateKeyAsync(await _accounts.KeysOfAsync(store), "shop");
        await SixAccounts.ChangeAsync(store.Sets, [1], "d");

        await _accounts.Upgrade().RunAsync(default);

        Assert.True((await _accounts.KeysOfAsync(await _accounts.OpenAsync("cd"))).Admits(key));
    }

    [Theory]
    [InlineData('c', 1, false)]
    [InlineData('a', 3, true)]
    [InlineData('a', 6, false)]
    public async Task It_is_finished_without_an_account_that_is_lost_half_way(char lost, int writes, bool movesHome)
    {
        await ((TableAcceptors)(await _accounts.OpenWithHomeAsync()).Sets).ReadIndexSecretAsync(default);
        await InterruptAsync("abc", writes);
        _accounts[lost].Refuses = true;
        await Assert.ThrowsAsync<StoreException>(() => _accounts.Upgrade().RunAsync(default));
        Assert.Equal(movesHome, await SharedTables.MoveHomeAsync(_accounts.Backend, SixAccounts.Of("abc"), "d", lost: 1, default));

        await new StoreUpgrade(_accounts.Backend, SixAccounts.Of("abcd"), null, _accounts.Clock) { SkipsLost = true }.RunAsync(default);

        await SixAccounts.ChangeAsync((await _accounts.OpenAsync()).Sets, [lost - 'a' + 1], "d");
        Assert.Empty((await _accounts.OpenAsync("abcd")).Warnings);
    }

    [Fact]
    public async Task Without_its_home_it_is_not_finished_in_a_minority()
    {
        await ((TableAcceptors)(await _accounts.OpenWithHomeAsync()).Sets).ReadIndexSecretAsync(default);
        await InterruptAsync("abc", writes: 6);
        var upgrade = new StoreUpgrade(_accounts.Backend, SixAccounts.Of("abc"), null, _accounts.Clock) { SkipsLost = true };
        _accounts['a'].Refuses = true;
        _accounts['c'].Refuses = true;

        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => upgrade.RunAsync(default));

        Assert.Contains("reaches 1 of the store's 3", refusal.Message, StringComparison.Ordinal);
        _accounts['c'].Refuses = false;
        var ofOther = new StoreUpgrade(_accounts.Backend, SixAccounts.Of("abc"), "other", _accounts.Clock) { SkipsLost = true };
        await Assert.ThrowsAsync<TableStoreException>(() => ofOther.RunAsync(default));
        Assert.True(await upgrade.CheckAsync(default));
        Assert.True(await upgrade.RunAsync(default));
        Assert.Null((await _accounts.OpenAsync()).Home);
    }

    [Fact]
    public async Task A_start_finishes_the_rows_of_accounts_that_only_the_plan_names()
    {
        await SixAccounts.ChangeAsync((await _accounts.OpenWithHomeAsync("a")).Sets, [], "bc");
        await InterruptAsync("a", writes: 9);
        Assert.True(await _accounts.Upgrade("a").CheckAsync(default));

        await _accounts.OpenAsync("a");

        Assert.Null((await _accounts.OpenAsync("bc")).Home);
    }

    [Fact]
    public async Task A_home_from_before_the_upgrade_gets_no_majority()
    {
        await SixAccounts.ChangeAsync((await _accounts.OpenWithHomeAsync("a")).Sets, [], "bc");
        var table = _accounts['a'].Table(StoreRow.TableName);
        var before = await table.GetAsync("store", "acceptor-1", default);
        await _accounts.Upgrade().RunAsync(default);

        await table.PutAsync(before!, default);

        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => _accounts.OpenAsync("a"));
        Assert.Contains("the home is from before it", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_refuses_before_its_first_write()
    {
        var store = await _accounts.OpenWithHomeAsync();
        await RefusedAsync("needs every account", "ab");
        var mistyped = new StoreUpgrade(_accounts.Backend, SixAccounts.Of("abc"), null, _accounts.Clock) { ClusterId = "sinod" };
        await Assert.ThrowsAsync<TableStoreException>(() => mistyped.RunAsync(default));
        await store.Processes.EnterAsync(default);
        await ListSiloAsync(_accounts);
        await RefusedAsync("in use by silo old of 'synod', server 1");
        Assert.True(await _accounts.Upgrade().CheckAsync(default));
        await store.Processes.DisposeAsync();
        await store.Access.LockAsync(default);
        await RefusedAsync("has had API keys");
        await store.Sets.RequestChangeAsync([3], ["d"], default);
        await RefusedAsync("acceptors are changing");
        _accounts['c'].Refuses = true;
        await Assert.ThrowsAsync<StoreException>(() => _accounts.Upgrade().RunAsync(default));

        var rows = await StoreRow.ReadAllAsync(_accounts['a'].Table(StoreRow.TableName), default);
        Assert.Equal(StoreMode.Home, Assert.Single(rows).Mode);
    }

    private static async Task<IStoreTable> ListSiloAsync(SixAccounts accounts)
    {
        var members = accounts['a'].Table(MemberRow.TableName);
        await members.PutAsync(new TableRow("synod", "old") { ["Status"] = "Active" }, default);
        await members.PutAsync(new TableRow("synod", "VersionRow") { ["MembershipVersion"] = "5" }, default);
        return members;
    }

    private static async Task<bool> IsInterruptedAsync(int writes, bool hasKeyLog)
    {
        using var accounts = new SixAccounts();
        var old = await accounts.OpenWithHomeAsync();
        var forgotten = await accounts.KeysOfAsync(old);
        var valid = await SixAccounts.CreateKeyAsync(forgotten, "valid");
        var revoked = await SixAccounts.CreateKeyAsync(forgotten, "revoked");
        await (hasKeyLog ? forgotten.MoveAsync(default) : Task.CompletedTask);
        await forgotten.RevokeAsync("revoked", default);
        await old.Checkpoints.KeepAsync(Sample.Shard, 3, "note", default);
        await old.BackupNote.WriteAsync(new Timestamp(7), default);
        await old.Processes.EnterAsync(default);
        await old.Processes.DisposeAsync();
        var index = await ((TableAcceptors)old.Sets).ReadIndexSecretAsync(default);
        var members = await ListSiloAsync(accounts);
        accounts.Clock.Advance(TimeSpan.FromMinutes(2));

        accounts.AllowWrites(writes);
        var failure = await Record.ExceptionAsync(() => accounts.Upgrade().RunAsync(default));
        Assert.True(failure is null or StoreException or NoQuorumException, failure?.ToString());
        accounts.AllowWrites(int.MaxValue);
        var refusal = await Record.ExceptionAsync(async () => Assert.Equal(writes == 0 ? "a" : null, (await accounts.ReadAsync()).Home));
        Assert.True(refusal?.Message.Contains("'synod store upgrade' again", StringComparison.Ordinal) != false, refusal?.ToString());
        await accounts.Upgrade().RunAsync(default);

        await Assert.ThrowsAnyAsync<StoreException>(() => forgotten.RefreshAsync(default));
        Assert.False(forgotten.Admits(valid));
        Assert.True(old.Upgraded!.IsCompleted);
        Assert.Equal("Dead", (await members.GetAsync("synod", "old", default))!["Status"]);
        Assert.NotEqual("5", (await members.GetAsync("synod", "VersionRow", default))!["MembershipVersion"]);
        Assert.False((await accounts['a'].Table(StoreRow.TableName).GetAsync("access", "keys", default))!.Has("Saved"));

        var store = await accounts.OpenAsync("bc");
        var keys = await accounts.KeysOfAsync(store);
        Assert.Equal((true, false), (keys.Admits(valid), keys.Admits(revoked)));
        Assert.Equal(3UL, await store.Checkpoints.HeightAsync(Sample.Shard, default));
        Assert.Equal(new Timestamp(7), await store.BackupNote.ReadAsync(default));
        var (secret, account) = await ((TableAcceptors)store.Sets).ReadIndexSecretAsync(default);
        Assert.Equal(index.Secret, secret);
        Assert.Equal(index.Account, account);
        await using var server = store.Processes;
        Assert.Equal(2, await server.EnterAsync(default));
        return failure is not null;
    }

    private async Task InterruptAsync(string letters, int writes)
    {
        _accounts.AllowWrites(writes);
        await Assert.ThrowsAsync<StoreException>(() => _accounts.Upgrade(letters).RunAsync(default));
        _accounts.AllowWrites(int.MaxValue);
    }

    private async Task RefusedAsync(string words, string letters = "abc")
    {
        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => _accounts.Upgrade(letters).RunAsync(default));
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }
}
