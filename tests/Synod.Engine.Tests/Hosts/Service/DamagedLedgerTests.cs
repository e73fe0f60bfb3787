using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A vote of "bank", which has three blocks, is damaged. The ledgers "oldest" and "zoo" must not notice.</summary>
public sealed class DamagedLedgerTests
{
    private static readonly LedgerName Zoo = LedgerName.Parse("zoo");
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("sleep", 1)]
    [InlineData("crash", 1)]
    [InlineData("snapshot", 1)]
    [InlineData("sleep", 3)]
    [InlineData("snapshot", 3)]
    public async Task Only_that_ledger_fails_and_it_answers_again_after_the_repair(string after, int acceptors)
    {
        await using var machine = NewMachine(sleeps: after == "sleep", acceptors);
        var server = await FillAsync(machine);
        Flip(machine, 3);
        if (after != "sleep")
        {
            await (after == "crash" ? machine.CrashAsync() : server.DrainAsync());
            server = await machine.StartAsync();
        }

        var start = Simulated.Time.GetUtcNow();
        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a"));
        Assert.Equal((UnavailableReason.Stopped, start), (refusal.Reason, Simulated.Time.GetUtcNow()));
        Assert.Matches("'bank'.*slot 3", refusal.Message);
        await AssertContainedAsync(server, block: 3);

        Flip(machine, 3);
        await Simulated.AdvanceAsync(Minute);
        Assert.Equal("1", await server.BalanceAsync("a"));
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task A_leader_that_meets_the_damage_does_not_count_as_stalled()
    {
        await using var machine = NewMachine(sleeps: false);
        await (await FillAsync(machine)).DrainAsync();
        var server = await machine.StartAsync();
        Flip(machine, 4);

        await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a"));

        await AssertContainedAsync(server, block: 4);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Damage_is_the_cause_only_if_a_majority_of_the_acceptors_answers(int lost, bool isDamage)
    {
        await using var machine = NewMachine(sleeps: false, acceptors: 3);
        await FillAsync(machine);
        machine.Stores[2].FlipBit(BankShard, new Slot(3), -1);
        var acceptors = new AcceptorSet(
            [.. machine.Stores.Select((votes, i) => i < lost ? null : new VoteReader(BankShard, votes))], Minute, Simulated.Time);

        var failure = await Assert.ThrowsAsync<NoQuorumException>(() => acceptors.ReadAsync(new Slot(3), 1, default).AsTask());

        Assert.Equal(isDamage, VoteDamage.Find(BankShard, failure) is not null);
    }

    [Fact]
    public async Task A_standby_does_not_count_as_behind_and_reads_on_after_the_repair()
    {
        await using var machine = NewMachine(sleeps: false);
        using var stop = new CancellationTokenSource();
        await FillAsync(machine);
        Flip(machine, 2);
        var ports = new ShardPorts(
            StoreAcceptors.Fixed(machine.Stores), new FaultyShardIndex(), machine.Signer, new SeededEntropy(9), Simulated.Time);
        var standby = new ShardStandby(BankShard, ports, machine.Options, NullLogger.Instance);
        var running = standby.RunAsync(stop.Token);

        await Simulated.AdvanceAsync(Minute);
        Assert.Equal((false, true), (standby.IsBehind, standby.AwaitsRepair));
        Assert.Contains("slot 2", Assert.Single(standby.Troubles).Text, StringComparison.Ordinal);

        Flip(machine, 2);
        await Simulated.AdvanceAsync(Minute);
        Assert.Equal((3UL, false), (standby.Height, standby.AwaitsRepair));
        stop.Cancel();
        await running;
    }

    [Fact]
    public async Task The_sweep_ends_without_it_so_that_backups_and_the_weekly_check_go_on()
    {
        await using var machine = NewMachine(sleeps: true);
        await FillAsync(machine);
        await machine.CrashAsync();
        var rows = machine.Stores[0].Alarms;
        var head = (await rows.FindHeadAsync(Bank, default))!;
        rows.Lose();
        await rows.RaiseHeadAsync(head, default);
        Flip(machine, 3);
        await machine.StartAsync();
        await Simulated.AdvanceAsync(Minute);

        var scope = await BackupScope.ReadAsync(StoreAcceptors.Fixed(machine.Stores), null, Simulated.Time, default);
        Assert.Equal((true, false), (MustRead(head), MustRead((await rows.FindHeadAsync(Zoo, default))!)));

        await machine.CrashAsync();
        await rows.DeleteHeadAsync(Zoo, default);
        await Simulated.AdvanceAsync(TimeSpan.FromDays(7));
        var server = await machine.StartAsync();
        await Simulated.AdvanceAsync(Minute);
        Assert.NotNull(await rows.FindHeadAsync(Zoo, default));
        Assert.Contains(server.Troubles, trouble => trouble.Text.Contains("retry them. The ledger 'bank'", StringComparison.Ordinal));

        // That ledger may still need an older signing key.
        Assert.Null((await server.StatusAsync(default)).Sleep!.SweptKey);
        Flip(machine, 3);
        await Simulated.AdvanceAsync(Minute);
        Assert.NotNull((await server.StatusAsync(default)).Sleep!.SweptKey);

        bool MustRead(SleepingHead copied) =>
            scope.MustRead(new LedgerCreated(default, copied.Ledger, 1), (copied.Height, copied.Hash!.Value));
    }

    [Fact]
    public async Task The_sweep_wakes_the_ledgers_behind_more_damaged_ones_than_its_note_holds()
    {
        await using var machine = NewMachine(sleeps: true);
        var server = await FillAsync(machine);
        ShardKey[] damaged = [.. Enumerable.Range(0, 200).Select(number => new ShardKey(LedgerName.Parse($"a{number}"), 0))];
        await Task.WhenAll(damaged.Select(shard => server.CreateLedgerAsync(shard.Ledger, 1, default).AsTask()));
        await machine.CrashAsync();
        var votes = machine.Stores[0];
        votes.Alarms.Lose();
        Array.ForEach(damaged, shard => votes.FlipBit(shard, new Slot(1), -1));

        // Every retry throws, which is slow.
        machine.Options = machine.Options with { BackoffMin = Minute, BackoffMax = Minute };
        await machine.StartAsync();
        await Simulated.AdvanceAsync(Minute / 2);

        Assert.NotNull(await votes.Alarms.FindHeadAsync(Zoo, default));
        Assert.False((await BackupScope.ReadAsync(StoreAcceptors.Fixed(machine.Stores), null, Simulated.Time, default)).UsesHeads);
    }

    [Fact]
    public async Task A_server_starts_without_a_ledger_whose_index_is_damaged()
    {
        await using var machine = NewMachine(sleeps: false);
        await (await FillAsync(machine)).DrainAsync();
        machine.Index.Damaged = BankShard;

        var server = await machine.StartAsync();

        Assert.Equal(UnavailableReason.Stopped, (await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a"))).Reason);
        Assert.StartsWith("The index of bank/0 is damaged", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.Null(await server.CheckAsync(default));
        Assert.IsType<CommandResult.Done>(Assert.Single(await server.SubmitAsync(Zoo, [Pay("other", "world", "a", 1)], default)));
    }

    [Fact]
    public async Task A_damaged_index_fails_the_start_if_fencing_needs_its_ledger()
    {
        await using var machine = NewMachine(sleeps: true);
        await (await FillAsync(machine)).DrainAsync();
        machine.Index.Damaged = new ShardKey(LedgerName.Parse("oldest"), 0);

        Assert.Contains("checksum", (await Assert.ThrowsAsync<UnavailableException>(machine.StartAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lost_votes_fail_the_start_because_the_whole_store_may_have_been_set_back()
    {
        await using var machine = NewMachine(sleeps: false);
        await (await FillAsync(machine)).DrainAsync();
        machine.Stores[0].Forget(BankShard, new Slot(3));

        var refusal = await Assert.ThrowsAsync<UnavailableException>(machine.StartAsync);

        Assert.Contains("Votes were lost", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_deletion_names_it_and_holds_up_no_other()
    {
        await using var machine = NewMachine(sleeps: true);
        var server = await FillAsync(machine);
        Flip(machine, 3);

        var begun = await Assert.ThrowsAsync<OutcomeUnknownException>(() => server.Deletions.DeleteAsync(Bank, default).AsTask());
        await server.Deletions.DeleteAsync(Zoo, default);
        await Simulated.AdvanceAsync(2 * Minute);
        await server.Deletions.PurgeAsync(Zoo, default);
        await Simulated.AdvanceAsync(Minute);

        Assert.Matches("'bank'.*damaged vote", begun.Message);
        Assert.Matches("^The deletion of the ledger 'bank' is stalled.*slot 3", Assert.Single(server.Troubles).Text);
        Assert.Equal(LedgerState.Purged, (await server.Deletions.FindAsync(Zoo, default)).Deletion.State);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(2, 3)]
    [InlineData(4, 4)]
    [InlineData(3, 4)]
    public async Task The_stored_head_proves_the_newest_votes_and_the_promise_after_them(int first, int last)
    {
        await using var machine = NewMachine(sleeps: true);
        var server = await FillAsync(machine);
        await server.BalanceAsync("a");
        await Simulated.AdvanceAsync(Minute);
        var copy = CopyOf(machine);
        Flip(machine, [.. Enumerable.Range(first, last - first + 1)]);
        await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a"));

        var repair = await MendAsync(machine, copy, isNothingLost: last == 4);

        Assert.Empty(repair.Faults);
        Assert.Equal(last - first + 1, repair.Report.Mended);
        await Simulated.AdvanceAsync(Minute);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        Assert.Equal("2", await server.BalanceAsync("a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_vote_above_the_stored_head_is_never_dropped(bool areAlarmsLost)
    {
        await using var machine = NewMachine(sleeps: true);
        var server = await FillAsync(machine);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await machine.CrashAsync();
        Flip(machine, 4);
        if (areAlarmsLost)
        {
            var rows = machine.Stores[0].Alarms;
            var head = await rows.FindHeadAsync(Bank, default);
            rows.Lose();
            await rows.RaiseHeadAsync(head!, default);
        }

        var repair = await MendAsync(machine, CopyOf(machine), isNothingLost: true);

        Assert.StartsWith("bank/0, block 4: Its record is damaged", Assert.Single(repair.Faults), StringComparison.Ordinal);
        Assert.Equal(0, repair.Report.Mended);
    }

    [Fact]
    public async Task A_lost_alarm_does_not_turn_the_only_copy_of_a_block_into_an_empty_slot()
    {
        await using var machine = NewMachine(sleeps: true);
        await (await FillAsync(machine)).SubmitOneAsync(Pay("second", "world", "a", 1));
        await machine.CrashAsync();
        Flip(machine, 4);
        var rows = machine.Stores[0].Alarms;
        await rows.DeleteAsync(Assert.Single(await rows.ReadAsync(Bank, default)), default);

        var repair = await MendAsync(machine, CopyOf(machine));

        Assert.Matches("^bank/0, block 4: .*--nothing-lost", Assert.Single(repair.Faults));
        Assert.Equal(0, repair.Report.Mended);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_block_in_the_copy_or_in_a_minority_outweighs_a_lost_alarm(int acceptors)
    {
        await using var machine = NewMachine(sleeps: true, acceptors);
        var server = await FillAsync(machine);
        var asleep = await HeadEvidence.FindAsync(StoreAcceptors.Fixed(machine.Stores), Bank, Simulated.Time, default);
        Assert.True(asleep is { Height: 3, IsCurrent: true });
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await server.WhenIdleAsync();
        await machine.CrashAsync();
        var copy = acceptors == 1 ? machine.Stores[0].Peek(BankShard, 4)!.Vote!.Value : default(ReadOnlyMemory<byte>?);
        foreach (var votes in machine.Stores.Take(2))
        {
            votes.FlipBit(BankShard, new Slot(4), -1);
        }

        var repair = new RepairFromCopy(machine.Stores, index: null, (_, _) => Task.FromResult(copy), new SeededEntropy(9), default)
        {
            FindHeadAsync = _ => Task.FromResult<StoredHead?>(asleep),
            IsNothingLost = true,
        };
        await repair.RunAsync();

        Assert.StartsWith("bank/0, block 4: Its record is damaged", Assert.Single(repair.Faults), StringComparison.Ordinal);
        Assert.Equal(0, repair.Report.Mended);
    }

    [Theory]
    [InlineData(false, "neither has the copy")]
    [InlineData(true, "the copy has another block")]
    public async Task A_copy_without_the_newest_block_mends_nothing(bool hasAnother, string fault)
    {
        await using var machine = NewMachine(sleeps: true);
        await FillAsync(machine);
        var copy = CopyOf(machine);
        Flip(machine, 2, 3);

        var repair = await MendAsync(machine, hasAnother ? [copy[0], copy[1], copy[1]] : copy[..2]);

        Assert.Contains(fault, Assert.Single(repair.Faults), StringComparison.Ordinal);
        Assert.Equal(0, repair.Report.Mended);
    }

    [Theory]
    [InlineData("test.example", 2)]
    [InlineData("restored.example", 0)]
    public async Task A_checkpoint_under_the_origin_of_the_store_proves_lost_votes(string origin, int mended)
    {
        await using var machine = NewMachine(sleeps: false);
        machine.Checkpoints = new Checkpoints();
        await (await FillAsync(machine)).DrainAsync();
        var copy = CopyOf(machine);
        machine.Stores[0].Forget(BankShard, new Slot(2));
        machine.Origin = origin;

        var repair = await MendAsync(machine, copy);

        Assert.Empty(repair.Faults);
        Assert.Equal(mended, repair.Report.Mended);
    }

    private static Machine NewMachine(bool sleeps, int acceptors = 1) => new(acceptors)
    {
        Clock = Simulated.Time,
        KeepsAlarms = true,
        Options = new() { SleepAfter = sleeps ? TimeSpan.FromSeconds(10) : null, DeletionGrace = Minute },
    };

    private static async Task<LocalLedgers> FillAsync(Machine machine)
    {
        var server = await machine.StartAsync();
        foreach (var ledger in (LedgerName[])[LedgerName.Parse("oldest"), Bank, Zoo])
        {
            await server.CreateLedgerAsync(ledger, 1, default);
            await server.SubmitAsync(ledger, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
        }

        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        await Simulated.AdvanceAsync(Minute);
        return server;
    }

    /// <summary>Damages slots in all acceptors. A second call repairs them.</summary>
    private static void Flip(Machine machine, params int[] slots)
    {
        foreach (var slot in slots)
        {
            Array.ForEach(machine.Stores, votes => votes.FlipBit(BankShard, new Slot((ulong)slot), -1));
        }
    }

    private static ReadOnlyMemory<byte>[] CopyOf(Machine machine) =>
        [.. Enumerable.Range(1, 3).Select(slot => machine.Stores[0].Peek(BankShard, (ulong)slot)!.Vote!.Value)];

    private static async Task<RepairFromCopy> MendAsync(Machine machine, ReadOnlyMemory<byte>[] copy, bool isNothingLost = false)
    {
        var repair = new RepairFromCopy(machine.Stores, index: null, FindAsync, new SeededEntropy(9), default)
        {
            Checkpoints = machine.Checkpoints is { } log ? (log, machine.Origin) : null,
            IsNothingLost = isNothingLost,
            FindHeadAsync = ledger => HeadEvidence.FindAsync(StoreAcceptors.Fixed(machine.Stores), ledger, Simulated.Time, default),
        };
        await repair.RunAsync();
        return repair;

        Task<ReadOnlyMemory<byte>?> FindAsync(ShardKey shard, ulong height) =>
            Task.FromResult(shard == BankShard && (int)height <= copy.Length ? copy[height - 1] : default(ReadOnlyMemory<byte>?));
    }

    private static async Task AssertContainedAsync(LocalLedgers server, ulong block)
    {
        await Simulated.AdvanceAsync(Minute);
        var shard = server.Shards.Single(one => one.Key == BankShard);
        Assert.Null(await server.CheckAsync(default));
        Assert.Equal(TimeSpan.Zero, await server.AcceptClockAsync(default));
        Assert.Equal((null, TimeSpan.Zero), (shard.Failure, shard.TurnTime));
        Assert.Equal(block, Assert.Single(shard.Damage).Block);
        Assert.StartsWith($"Block {block} of bank/0 is damaged", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>(Assert.Single(await server.SubmitAsync(Zoo, [Pay("other", "world", "a", 1)], default)));
    }

    private sealed class Checkpoints : ICheckpointLog
    {
        private readonly Dictionary<ShardKey, StoredCheckpoint> _newest = [];

        public ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken)
        {
            _newest[shard] = new StoredCheckpoint(height, note);
            return default;
        }

        public ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken) =>
            new(_newest.GetValueOrDefault(shard));

        public ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken) => default;

        public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken) => default;
    }
}
