using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

public sealed class KeyLogTests
{
    private static readonly Permission[] May = [new(Right.Read, null, null)];

    [Fact]
    public async Task The_keys_move_only_when_one_does_not_fit_and_they_may()
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        var beside = await rig.OpenAsync(mayMoveKeys: false);
        Permission[] many = [.. Enumerable.Repeat(May[0], 1_000)];
        var (_, first) = await beside.CreateAsync("a", many, null, default);

        await Assert.ThrowsAsync<KeyRefusedException>(() => beside.CreateAsync("b", many, null, default));
        await Assert.ThrowsAsync<KeyRefusedException>(() => access.CreateAsync("b", [.. Enumerable.Repeat(May[0], 5_000)], null, default));
        Assert.Empty(await rig.VotesAsync(1));
        var (_, second) = await access.CreateAsync("b", many, null, default);

        var keys = (await rig.OpenAsync()).Keys!;
        Assert.Equal((null, AuthorId.None), (keys.Find(first)!.CreatedBy, keys.Find(second)!.CreatedBy));
        Assert.True(AccessKeys.Parse(rig.Text!) is { Keys: [], Revoked: [{ Name: "moved:2" }] });
    }

    [Fact]
    public async Task A_key_expires_in_every_process_and_ends_its_watch()
    {
        var rig = new Rig();
        var (maker, end) = (await rig.OpenAsync(), Timestamp.From(Simulated.Time.GetUtcNow().AddSeconds(30)));
        var (key, secret) = await maker.CreateAsync("ann", May, null, end, default);
        var other = await rig.OpenAsync();
        using var stop = new CancellationTokenSource();
        var (watch, refreshing) = (other.Watch(key), other.KeepRefreshingAsync(Simulated.Time, NullLogger.Instance, stop.Token));

        await Simulated.AdvanceAsync(end.ToDateTimeOffset().AddMicroseconds(-1) - Simulated.Time.GetUtcNow());
        Assert.Equal((true, false), (other.Admits(key.Hash), watch.IsCancellationRequested));
        await Simulated.AdvanceAsync(TimeSpan.FromMicroseconds(1));
        Assert.False(maker.Admits(key.Hash) || other.Admits(key.Hash));
        Assert.Contains($"'ann' expired at {end}", other.FindExpiry(other.Keys!.Find(secret)!), StringComparison.Ordinal);
        await Simulated.AdvanceAsync(rig.Patience);
        Assert.True(watch.IsCancellationRequested);
        stop.Cancel();
        await refreshing;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_key_that_expires_needs_the_running_service(bool hasMoved)
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        var beside = await rig.OpenAsync(mayMoveKeys: false);
        var (now, end) = (Timestamp.From(Simulated.Time.GetUtcNow()), Timestamp.From(Simulated.Time.GetUtcNow().AddDays(1)));
        await access.CreateAsync("taken", May, hasMoved ? 5 : null, default);

        await Assert.ThrowsAsync<KeyRefusedException>(() => access.CreateAsync("a", May, null, now, default));
        await Assert.ThrowsAsync<KeyRefusedException>(() => beside.CreateAsync("a", May, null, end, default));
        await access.CreateAsync("a", May, null, end, default);
        await beside.CreateAsync("b", May, null, end, default);

        Assert.Equal([end, end, null], beside.Keys!.Keys.Select(key => key.ExpiresAt));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(5)]
    public async Task An_erasure_names_a_silent_acceptor_and_waits_for_it_only_once(int? rate)
    {
        var rig = new Rig();
        var access = new AccessControl(new SeededEntropy(1), Simulated.Time);
        await access.OpenAsync(new DecidedKeys(new(ReplicatedValue.Keys, rig.Acceptors, new SeededEntropy(2), Simulated.Time)), default);
        for (var i = 0; i < 5; i++)
        {
            await access.CreateAsync("ann", May, rate, default);
            await access.RevokeAsync("ann", default);
        }

        var (works, start) = (rig.Votes[2].BeforeWrite, Simulated.Time.GetTimestamp());
        rig.Votes[2].BeforeWrite = (_, _, _) => new TaskCompletionSource().Task;

        Assert.Equal([3], (await access.EraseNameAsync("ann", default)).MissingAcceptors);

        Assert.InRange(Simulated.Time.GetElapsedTime(start), Timeouts.Acceptor, 1.5 * Timeouts.Acceptor);
        await Simulated.AdvanceAsync(2 * Timeouts.Acceptor);
        rig.Votes[2].BeforeWrite = works;
        Assert.Empty((await access.EraseNameAsync("ann", default)).MissingAcceptors);
    }

    [Fact]
    public async Task An_erasure_spares_a_valid_key_of_the_name_and_its_repeat_reaches_an_acceptor_that_was_away()
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        await access.CreateAsync("ann", May, default);
        await access.RevokeAsync("ann", default);
        await access.CreateAsync("ann", May, 5, default);
        await access.RevokeAsync("ann", default);
        var (valid, secret) = await access.CreateAsync("ann", May, 7, default);
        var works = rig.Votes[2].BeforeWrite;
        rig.Votes[2].BeforeWrite = (_, _, _) => throw new StoreException("Away.");

        Assert.True(await access.ForgetAsync("ann", default));
        Assert.Equal((1, 4), (await CountAsync(1), await CountAsync(3)));
        rig.Votes[2].BeforeWrite = works;
        Assert.False(await access.ForgetAsync("ann", default));

        Assert.Equal(1, await CountAsync(3));
        var keys = (await rig.OpenAsync()).Keys!;
        Assert.Equal(valid, keys.Find(secret));
        Assert.Equal(valid.Author, Assert.Single(AccessKeys.AuthorsOf("ann", access.Keys)));
        Assert.Equal(keys.History(0), access.Keys!.History(0));

        async Task<int> CountAsync(int number) =>
            (await rig.VotesAsync(number)).Count(text => text.Contains("\"ann\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("no text")]
    [InlineData("no log")]
    [InlineData("{")]
    [InlineData("""{"changes": [null]}""")]
    [InlineData("""{"changes": [{"change": "suspended", "author": "00000000000000000000000000000001"}]}""")]
    public async Task Damage_closes_running_and_starting_processes_until_a_start_over(string damage)
    {
        var rig = new Rig();
        var running = await rig.OpenAsync();
        await running.CreateAsync("old", May, 1, default);
        rig.Text = damage == "no text" ? null : damage == "no log" ? AccessKeys.MarkerOf(9) : rig.Text;
        var chain = new ReplicatedValue(ReplicatedValue.KeyLog, rig.Acceptors, new SeededEntropy(99), Simulated.Time);
        await chain.TryReplaceAsync(await chain.ReadAsync(default), damage[0] == '{' ? damage : "", default);

        await Assert.ThrowsAsync<CorruptRecordException>(() => running.RefreshAsync(default));
        var starting = await rig.OpenAsync();
        await starting.EnsureFirstAsync(AccessKey.HashOf("first"), default);
        Assert.True(running.IsClosed && starting is { IsClosed: true, Keys.Keys: [] });

        await starting.TryStartOverAsync(rig, "new", May, replacesMarker: true, default);
        await starting.MoveAsync(default);
        await running.RefreshAsync(default);
        Assert.True(running is { IsClosed: false, Keys.Keys: [{ Name: "new" }] });
    }

    [Fact]
    public async Task An_old_document_with_a_key_that_the_log_has_revoked_closes_all_processes_until_a_start_over()
    {
        var rig = new Rig();
        var running = await rig.OpenAsync();
        var (leaked, _) = await running.CreateAsync("leaked", May, null, default);
        var old = rig.Text;
        await running.MoveAsync(default);
        await running.RevokeAsync("leaked", default);

        rig.Text = old;

        var refusal = await Assert.ThrowsAsync<CorruptRecordException>(() => running.RefreshAsync(default));
        var starting = await rig.OpenAsync();
        Assert.Contains("--start-over", refusal.Message, StringComparison.Ordinal);
        Assert.False(running.Admits(leaked.Hash) || starting.Admits(leaked.Hash));
        Assert.True(running.IsClosed && starting is { IsClosed: true, Keys.Keys: [] });

        Assert.Null(await starting.TryStartOverAsync(rig, "new", May, replacesMarker: false, default));
        await starting.TryStartOverAsync(rig, "new", May, replacesMarker: true, default);
        await running.RefreshAsync(default);
        Assert.True(running is { IsClosed: false, Keys.Keys: [{ Name: "new" }] });
    }

    // Slot 2 is the import, 3 to 6 create keys, and 7 revokes one.
    [Theory]
    [InlineData(4, 1)]
    [InlineData(3, 4)]
    [InlineData(7, 1)]
    public async Task Lost_slots_close_a_starting_process_and_are_never_written_over(int first, int count)
    {
        var rig = new Rig();
        var running = await rig.OpenAsync();
        foreach (var name in (string[])["a", "b", "c", "d"])
        {
            await running.CreateAsync(name, May, 1, default);
        }

        await running.RevokeAsync("a", default);
        var left = new Rig { Text = rig.Text };
        foreach (var slot in Enumerable.Range(1, 8).Except(Enumerable.Range(first, count)).Select(number => new Slot((ulong)number)))
        {
            var stored = await rig.Votes[0].ReadAsync(ReplicatedValue.KeyLog, slot, default);
            foreach (var votes in left.Votes)
            {
                await votes.WriteAsync(ReplicatedValue.KeyLog, slot, stored!.State, SlotVersion.None, default);
            }
        }

        var starting = await left.OpenAsync();

        Assert.True(starting is { IsClosed: true, Keys.Keys: [] });
        var gap = await Assert.ThrowsAsync<CorruptRecordException>(() => starting.CreateAsync("e", May, default));
        Assert.StartsWith($"Slot {first} of the key log is lost", gap.Message, StringComparison.Ordinal);
        Assert.Null(await left.Votes[0].ReadAsync(ReplicatedValue.KeyLog, new Slot((ulong)first), default));
    }

    [Fact]
    public async Task An_erasure_moves_the_keys_first()
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        await access.CreateAsync("ann", May, default);
        Assert.True(await access.MoveBeforeForgettingAsync("ann", default));
        await access.RevokeAsync("ann", default);
        Assert.False(AccessKeys.IsMarker(rig.Text));

        Assert.True(await access.MoveBeforeForgettingAsync("ann", default));

        Assert.True(AccessKeys.IsMarker(rig.Text));
    }

    [Fact]
    public async Task An_erasure_is_refused_while_the_keys_cannot_move()
    {
        await using var store = new ChangingStore(3);
        var access = await new Rig { Acceptors = store.Open() }.OpenAsync();
        await access.CreateAsync("ann", May, default);
        await access.RevokeAsync("ann", default);
        await store.RequestChangeAsync([1], added: 1);

        var refusal = await Assert.ThrowsAsync<KeyRefusedException>(() => access.MoveBeforeForgettingAsync("ann", default));

        Assert.Contains("Try again after it", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_beside_the_marker_are_ignored_and_a_long_outage_ends_waiting_requests()
    {
        using var stop = new CancellationTokenSource();
        var rig = new Rig();
        var access = await rig.OpenAsync();
        var watch = access.Watch((await access.CreateAsync("shop", May, 1, default)).Key);
        var refreshing = access.KeepRefreshingAsync(Simulated.Time, NullLogger.Instance, stop.Token);
        var (beside, secret) = AccessKey.Create("beside", May, new SeededEntropy(99), Simulated.Time);

        rig.Text = new AccessKeys([beside], AccessKeys.Parse(rig.Text!).Revoked).ToString();
        await Simulated.UntilAsync(() => access.Warning is not null);
        Assert.Null(access.Keys!.Find(secret));

        var works = rig.Votes[0].BeforeRead;
        rig.Votes[0].BeforeRead = rig.Votes[1].BeforeRead = () => throw new StoreException("Away.");
        await Simulated.AdvanceAsync(Timeouts.KeyLog - TimeSpan.FromSeconds(2));
        Assert.Equal((true, false, false), (access.IsBehind, access.IsClosed, watch.IsCancellationRequested));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(4));
        Assert.True(access.IsClosed && access.IsStale && watch.IsCancellationRequested);
        rig.Votes[0].BeforeRead = works;
        await Simulated.UntilAsync(() => !access.IsClosed);

        stop.Cancel();
        await refreshing;
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public async Task Without_the_log_only_keys_on_a_majority_end_without_a_failed_read(bool hasHome, bool hasKey, bool closes)
    {
        var (rig, access) = (new Rig(), new AccessControl(new SeededEntropy(1), Simulated.Time, isLocked: true));
        var decided = new DecidedKeys(new ReplicatedValue(ReplicatedValue.Keys, rig.Acceptors, new SeededEntropy(2), Simulated.Time));
        await access.OpenAsync(hasHome ? rig : decided, default);
        var hash = hasKey ? (await access.CreateAsync("shop", May, null, default)).Key.Hash : "";

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(59));
        Assert.False(access.IsClosed);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Equal((closes, hasKey && !closes), (access.IsClosed, access.Admits(hash)));
        Assert.DoesNotContain("--start-over", access.ClosedReason, StringComparison.Ordinal);

        await access.RefreshAsync(default);
        Assert.Equal((false, hasKey), (access.IsClosed, access.Admits(hash)));
    }

    [Fact]
    public async Task Stale_keys_are_read_again_within_a_second_of_the_outage()
    {
        using var stop = new CancellationTokenSource();
        var (rig, access) = (new Rig(), new AccessControl(new SeededEntropy(1), Simulated.Time));
        var text = new ReplicatedValue(ReplicatedValue.Keys, rig.Acceptors, new SeededEntropy(2), Simulated.Time);
        await access.OpenAsync(new DecidedKeys(text) { Patience = TimeSpan.FromSeconds(30) }, default);
        await access.CreateAsync("shop", May, null, default);
        var (works, refreshing) = (rig.Votes[0].BeforeRead, access.KeepRefreshingAsync(Simulated.Time, NullLogger.Instance, stop.Token));
        rig.Votes[0].BeforeRead = rig.Votes[1].BeforeRead = () => throw new StoreException("Away.");
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(100));
        Assert.True(access.IsStale);

        rig.Votes[0].BeforeRead = works;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.False(access.IsStale);
        stop.Cancel();
        await refreshing;
    }

    [Fact]
    public async Task A_backup_finds_a_revocation_on_one_acceptor_of_its_majority_without_writing()
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        await access.CreateAsync("shop", May, 1, default);
        rig.Votes[0].BeforeWrite = (_, _, _) => throw new StoreException("Away.");
        await access.RevokeAsync("shop", default);
        rig.Votes[1].BeforeWrite = rig.Votes[2].BeforeWrite = rig.Votes[0].BeforeWrite;
        rig.Votes[2].BeforeRead = () => throw new StoreException("Away.");

        var backup = new AccessControl(new SeededEntropy(9), Simulated.Time) { ReadsOnly = true };
        await backup.OpenAsync(rig, default);

        Assert.True(backup.Keys is { Keys: [], Revoked: [{ Name: "shop" }] });
    }

    [Fact]
    public async Task A_move_during_a_change_of_the_acceptors_is_refused()
    {
        await using var store = new ChangingStore(3);
        var access = await new Rig { Acceptors = store.Open() }.OpenAsync();
        await store.RequestChangeAsync([1], added: 1);

        await Assert.ThrowsAsync<KeyRefusedException>(() => access.CreateAsync("shop", May, 1, default));
    }

    [Fact]
    public async Task Missing_votes_of_the_log_are_mended()
    {
        using var stop = new CancellationTokenSource();
        await using var store = new ChangingStore(3);
        var (acceptors, works) = (store.Open(TimeSpan.FromMinutes(1)), store[3].BeforeWrite);
        var server = await store.StartAsync(acceptors);
        var rig = new Rig { Acceptors = acceptors };
        store[3].BeforeWrite = (_, _, _) => throw new StoreException("Away.");
        await (await rig.OpenAsync()).CreateAsync("shop", May, 1, default);
        await Simulated.RunUntilIdleAsync();
        store[3].BeforeWrite = works;

        var ports = RepairPorts.Of(acceptors, rig, new SeededEntropy(9), Simulated.Time);
        var mending = new VoteRepair(ports, () => server.Shards, NullLogger.Instance).RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(3, await ((ISlotStore)store[3]).CountAsync(ReplicatedValue.KeyLog, new Slot(1), 9, default));
        stop.Cancel();
        await mending;
    }

    // Older and newer backups of one store, and the backup of a store that had the same secret under another author.
    [Theory]
    [InlineData("old new other")]
    [InlineData("old other new")]
    [InlineData("new old other")]
    [InlineData("new other old")]
    [InlineData("other old new")]
    [InlineData("other new old")]
    public async Task An_imported_revocation_and_erasure_hold_in_any_order(string order)
    {
        var rig = new Rig();
        var access = await rig.OpenAsync();
        var (leaked, gone, successor) = (Created("shop", "leaked", 1), Created("ann", "gone", 2), Created("shop", "successor", 3));
        var backups = new Dictionary<string, KeyRecord[]>
        {
            ["old"] = [leaked, gone],
            ["new"] = [successor, leaked, Next(leaked), gone.Erased(), Next(gone.Erased()), Next(Next(gone.Erased()))],
            ["other"] = [Created("till", "leaked", 4), Created("door", "gone", 5)],
        };
        await access.EnsureFirstAsync(AccessKey.HashOf("first"), default);

        foreach (var name in order.Split(' ').Concat(order.Split(' ')))
        {
            await access.MergeAsync(backups[name], default);
        }

        var keys = (await rig.OpenAsync()).Keys!;
        Assert.Equal([AccessKey.HashOf("first"), successor.Hash], keys.Keys.Select(key => key.Hash));
        Assert.DoesNotContain(await rig.VotesAsync(1), text => text.Contains("\"ann\"", StringComparison.Ordinal));
        Assert.All(keys.History(0).GroupBy(record => record.Author), key => Assert.Distinct(key.Select(record => record.Step)));
    }

    [Fact]
    public async Task A_repeated_import_completes_the_erasure_of_a_name()
    {
        var rig = new Rig();
        var (access, ann, works) = (await rig.OpenAsync(), Created("ann", "gone", 1), rig.Votes[2].BeforeWrite);
        KeyRecord[] erased = [ann.Erased(), Next(ann.Erased()), Next(Next(ann.Erased()))];
        await access.MergeAsync([ann], default);
        rig.Votes[2].BeforeWrite = (_, _, _) => throw new StoreException("Away.");
        await access.MergeAsync(erased, default);
        rig.Votes[2].BeforeWrite = works;

        await access.MergeAsync(erased, default);

        Assert.DoesNotContain(await rig.VotesAsync(3), text => text.Contains("\"ann\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("with its hash", true)]
    [InlineData("without a hash", true)]
    [InlineData("with another hash", false)]
    [InlineData("and replaced by this one", false)]
    public async Task An_import_revokes_a_first_key_that_the_original_had_revoked(string how, bool isRevoked)
    {
        var access = await new Rig().OpenAsync();
        await access.EnsureFirstAsync(AccessKey.HashOf("same"), default);
        var original = Created("first", how == "with another hash" ? "other" : "same", 1);
        KeyRecord[] backup = how == "without a hash" ? [Next(original)]
            : how == "and replaced by this one" ? [Next(original), Created("first", "same", 2)]
            : [original, Next(original)];

        var import = await access.MergeAsync(backup, default);

        Assert.Equal(isRevoked ? ["first"] : [], import.Revoked);
        Assert.Equal((isRevoked, original.Author), (access.Keys!.Find("same") is null, Assert.Single(import.Added)));
    }

    [Fact]
    public void A_slot_has_its_documented_text()
    {
        const string Text = """{"changes":[{"change":"created","author":"0000000000000000000000000000000a","name":"shop","hash":"ab","""
            + "\"may\":[\"bank/write\"],\"rate\":5,\"at\":\"2026-01-31T12:00:00.000000Z\",\"by\":\"machine\"}],\"imported\":true}";

        Assert.Equal(Text, KeyBatch.Parse(Text).ToString());
    }

    private static KeyRecord Created(string name, string secret, int author) =>
        KeyRecord.Of(new AccessKey(name, AccessKeys.AuthorOf($"{author:x32}"), AccessKey.HashOf(secret), new Timestamp(1), new(May)));

    private static KeyRecord Next(KeyRecord record) => new(record.Step + 1, record.Author, record.Name);

    private sealed class Rig : IAccessStore, ICheckNotes
    {
        private int _opened;

        public FaultySlotStore[] Votes { get; } = [new(), new(), new()];

        public string? Text { get; set; }

        public TimeSpan Patience => TimeSpan.FromSeconds(1);

        public IStoreAcceptors Acceptors { get => field ?? StoreAcceptors.Fixed(Votes); init; }

        public async Task<AccessControl> OpenAsync(bool mayMoveKeys = true)
        {
            var access = new AccessControl(new SeededEntropy(++_opened), Simulated.Time) { MayMoveKeys = mayMoveKeys };
            await access.OpenAsync(this, default);
            return access;
        }

        public async Task<IEnumerable<string>> VotesAsync(int number) =>
            (await Votes[number - 1].ReadRangeAsync(ReplicatedValue.KeyLog, new Slot(1), 100, default))
                .Select(stored => stored.State.Vote).OfType<Vote>().Select(vote => Encoding.Latin1.GetString(vote.Value.Span));

        public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) => new(Text);

        public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken)
        {
            Assert.Equal(Text, read);
            Text = text;
            return new(true);
        }

        public ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync() => new(new Dictionary<ShardKey, CheckNote>());

        public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes) => default;
    }
}
