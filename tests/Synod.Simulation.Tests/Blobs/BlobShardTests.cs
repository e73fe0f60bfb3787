using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Index;
using Synod.Storage.Memory;

namespace Synod.Simulation.Tests;

/// <summary>A real shard with its index in blobs: restarts, outages, losses, erasures and purges.</summary>
public sealed class BlobShardTests : IDisposable
{
    private static readonly ShardKey Key = MadeChain.Shard;
    private static readonly ShardIdentity Identity = new(1, "test.example/bank/0");

    private readonly CountedBlobs _blobs = new();
    private readonly MemorySlotStore _votes = new();
    private readonly SimSigner _signer = new(new SimRandom(1), () => FaultMix.None);
    private readonly HashSet<ulong> _readVotes = [];
    private readonly List<BlobShardIndex> _opened = [];
    private IAcceptor[]? _acceptors;
    private ulong _starts;
    private int _paid;

    private BlobChecker Contents => new(_blobs.Stored, _blobs.Options);

    public void Dispose() => _signer.Dispose();

    [SimulatedFact]
    public async Task A_ledger_below_256_blocks_has_no_blob_and_opens_with_one_read()
    {
        await (await StartAsync(payments: 250)).StopAsync();
        _blobs.Requests.Clear();

        await StartAsync();

        Assert.Empty(_blobs.Stored.All);
        Assert.Equal("read", Assert.Single(_blobs.Requests).Operation);
    }

    [SimulatedTheory]
    [Trait("Tier", "Thorough")]
    [InlineData(true, 1_270, 300)]
    [InlineData(true, 1_500, 300)]
    [InlineData(false, 2_040, 1_400)]
    public async Task A_new_process_reads_few_votes(bool isStopped, int payments, int most)
    {
        var first = await StartAsync(payments);
        await (isStopped ? first.StopAsync() : Simulated.AdvanceAsync(TimeSpan.FromSeconds(1)));
        _readVotes.Clear();

        var second = await StartAsync();

        Assert.InRange(_readVotes.Count, 1, most);
        Assert.True(Assert.IsType<CommandResult.Done>(await second.SubmitAsync(Pay(1))).IsRepeat);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task During_an_outage_only_commands_that_need_a_blob_are_refused_and_the_shard_stays_sound(bool hangs)
    {
        var server = await StartColdAsync();
        _blobs.HangsWhileAway = hangs;

        var batch = server.Shard.SubmitAsync([Pay(9_001), Pay(1), Pay(9_002)], default, default).AsTask();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1.5));
        Assert.Equal(TimeSpan.Zero, server.Shard.TurnTime);

        Assert.Collection(
            await batch, result => Assert.IsType<CommandResult.Done>(result),
            result => Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(result).Why),
            result => Assert.IsType<CommandResult.Done>(result));
        Assert.Null(server.Shard.Unavailable);
        Assert.Contains("cannot be read", Assert.Single(server.Index.Warnings), StringComparison.Ordinal);

        _blobs.HangsWhileAway = null;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(3));
        Assert.Empty(server.Index.Warnings);
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(1))).IsRepeat);
    }

    [SimulatedFact]
    public async Task An_atomic_batch_that_needs_a_blob_during_an_outage_has_no_effect()
    {
        var server = await StartColdAsync();
        var height = (await server.Shard.RunAsync(ReadHead.Instance, default)).Seen.Height;
        _blobs.HangsWhileAway = false;

        var results = await server.Shard.SubmitAsync([Pay(9_001), Pay(1)], new SubmitOptions { IsAtomic = true }, default);

        Assert.All(results, result => Assert.IsType<CommandResult.Failed>(result));
        Assert.Equal(height, (await server.Shard.RunAsync(ReadHead.Instance, default)).Seen.Height);
    }

    [SimulatedFact]
    public async Task A_standby_that_is_behind_its_index_takes_over_during_an_outage()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 4096, PieceBytes = 8192 };
        var (server, ports) = (await StartAsync(payments: 3), PortsOf(_blobs.Open()));
        var standby = new ShardStandby(Key, ports, new ShardOptions(), NullLogger.Instance);
        await standby.CatchUpAsync(default);
        await PayAsync(server, 260);
        await server.StopAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(62));
        _blobs.HangsWhileAway = true;

        var shard = new Shard(Key, Identity, ports, new ShardOptions(), NullLogger.Instance, standby);
        _ = shard.RunLoopAsync(CancellationToken.None);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Null(shard.Unavailable);
        Assert.IsType<CommandResult.Done>(Assert.Single(await shard.SubmitAsync([Pay(9_001)], default, default)));
        Assert.IsType<CommandResult.Failed>(Assert.Single(await shard.SubmitAsync([Pay(100)], default, default)));
    }

    [SimulatedFact]
    public async Task A_shard_that_opens_during_an_outage_replays_its_votes_and_knows_every_id()
    {
        await (await StartColdAsync()).StopAsync();
        _blobs.HangsWhileAway = true;

        var server = await StartAsync();

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(1))).IsRepeat);
        Assert.Equal(0UL, (await server.Shard.Recovered).SnapshotHeight);
    }

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task A_replay_skips_to_the_snapshot_once_the_outage_has_ended()
    {
        await (await StartAsync(payments: 5_200)).StopAsync();
        _blobs.HangsWhileAway = false;
        _readVotes.Clear();

        var starting = StartAsync();
        await Simulated.UntilAsync(() => _readVotes.Count > 0);
        _blobs.HangsWhileAway = null;
        await starting;

        Assert.InRange(_readVotes.Count, 1, 2_000);
    }

    [SimulatedFact]
    public async Task A_retry_is_not_booked_again_after_the_blobs_have_vanished_and_the_index_is_written_anew()
    {
        var server = await StartColdAsync();
        _blobs.Stored.All = _blobs.Stored.All.Clear();

        Assert.IsType<CommandResult.Failed>(await server.SubmitAsync(Pay(1)));

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(1))).IsRepeat);
        Assert.Empty(server.Index.Warnings);
    }

    [SimulatedFact]
    public async Task Lost_blobs_are_written_anew_although_the_votes_show_no_majority_for_the_newest_block()
    {
        WatchedAcceptor[] three = [.. Enumerable.Range(0, 3).Select(_ => Watch(new MemorySlotStore()))];
        _acceptors = three;
        var server = await StartColdAsync();
        three[2].IsAway = true;
        await PayAsync(server, 1);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        (three[0].IsAway, three[2].IsAway, _blobs.Stored.All) = (true, false, _blobs.Stored.All.Clear());

        Assert.IsType<CommandResult.Failed>(await server.SubmitAsync(Pay(1)));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(70));

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(_paid))).IsRepeat);
    }

    [SimulatedFact]
    public async Task An_index_that_has_lost_blocks_does_not_name_a_newest_one()
    {
        var (shop, index) = (new ShopChain(1), _blobs.Open());
        await shop.GrowAsync(index, 20);
        await shop.SaveAsync(index);
        _blobs.Stored.All = _blobs.Stored.All.Clear();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(62));

        await Assert.ThrowsAsync<StoreException>(() => index.BlockAtAsync(Key, Timestamp.Max, default).AsTask());
    }

    [SimulatedFact]
    public async Task A_full_disk_makes_the_cache_evict_pages_below_its_limit()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 4096, PieceBytes = 8192 };
        MemoryPages disk = null!;
        var (shop, index) = (new ShopChain(10), _blobs.Open(disk = new MemoryPages(() => disk.Bytes >= 256 << 10)));

        for (var round = 0; round < 20; round++)
        {
            await shop.GrowAsync(index, 10, payments: 10);
            await shop.SaveAsync(index);
        }

        Assert.InRange(disk.MaxBytes, 256 << 10, 260 << 10);
        Assert.Single(await index.FindTransactionsAsync(Key, [ShopChain.IdOf(17)], default));
    }

    [SimulatedFact]
    public async Task A_page_read_gives_up_in_time_while_many_uploads_hang()
    {
        var blobs = _blobs.Open().BlobsOf(Key);
        _blobs.HangsWhileAway = true;
        var uploads = Task.WhenAll(Enumerable.Range(0, 100).Select(number => blobs.WriteAsync($"piece-{number}", [1])));
        var start = Simulated.Time.GetTimestamp();

        await Assert.ThrowsAsync<StoreException>(() => blobs.ReadAsync(new PageRange("piece", 0, 1)));

        Assert.InRange(Simulated.Time.GetElapsedTime(start).TotalSeconds, 2, 3);
        await Assert.ThrowsAsync<StoreException>(() => uploads);
    }

    [SimulatedFact]
    public async Task A_download_gives_up_within_seconds_of_an_outage_while_many_uploads_hang()
    {
        var blobs = _blobs.Open().BlobsOf(Key);
        _blobs.HangsWhileAway = true;
        var uploads = Task.WhenAll(Enumerable.Range(0, 100).Select(number => blobs.WriteAsync($"piece-{number}", [1])));
        var start = Simulated.Time.GetTimestamp();

        await Assert.ThrowsAsync<StoreException>(() => blobs.ReadAsync(new PageRange("piece", 0, 1 << 20)));

        Assert.InRange(Simulated.Time.GetElapsedTime(start).TotalSeconds, 8, 9);
        await Assert.ThrowsAsync<StoreException>(() => uploads);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_transfer_without_a_response_is_repeated_while_the_blobs_answer_other_requests(bool isDownload)
    {
        var index = _blobs.Open();
        var (blobs, bytes) = (index.BlobsOf(Key), new byte[128 << 10]);
        await blobs.WriteAsync("piece", bytes);
        _blobs.LosesNextRequest = true;

        await (isDownload ? blobs.ReadAsync(new PageRange("piece", 0, bytes.Length)) : blobs.WriteAsync("piece", bytes));

        Assert.False(_blobs.LosesNextRequest);
        Assert.Empty(index.Warnings);
    }

    [SimulatedFact]
    public async Task Damage_is_reported_and_a_rebuild_repairs_it_while_the_shard_runs()
    {
        var server = await StartColdAsync();
        var piece = Contents.Root + Contents.Manifest!.Facts[0].File.PieceAt(0);
        _blobs.Stored.Put(piece, new byte[_blobs.Stored.All[piece].Bytes.Length]);

        Assert.IsType<CommandResult.Failed>(await server.SubmitAsync(Pay(1)));
        Assert.Contains("synod index rebuild bank", Assert.Single(server.Shard.Damage).Reason, StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(9_001)));

        await RebuildAsync(force: false);

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(1))).IsRepeat);
        Assert.Empty(server.Shard.Damage);
        Assert.Empty(server.Index.Warnings);
        Assert.Equal(Contents.Named.Append(Contents.Root + "manifest").Distinct().Order(StringComparer.Ordinal), _blobs.Stored.All.Keys);
    }

    [SimulatedFact]
    public async Task A_rebuild_replaces_an_index_that_is_ahead_of_the_votes_only_by_force()
    {
        await (await StartAsync(payments: 3)).StopAsync();
        var (shop, index) = (new ShopChain(1), _blobs.Open());
        await shop.GrowAsync(index, 20);
        await shop.SaveAsync(index);
        var before = _blobs.Stored.All.Keys.ToArray();

        var refusal = await Assert.ThrowsAsync<StoreException>(() => RebuildAsync(force: false));
        Assert.Contains("--force", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _blobs.Stored.All.Keys);

        Assert.Equal(5UL, await RebuildAsync(force: true));
    }

    [SimulatedFact]
    public async Task A_rebuild_reaches_the_newest_block_while_one_of_its_two_acceptors_is_away()
    {
        WatchedAcceptor[] three = [.. Enumerable.Range(0, 3).Select(_ => Watch(new MemorySlotStore()))];
        (_acceptors, three[2].IsAway) = (three, true);
        await (await StartAsync(payments: 3)).StopAsync();
        Assert.Equal(5UL, await RebuildAsync(force: false));

        (three[0].IsAway, three[2].IsAway) = (true, false);

        Assert.Equal(5UL, await RebuildAsync(force: false));
    }

    [SimulatedFact]
    public async Task Two_rebuilds_of_a_damaged_manifest_leave_all_pieces_of_the_one_that_wins()
    {
        await (await StartAsync(payments: 3)).StopAsync();
        for (var lag = 0; lag < 12; lag++)
        {
            _blobs.Stored.Put(Contents.Root + "manifest", new byte[100]);
            var first = RebuildAsync(force: false);
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(lag));

            await Task.WhenAll(first, RebuildAsync(force: false));

            Contents.RequireNamedPieces();
        }
    }

    [SimulatedFact]
    public async Task After_an_erasure_no_blob_and_no_cache_has_the_term_and_after_a_purge_none_has_the_ledger()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 4096, PieceBytes = 8192 };
        var (server, disk) = (await StartColdAsync(), new MemoryPages());
        var standby = new ShardStandby(Key, PortsOf(_blobs.Open(disk)), new ShardOptions(), NullLogger.Instance);
        var entry = (await server.Index.FindTransactionsAsync(Key, [Pay(7).Id], default)).Values.Single().Creation;
        TermFact[] term = [new(SearchTerm.Of(Pay(7).Metadata.Pairs[0]), entry)];
        await standby.CatchUpAsync(default);
        foreach (var index in new[] { server.Index, _opened[^1] })
        {
            Assert.Equal([entry], (await index.FindEntriesAsync(Key, term[0].Term, entry + 1, 1, default)).Entries);
        }

        Assert.NotEmpty(Contents.With(term));
        Assert.All([disk, server.Disk], cache => Assert.Contains(cache.Pages.Values, page => Contents.Has(page, term)));

        await server.Shard.RunAsync(new EraseMetadata(new MetadataOwner(Pay(7).Id)), default);
        Assert.Empty(Contents.With(term));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(62));
        Assert.All([disk, server.Disk], cache => Assert.DoesNotContain(cache.Pages.Values, page => Contents.Has(page, term)));
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(8))).IsRepeat);

        await server.Index.DropAsync(Key, default);
        await _opened[^1].DropAsync(Key, default);
        Assert.Empty(_blobs.Stored.All);
        Assert.All([disk, server.Disk], cache => Assert.Empty(cache.Pages));
    }

    [SimulatedFact]
    public async Task A_rebuild_leaves_out_the_terms_of_a_recorded_erasure_that_has_not_reached_the_votes()
    {
        var server = await StartAsync(payments: 8);
        var places = await server.Index.FindTransactionsAsync(Key, [Pay(6).Id, Pay(7).Id], default);
        _blobs.HangsWhileAway = false;
        await Assert.ThrowsAsync<OutcomeUnknownException>(
            () => server.Shard.RunAsync(new EraseMetadata(new MetadataOwner(Pay(7).Id)), default).AsTask());
        _blobs.HangsWhileAway = null;

        await RebuildAsync(force: false);

        Assert.NotEmpty(Contents.With([TermOf(6)]));
        Assert.Empty(Contents.With([TermOf(7)]));

        TermFact TermOf(int number) => new(SearchTerm.Of(Pay(number).Metadata.Pairs[0]), places[Pay(number).Id].Creation);
    }

    [SimulatedFact]
    public async Task A_repeated_erasure_removes_the_term_that_a_rebuild_by_version_1_5_has_brought_back_during_the_failed_one()
    {
        var acceptor = Watch(_votes);
        _acceptors = [acceptor];
        var (server, owner) = (await StartAsync(payments: 8), new MetadataOwner(Pay(7).Id));
        var entry = (await server.Index.FindTransactionsAsync(Key, [Pay(7).Id], default)).Values.Single().Creation;
        TermFact[] term = [new(SearchTerm.Of(Pay(7).Metadata.Pairs[0]), entry)];
        acceptor.BeforeAsk = async () =>
        {
            if (Contents.Manifest is { Erasures: 1, Generation: BlobShard.FirstGeneration })
            {
                await RebuildAsync(force: false, heedsErasures: false);
                _blobs.HangsWhileAway = false;
            }
        };
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => server.Shard.RunAsync(new EraseMetadata(owner), default).AsTask());
        Assert.NotEmpty(Contents.With(term));
        _blobs.HangsWhileAway = null;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(3));

        await server.Shard.RunAsync(new EraseMetadata(owner), default);

        Assert.Empty(Contents.With(term));
    }

    [SimulatedFact]
    public async Task A_repeated_erasure_removes_the_term_that_a_leader_without_blobs_has_left_and_no_other()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 4096, PieceBytes = 8192 };
        var payment = Pay(1_000) with { Reference = Reference.Parse("invoice-7") };
        var first = await StartAsync(payments: 300);
        await first.SubmitAsync(payment);
        await first.StopAsync();
        var local = new Shard(Key, Identity, PortsOf(new MemoryShardIndex()), new ShardOptions(), NullLogger.Instance);
        var loop = local.RunLoopAsync(CancellationToken.None);
        await local.Recovered;
        await local.RunAsync(new EraseMetadata(new MetadataOwner(payment.Id)), default);
        local.Drain();
        await loop;
        var server = await StartAsync();
        var entry = (await server.Index.FindTransactionsAsync(Key, [payment.Id], default)).Values.Single().Creation;
        TermFact[] term = [new(SearchTerm.Of(payment.Metadata.Pairs[0]), entry)];
        Assert.NotEmpty(Contents.With(term));

        await server.Shard.RunAsync(new EraseMetadata(new MetadataOwner(payment.Id)), default);
        await server.Shard.RunAsync(new EraseMetadata(new MetadataOwner(payment.Id)), default);

        Assert.Empty(Contents.With(term));
        Assert.Equal(1, Contents.Manifest!.Erasures);
        Assert.NotEmpty(Contents.With([new(SearchTerm.Of(Pay(300).Metadata.Pairs[0]), entry - 1)]));
        Assert.Equal([entry], (await server.Index.FindEntriesAsync(Key, SearchTerm.Of(payment.Reference), entry + 1, 1, default)).Entries);
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitAsync(payment)).IsRepeat);
    }

    [SimulatedFact]
    public async Task An_erasure_during_an_outage_fails_before_it_erases_a_vote()
    {
        var server = await StartAsync(payments: 8);
        _blobs.HangsWhileAway = false;

        await Assert.ThrowsAsync<OutcomeUnknownException>(
            () => server.Shard.RunAsync(new EraseMetadata(new MetadataOwner(Pay(7).Id)), default).AsTask());

        var view = await server.Shard.RunAsync(new FindShardTransaction(Pay(7).Id, ReadConsistency.Local), default);
        Assert.Equal(Pay(7).Metadata, view!.Metadata);
    }

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task A_standby_leaves_publishing_to_its_leader()
    {
        var server = await StartColdAsync();
        var standby = new ShardStandby(Key, PortsOf(_blobs.Open()), new ShardOptions(), NullLogger.Instance);
        _blobs.Requests.Clear();
        for (var round = 0; round < 21; round++)
        {
            await PayAsync(server, 100);
            while (await standby.CatchUpAsync(default))
            {
            }

            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(20));
        }

        Assert.Equal(2, _blobs.Requests.Count(request => request.Operation == "write" && request.Name == Contents.Root + "manifest"));
    }

    private static SubmitTransaction Pay(int number) => new(
        TransactionId.Parse($"t-{number}"), [new Transfer(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1))], null,
        Metadata.TryCreate([new("name", $"person {number}")], out var metadata, out _) ? metadata : Metadata.None, default);

    private static OpenAccount Open(string id) =>
        new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None);

    private ShardPorts PortsOf(IShardIndex index)
    {
        if (index is BlobShardIndex inBlobs)
        {
            _opened.Add(inBlobs);
        }

        return new(_acceptors ?? [Watch(_votes)], index, _signer, new SimEntropy(new SimRandom(++_starts)), Simulated.Time);
    }

    private WatchedAcceptor Watch(MemorySlotStore votes) => new(new StoredAcceptor(Key, votes), _readVotes);

    private Task<ulong> RebuildAsync(bool force, bool heedsErasures = true)
    {
        return new IndexRebuild(draft => _blobs.Open(draft: draft), _blobs.OfProcess()).RunAsync(Key, ReplayAsync, force);

        Task ReplayAsync(IShardIndex index, BlockRow? known)
        {
            if (!heedsErasures)
            {
                ((BlobShardIndex)index).Erasures = null;
            }

            return ChainReplay.RunAsync(Key, PortsOf(index), known, NullLogger.Instance, default);
        }
    }

    private async Task<Server> StartAsync(int payments = 0)
    {
        var disk = new MemoryPages();
        var index = _blobs.Open(disk);
        var shard = new Shard(Key, Identity, PortsOf(index), new ShardOptions(), NullLogger.Instance);
        var server = new Server(shard, index, disk, shard.RunLoopAsync(CancellationToken.None));
        await shard.Recovered;
        await shard.SubmitAsync(payments == 0 ? [] : [Open("a"), Open("b")], default, default);
        await PayAsync(server, payments);
        return server;
    }

    // A process that has opened the published index of 300 payments, and has read none of its pages.
    private async Task<Server> StartColdAsync()
    {
        await (await StartAsync(payments: 300)).StopAsync();
        return await StartAsync();
    }

    private async Task PayAsync(Server server, int payments)
    {
        for (var i = 0; i < payments; i++)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitAsync(Pay(++_paid)));
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(1));
        }
    }

    private sealed record Server(Shard Shard, BlobShardIndex Index, MemoryPages Disk, Task Loop)
    {
        public async Task<CommandResult> SubmitAsync(Command command) =>
            Assert.Single(await Shard.SubmitAsync([command], default, default));

        public async Task StopAsync()
        {
            Shard.Drain();
            await Loop;
            await Index.DisposeAsync();
        }
    }

    /// <summary>Notes the slots whose votes are read. Each read takes 5 ms for each slot.</summary>
    private sealed class WatchedAcceptor(IAcceptor acceptor, HashSet<ulong> read) : IAcceptor
    {
        public bool IsAway { get; set; }

        public Func<Task> BeforeAsk { get; set; } = () => Task.CompletedTask;

        private IAcceptor Reached => IsAway ? throw new StoreException("The acceptor is away.") : acceptor;

        public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
        {
            await BeforeAsk();
            return await Reached.HandleAsync(request, cancellationToken);
        }

        public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken)
        {
            var states = await Reached.ReadAsync(first, limit, cancellationToken);
            read.UnionWith(Enumerable.Range(0, states.Count).Select(at => first.Number + (ulong)at));
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(5) * states.Count);
            return states;
        }
    }
}
