using System.Diagnostics.Metrics;
using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>What an operator is told, whatever state the service is in.</summary>
public class ServiceStatusTests
{
    [Fact]
    public async Task A_server_shows_all_shards_and_what_is_wrong_with_them()
    {
        await using var machine = new Machine(acceptors: 3);
        machine.LostAcceptors.Add(1);
        var server = machine.NewServer();
        var starting = await server.StatusAsync(default);
        Assert.Equal(UnavailableReason.Starting, Assert.Single(starting.Processes).Unavailable!.Reason);
        Assert.Equal(UnavailableReason.Starting, Assert.Single(starting.Shards).Unavailable!.Reason);

        await server.StartAsync(default);
        await server.CreateLedgerAsync(Bank, 2, default);
        var status = await server.StatusAsync(default);
        Assert.Equal(["bank/0", "bank/1", "synod/0"], status.Shards.Select(shard => shard.Key.ToString()));
        Assert.All(status.Shards, shard => Assert.Equal(("server", null), (shard.Leader, shard.Unavailable)));
        Assert.Equal(2ul, status.Shards[2].Led!.Height);
        Assert.Equal([null, "Acceptor 2 is lost.", null], status.Processes[0].Acceptors);
        Assert.Null(status.Processes[0].Unavailable);
        Assert.NotNull(status.Processes[0].Version);
    }

    [Fact]
    public async Task A_clock_that_is_not_believed_is_a_reason()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1, new PendingTerms(30 * 86_400)));
        await machine.CrashAsync();
        machine.Time.Advance(TimeSpan.FromDays(400));

        server = await machine.StartAsync();
        var status = await server.StatusAsync(default);

        var bank = status.Shards[0];
        Assert.Equal(UnavailableReason.Clock, bank.Unavailable!.Reason);
        Assert.True(bank.Led!.AheadOfClock < TimeSpan.FromDays(-300));
        Assert.Equal(UnavailableReason.Clock, (await server.CheckAsync(default))!.Reason);

        await server.AcceptClockAsync(default);
        Assert.Null(await server.CheckAsync(default));
    }

    [Fact]
    public async Task A_server_is_ready_while_one_ledger_takes_writes()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.CreateLedgerAsync(LedgerName.Parse("shop"), 1, default);
        machine.Index.BeforeFind = ids => ids.Count == 0 ? Task.CompletedTask : throw new CorruptRecordException("The index is damaged.");
        Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("t", "world", "a", 1)));

        Assert.Null(await server.CheckAsync(default));
        Assert.Equal(
            [("bank/0", UnavailableReason.Stopped), ("shop/0", null), ("synod/0", null)],
            (await server.StatusAsync(default)).Shards.Select(shard => ($"{shard.Key}", shard.Unavailable?.Reason)));
    }

    [Theory]
    [InlineData(WhenDeposed.Retire, UnavailableReason.Fenced)]
    [InlineData(WhenDeposed.StandBy, UnavailableReason.Standby)]
    public async Task Another_process_that_has_taken_over_is_noticed_though_nothing_is_written(
        WhenDeposed whenDeposed, UnavailableReason reason)
    {
        await using var machine = new Machine { Options = new ShardOptions { WhenDeposed = whenDeposed } };
        var first = await machine.StartWithBankAsync();
        Assert.Null(await first.CheckAsync(default));

        var second = await machine.StartAsync();
        machine.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(reason, (await first.CheckAsync(default))!.Reason);
        Assert.Null(await second.CheckAsync(default));
    }

    [Fact]
    public async Task A_block_that_is_damaged_in_all_copies_is_named_once_a_read_has_met_it()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        foreach (var store in machine.Stores)
        {
            store.FlipBit(BankShard, new Slot(3), -1);
        }

        // One copy is enough.
        machine.Stores[0].FlipBit(BankShard, new Slot(2), -1);
        machine.Stores[1].FlipBit(BankShard, new Slot(2), -1);
        Assert.NotNull(await server.RunAsync(Bank, new FindBlock(0, 2), default));
        Assert.Empty(server.Warnings);

        var refused = await Assert.ThrowsAsync<UnavailableException>(async () => await server.RunAsync(Bank, new FindBlock(0, 3), default));
        Assert.Equal(UnavailableReason.Stopped, refused.Reason);
        Assert.StartsWith("Block 3 of bank/0 is damaged: ", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.Equal(server.Warnings, (await server.StatusAsync(default)).Warnings);
        Assert.Contains(("bank/0", "3", 1), MeasureDamage(server));

        // Everything else goes on.
        Assert.NotNull(await server.RunAsync(Bank, new FindBlock(0, 1), default));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("u", "world", "a", 1)));
        Assert.Null(await server.CheckAsync(default));
    }

    [Fact]
    public async Task An_index_that_is_damaged_is_named_once_a_read_has_met_it()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        Assert.Equal([("bank/0", null, 0), ("synod/0", null, 0)], MeasureDamage(server).Order());
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        machine.Index.BeforeFind = async ids =>
        {
            await Task.Yield();
            throw new CorruptRecordException("A page does not match its checksum.");
        };

        await Assert.ThrowsAsync<UnavailableException>(
            async () => await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("t"), ReadConsistency.Local), default));

        Assert.Equal(["The index of bank/0 is damaged: A page does not match its checksum."], server.Warnings);
        Assert.Contains(("bank/0", "index", 1), MeasureDamage(server));
    }

    [Fact]
    public async Task Acceptors_that_are_gone_are_noticed_though_nothing_is_written()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        Assert.Null(await server.CheckAsync(default));

        machine.Stores[0].BeforeRead = () => throw new StoreException("The disk is gone.");
        machine.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Null(server.Unavailable);
        Assert.Equal(UnavailableReason.NoQuorum, (await server.CheckAsync(default))!.Reason);
    }

    [Fact]
    public void No_ledger_takes_writes_if_each_has_a_reason_and_their_list_counts_only_alone()
    {
        LedShard Led(string key, UnavailableReason? reason) => new(
            new ShardKey(LedgerName.Parse(key), 0), reason is { } why ? new UnavailableException(why, key) : null, 1, default, default, 0);
        UnavailableReason? Why(params LedShard[] shards) => LedShard.WhyNoWrites(shards)?.Reason;

        var list = Led("synod", UnavailableReason.Clock);
        Assert.Null(Why());
        Assert.Equal(UnavailableReason.Clock, Why(list));
        Assert.Null(Why(list, Led("bank", null), Led("shop", UnavailableReason.Stopped)));
        Assert.Null(Why(list, Led("bank", UnavailableReason.Starting), Led("shop", UnavailableReason.Stopped)));
        Assert.Equal(UnavailableReason.Stopped, Why(list, Led("shop", UnavailableReason.Stopped)));
    }

    [Fact]
    public void A_warning_names_its_process_if_there_are_several()
    {
        ProcessStatus[] processes = [new("a", null) { Warnings = ["The key is open."] }, new("b", null)];

        Assert.Equal(["a: The key is open."], new ServiceStatus(processes).Warnings);
        Assert.Equal(["The key is open."], new ServiceStatus(processes[..1]).Warnings);
    }

    /// <summary>What the metric about damage says: shard, block and value.</summary>
    private static List<(string Shard, string? Block, double Value)> MeasureDamage(LocalLedgers server)
    {
        var seen = new List<(string, string?, double)>();
        using var gauges = new ShardGauges(() => server.Shards, () => []);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "synod.shard.damage")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            var named = tags.ToArray().ToDictionary(tag => tag.Key, tag => (string?)tag.Value);
            seen.Add((named["shard"]!, named.GetValueOrDefault("block"), value));
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return seen;
    }

    [Fact]
    public void The_leader_that_is_further_counts_and_followers_lag_behind_it()
    {
        var key = new ShardKey(Bank, 0);
        var status = new ServiceStatus([
            new("a", null) { Led = [new(key, null, 7, default, default, 0)] },
            new("b", null) { Led = [new(key, null, 9, default, default, 3)] },
            new("c", null) { Followed = [(key, 4), (new ShardKey(Bank, 1), 5)] },
            new("d", null) { Followed = [(key, 10)] }]);

        Assert.Equal("b", status.Shards[0].Leader);
        Assert.Equal([("c", 5ul), ("d", 0ul)], status.Shards[0].Standbys.Select(follower => (follower.Name, follower.Behind)));
        Assert.Null(status.Shards[1].Leader);
        Assert.NotNull(status.Shards[1].Unavailable);
    }

    // A process that stands by closes its store, and does not wait for readers.
    [Fact]
    public async Task A_request_to_a_store_that_was_closed_meanwhile_can_be_retried()
    {
        var refused = await Assert.ThrowsAsync<UnavailableException>(
            async () => await ServiceAnswer.OfAsync<int>(() => throw new ObjectDisposedException("index")));

        Assert.Equal(UnavailableReason.Draining, refused.Reason);
    }
}
