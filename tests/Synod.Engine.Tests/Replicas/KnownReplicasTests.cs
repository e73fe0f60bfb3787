using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A ledger notes its followers in its chain, at a bounded cost.</summary>
public class KnownReplicasTests
{
    private static readonly LedgerName Zoo = LedgerName.Parse("zoo");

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
    public async Task A_reader_replaces_only_its_own_oldest_address_and_only_so_often()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await NoteAsync(server, "http://real", caller: 2);
        await NoteAsync(server, "http://real", caller: 1);
        var last = NoteReplica.Most + NoteReplica.MostReplacements - 1;
        for (var i = 1; i <= last; i++)
        {
            Assert.True(await NoteAsync(server, $"http://f{i}", caller: 2));
        }

        Assert.False(await NoteAsync(server, "http://late", caller: 2));
        Assert.Equal(
            Enumerable.Range(last - NoteReplica.Most + 1, NoteReplica.Most)
                .Select(i => $"http://f{i}").Append("http://real"),
            await ListAsync(server, onlyRecent: false));
        machine.Time.Advance(TimeSpan.FromDays(1));
        Assert.True(await NoteAsync(server, "http://late", caller: 2));
    }

    [Fact]
    public async Task In_a_full_list_only_a_follower_that_is_gone_makes_room_and_the_status_says_so()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var noted = await Task.WhenAll(
            Enumerable.Range(0, KnownReplica.MostOfLedger + 9).Select(i => NoteAsync(server, $"http://f{i}", (uint)(1 + (i % 9)))));
        var succession = new Fencing(
            "test", new SilentFollowers(), () => server.Shards, () => [], _ => Task.FromResult<LedgerService>(server), NullLogger.Instance);
        await succession.AskAsync(default);

        Assert.Equal(KnownReplica.MostOfLedger, noted.Count(isNoted => isNoted));
        Assert.Contains("limit of 256 known read replicas", Assert.Single(succession.Troubles).Text, StringComparison.Ordinal);
        machine.Time.Advance(TimeSpan.FromDays(32));
        Assert.True(await NoteAsync(server, "http://late"));
        Assert.Equal(KnownReplica.MostOfLedger, (await ListAsync(server, onlyRecent: false)).Length);
    }

    [Fact]
    public async Task A_silo_that_holds_no_first_shard_asks_another_one_for_the_followers()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await NoteAsync(server, "http://a");
        var succession = new Fencing(
            "test", new SilentFollowers(), () => server.Shards.Take(1), () => [], _ => Task.FromResult<LedgerService>(server),
            NullLogger.Instance);

        await succession.AskAsync(default);

        Assert.Equal("http://a", Assert.Single(succession.ReplicaReports).Address);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silo_without_the_option_reads_the_fence_in_the_oldest_ledger_if_the_store_supports_sleep(bool reads)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.CreateLedgerAsync(LedgerName.Parse("younger"), 1, default);
        var oldest = server.Shards.Single(shard => shard.Key == BankShard);
        await oldest.SubmitAsync(
            [new ChangeSetting(Fencing.SettingName, $"{new ShardOrigin("t", ShardKey.Directory)}\n", null)], default, default);
        var fencing = new Fencing(
            "t", new SilentFollowers(), () => server.Shards.Except([oldest]), () => [], _ => Task.FromResult<LedgerService>(server),
            NullLogger.Instance)
        {
            Notes = reads ? new FencingNotes(StoreAcceptors.Fixed(machine.Stores), Timeouts.Acceptor, Simulated.Time) : null,
        };

        await fencing.AskAsync(default);

        Assert.Equal(reads, fencing.Fence is not null);
    }

    [Fact]
    public async Task Where_ledgers_sleep_the_oldest_one_has_the_notes_for_all_and_passes_them_on()
    {
        await using var machine = new Machine();
        var ports = new HostPorts(
            StoreAcceptors.Fixed(machine.Stores), machine.Index, machine.Signer, new SeededEntropy(1), Simulated.Time, "test.example");
        var options = new ShardOptions { SleepAfter = TimeSpan.FromSeconds(5), DeletionGrace = TimeSpan.Zero };
        await using var server = new LocalLedgers(ports, options, NullLoggerFactory.Instance);
        await server.StartAsync(default);
        var (oldest, next) = (LedgerName.Parse("oldest"), LedgerName.Parse("next"));
        foreach (var ledger in new[] { oldest, next, Bank })
        {
            await server.CreateLedgerAsync(ledger, 1, default);
        }

        Assert.True(await server.RunAsync(new RegisterReplica(Bank, new NoteReplica("http://all"), ReadsAll: true), default));
        Assert.True(await server.RunAsync(new RegisterReplica(oldest, new NoteReplica("http://tenant"), ReadsAll: false), default));
        var bank = await server.FindAsync(Bank, default);
        Assert.Empty(KnownReplica.In(await server.ReadSettingsAsync(bank.Info, default)));
        Assert.Equal(["http://all"], (await server.Deletions.FindAsync(Bank, default)).Replicas);
        Assert.Equal(["http://all", "http://tenant"], await AskedByASiloWithOnlyTheBankAsync());
        Assert.True(await server.SetInEachLedgerAsync("seen", "yes", default));
        Assert.Equal(oldest, server.Shards.Single(shard => shard.Read(state => state.Settings).ContainsKey("seen")).Key.Ledger);

        await server.Deletions.DeleteAsync(oldest, default);
        await server.Deletions.PurgeAsync(oldest, default);

        Assert.Equal(["http://all"], await AskedByASiloWithOnlyTheBankAsync());
        Assert.Equal(["http://all"], (await server.Deletions.FindAsync(oldest, default)).Replicas);

        async Task<IEnumerable<string>> AskedByASiloWithOnlyTheBankAsync()
        {
            Shard[] held = [server.Shards.First(), server.Shards.Single(shard => shard.Key.Ledger == Bank)];
            var fencing = new Fencing(
                "test", new SilentFollowers(), () => held, () => [], _ => Task.FromResult<LedgerService>(server), NullLogger.Instance)
            {
                LedgersMaySleep = true,
            };
            await fencing.AskAsync(default);
            return fencing.ReplicaReports.Select(follower => follower.Address);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_copy_of_the_list_stands_in_for_a_damaged_oldest_ledger(int acceptors)
    {
        await using var machine = new Machine(acceptors) { Clock = Simulated.Time, KeepsAlarms = true };
        var server = await RestartDamagedAsync(machine, await StartWithCopiedListAsync(machine));
        var fencing = NewFencing(machine, server);

        await fencing.AskAsync(default);

        Assert.Equal("http://a", Assert.Single(fencing.ReplicaReports).Address);
        Assert.Empty(fencing.Troubles);
        Assert.Equal("http://a", Assert.Single(await server.RunAsync(new ListReplicas(Zoo), default)).Address);

        // A new replica is still known after its ledger has fallen asleep.
        Assert.True(await server.RunAsync(new RegisterReplica(Zoo, new NoteReplica("http://b"), ReadsAll: true), default));
        await fencing.AskAsync(default);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
        await fencing.AskAsync(default);
        Assert.Equal(["http://a", "http://b"], fencing.ReplicaReports.Select(follower => follower.Address));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_copy_counts_although_one_acceptor_lacks_its_writers_alarm(int lacking)
    {
        await using var machine = new Machine(3) { Clock = Simulated.Time, KeepsAlarms = true };
        var server = await RestartDamagedAsync(machine, await StartWithCopiedListAsync(machine));
        machine.Stores[lacking].Alarms.Lose();
        var fencing = NewFencing(machine, server);

        await fencing.AskAsync(default);

        Assert.Equal("http://a", Assert.Single(fencing.ReplicaReports).Address);
    }

    [Theory]
    [InlineData("rollback")]
    [InlineData("loss")]
    [InlineData("length")]
    public async Task Without_a_current_copy_no_process_starts_until_the_repair(string cause)
    {
        await using var machine = new Machine { Clock = Simulated.Time, KeepsAlarms = true };
        var server = await StartWithCopiedListAsync(machine);
        if (cause == "rollback")
        {
            // Like version 1.6, this leader makes no copy.
            await server.DrainAsync();
            server = await machine.StartAsync();
            await NoteAsync(server, "http://b");
        }
        else if (cause == "length")
        {
            await Task.WhenAll(Enumerable.Range(0, 8).Select(i => NoteAsync(server, $"http://b{i}/{new string('x', 4_000)}")));
            await NewFencing(machine, server).AskAsync(default);
        }
        else
        {
            machine.Stores[0].Alarms.Lose();
        }

        var newest = NewestSlot(server);
        server = await RestartDamagedAsync(machine, server);
        var fencing = NewFencing(machine, server);

        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => fencing.AskAsync(default));
        Assert.Contains("'bank' has the list", refusal.Message, StringComparison.Ordinal);
        Assert.Same(refusal, fencing.Blocked);
        Assert.False(fencing.Asked.IsCompleted);
        await Assert.ThrowsAsync<UnavailableException>(() => server.RunAsync(new ListReplicas(Zoo), default).AsTask());

        machine.Stores[0].FlipBit(BankShard, newest, -1);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
        await fencing.AskAsync(default);
        Assert.True(fencing.Asked.IsCompleted);
        Assert.Null(fencing.Blocked);
    }

    [Theory]
    [InlineData(3UL, null)]
    [InlineData(2UL, UnavailableReason.Stopped)]
    public async Task A_start_without_a_copy_fails_only_if_the_acceptors_cannot_repair_each_other(ulong slot, UnavailableReason? refusal)
    {
        await using var machine = new Machine(3) { Clock = Simulated.Time, KeepsAlarms = true };
        var first = await machine.StartWithBankAsync();
        await first.SubmitOneAsync(Pay("t", "world", "a", 1));
        await first.WhenIdleAsync();
        await machine.CrashAsync();
        machine.Stores[0].FlipBit(BankShard, new Slot(2), -1);
        machine.Stores[1].FlipBit(BankShard, new Slot(slot), -1);
        var (store, entropy) = (StoreAcceptors.Fixed(machine.Stores), new SeededEntropy(99));
        var ports = new HostPorts(store, new FaultyShardIndex(), machine.Signer, entropy, Simulated.Time, machine.Origin)
        {
            Mending = RepairPorts.Of(store, new MemoryCheckNotes(), entropy, Simulated.Time),
            ReplicaProbe = new SilentFollowers(),
        };
        await using var server = new LocalLedgers(ports, machine.Options, NullLoggerFactory.Instance);
        await server.StartAsync(default);

        var asking = server.AskReplicasAsync(default);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        if (refusal is null)
        {
            await asking;
            Assert.Equal("1", await server.BalanceAsync("a"));
            return;
        }

        Assert.Equal(refusal, (await Assert.ThrowsAsync<UnavailableException>(() => asking)).Reason);
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("b a")]
    [InlineData("c b a")]
    public async Task The_notes_for_all_outlive_purges_of_the_oldest_ledgers_at_once(string order)
    {
        for (var lag = 0; lag < 16; lag++)
        {
            Assert.Equal(["http://silent"], await ListAfterPurgesAsync(order, lag));
        }
    }

    /// <summary>Purges ledgers at once, each some steps after the last, and returns the read replicas that are still known.</summary>
    private static async Task<IReadOnlyList<string>> ListAfterPurgesAsync(string order, int lag)
    {
        await using var machine = new Machine { Clock = Simulated.Time, KeepsAlarms = true };
        machine.Options = new() { SleepAfter = TimeSpan.FromSeconds(5), DeletionGrace = TimeSpan.Zero };
        var server = await machine.StartAsync();
        foreach (var name in "a b c bank".Split(' '))
        {
            await server.CreateLedgerAsync(LedgerName.Parse(name), 1, default);
        }

        Assert.True(await server.RunAsync(new RegisterReplica(Bank, new NoteReplica("http://silent"), ReadsAll: true), default));
        var purged = Array.ConvertAll(order.Split(' '), name => LedgerName.Parse(name));
        await Task.WhenAll(purged.Select(ledger => server.Deletions.DeleteAsync(ledger, default).AsTask()));

        // A write takes time, so that the other purges go on meanwhile.
        machine.Stores[0].BeforeWrite = async (_, _, _) => await Task.Yield();
        await Task.WhenAll(purged.Select(async (ledger, place) =>
        {
            for (var step = 0; step < place * lag; step++)
            {
                await Task.Yield();
            }

            await server.Deletions.PurgeAsync(ledger, default);
        }));
        return (await server.Deletions.FindAsync(Bank, default)).Replicas;
    }

    private static Fencing NewFencing(Machine machine, LocalLedgers server) => new(
        "test", new SilentFollowers(), () => server.Shards, () => [], _ => Task.FromResult<LedgerService>(server), NullLogger.Instance)
    {
        LedgersMaySleep = true,
        Notes = new FencingNotes(StoreAcceptors.Fixed(machine.Stores), TimeSpan.FromSeconds(5), Simulated.Time),
    };

    private static async Task<LocalLedgers> StartWithCopiedListAsync(Machine machine)
    {
        machine.Options = new() { SleepAfter = TimeSpan.FromSeconds(5) };
        var server = await machine.StartWithBankAsync();
        await server.CreateLedgerAsync(Zoo, 1, default);
        var fencing = NewFencing(machine, server);
        await fencing.AskAsync(default);
        Assert.True(await server.RunAsync(new RegisterReplica(Zoo, new NoteReplica("http://a"), ReadsAll: true), default));
        await fencing.AskAsync(default);
        return server;
    }

    private static Slot NewestSlot(LocalLedgers server) =>
        new(server.Shards.Single(shard => shard.Key == BankShard).Read(state => state.Height));

    private static async Task<LocalLedgers> RestartDamagedAsync(Machine machine, LocalLedgers server)
    {
        await server.WhenIdleAsync();
        var newest = NewestSlot(server);
        await machine.CrashAsync();
        Array.ForEach(machine.Stores, votes => votes.FlipBit(BankShard, newest, -1));
        return await machine.StartAsync();
    }

    private static async Task<bool> NoteAsync(LocalLedgers server, string address, uint caller = 0)
    {
        Authorship.Current = new AuthorId(caller);
        return await server.RunAsync(Bank, new NoteReplica(address), default);
    }

    private static async Task<string[]> ListAsync(LocalLedgers server, bool onlyRecent) =>
        [.. (await server.RunAsync(new ListReplicas(Bank, onlyRecent), default)).Select(follower => follower.Address)];

    private sealed class SilentFollowers : IReplicaProbe
    {
        public Task<ReplicaReport> AskAsync(string address, CancellationToken cancellationToken) =>
            Task.FromResult(new ReplicaReport(address, null, null));
    }
}
