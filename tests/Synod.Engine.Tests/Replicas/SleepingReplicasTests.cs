using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A read replica of a source whose ledgers sleep compares heads, and closes its idle copies.</summary>
public sealed class SleepingReplicasTests : IAsyncDisposable
{
    private const int Tenants = 6;

    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan Week = TimeSpan.FromMinutes(20);

    private readonly Machine _machine = new() { Clock = Simulated.Time };
    private readonly List<IAsyncDisposable> _others = [];
    private readonly TestSigner _own = new();
    private readonly FaultySlotStore _votes = new();
    private readonly MemoryShardIndex _index = new();
    private readonly FollowerNotes _notes = new();
    private readonly Source _source = new("first");
    private CancellationTokenSource _stop = new();
    private ReadReplica _follower = null!;
    private Task _running = Task.CompletedTask;

    private LocalLedgers Server => _source.Server;

    private string[] Opened => [.. _follower.Heads.Select(head => head.Shard.Ledger.Value)];

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        foreach (var other in _others)
        {
            await other.DisposeAsync();
        }

        await _machine.DisposeAsync();
        _stop.Dispose();
        _own.Dispose();
    }

    [Fact]
    public async Task A_lapse_wakes_its_ledger_once_although_the_replica_fetches_its_block()
    {
        await StartAsync();
        var expiry = Timestamp.From(Simulated.Time.GetUtcNow() + (1.5 * Idle));
        await Server.SubmitOneAsync(Pay("grant", "world", "a", 30) with { Expiries = [new(0, expiry)] });
        await Simulated.AdvanceAsync(Idle);
        Assert.Equal("30", await _follower.BalanceAsync("a", ReadConsistency.Local));
        var sleeps = 0;
        _machine.Stores[0].Alarms.BeforeHead = _ => Task.FromResult(++sleeps);

        await Simulated.AdvanceAsync(Idle);

        Assert.Equal((1, "0"), (sleeps, await _follower.BalanceAsync("a", ReadConsistency.Local)));
    }

    [Fact]
    public async Task A_copy_is_open_only_for_a_minute_after_a_block_or_a_read()
    {
        await StartAsync();
        Assert.Equal(["synod"], Opened);

        await PayAsync("new");
        Assert.Equal(["synod", "bank"], Opened);
        Assert.Equal(["blocks bank"], _source.Waking);
        await Simulated.AdvanceAsync(Idle);
        Assert.Equal(["synod"], Opened);

        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
        Assert.Equal(["synod", "bank"], Opened);
        await Simulated.AdvanceAsync(Idle);
        Assert.Equal(["synod"], Opened);
        Assert.Equal(["blocks bank"], _source.Waking);
    }

    [Fact]
    public async Task A_copy_stays_open_during_a_long_read_and_is_closed_early_beyond_the_limit()
    {
        await StartAsync();
        var waiting = _follower.RunAsync(Bank, new ReadBlocks(0, 3, TimeSpan.FromMinutes(3)), default).AsTask();
        for (var i = 0; i < Tenants; i++)
        {
            await _follower.FindLedgerAsync(LedgerName.Parse($"t{i}"), default);
        }

        await Simulated.AdvanceAsync(Moment);
        Assert.InRange(Opened.Length, 4, 5);
        await Simulated.AdvanceAsync(Idle);
        Assert.Equal(["synod", "bank"], Opened);
        await PayAsync("new");
        Assert.False((await waiting)!.Value.IsEmpty);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restart_and_an_outage_wake_only_the_ledgers_that_have_grown(bool isOld)
    {
        _source.IsOld = isOld;
        await StartAsync();
        await StopAsync();
        await PayAsync("while-stopped");
        await Simulated.AdvanceAsync(Idle);

        await FollowAsync();
        _source.IsDown = true;
        await Simulated.AdvanceAsync(Idle);
        Assert.Equal((false, "first cannot be followed now. It is down."), (_follower.IsFollowing, Assert.Single(_follower.Warnings)));
        await PayAsync("while-down");
        await Simulated.AdvanceAsync(Idle);
        _source.IsDown = false;
        await Simulated.AdvanceAsync(Moment);

        Assert.Equal("2", await _follower.BalanceAsync("a", ReadConsistency.Local));
        Assert.Equal(["blocks bank"], _source.Waking);
        Assert.Equal(isOld, _source.Pages > 0);
        Assert.Empty(_follower.Warnings);
    }

    [Fact]
    public async Task A_start_after_a_kill_among_new_ledgers_wakes_no_whole_copy_and_asks_only_for_a_missing_head()
    {
        await StartAsync();
        await StopAsync();
        await ForgetFetchedAsync();
        await _votes.Alarms.DeleteHeadAsync(LedgerName.Parse("t0"), default);

        await FollowAsync();

        Assert.Empty(_source.Waking);
        Assert.Equal(["t0"], _source.AskedHeads.Except(["bank"]));
        Assert.NotNull(await _votes.Alarms.FindHeadAsync(LedgerName.Parse("t0"), default));
    }

    [Fact]
    public async Task A_read_does_not_make_the_half_fetched_copy_of_a_new_ledger_count_as_whole()
    {
        await StartAsync();
        await StopAsync();
        await ForgetFetchedAsync();
        await _votes.Alarms.DeleteHeadAsync(Bank, default);
        _source.IsDown = true;

        await FollowAsync();
        Assert.Equal("0", await _follower.BalanceAsync("a", ReadConsistency.Local));
        await StopAsync();

        Assert.Null(await _votes.Alarms.FindHeadAsync(Bank, default));
    }

    [Fact]
    public async Task A_block_that_the_lists_of_each_second_miss_arrives_within_a_minute()
    {
        await StartAsync();
        _source.HidesFresh = true;

        await PayAsync("late");
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(("1", 0), (await _follower.BalanceAsync("a", ReadConsistency.Local), _source.Pages));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_weekly_pass_wakes_only_ledgers_whose_heads_have_no_hash(bool isOld)
    {
        _source.IsOld = isOld;
        await StartAsync();

        await Simulated.AdvanceAsync(Week);

        Assert.NotEqual(0, _source.Pages);
        Assert.Equal(isOld ? Tenants + 2 : 0, _source.Waking.Length);
    }

    [Fact]
    public async Task A_new_ledger_is_fetched_without_a_list_and_a_replica_lists_its_closed_copies()
    {
        await StartAsync();
        _source.HidesFresh = true;
        var since = Timestamp.From(Simulated.Time.GetUtcNow());
        var name = LedgerName.Parse("newcomer");
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        await Server.CreateLedgerAsync(name, 1, default);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1) + Moment);

        Assert.Equal(["blocks newcomer"], _source.Waking);
        var (own, theirs) = ((await _follower.ReadHeadsAsync(default)).Since(null), (await Server.ReadHeadsAsync(default)).Since(null));
        Assert.Equal(theirs.Hashes, own.Hashes);
        var recent = await _follower.RunAsync(new ReadRecentHeads(), default);
        var changed = await _follower.RunAsync(new AddChangedHeads(recent, since), default);
        Assert.Equal(["newcomer/0", "synod/0"], changed.Since(since).Heights.Keys.Select(key => $"{key}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_source_that_was_set_back_is_reported_and_its_fork_is_evidence()
    {
        await StartAsync();
        var restored = await CopyServerAsync();
        await PayAsync("lost");
        await Simulated.AdvanceAsync(Idle);
        await StopAsync();

        _source.Server = restored;
        await FollowAsync();
        Assert.Contains("It lacks blocks of the ledger bank", Assert.Single(_follower.Warnings), StringComparison.Ordinal);
        Assert.False(_follower.IsFollowing);

        await PayAsync("other");
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.Equal("bank/0", Assert.Single(_notes.Evidence).Shard);
    }

    [Fact]
    public async Task A_second_source_with_another_block_of_the_same_height_is_evidence()
    {
        await StartAsync();
        var second = new Source("second") { Server = await CopyServerAsync() };
        await StopAsync();
        await FollowAsync(second);
        await PayAsync("one");
        await Simulated.AdvanceAsync(Idle);

        await second.Server.SubmitOneAsync(Pay("another", "world", "a", 2));
        await Simulated.AdvanceAsync(Moment);

        Assert.Equal(("second", "bank/0"), (Assert.Single(_notes.Evidence).Source, _notes.Evidence[0].Shard));
    }

    [Fact]
    public async Task The_second_source_stands_in_for_closed_copies()
    {
        await StartAsync();
        await StopAsync();
        await FollowAsync(new Source("second") { Server = Server });

        _source.IsDown = true;
        await PayAsync("new");

        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public async Task A_block_that_cannot_be_written_is_reported_and_fetched_after_a_restart()
    {
        await StartAsync();
        _votes.BeforeWrite = (shard, _, _) => shard == BankShard ? throw new StoreException("The disk is full.") : Task.CompletedTask;
        await PayAsync("new");
        await Simulated.AdvanceAsync(2 * Idle);
        Assert.Collection(
            _follower.Warnings,
            warning => Assert.StartsWith("The replica has been behind for 30", warning, StringComparison.Ordinal),
            warning => Assert.Equal("The copy cannot be written now. The disk is full.", warning));
        await StopAsync();

        _votes.BeforeWrite = (_, _, _) => Task.CompletedTask;
        await FollowAsync();

        Assert.Equal(("1", 0), (await _follower.BalanceAsync("a", ReadConsistency.Local), _source.Pages));
    }

    [Fact]
    public async Task A_slow_fetch_is_a_backlog_until_it_ends()
    {
        Simulated.StartTicking();
        await StartAsync();
        _source.Delay = TimeSpan.FromMinutes(1);

        await PayAsync("new");
        Assert.Equal((1, 0), (_follower.Sleeping.Waiting, _follower.Warnings.Count));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(40));
        Assert.Matches(@"behind for 4\d seconds\. .* at least 1\.", Assert.Single(_follower.Troubles).Text);

        await Simulated.AdvanceAsync(Idle);
        Assert.Empty(_follower.Warnings);
        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public async Task A_damaged_row_is_named_for_some_minutes()
    {
        await StartAsync();

        _votes.Alarms.Damage = ["A head is damaged."];
        await Simulated.AdvanceAsync(Moment);
        Assert.Equal((true, "A head is damaged."), (_follower.IsFollowing, Assert.Single(_follower.Warnings)));

        _votes.Alarms.Damage = [];
        await Simulated.AdvanceAsync(2 * Idle);
        Assert.Empty(_follower.Warnings);
    }

    [Fact]
    public async Task An_erasure_and_a_purge_reach_a_closed_copy()
    {
        await StartAsync();
        Assert.True(Metadata.TryCreate([KeyValuePair.Create("name", "a secret name")], out var secret, out _));
        await Server.SubmitOneAsync(Pay("private", "world", "a", 1) with { Metadata = secret });
        await Simulated.AdvanceAsync(Idle);
        Assert.True(HasSecret());

        await Server.EraseMetadataAsync(Bank, new MetadataOwner(TransactionId.Parse("private")), default);
        await Simulated.AdvanceAsync(Idle);
        Assert.False(HasSecret());

        await StopAsync();
        await DeletionTests.PurgeAsync(Server);
        await FollowAsync();
        Assert.True(SlotStub.Is(_votes.Peek(BankShard, 1)));
        Assert.DoesNotContain(BankShard, (await _follower.ReadHeadsAsync(default)).Since(null).Heights.Keys);

        bool HasSecret() => _votes.Peek(BankShard, 3)!.Vote!.Value.Span.IndexOf("a secret name"u8) >= 0;
    }

    [Fact]
    public async Task A_stopped_replica_knows_the_heads_and_the_newest_block_of_its_closed_copies()
    {
        await StartAsync();
        await PayAsync("new");
        var newest = Server.Shards.Single(shard => shard.Key == BankShard).Status;
        await StopAsync();

        var stopped = await LoadAsync([]);

        Assert.Equal(newest.Timestamp, stopped.Role!.NewestBlock);
        var heads = await stopped.ListCopiedAsync();
        Assert.Equal((Tenants + 3, newest.Hash), (heads.Count, heads.Single(head => head.Shard == BankShard).Sleeping!.Hash));
        Assert.Single(stopped.Heads);
    }

    [Fact]
    public async Task A_start_reads_neither_the_purged_copies_nor_all_heads()
    {
        await StartAsync();
        await DeletionTests.PurgeAsync(Server);
        await Server.CreateLedgerAsync(LedgerName.Parse("newcomer"), 1, default);
        await Simulated.AdvanceAsync(Idle);
        await StopAsync();

        // A start that looked at these rows would reopen the copy, and take the head for the newest.
        _votes.Forget(BankShard, new Slot(1));
        var block = _votes.Peek(new ShardKey(LedgerName.Parse("t0"), 0), 1)!;
        await _votes.WriteAsync(BankShard, new Slot(1), block, SlotVersion.None, default);
        await _votes.Alarms.RaiseHeadAsync(new SleepingHead(LedgerName.Parse("unread"), 1, Timestamp.Max), default);
        var stopped = await LoadAsync([]);

        Assert.Empty(stopped.KeptDeleted);
        Assert.NotEqual(Timestamp.Max, stopped.Role!.NewestBlock);
        await Assert.ThrowsAsync<LedgerNotFoundException>(() => stopped.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public void A_hint_without_a_head_keeps_the_earlier_head_and_doubts_it()
    {
        var hint = new HeadHint(Bank, _source, null).After(new HeadHint(Bank, _source, new ListedHead(7, null)));

        Assert.Equal(7ul, hint.Head?.Height);
        Assert.True(hint.Doubts(7));
    }

    [Fact]
    public async Task A_damaged_copy_is_named_and_keeps_no_other_from_starting()
    {
        var wide = new ShardKey(LedgerName.Parse("wide"), 1);
        await StartAsync();
        await Server.CreateLedgerAsync(wide.Ledger, 2, default);
        await Simulated.AdvanceAsync(Idle);
        await StopAsync();
        _votes.FlipBit(wide, new Slot(1), -1);

        // A promotion must still fail.
        var stopped = await LoadAsync([]);
        await Assert.ThrowsAsync<UnavailableException>(stopped.ListCopiedAsync);
        await stopped.EndAsync();
        await FollowAsync();
        await PayAsync("after");

        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
        Assert.Contains(_follower.Troubles, trouble => trouble.Text.Contains("wide/1", StringComparison.Ordinal));
    }

    private async Task<LocalLedgers> ServeAsync(IReadOnlyList<ISlotStore?> stores, IShardIndex index)
    {
        var ports = new HostPorts(
            StoreAcceptors.Fixed(stores), index, _machine.Signer, new SeededEntropy(2 + _others.Count), Simulated.Time, "test.example")
        {
        };
        var options = new ShardOptions { SleepAfter = TimeSpan.FromSeconds(20), DeletionGrace = TimeSpan.Zero };
        var server = new LocalLedgers(ports, options, NullLoggerFactory.Instance);
        _others.Add(server);
        await server.StartAsync(default);
        return server;
    }

    /// <summary>A second server on a copy of the votes, with the same key.</summary>
    private async Task<LocalLedgers> CopyServerAsync()
    {
        var copy = new MemorySlotStore();
        foreach (var shard in (await Server.ReadHeadsAsync(default)).Since(null).Heights.Keys)
        {
            for (var height = 1UL; _machine.Stores[0].Peek(shard, height) is { Vote: not null } state; height++)
            {
                await copy.WriteAsync(shard, new Slot(height), state, SlotVersion.None, default);
            }
        }

        var server = await ServeAsync([copy], new MemoryShardIndex());
        await Simulated.AdvanceAsync(Idle);
        return server;
    }

    private async Task StartAsync()
    {
        _source.Server = await ServeAsync(_machine.Stores, _machine.Index);
        foreach (var name in Enumerable.Range(0, Tenants).Select(i => $"t{i}").Prepend("oldest").Append("bank"))
        {
            await Server.CreateLedgerAsync(LedgerName.Parse(name), 1, default);
        }

        await Server.SubmitAsync(Bank, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
        await FollowAsync();
        await Simulated.AdvanceAsync(Idle);
        _source.Forget();
    }

    private async Task<ReadReplica> LoadAsync(IBlockSource[] sources)
    {
        var ports = new ReplicaPorts(sources, _votes, _index, _notes, _own, new SeededEntropy(1), Simulated.Time)
        {
            MaxPolledShards = 1,
            MaxOpen = 3,
            MaxUncomparedAsleep = Week,
        };
        var trusted = VerifierKey.For("test.example/synod/0", _machine.Signer.PublicKey);
        var follower = new ReadReplica(ports, [trusted], new ShardOptions(), NullLoggerFactory.Instance);
        await follower.LoadAsync();
        return follower;
    }

    private async Task FollowAsync(params Source[] others)
    {
        _follower = await LoadAsync([_source, .. others]);
        _running = _follower.RunAsync(_stop.Token);
        await Simulated.AdvanceAsync(2 * Moment);
    }

    private async Task StopAsync()
    {
        _stop.Cancel();
        await _running;
        await _follower.EndAsync();
        _stop.Dispose();
        _stop = new CancellationTokenSource();
    }

    /// <summary>Leaves the note as a kill does before the first batch of new ledgers has ended.</summary>
    private async Task ForgetFetchedAsync()
    {
        var rows = new ReplicaRows(new ReplicaPorts([], _votes, _index, _notes, _own, new SeededEntropy(1), Simulated.Time));
        await rows.LoadAsync();
        await rows.ChangeNoteAsync(note => note with { Ledgers = 0 });
    }

    private async Task PayAsync(string id)
    {
        Assert.IsType<CommandResult.Done>(await Server.SubmitOneAsync(Pay(id, "world", "a", 1)));
        await Simulated.AdvanceAsync(Moment);
    }

    /// <summary>Answers as the gateway does, with pages of three ledgers.</summary>
    private sealed class Source(string name) : IBlockSource
    {
        private readonly List<string> _waking = [];

        public string Name => name;

        public LocalLedgers Server { get; set; } = null!;

        public bool IsDown { get; set; }

        /// <summary>True to answer as version 1.5: without hashes and changes.</summary>
        public bool IsOld { get; set; }

        public bool HidesFresh { get; set; }

        /// <summary>How long a request takes that would wake a ledger.</summary>
        public TimeSpan Delay { get; set; }

        public int Pages { get; private set; }

        /// <summary>The kinds of requests that would wake a ledger.</summary>
        public string[] Waking => [.. _waking.Distinct()];

        /// <summary>The ledgers whose heads were asked for one by one.</summary>
        public List<string> AskedHeads { get; } = [];

        private LocalLedgers Up => IsDown ? throw new SourceException("It is down.") : Server;

        public void Forget()
        {
            _waking.Clear();
            AskedHeads.Clear();
            Pages = 0;
        }

        public async ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken token)
        {
            var heads = await Up.RunAsync(new AddNewHeads(await Up.RunAsync(new ReadRecentHeads(), token), since!.Value), token);
            return Show(heads.Since(HidesFresh ? Timestamp.Max : since));
        }

        public async ValueTask<ShardHeights?> ReadChangedHeadsAsync(Timestamp since, CancellationToken token) =>
            IsOld ? await ReadHeadsAsync(since, token) : (await ReadSinceAsync(since, token)).AsChanges();

        public async ValueTask<ShardHeights?> ReadHeadPageAsync(LedgerName? after, CancellationToken token)
        {
            var (page, next) = (await Up.RunAsync(new ReadHeadPage(after, 4), token)).Page(after, 3);
            Pages++;
            return Show(page.Since(null) with { Next = next });
        }

        public async ValueTask<ShardHeights?> ReadHeadsOfAsync(LedgerName ledger, CancellationToken token)
        {
            AskedHeads.Add(ledger.Value);
            return (await Up.RunAsync(new AddStoredHead(await Up.RunAsync(new ReadRecentHeads(), token), ledger), token)).Since(null);
        }

        public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token) =>
            (await AskAsync("blocks", shard, new ReadBlocks(shard.Number, from, wait), token))!.Value;

        public async ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            Encoding.UTF8.GetBytes((await AskAsync("prove", shard, new ProveCheckpoint(shard.Number, oldSize, height), token))!);

        private ShardHeights Show(ShardHeights heads) => IsOld ? heads with { Hashes = new Dictionary<ShardKey, Hash256>() } : heads;

        private async Task<ShardHeads> ReadSinceAsync(Timestamp since, CancellationToken token) =>
            await Up.RunAsync(new AddChangedHeads(await Up.RunAsync(new ReadRecentHeads(), token), since), token);

        private async Task<T> AskAsync<T>(string kind, ShardKey shard, ILedgerQuery<T> query, CancellationToken token)
        {
            var server = Up;
            if (shard != ShardKey.Directory)
            {
                _waking.Add($"{kind} {shard.Ledger}");
                await (Delay > TimeSpan.Zero ? Simulated.PassAsync(Delay) : Task.CompletedTask);
            }

            return await server.RunAsync(shard.Ledger, query, token);
        }
    }
}
