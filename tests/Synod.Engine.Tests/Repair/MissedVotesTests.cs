using System.Text;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Acceptor 1 is away, and then gets every vote. Each start is a new leader with an empty disk, after a crash.</summary>
public sealed class MissedVotesTests
{
    private static readonly TimeSpan Asleep = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Votes_return_after_crashes_and_the_status_says_when(bool maySleep, bool fallsAsleep)
    {
        await using var rig = await Rig.StartAsync(maySleep: maySleep);

        // The acceptor leaves with a promise in the next slot, which is a row but no vote.
        await rig.RestartAsync();
        await rig.Server.BalanceAsync("a");
        rig.Store.Lose(1);
        await rig.PayAsync(100);
        await Simulated.AdvanceAsync(fallsAsleep ? Asleep : TimeSpan.Zero);
        await rig.RestartAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(3));
        Assert.Contains("Acceptor 1 does not answer. It gets its missed votes when it is back.", await rig.MissingAsync());

        rig.BringBack(1);
        await rig.UntilReportedWholeAsync(2 * Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(["acceptor 1: 100 votes missing, mended"], (await rig.Server.StatusAsync(default)).Mending);
        Assert.Empty(await rig.NotesAsync("gap"));
    }

    [Fact]
    public async Task A_damaged_record_at_the_start_of_a_gap_is_rewritten()
    {
        await using var rig = await Rig.StartAsync();
        await rig.RestartAsync();
        await rig.Server.BalanceAsync("a");
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(Asleep);
        rig.Store[1].FlipBit(BankShard, new Slot(3), 3);

        rig.BringBack(1);
        await rig.UntilReportedWholeAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(["acceptor 1: 4 votes missing, 1 damaged, mended"], (await rig.Server.StatusAsync(default)).Mending);
    }

    [Fact]
    public async Task The_chains_of_keys_and_silos_are_repaired()
    {
        await using var rig = await Rig.StartAsync();
        ShardKey[] chains = [ReplicatedValue.Silos, ReplicatedValue.KeyLog];
        rig.Store.Lose(1);
        foreach (var chain in chains.Concat(chains))
        {
            var value = new ReplicatedValue(chain, rig.Store.Open(), new SeededEntropy(77), Simulated.Time);
            Assert.True(await value.TryReplaceAsync(await value.ReadAsync(default), "text", default));
        }

        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        Assert.All(chains, rig.AssertWhole);
    }

    [Fact]
    public async Task Repair_reads_the_gap_and_neither_the_history_nor_the_other_ledgers()
    {
        await using var rig = await Rig.StartAsync();
        await rig.PayAsync(300);
        await rig.CreateTenantsAsync(30);
        await Simulated.AdvanceAsync(Soon);
        rig.Store.Lose(1);
        await rig.PayAsync(10);
        await Simulated.AdvanceAsync(Asleep);
        await rig.RestartAsync();
        Assert.Equal(["gap_bank_312"], await rig.NotesAsync("gap"));

        string[] awake = [.. rig.Server.Shards.SelectMany(shard => rig.Blocks(2, shard.Key))];
        var read = 0;
        rig.Store[2].AfterRange = records =>
        {
            read += records.Count(record => record.State.Vote is { } vote && !awake.Contains(Encoding.Latin1.GetString(vote.Value.Span)));
            return Task.FromResult(records);
        };
        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(2 * 10, read);
    }

    [Fact]
    public async Task An_absent_acceptor_gets_no_more_requests_for_more_gaps()
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(1);
        var few = await CountReadsAsync();

        await rig.CreateTenantsAsync(30);

        Assert.InRange(await CountReadsAsync(), 1, few + 1);

        async Task<int> CountReadsAsync()
        {
            await Simulated.AdvanceAsync(Soon);
            var reads = 0;
            rig.Store[1].BeforeRead = () => throw new StoreException($"Away for {++reads} reads.");
            await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));
            return reads;
        }
    }

    [Fact]
    public async Task Repair_is_faster_than_the_writing_was()
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        var roundTrip = TimeSpan.FromSeconds(0.2);
        rig.Store.Lose(1);
        await rig.PayAsync(500);

        rig.BringBack(1);
        rig.Store[1].BeforeWrite = (_, _, _) => Simulated.AdvanceAsync(roundTrip);
        await Simulated.AdvanceAsync(500 * roundTrip / 5);

        rig.AssertWhole(BankShard);
    }

    [Theory]
    [InlineData("an upgrade", 30)]
    [InlineData("a restart", 30)]
    [InlineData("a leader with an outdated set", 400)]
    public async Task A_gap_without_a_note_is_found_after(string cause, int seconds)
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(Asleep);
        await rig.DeleteNotesAsync("gap_bank_7", "verified_bank_0");
        if (cause == "an upgrade")
        {
            // By then the change row is too old to be read.
            await Simulated.AdvanceAsync(2 * ChangeRow.Overlap);
            await rig.DeleteNotesAsync("walk");
        }

        await (cause == "a leader with an outdated set" ? Task.CompletedTask : rig.RestartAsync());
        Assert.Empty(await rig.NotesAsync("gap"));
        rig.BringBack(1);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(seconds));

        rig.AssertWhole(BankShard);
        Assert.DoesNotContain(rig.Server.Shards, shard => shard.Key == BankShard);
    }

    [Theory]
    [InlineData("""{"Store":"another","Heights":{"1":99,"2":99,"3":99}}""")]
    [InlineData("{garbled")]
    public async Task A_foreign_or_damaged_note_verifies_nothing(string text)
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await rig.Rows.PutNoteAsync(new StoreNote("verified_bank_0", 0, text), default);
        await rig.Rows.PutNoteAsync(new StoreNote("gap_bank_99", 0, text), default);

        await rig.RestartAsync();
        rig.BringBack(1);
        await rig.UntilReportedWholeAsync(Soon);

        rig.AssertWhole(BankShard);
    }

    [Fact]
    public async Task One_of_five_is_repaired_while_another_stays_away()
    {
        await using var rig = await Rig.StartAsync(acceptors: 5);
        rig.Store.Lose(1, 5);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(Asleep);

        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(["gap_bank_7"], await rig.NotesAsync("gap"));
    }

    [Fact]
    public async Task A_gap_outlives_the_replacement_of_both_acceptors_that_have_its_note()
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        var walk = (await rig.Rows.ReadCopiesOfNoteAsync("walk", default)).First();
        await rig.Store.RequestChangeAsync([2, 3], 2);
        await rig.Store.UntilDoneAsync();
        await Simulated.AdvanceAsync(2 * ChangeRow.Overlap);

        // The walk of the old set has ended, and the new set has not begun its own.
        await rig.DeleteNotesAsync(await rig.NotesAsync("gap"));
        await rig.Rows.PutNoteAsync(walk, default);
        await rig.RestartAsync();

        rig.BringBack(1);
        await rig.UntilReportedWholeAsync(Soon);

        Assert.Equal(rig.Blocks(4, BankShard), rig.Blocks(1, BankShard));
    }

    [Fact]
    public async Task A_chain_that_cannot_be_repaired_is_a_warning_and_holds_up_no_other()
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await rig.CreateTenantsAsync(1);
        await Simulated.AdvanceAsync(Asleep);

        rig.BringBack(1);
        rig.Store[1].BeforeWrite = (shard, _, _) => shard == BankShard ? throw new StoreException("A bad page.") : Task.CompletedTask;
        await Simulated.AdvanceAsync(3 * Soon);

        rig.AssertWhole(new ShardKey(LedgerName.Parse("tenant-0"), 0));
        Assert.Equal(["The repair of missed votes keeps failing. bank/0: A bad page."], rig.Server.Warnings);
        Assert.Contains("Votes to verify or copy for acceptor 1: 5.", await rig.MissingAsync());
        Assert.EndsWith("repair goes on", Assert.Single((await rig.Server.StatusAsync(default)).Mending), StringComparison.Ordinal);
        rig.BringBack(1);
        await rig.UntilReportedWholeAsync(Soon);
        Assert.Empty(rig.Server.Warnings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_erasure_that_overtakes_a_copy_is_not_undone(bool missesTheAcceptor)
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        rig.Store.Lose(1);
        await rig.Server.SubmitOneAsync(Open("ada", Overdraft.None) with { Metadata = name });
        var copy = await rig.HoldCopiesAsync();

        rig.Store.Lose(missesTheAcceptor ? [1] : []);
        await rig.Server.EraseMetadataAsync(Bank, new(AccountId.Parse("ada")), default);
        rig.BringBack(1);
        copy.SetResult();
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.DoesNotContain(rig.Blocks(1, BankShard), block => block.Contains("Lovelace", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_acceptor_that_missed_an_erasure_gives_the_metadata_to_no_read_and_no_update(bool restarts)
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        var id = TransactionId.Parse("gift");
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        Assert.True(Metadata.TryCreate([new("state", "checked")], out var state, out _));
        await rig.Server.SubmitOneAsync(Pay("gift", "world", "a", 1) with { Metadata = name });
        await Simulated.AdvanceAsync(Soon);
        rig.Store[1].BeforeWrite = (_, _, _) => throw new StoreException("Read-only.");

        Assert.Equal([1], (await rig.Server.EraseMetadataAsync(Bank, new(id), default))!.MissingAcceptors);
        if (restarts)
        {
            await rig.RestartAsync();
        }

        Assert.Null((await rig.Server.RunAsync(Bank, new FindTransaction(id), default))!.Metadata);
        await rig.Server.SubmitOneAsync(new ChangeMetadata(id, state) { Revision = 0 });
        Assert.Equal(state, (await rig.Server.RunAsync(Bank, new FindTransaction(id), default))!.Metadata);
    }

    [Fact]
    public async Task A_leader_that_cannot_read_the_notes_of_erasures_takes_payments_and_no_metadata_update_until_it_can()
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        var id = TransactionId.Parse("gift");
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        Assert.True(Metadata.TryCreate([new("state", "checked")], out var state, out _));
        await rig.Server.SubmitOneAsync(Pay("gift", "world", "a", 1) with { Metadata = name });
        await Simulated.AdvanceAsync(Soon);
        rig.Store[1].BeforeWrite = (_, _, _) => throw new StoreException("Read-only.");
        await rig.Server.EraseMetadataAsync(Bank, new(id), default);
        BeforeNoteLists(() => throw new StoreException("The table is away."));
        await rig.RestartAsync();

        var ofAccount = new ChangeAccount(AccountId.Parse("a"), null) { Metadata = state };
        var results = await rig.Server.SubmitAsync(Bank, [new ChangeMetadata(id, state), ofAccount, Pay("tip", "world", "a", 1)], default);
        Assert.IsType<CommandResult.Failed>(results[0]);
        Assert.IsType<CommandResult.Failed>(results[1]);
        Assert.IsType<CommandResult.Done>(results[2]);

        BeforeNoteLists(() => { });
        await rig.Server.SubmitOneAsync(new ChangeMetadata(id, state) { Revision = 0 });
        Assert.Equal(state, (await rig.Server.RunAsync(Bank, new FindTransaction(id), default))!.Metadata);

        void BeforeNoteLists(Action action) => Array.ForEach([1, 2, 3], number => rig.Store[number].Alarms.BeforeNoteList = action);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("sleep")]
    [InlineData("a crash")]
    [InlineData("new acceptors")]
    public async Task An_erasure_that_missed_an_acceptor_completes_by_itself_after(string meanwhile)
    {
        await using var rig = await Rig.StartAsync(maySleep: meanwhile != "nothing");
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        await rig.Server.SubmitOneAsync(Open("ada", Overdraft.None) with { Metadata = name });
        await Simulated.AdvanceAsync(3 * Soon);
        rig.Store.Lose(1);
        rig.Store[1].Alarms.BeforeNoteChange = () => throw new StoreException("Away.");

        var erasure = await rig.Server.EraseMetadataAsync(Bank, new(AccountId.Parse("ada")), default);

        Assert.Equal([1], erasure!.MissingAcceptors);
        if (meanwhile == "a crash")
        {
            await rig.RestartAsync();
        }
        else if (meanwhile == "new acceptors")
        {
            await rig.Store.RequestChangeAsync([2, 3], 2);
            await rig.Store.UntilDoneAsync();
        }

        await Simulated.AdvanceAsync(Soon);
        Assert.Contains("Votes that an erasure has yet to reach: 1.", await rig.MissingAsync());
        Assert.Contains(rig.Blocks(1, BankShard), block => block.Contains("Lovelace", StringComparison.Ordinal));
        rig.BringBack(1);
        rig.Store[1].Alarms.BeforeNoteChange = () => { };
        await rig.UntilReportedWholeAsync(2 * Soon);
        Assert.Equal(rig.Blocks(rig.Store.Plan.Highest, BankShard), rig.Blocks(1, BankShard));
        Assert.DoesNotContain(rig.Blocks(1, BankShard), block => block.Contains("Lovelace", StringComparison.Ordinal));
        Assert.Empty(await rig.NotesAsync("erasure"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erasures_complete_on_an_acceptor_that_returns_retired(bool isRetiredFirst)
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.KeepsRetired = true;
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        await rig.Server.SubmitOneAsync(Open("ada", Overdraft.None) with { Metadata = name });
        var texts = new ReplicatedValue(ReplicatedValue.Silos, rig.Store.Open(), new SeededEntropy(77), Simulated.Time);
        Assert.True(await texts.TryReplaceAsync(await texts.ReadAsync(default), "Lovelace", default));
        Assert.True(await texts.TryReplaceAsync(await texts.ReadAsync(default), "nobody", default));
        await Simulated.AdvanceAsync(Soon);
        rig.Store.Lose(1);

        await (isRetiredFirst ? RetireAsync() : EraseAsync());
        await (isRetiredFirst ? EraseAsync() : RetireAsync());
        await rig.UntilReportedWholeAsync(4 * Soon);
        await Simulated.AdvanceAsync(2 * Soon);
        Assert.Empty(await rig.MissingAsync());
        Assert.Equal(2, CountNames());
        rig.BringBack(1);
        await Simulated.AdvanceAsync(2 * Soon);

        Assert.Equal(0, CountNames());
        Assert.Empty(await rig.NotesAsync("erasure"));

        async Task RetireAsync()
        {
            await rig.Store.RequestChangeAsync([1], 1);
            await rig.Store.UntilDoneAsync();
        }

        async Task EraseAsync()
        {
            await rig.Server.EraseMetadataAsync(Bank, new(AccountId.Parse("ada")), default);
            await texts.EraseEarlierAsync(default);
        }

        int CountNames() => rig.Blocks(1, BankShard).Concat(rig.Blocks(1, ReplicatedValue.Silos))
            .Count(value => value.Contains("Lovelace", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_erasure_rewrites_only_the_versions_that_an_acceptor_still_has()
    {
        await using var rig = await Rig.StartAsync();
        var keys = new ReplicatedValue(ReplicatedValue.Keys, rig.Store.Open(), new SeededEntropy(77), Simulated.Time);
        await WriteAsync("Babbage", "Lovelace");
        await keys.EraseEarlierAsync(default);
        var erased = rig.Store[1].Peek(ReplicatedValue.Keys, 1)!.Vote!.Ballot;
        await WriteAsync("nobody");
        rig.Store.Lose(3);
        await keys.EraseEarlierAsync(default);
        Assert.NotEqual(erased, rig.Store[1].Peek(ReplicatedValue.Keys, 1)!.Vote!.Ballot);
        rig.BringBack(3);

        await keys.EraseEarlierAsync(default);

        Assert.DoesNotContain(rig.Blocks(3, ReplicatedValue.Keys), text => text.Contains("Lovelace", StringComparison.Ordinal));
        erased = rig.Store[1].Peek(ReplicatedValue.Keys, 1)!.Vote!.Ballot;
        await keys.EraseEarlierAsync(default);
        Assert.Equal(erased, rig.Store[1].Peek(ReplicatedValue.Keys, 1)!.Vote!.Ballot);

        async Task WriteAsync(params string[] texts)
        {
            foreach (var text in texts)
            {
                Assert.True(await keys.TryReplaceAsync(await keys.ReadAsync(default), text, default));
            }

            await Simulated.AdvanceAsync(Soon);
        }
    }

    [Fact]
    public async Task An_erasure_of_a_key_name_that_missed_an_acceptor_completes_by_itself()
    {
        await using var rig = await Rig.StartAsync();
        var keys = new ReplicatedValue(ReplicatedValue.Keys, rig.Store.Open(), new SeededEntropy(77), Simulated.Time);
        Assert.True(await keys.TryReplaceAsync(await keys.ReadAsync(default), "Lovelace", default));
        Assert.True(await keys.TryReplaceAsync(await keys.ReadAsync(default), "nobody", default));
        await Simulated.AdvanceAsync(Soon);
        rig.Store.Lose(1);

        await keys.EraseEarlierAsync(default);
        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(ReplicatedValue.Keys);
        Assert.DoesNotContain(rig.Blocks(1, ReplicatedValue.Keys), text => text.Contains("Lovelace", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"Store":"another","Ledger":"bank","Shard":0,"Slot":99,"Positions":[0],"Acceptor":1}""")]
    [InlineData("{garbled")]
    public async Task A_foreign_or_damaged_note_of_an_erasure_is_deleted(string text)
    {
        await using var rig = await Rig.StartAsync();
        await rig.Rows.PutNoteAsync(new StoreNote("erasure_1", 0, text), default);

        await Simulated.AdvanceAsync(Soon);

        Assert.Empty(await rig.NotesAsync("erasure"));
        Assert.Null(rig.Store[1].Peek(BankShard, 99));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_acceptor_that_returns_as_another_leaves_gets_its_votes_from_the_third(bool fallsAsleep)
    {
        await using var rig = await Rig.StartAsync(maySleep: fallsAsleep);
        rig.Store.Lose(1);
        await rig.PayAsync(100);
        await Simulated.AdvanceAsync(2 * Soon);

        rig.Store.Lose(3);
        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(["Acceptor 3 does not answer. It gets its missed votes when it is back."], (await rig.MissingAsync()).Take(1));
    }

    [Fact]
    public async Task A_bare_majority_does_not_copy_a_block_that_the_next_one_does_not_name()
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        rig.Store.Lose(1);
        await rig.PayAsync(3);
        await Simulated.AdvanceAsync(Soon);
        var stored = await rig.Store[2].ReadAsync(BankShard, new Slot(3), default);
        await rig.Store[2].WriteAsync(BankShard, new Slot(3), rig.Store[2].Peek(BankShard, 5)!, stored!.Version, default);

        rig.Store.Lose(3);
        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        Assert.Null(rig.Store[1].Peek(BankShard, 3));
    }

    [Fact]
    public async Task A_purge_that_overtakes_a_copy_is_not_undone()
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(Asleep);
        var copy = await rig.HoldCopiesAsync();

        await DeletionTests.PurgeAsync(rig.Server);
        await Simulated.UntilAsync(() => SlotStub.Is(rig.Store[1].Peek(BankShard, 7)));
        copy.SetResult();
        await rig.UntilReportedWholeAsync(Soon);

        Assert.Equal(["purged"], rig.Blocks(1, BankShard).Distinct());
        Assert.Empty(await rig.NotesAsync("gap"));
    }

    [Fact]
    public async Task A_note_that_a_read_only_acceptor_keeps_does_not_make_repair_spin()
    {
        await using var rig = await Rig.StartAsync();
        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(Asleep);
        var refused = 0;
        rig.Store[2].Alarms.BeforeNoteChange = () => throw new StoreException($"Read-only for {++refused} writes.");

        rig.BringBack(1);
        await Simulated.AdvanceAsync(Soon);

        rig.AssertWhole(BankShard);
        Assert.InRange(refused, 1, 10);
        rig.Store[2].Alarms.BeforeNoteChange = () => { };
        await rig.UntilReportedWholeAsync(Soon);
        Assert.Empty(await rig.NotesAsync("gap"));
    }

    [Fact]
    public async Task A_repair_that_has_stopped_does_not_report_that_no_vote_is_missing()
    {
        await using var rig = await Rig.StartAsync(maySleep: false);
        rig.Store[1].Alarms.BeforeNoteChange = () => throw new InvalidOperationException("A bug.");
        await rig.PayAsync(1);
        await Simulated.UntilAsync(() => rig.Server.Warnings.Count > 0);

        rig.Store.Lose(1);
        await rig.PayAsync(5);
        await Simulated.AdvanceAsync(2 * Soon);

        Assert.Equal(["The search for missing votes has stalled for over a minute."], await rig.MissingAsync());
    }

    [Fact]
    public async Task Votes_return_after_outages_of_two_acceptors_in_turn_with_a_crash_between()
    {
        await using var rig = await Rig.StartAsync();
        foreach (var away in Enumerable.Range(1, 2))
        {
            rig.Store.Lose(away);
            rig.Store[away].Alarms.BeforeNoteChange = () => throw new StoreException("Away.");
            await rig.RestartAsync();
            await rig.PayAsync(20);
            await Simulated.AdvanceAsync(2 * ChangeRow.Overlap);
            Assert.NotEmpty(await rig.MissingAsync());
            rig.BringBack(away);
            rig.Store[away].Alarms.BeforeNoteChange = () => { };
        }

        await rig.UntilReportedWholeAsync(2 * Soon);

        rig.AssertWhole(BankShard);
        Assert.Equal(rig.Blocks(3, BankShard), rig.Blocks(2, BankShard));
    }

    [Fact]
    public void A_cluster_is_not_reported_whole_while_a_silo_does_not_say()
    {
        ProcessStatus older = new("older", null), newer = new("newer", null) { MissingVotes = [] };

        Assert.Null(new ServiceStatus([older]).MissingVotes);
        Assert.Equal(["older: It does not report on its votes."], new ServiceStatus([older, newer]).MissingVotes);
    }

    /// <summary>A server whose ledger "bank" has two verified blocks, and is not the oldest.</summary>
    private sealed class Rig(ChangingStore store) : IAsyncDisposable
    {
        private int _payments;

        public ChangingStore Store => store;

        public LocalLedgers Server { get; private set; } = null!;

        public StoreAlarms Rows => new(store.Open(), Soon, Simulated.Time);

        public static async Task<Rig> StartAsync(int acceptors = 3, bool maySleep = true)
        {
            var options = new ShardOptions { SleepAfter = maySleep ? TimeSpan.FromSeconds(10) : null, DeletionGrace = TimeSpan.Zero };
            var rig = new Rig(new ChangingStore(acceptors) { Options = options, IsLikeTables = true });
            await rig.OpenAsync();
            await rig.Server.CreateLedgerAsync(LedgerName.Parse("oldest"), 1, default);
            await rig.Server.CreateLedgerAsync(Bank, 1, default);
            await rig.Server.SubmitAsync(Bank, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(8));
            Assert.Empty(await rig.MissingAsync());
            return rig;
        }

        public async Task RestartAsync()
        {
            await Server.DisposeAsync();
            await OpenAsync();
        }

        public async Task PayAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                Assert.IsType<CommandResult.Done>(await Server.SubmitOneAsync(Pay($"t-{++_payments}", "world", "a", 1)));
            }
        }

        public async Task CreateTenantsAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                await Server.CreateLedgerAsync(LedgerName.Parse($"tenant-{i}"), 1, default);
            }
        }

        public void BringBack(int number)
        {
            store[number].BeforeRead = () => { };
            store[number].BeforeWrite = (_, _, _) => Task.CompletedTask;
        }

        /// <summary>Brings acceptor 1 back, and delays the first copies to it until the result is completed.</summary>
        public async Task<TaskCompletionSource> HoldCopiesAsync()
        {
            var (isHeld, mayArrive) = (false, new TaskCompletionSource());
            BringBack(1);
            store[1].BeforeWrite = (_, _, _) =>
            {
                isHeld = true;
                return mayArrive.Task;
            };
            await Simulated.UntilAsync(() => isHeld);
            BringBack(1);
            return mayArrive;
        }

        public async Task<IReadOnlyList<string>> MissingAsync() => (await Server.StatusAsync(default)).MissingVotes!;

        public async Task UntilReportedWholeAsync(TimeSpan limit)
        {
            var start = Simulated.Time.GetTimestamp();
            while (await MissingAsync() is [var why, ..])
            {
                Assert.True(Simulated.Time.GetElapsedTime(start) < limit, why);
                await Simulated.AdvanceAsync(TimeSpan.FromSeconds(0.25));
            }
        }

        public async Task<string[]> NotesAsync(string group) =>
            Array.ConvertAll(await Rows.ReadNotesAsync(group, null, default), note => note.Name);

        public Task DeleteNotesAsync(params string[] names) => Task.WhenAll(names.Select(name => Rows.DeleteNoteAsync(name, default)));

        public string[] Blocks(int number, ShardKey chain) => [.. Enumerable.Range(1, int.MaxValue - 1)
            .Select(slot => store[number].Peek(chain, (ulong)slot)?.Vote).TakeWhile(vote => vote is not null)
            .Select(vote => Encoding.Latin1.GetString(vote!.Value.Span))];

        public void AssertWhole(ShardKey chain)
        {
            Assert.NotEmpty(Blocks(2, chain));
            Assert.Equal(Blocks(2, chain), Blocks(1, chain));
        }

        public ValueTask DisposeAsync() => store.DisposeAsync();

        private async Task OpenAsync() => Server = await store.StartAsync(store.Open(pollInterval: TimeSpan.FromSeconds(5)));
    }
}
