using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>A store without a home.</summary>
public sealed class MajorityStoreTests : IDisposable
{
    private readonly SixAccounts _accounts = new();

    public void Dispose() => _accounts.Dispose();

    [Theory]
    [InlineData("abc", null)]
    [InlineData("abc", 12)]
    [InlineData("aab", null)]
    [InlineData("a", null)]
    [InlineData("a", 12)]
    public async Task A_new_store_has_no_home(string given, int? limit)
    {
        using var accounts = new SixAccounts();
        await accounts.OpenAsync(given, limit);

        var store = await accounts.OpenAsync(given);

        Assert.Null(store.Home);
        Assert.Equal(limit ?? 13, await store.Format.ReadAsync(default));
    }

    [Fact]
    public async Task A_store_that_is_restored_on_one_account_has_no_home() =>
        Assert.Null((await _accounts.OpenAsync("a", isRestore: true)).Home);

    [Fact]
    public async Task A_start_leaves_a_store_its_home()
    {
        await _accounts.OpenWithHomeAsync("a");

        Assert.Equal("a", (await _accounts.OpenAsync("a")).Home);
    }

    [Theory]
    [InlineData("a", 8)]
    [InlineData("abc", 8)]
    [InlineData("abc", 11)]
    public async Task An_old_store_keeps_its_format_while_it_is_read_and_gets_12_when_it_is_served(string given, int old)
    {
        await (given == "a" ? _accounts.OpenWithHomeAsync(given) : _accounts.OpenAsync(given));
        foreach (var (index, letter) in given.Index())
        {
            var table = _accounts[letter].Table(StoreRow.TableName);
            await table.PutAsync(((await StoreRow.ReadAsync(table, index + 1, default))! with { Format = old }).ToRow(), default);
        }

        await _accounts.ReadAsync(given);
        Assert.All(given, letter => Assert.Equal(old, _accounts[letter].Format));

        var store = await _accounts.OpenAsync(given);
        Assert.Equal((12, old), (await store.Format.ReadAsync(default), store.Format.RaisedFrom));
    }

    [Theory]
    [InlineData('a', 'b', false)]
    [InlineData('b', 'c', false)]
    [InlineData('c', 'a', false)]
    [InlineData('a', 'c', true)]
    [InlineData('b', 'a', true)]
    [InlineData('c', 'b', true)]
    public async Task What_one_majority_writes_another_reads(char first, char second, bool hangs)
    {
        var store = await _accounts.OpenAsync();
        var keys = await _accounts.KeysOfAsync(store);
        var revoked = await SixAccounts.CreateKeyAsync(keys, "old");
        await WriteAsync(1, "unfinished");
        (_accounts[first].Refuses, _accounts[first].Hangs) = (true, hangs);

        await keys.RevokeAsync("old", default);
        var valid = await SixAccounts.CreateKeyAsync(keys, "new");
        await WriteAsync(2, null);
        await using var server = store.Processes;
        Assert.Equal(1, await server.EnterAsync(default));
        (_accounts[first].Refuses, _accounts[first].Hangs, _accounts[second].Refuses) = (false, false, true);

        var other = await _accounts.OpenAsync("cab");
        var read = await _accounts.KeysOfAsync(other);
        Assert.Equal((false, true), (read.Admits(revoked), read.Admits(valid)));
        Assert.Equal(2UL, await other.Checkpoints.HeightAsync(Sample.Shard, default));
        Assert.Equal(new Timestamp(2), await other.BackupNote.ReadAsync(default));
        Assert.Null(await other.BackupNote.ReadWarningAsync(default));
        await using var next = other.Processes;
        Assert.Equal(2, await next.EnterAsync(default));
        Assert.Equal([new StoreProcess(1, IsAlive: true)], await next.OthersAsync(default));

        async Task WriteAsync(uint number, string? warning)
        {
            await store.Checkpoints.KeepAsync(Sample.Shard, number, "note", default);
            await store.BackupNote.WriteAsync(new Timestamp(number), default);
            await store.BackupNote.WriteWarningAsync(warning, default);
        }
    }

    [Fact]
    public async Task An_account_that_was_silent_at_the_start_is_found_by_its_row()
    {
        await _accounts.OpenAsync("abcde");
        (_accounts['a'].Refuses, _accounts['b'].Refuses) = (true, true);
        var store = await _accounts.OpenAsync("bacde");
        Assert.Equal(2, store.Warnings.Count());

        _accounts['a'].Refuses = false;
        _accounts.Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("a", await store.VerifyAsync(1, default));
        await Assert.ThrowsAsync<StoreException>(() => store.VerifyAsync(2, default));
    }

    [Fact]
    public async Task An_emptied_account_stays_lost_and_gets_no_new_acceptor()
    {
        await _accounts.OpenAsync();
        _accounts['a'].LoseRows();
        _accounts['a'].HasVoteTable = false;

        Assert.Null((await _accounts.OpenAsync()).Sets.VotesOf(1));
        var sets = (await _accounts.OpenAsync("bc")).Sets;
        var refusal = await Assert.ThrowsAsync<AcceptorChangeException>(() => sets.RequestChangeAsync([1], ["a"], default));

        Assert.Contains("would come back empty", refusal.Message, StringComparison.Ordinal);
        Assert.False(await SharedTables.MoveHomeAsync(_accounts.Backend, ["b", "c"], "d", lost: 1, default));
        (_accounts['b'].Refuses, _accounts['c'].Refuses) = (true, true);
        await RefusedAsync("cannot be reached");
        Assert.False(_accounts['a'].HasVoteTable);
    }

    [Fact]
    public async Task An_account_that_is_emptied_under_a_service_counts_for_no_majority_after_a_poll()
    {
        var store = await _accounts.OpenAsync();
        _accounts['a'].IsEmptied = true;

        await store.Sets.RefreshAsync(default);

        _accounts['b'].Refuses = true;
        Assert.Null(store.Sets.AlarmsOf(1));
        await Assert.ThrowsAsync<StoreException>(() => store.Checkpoints.FindAsync(Sample.Shard, default).AsTask());
    }

    [Fact]
    public async Task An_unreadable_row_loses_only_its_acceptor()
    {
        await _accounts.OpenAsync();
        await _accounts['a'].Table(StoreRow.TableName).PutAsync(new TableRow("store", "acceptor-1"), default);
        Assert.Single((await _accounts.OpenAsync()).Warnings);

        await _accounts['b'].Table(StoreRow.TableName).PutAsync(new TableRow("store", "acceptor-2") { ["Format"] = 99L }, default);
        await RefusedAsync("has format 99", "bc");
    }

    [Fact]
    public async Task Copied_tables_do_not_vote_and_can_be_backed_up()
    {
        await _accounts.OpenAsync();
        _accounts['a'].Name = "copy of a";
        Assert.Contains("only a copy", Assert.Single((await _accounts.OpenAsync()).Warnings), StringComparison.Ordinal);
        _accounts['b'].Name = "copy of b";
        await RefusedAsync("needs 2 to work");
        _accounts['c'].Name = "copy of c";
        await RefusedAsync("a copy must not vote");
        Assert.Empty((await _accounts.ReadAsync()).Warnings);
    }

    [Fact]
    public async Task The_accounts_of_two_stores_are_refused()
    {
        await _accounts.OpenAsync();
        await _accounts.OpenAsync("def");
        await RefusedAsync("hold different stores", "abd");
    }

    [Fact]
    public async Task Keys_numbers_and_the_note_outlast_all_first_accounts()
    {
        var store = await _accounts.OpenAsync();
        var idle = await _accounts.OpenAsync("abcd");
        var key = await SixAccounts.CreateKeyAsync(await _accounts.KeysOfAsync(store), "shop");
        await store.BackupNote.WriteAsync(new Timestamp(7), default);
        await store.Processes.EnterAsync(default);
        await store.Processes.DisposeAsync();
        _accounts['a'].Refuses = true;

        await SixAccounts.ChangeAsync(store.Sets, [1, 2, 3], "def");
        (_accounts['b'].Refuses, _accounts['c'].Refuses) = (true, true);

        var moved = await _accounts.OpenAsync("def");
        Assert.True((await _accounts.KeysOfAsync(moved)).Admits(key));
        Assert.Equal(new Timestamp(7), await moved.BackupNote.ReadAsync(default));
        await using var server = moved.Processes;
        Assert.Equal(2, await server.EnterAsync(default));
        await idle.Sets.RefreshAsync(default);
        Assert.Equal("4, 5, 6", AcceptorPlan.NumbersOf(idle.Sets.Plan.Acceptors));
    }

    [Fact]
    public async Task A_reader_that_may_not_write_sees_values_of_which_it_finds_one_vote()
    {
        var store = await _accounts.OpenAsync();
        var reader = await _accounts.ReadAsync();
        _accounts['c'].Refuses = true;
        await store.Access.ReplaceAsync(null, "keys", default);
        await store.Sets.RequestChangeAsync([3], ["d"], default);
        (_accounts['a'].Refuses, _accounts['c'].Refuses) = (true, false);
        _accounts['b'].BeforeWrite = _accounts['c'].BeforeWrite = () => Assert.Fail("The reader writes.");

        await reader.Sets.RefreshAsync(default);

        Assert.Equal(ChangeStage.Wished, reader.Sets.Plan.Stage);
        Assert.Equal("keys", await reader.Access.ReadAsync(default));
    }

    [Fact]
    public async Task A_reader_takes_what_a_minority_has()
    {
        await (await _accounts.OpenAsync()).Checkpoints.KeepAsync(Sample.Shard, 3, "note", default);

        var reader = await _accounts.ReadAsync("c");

        Assert.Equal([false, false, true], reader.Acceptors.Select(acceptor => acceptor.Store is not null));
        Assert.Equal(3UL, await reader.Checkpoints.HeightAsync(Sample.Shard, default));
        await Assert.ThrowsAsync<StoreException>(() => reader.BackupNote.WriteAsync(default, default).AsTask());
    }

    [Fact]
    public async Task A_checkpoint_counts_as_dropped_only_when_every_account_has_answered()
    {
        var checkpoints = (await _accounts.OpenAsync()).Checkpoints;
        await checkpoints.KeepAsync(Sample.Shard, 3, "note", default);
        _accounts['a'].Refuses = true;
        await Assert.ThrowsAsync<StoreException>(() => checkpoints.DropAsync(Sample.Shard, default).AsTask());
        _accounts['a'].Refuses = false;

        await checkpoints.DropAsync(Sample.Shard, default);

        Assert.Null(await checkpoints.FindAsync(Sample.Shard, default));
    }

    [Fact]
    public async Task A_drop_reaches_the_retired_accounts_that_answer()
    {
        var store = await _accounts.OpenAsync();
        await store.Checkpoints.KeepAsync(Sample.Shard, 3, "note", default);
        await SixAccounts.ChangeAsync(store.Sets, [1, 2], "de");
        _accounts['a'].Refuses = true;

        await store.Checkpoints.DropAsync(Sample.Shard, default);

        Assert.Null(await new StoredCheckpoints(_accounts['b']).FindAsync(Sample.Shard, default));
    }

    [Fact]
    public async Task No_majority_opens_before_the_end_of_a_restore()
    {
        var store = await _accounts.OpenAsync(isRestore: true);
        await store.EnterAsync(Proofs.Timeline.FromId("0123abcd"), default);
        await RefusedAsync("has not finished", "bc");

        await store.EndRestoreAsync(default);

        Assert.Contains("0123abcd", (await _accounts.OpenAsync("bc")).Origin, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_restore_names_an_account_that_fails_right_after_the_creation(bool hasHome, int lastWrite)
    {
        var writes = 0;
        _accounts['c'].BeforeWrite = () => _accounts['b'].Refuses = ++writes >= lastWrite;

        var refusal = await Assert.ThrowsAsync<TableStoreException>(
            () => hasHome ? _accounts.OpenWithHomeAsync(isRestore: true) : _accounts.OpenAsync(isRestore: true));

        Assert.Contains("A restore needs every acceptor. Acceptor 2", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("abc", "bc")]
    [InlineData("aab", "a")]
    [InlineData("aba", "a")]
    public async Task A_creation_may_be_interrupted_after_each_write(string given, string majority)
    {
        for (var writes = 0; writes < 6; writes++)
        {
            using var accounts = new SixAccounts();
            accounts.AllowWrites(writes);
            await Assert.ThrowsAsync<TableStoreException>(() => accounts.OpenAsync(given));
            accounts.AllowWrites(int.MaxValue);

            var store = await accounts.OpenAsync(given);

            Assert.Empty(store.Warnings);
            Assert.Equal(store.StoreId, (await accounts.OpenAsync(majority)).StoreId);
        }
    }

    [Theory]
    [InlineData("abc", "acb")]
    [InlineData("aba", "a")]
    public async Task An_interrupted_creation_is_not_finished_in_other_accounts(string given, string other)
    {
        _accounts.AllowWrites(2);
        await Assert.ThrowsAsync<TableStoreException>(() => _accounts.OpenAsync(given));
        _accounts.AllowWrites(int.MaxValue);

        await RefusedAsync("in the same order", other);
    }

    private async Task RefusedAsync(string words, string letters = "abc") => Assert.Contains(
        words, (await Assert.ThrowsAsync<TableStoreException>(() => _accounts.OpenAsync(letters))).Message, StringComparison.Ordinal);
}
