using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using static Synod.Engine.Tests.Machine;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>Faulty votes are found, and written anew from a majority of the others.</summary>
public sealed class RepairTests
{
    private static readonly Slot Old = new(4);

    [Fact]
    public async Task The_check_finds_damaged_and_missing_votes_that_nobody_reads()
    {
        await using var rig = await Rig.StartAsync(3);
        await rig.WhileAwayAsync(1, () => rig.PayAsync(40));
        await rig.PayAsync(1);
        rig.Stores[1].FlipBit(BankShard, Old, 30);
        rig.Stores[1].FlipBit(BankShard, Old.Next, -1);
        rig.Stores[2].FlipBit(ShardKey.Directory, new Slot(1), 3);

        await rig.RoundsAsync(20);

        Assert.Equal(["acceptor 3: 40 votes missing, 2 damaged, mended", "acceptor 4: 1 vote damaged, mended"], rig.Mending.Summaries);
        Assert.Empty(rig.Mending.Warnings);
        rig.AssertAlike();
    }

    [Fact]
    public async Task A_check_that_cannot_end_or_save_its_progress_is_a_trouble_until_it_can()
    {
        await using var rig = await Rig.StartAsync(1);
        rig.Notes.IsFull = true;
        await rig.WhileAwayAsync(0, () => rig.RoundsAsync(9, TimeSpan.FromDays(1)));

        Assert.Equal([BackgroundWork.Check, BackgroundWork.Check], rig.Mending.Troubles.Select(trouble => trouble.Work));
        Assert.Contains("has not ended in a week", rig.Mending.Troubles[1].Text, StringComparison.Ordinal);
        rig.Notes.IsFull = false;
        await rig.RoundsAsync(60);
        Assert.Empty(rig.Mending.Troubles);
    }

    [Fact]
    public async Task A_read_that_meets_damage_has_it_mended_and_all_records_checked()
    {
        await using var rig = await Rig.StartAsync(3);
        await rig.RoundsAsync(20);
        rig.Stores[0].FlipBit(BankShard, Old, 30);
        rig.Stores[2].FlipBit(BankShard, Old.Next, 30);
        await rig.RoundsAsync(20);
        Assert.Empty(rig.Mending.Summaries);

        Assert.NotNull(await rig.Server.RunAsync(Bank, new FindBlock(0, Old.Number), default));
        await rig.RoundsAsync(20);

        Assert.Equal(["acceptor 1: 1 vote damaged, mended", "acceptor 4: 1 vote damaged, mended"], rig.Mending.Summaries);
        rig.AssertAlike();
    }

    [Fact]
    public async Task The_check_is_repeated_after_a_week_and_not_after_a_restart()
    {
        await using var rig = await Rig.StartAsync(3);
        await rig.RoundsAsync(20);
        rig.Stores[0].FlipBit(BankShard, Old, 30);

        await rig.StopAsync();
        rig.Time.Ahead = TimeSpan.FromDays(6);
        await rig.RoundsAsync(20);
        Assert.Empty(rig.Mending.Summaries);

        rig.Time.Ahead = TimeSpan.FromDays(7);
        await rig.RoundsAsync(20);
        Assert.Equal(["acceptor 1: 1 vote damaged, mended"], rig.Mending.Summaries);
    }

    [Fact]
    public async Task The_check_pauses_for_as_long_as_its_bytes_take_at_20_megabytes_a_second()
    {
        await using var rig = await Rig.StartAsync(1);
        await rig.Server.SubmitAsync(Bank, [.. Enumerable.Range(0, 4_000).Select(i => Pay($"large-{i}", "world", "a", 1))], default);
        var bytes = rig.Blocks(0).Sum(block => block.Length);
        var (store, step) = (rig.Stores[0], TimeSpan.FromMilliseconds(1));
        var reads = new List<long>();
        store.BeforeRead = () => reads.Add(rig.Time.GetTimestamp());

        await rig.RoundsAsync(2_100, step);

        var longest = reads.Zip(reads.Skip(1), rig.Time.GetElapsedTime).Max();
        Assert.InRange(longest.TotalSeconds, bytes / 20e6, 0.1);
        Assert.True(bytes / 20e6 > 5 * step.TotalSeconds);
    }

    [Fact]
    public async Task A_vote_for_a_block_that_lost_is_not_copied_and_is_replaced_itself()
    {
        await using var rig = await Rig.StartAsync(3);
        var chosen = rig.Stores[1].Peek(BankShard, Old.Number)!.Vote!;
        var later = new Ballot(5, chosen.Ballot.Proposer);
        await rig.OverwriteAsync(0, new Vote(chosen.Ballot, "lost"u8.ToArray()));
        await rig.OverwriteAsync(1, chosen with { Ballot = later });
        await rig.OverwriteAsync(2, chosen with { Ballot = later });
        rig.Stores[2].FlipBit(BankShard, Old, 30);

        await rig.RoundsAsync(20);

        Assert.Equal(chosen.Value.ToArray(), rig.Stores[2].Peek(BankShard, Old.Number)!.Vote!.Value.ToArray());
        Assert.Contains("acceptor 4: 1 vote damaged, mended", rig.Mending.Summaries);
        rig.AssertAlike();
    }

    [Fact]
    public async Task A_record_stays_damaged_for_as_long_as_only_one_other_acceptor_answers()
    {
        await using var rig = await Rig.StartAsync(3);
        rig.Stores[0].FlipBit(BankShard, Old, 30);

        await rig.WhileAwayAsync(1, () => rig.RoundsAsync(20));
        Assert.Equal(["acceptor 1: 1 vote damaged, 1 not mended"], rig.Mending.Summaries);
        Assert.Contains("slot 4 of bank/0, and no majority of the others", Assert.Single(rig.Mending.Warnings), StringComparison.Ordinal);

        await rig.RoundsAsync(2);
        Assert.Equal(["acceptor 1: 1 vote damaged, mended"], rig.Mending.Summaries);
        Assert.Empty(rig.Mending.Warnings);
    }

    [Fact]
    public async Task An_acceptor_with_a_damaged_record_at_the_tip_is_lost_until_the_others_have_decided_the_slot()
    {
        await using var rig = await Rig.StartAsync(3);
        var tip = new Slot((ulong)rig.Blocks(0).Count + 1);
        await new StoredAcceptor(BankShard, rig.Stores[0]).HandleAsync(new PrepareRequest(tip, new Ballot(1, new ProposerId(7))), default);
        rig.Stores[0].FlipBit(BankShard, tip, 3);

        await rig.RoundsAsync(20);
        Assert.StartsWith($"Acceptor 1 is lost. Its record of slot {tip} ", Assert.Single(rig.Mending.Warnings), StringComparison.Ordinal);
        Assert.Null(rig.Stores[1].Peek(BankShard, tip.Number));
        Assert.Equal([1], rig.Mending.Lost.Keys);

        await rig.PayAsync(1);
        await rig.RoundsAsync(2);
        Assert.Empty(rig.Mending.Warnings);
        rig.AssertAlike();
    }

    [Theory]
    [InlineData(false, "acceptor 1: 3 votes missing, 1 outdated, mended")]
    [InlineData(true, "acceptor 3: 1 vote damaged, mended")]
    public async Task Metadata_that_an_absent_acceptor_kept_is_erased_there_and_comes_back_nowhere(bool isAnotherDamaged, string summary)
    {
        await using var rig = await Rig.StartAsync(3);
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        await rig.Server.SubmitOneAsync(Open("ada", Overdraft.None) with { Metadata = name });
        var slot = new Slot((ulong)rig.Blocks(0).Count);
        await rig.WhileAwayAsync(0, async () => await rig.Server.EraseMetadataAsync(Bank, new(AccountId.Parse("ada")), default));
        Assert.Contains(rig.Blocks(0), HasName);
        if (isAnotherDamaged)
        {
            rig.Stores[1].FlipBit(BankShard, slot, 30);
        }

        await rig.RoundsAsync(20);

        Assert.Contains(summary, rig.Mending.Summaries);
        Assert.DoesNotContain(Enumerable.Range(0, 3).SelectMany(rig.Blocks), HasName);

        static bool HasName(byte[] block) => Encoding.Latin1.GetString(block).Contains("Lovelace", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_only_acceptor_asks_for_a_copy_and_its_warnings_end_when_it_has_one()
    {
        await using var rig = await Rig.StartAsync(1);
        rig.Stores[0].FlipBit(BankShard, Old, 30);
        await Assert.ThrowsAnyAsync<Exception>(() => rig.Server.RunAsync(Bank, new FindBlock(0, Old.Number), default).AsTask());

        await rig.RoundsAsync(20);
        Assert.Contains("'synod mend'", Assert.Single(rig.Mending.Warnings), StringComparison.Ordinal);
        Assert.Equal(BackgroundWork.Mending, Assert.Single(rig.Mending.Troubles).Work);
        Assert.Single(rig.Server.Warnings);

        rig.Stores[0].FlipBit(BankShard, Old, 30);
        await rig.RoundsAsync(2);
        Assert.Empty(rig.Mending.Warnings.Concat(rig.Server.Warnings));
    }

    /// <summary>A server with a few blocks, and its mending on a clock of its own. The acceptors have the numbers 1, 3 and 4.</summary>
    private sealed class Rig(Machine machine, LocalLedgers server) : IAsyncDisposable
    {
        private CancellationTokenSource? _stop;
        private Task _run = Task.CompletedTask;
        private int _payments;

        public ManualTime Time { get; } = new();

        public MemoryCheckNotes Notes { get; } = new();

        public FaultySlotStore[] Stores => machine.Stores;

        public LocalLedgers Server => server;

        public VoteRepair Mending { get; private set; } = null!;

        public static async Task<Rig> StartAsync(int acceptors)
        {
            var machine = new Machine(acceptors);
            var rig = new Rig(machine, await machine.StartWithBankAsync());
            await rig.PayAsync(5);
            return rig;
        }

        /// <summary>Makes rounds of the mending, which is started if it does not run.</summary>
        public async Task RoundsAsync(int count, TimeSpan? step = null)
        {
            if (_stop is null)
            {
                RepairedAcceptor[] acceptors = [.. Stores.Zip([1, 3, 4], (store, number) => new RepairedAcceptor(number, store))];
                Mending = new(new(() => acceptors, Notes, new SeededEntropy(99), Time), () => server.Shards, NullLogger.Instance);
                _stop = new CancellationTokenSource();
                _run = Mending.RunAsync(_stop.Token);
            }

            for (var i = 0; i < count; i++)
            {
                await Time.AdvanceAsync(step ?? TimeSpan.FromSeconds(2));
            }
        }

        public async Task PayAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                await server.SubmitOneAsync(Pay($"t-{++_payments}", "world", "a", 1));
            }
        }

        public async Task WhileAwayAsync(int position, Func<Task> act)
        {
            var store = Stores[position];
            store.BeforeRead = () => throw new StoreException("Away.");
            store.BeforeWrite = (_, _, _) => throw new StoreException("Away.");
            await act();
            (store.BeforeRead, store.BeforeWrite) = (() => { }, (_, _, _) => Task.CompletedTask);
        }

        public async Task OverwriteAsync(int position, Vote vote)
        {
            var version = (await Stores[position].ReadAsync(BankShard, Old, default))!.Version;
            await Stores[position].WriteAsync(BankShard, Old, new SlotState(vote.Ballot, vote), version, default);
        }

        public List<byte[]> Blocks(int position) => [.. Enumerable.Range(1, int.MaxValue - 1)
            .Select(slot => Stores[position].Peek(BankShard, (ulong)slot)?.Vote).TakeWhile(vote => vote is not null)
            .Select(vote => vote!.Value.ToArray())];

        public void AssertAlike() => Assert.All([1, 2], other => Assert.Equal(Blocks(0), Blocks(other)));

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            await machine.DisposeAsync();
        }

        public async Task StopAsync()
        {
            _stop!.Cancel();
            await _run;
            _stop.Dispose();
            _stop = null;
        }
    }
}
