using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The ledger "bank" fills a heap of 4 MiB, whose default limit on state is 2 MiB. The ledger "other" must not notice.</summary>
public sealed class StateMemoryTests
{
    private const int Batch = 250;

    private static readonly LedgerName Other = LedgerName.Parse("other");
    private static readonly ShardOptions Small = new() { Heap = 4 << 20, HasMoreLiveBytes = _ => false };

    [Theory]
    [InlineData("pending transactions", 1)]
    [InlineData("pending transactions", 4)]
    [InlineData("accounts", 1)]
    [InlineData("grants", 1)]
    public async Task One_ledger_is_warned_of_and_then_refused_and_the_other_grows_on_also_after_a_restart(string part, int shards)
    {
        await using var machine = new Machine { Options = Small };
        var server = await StartAsync(machine, shards);
        Assert.Empty(server.Warnings);

        var (refusal, wasWarned) = await FillAsync(server, part);

        Assert.True(wasWarned);
        Assert.Equal(RefusalCode.ShardFull, refusal.Code);
        Assert.Matches($"'bank'.*mostly {part}.*--state-limit-mib", refusal.Detail);
        Assert.Matches($"'bank'.*mostly {part}", Assert.Single(server.Warnings));
        Assert.InRange(server.StateMemory.Share, 0.85, 1);
        Assert.IsType<CommandResult.Done>(await SubmitToOtherAsync(server, Open("first", Overdraft.None)));

        var share = server.StateMemory.Share;
        await machine.CrashAsync();
        server = await machine.StartAsync();
        Assert.Equal(share, server.StateMemory.Share);
        AssertFull(await server.SubmitOneAsync(Adding(part, 1_000_000)));
        Assert.IsType<CommandResult.Done>(await SubmitToOtherAsync(server, Open("second", Overdraft.None)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Retries_payments_captures_replacements_and_ends_go_on_and_the_ends_make_room(int shards)
    {
        await using var machine = new Machine { Options = Small };
        var server = await StartAsync(machine, shards);
        await FillAsync(server, "pending transactions");
        await SubmitToOtherAsync(server, [.. Enumerable.Range(0, 200).Select(number => Open($"o{number}", Overdraft.None))]);

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Reserve(0))).IsRepeat);
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Open("a", Overdraft.None))).IsRepeat);
        Command[] goOn =
        [
            .. "abcd".Select(account => Pay($"pay-{account}", "world", $"{account}", 1)),
            new ReverseTransaction(TransactionId.Parse("back"), TransactionId.Parse("pay-a")),
            new CapturePending(TransactionId.Parse("part"), Reserve(0).Id, [new Amount(1)]),
            .. Enumerable.Range(1, 4).Select(number => Reserve(-number) with { Replaces = Reserve(number).Id }),
            new PostPending(Reserve(5).Id, null),
            new ChangeAccount(AccountId.Parse("a"), null) { Overdraft = Overdraft.Unlimited },
        ];
        foreach (var command in goOn)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(command));
        }

        AssertFull(await server.SubmitOneAsync(Reserve(1_000_000)));
        await server.SubmitAsync(Bank, [.. Enumerable.Range(10, Batch).Select(number => new VoidPending(Reserve(number).Id))], default);
        Assert.False(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Reserve(1_000_000))).IsRepeat);
    }

    [Theory]
    [InlineData(1, "pending transactions")]
    [InlineData(4, "pending transactions")]
    [InlineData(1, "grants")]
    public async Task A_replacement_that_keeps_more_transfers_in_memory_needs_room(int shards, string part)
    {
        await using var machine = new Machine { Options = Small };
        var server = await StartAsync(machine, shards);
        await FillAsync(server, "pending transactions");
        var wide = Reserve(-1) with { Replaces = Reserve(0).Id, Transfers = [.. Enumerable.Repeat(Reserve(0).Transfers[0], 1_000)] };
        var posted = wide with { Pending = null };
        var now = Simulated.Time.GetUtcNow();
        var expiries = Enumerable.Range(0, 1_000).Select(i => new TransferExpiry(i, Timestamp.From(now.AddDays(i + 1))));

        AssertFull(await server.SubmitOneAsync(part == "grants" ? posted with { Expiries = [.. expiries] } : wide));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(posted));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_batch_across_shards_takes_as_many_reservations_as_fit_one_by_one(bool isColumnar)
    {
        var alone = await CountAcceptedAsync(inABatch: 1);

        Assert.InRange(alone, 10, Batch / 2);
        Assert.Equal(alone, await CountAcceptedAsync(inABatch: Batch));

        async Task<int> CountAcceptedAsync(int inABatch)
        {
            await using var machine = new Machine { Options = Small };
            var server = await StartAsync(machine, shards: 4);

            // Another ledger leaves the bank less room than the batch's legs take.
            var taken = (long)((1 - server.StateMemory.Share) * (2 << 20)) - (96 << 10);
            new CountedState(server.StateMemory, new ShardKey(Other, 1)) { IsLoading = false }.Count(new StateSize(taken, 0, 0, 0));
            var payee = "abcd".First(name => ShardOf($"{name}") != ShardOf("world"));
            var results = new List<CommandResult>();
            var orders = Enumerable.Range(100, Batch).Select(n => Pay($"r{n}", "world", $"{payee}", 2, new PendingTerms(null)));
            foreach (var some in orders.Chunk(inABatch))
            {
                results.AddRange(await server.SubmitAsync(Bank, isColumnar ? BulkTransactions.ToBatch(some) : some, default));
            }

            Assert.All(results.SkipWhile(result => result is CommandResult.Done), AssertFull);
            return results.Count(result => result is CommandResult.Done);
        }

        static int ShardOf(string account) => Placement.ShardOf(AccountId.Parse(account), 4);
    }

    [Fact]
    public async Task An_atomic_batch_beyond_the_limit_adds_nothing_and_a_chart_opens_no_account()
    {
        await using var machine = new Machine { Options = Small };
        var server = await StartAsync(machine);
        await FillAsync(server, "pending transactions");
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 3).Select(number => new VoidPending(Reserve(number).Id))], default);
        var share = server.StateMemory.Share;

        var results = await server.SubmitBatchAsync(Bank, [.. Enumerable.Range(-9, 9).Select(Reserve)], true, false, default);

        Assert.All(results, AssertFull);
        Assert.Equal(share, server.StateMemory.Share);
        await FillAsync(server, "accounts");
        var rule = new ChartRule("*") { Asset = Asset.Parse("USD/2") };
        await server.Shards.Single(shard => shard.Key == BankShard).SubmitAsync([new SetChart(Chart.Create(1, [rule])!)], default, default);
        AssertFull(await server.SubmitOneAsync(Pay("opening", "world", "a-newcomer", 1)));
    }

    [Fact]
    public async Task Ledgers_and_keys_are_refused_last_and_an_administrator_s_key_never()
    {
        await using var machine = new Machine { Options = Small };
        var server = await StartAsync(machine);
        var access = new AccessControl(new SeededEntropy(1), Simulated.Time);
        await access.OpenAsync(new AccessControlTests.SlowStore(), default);
        access.CountIn(server.StateMemory);
        await FillAsync(server, "accounts");
        var share = server.StateMemory.Share;
        await access.CreateAsync("reader", [new(Right.Read, null, null)], rate: null, default);
        Assert.True(server.StateMemory.Share > share);

        AssertFull((await server.CreateLedgerAsync(LedgerName.Parse("wide"), 16, default)).Result);
        Assert.IsType<CommandResult.Done>((await server.CreateLedgerAsync(LedgerName.Parse("narrow"), 1, default)).Result);
        await SubmitToOtherAsync(server, [.. Enumerable.Range(0, 2_000).Select(number => Open($"o{number}", Overdraft.None))]);
        new CountedState(server.StateMemory, BankShard) { IsLoading = false }.Count(new StateSize(1 << 16, 0, 0, 0));

        await Assert.ThrowsAsync<KeyRefusedException>(
            () => access.CreateAsync("writer", [new(Right.Write, null, null)], rate: null, default));
        await access.CreateAsync("rescuer", [new(Right.Administer, null, null)], rate: null, default);
    }

    [Fact]
    public async Task A_store_above_the_default_limit_only_warns_until_an_operator_sets_one()
    {
        await using var machine = await OvergrownAsync(crashes: false);

        machine.Options = Small;
        var server = await machine.StartAsync();
        Assert.Contains("only --state-limit-mib enforces", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Reserve(-1)));

        await server.DrainAsync();
        machine.Options = Small with { StateLimitMib = 2 };
        AssertFull(await (await machine.StartAsync()).SubmitOneAsync(Reserve(-2)));
    }

    [Fact]
    public async Task A_store_that_this_version_created_keeps_the_default_limit_when_it_loads_more()
    {
        await using var machine = await OvergrownAsync(crashes: false);

        (machine.Options, machine.Format) = (Small, new CreatedStore());

        AssertFull(await (await machine.StartAsync()).SubmitOneAsync(Reserve(-1)));
    }

    [Fact]
    public async Task Without_a_limit_a_heap_that_is_really_full_refuses_the_largest_ledger()
    {
        await using var machine = new Machine { Options = Small with { StateLimitMib = 0, HasMoreLiveBytes = _ => true } };
        var server = await StartAsync(machine);

        await FillAsync(server, "accounts");

        Assert.InRange(server.StateMemory.Share, 0.5, 0.6);
        Assert.IsType<CommandResult.Done>(await SubmitToOtherAsync(server, Open("first", Overdraft.None)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_ledger_that_does_not_fit_stops_alone_and_frees_its_memory(bool crashes)
    {
        await using var machine = await OvergrownAsync(crashes);

        machine.Options = Small with { HasMoreLiveBytes = _ => true };
        var server = await machine.StartAsync();

        var stopped = await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a"));
        Assert.Contains("'bank' does not fit", stopped.Message, StringComparison.Ordinal);
        Assert.Null(await server.CheckAsync(default));
        Assert.InRange(server.StateMemory.Share, 0, 0.1);
        Assert.IsType<CommandResult.Done>(await SubmitToOtherAsync(server, Open("first", Overdraft.None)));

        await server.DrainAsync();
        machine.Options = new ShardOptions();
        Assert.True(Assert.IsType<CommandResult.Done>(await (await machine.StartAsync()).SubmitOneAsync(Reserve(5_999))).IsRepeat);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_replica_starts_without_a_ledger_that_does_not_fit_and_cannot_be_promoted(bool crashes)
    {
        await using var machine = await OvergrownAsync(crashes);
        var ports = new ReplicaPorts(
            [], machine.Stores[0], machine.Index, new FollowerNotes(), machine.Signer, new SeededEntropy(7), machine.Time);
        var follower = new ReadReplica(ports, [], Small with { HasMoreLiveBytes = _ => true }, NullLoggerFactory.Instance);

        await follower.LoadAsync();

        var stopped = await Assert.ThrowsAsync<UnavailableException>(() => follower.BalanceAsync("a", ReadConsistency.Local));
        Assert.Contains("'bank' does not fit", stopped.Message, StringComparison.Ordinal);
        Assert.InRange(follower.StateMemory.Share, 0, 0.1);
        Assert.Null(await follower.RunAsync(Other, new FindAccount(AccountId.Parse("a"), Consistency: ReadConsistency.Local), default));
        await Assert.ThrowsAsync<UnavailableException>(follower.ListCopiedAsync);
        await follower.EndAsync();
    }

    [Fact]
    public async Task A_standby_that_cannot_hold_its_shard_gives_it_up_until_there_is_room()
    {
        await using var machine = await OvergrownAsync(crashes: true);
        using var stop = new CancellationTokenSource();
        var isFull = true;
        var options = Small with { HasMoreLiveBytes = _ => isFull };
        var memory = new StateMemory(options, NullLogger.Instance);
        var ports = new ShardPorts(
            [new VoteReader(BankShard, machine.Stores[0])], new MemoryShardIndex(), machine.Signer, new SeededEntropy(7), machine.Time);
        var standby = new ShardStandby(BankShard, ports with { Memory = memory }, options, NullLogger.Instance);

        var running = standby.RunAsync(stop.Token);
        await Simulated.RunUntilIdleAsync();

        Assert.Matches("failover would fail.*'bank' does not fit", Assert.Single(standby.Troubles).Text);
        Assert.Equal((0.0, false, false), (memory.Share, standby.IsSound, standby.IsBehind));

        isFull = false;
        await machine.Time.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Empty(standby.Troubles);
        Assert.True(standby is { IsSound: true, IsOutOfMemory: false, Height: > 24 });
        stop.Cancel();
        await running;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(62 << 20)]
    public async Task A_leader_keeps_to_the_room_that_its_standby_reports(long ofOtherShards)
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        var limit = ofOtherShards + (2 << 20);

        // The first standby lags, and has not reported any of the shard yet.
        server.StateMemory.FindStandby = shard => new MemoryReport(
            "silo", limit, ofOtherShards == 0 ? 0 : ofOtherShards + server.Shards.Single(one => one.Key == shard).Read(s => s.Size.Bytes));
        var (refusal, _) = await FillAsync(server, "pending transactions");

        Assert.Contains("its standby silo", refusal.Detail, StringComparison.Ordinal);
        Assert.InRange(server.Shards.Single(shard => shard.Key == BankShard).Read(state => state.Size.Bytes), 3 << 19, 2 << 20);
    }

    private static void AssertFull(CommandResult result) =>
        Assert.Equal(RefusalCode.ShardFull, Assert.IsType<CommandResult.Refused>(result).Why.Code);

    private static SubmitTransaction Reserve(int number) => Pay($"r{number}", "world", $"{"abcd"[number & 3]}", 2, new PendingTerms(null));

    private static Command Adding(string part, int number) => part switch
    {
        "accounts" => Open($"c{number}", Overdraft.None),
        "grants" => Pay($"g{number}", "world", $"h{number % 10}", 1) with { Expiries = [new(0, Timestamp.Max)] },
        _ => Reserve(number),
    };

    private static async Task<LocalLedgers> StartAsync(Machine machine, int shards = 1)
    {
        var server = await machine.StartWithBankAsync(shards);
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 10).Select(number => Open($"h{number}", Overdraft.None))], default);
        await server.CreateLedgerAsync(Other, 1, default);
        return server;
    }

    private static async Task<CommandResult> SubmitToOtherAsync(LocalLedgers server, params Command[] commands) =>
        (await server.SubmitAsync(Other, commands, default))[^1];

    // Ends with the first batch of which nothing is taken.
    private static async Task<(Refusal First, bool WasWarned)> FillAsync(LocalLedgers server, string part)
    {
        (Refusal, bool)? found = null;
        for (var first = 0; first < 20_000; first += Batch)
        {
            var isWarned = server.Warnings.Count > 0;
            var results = await server.SubmitAsync(Bank, [.. Enumerable.Range(first, Batch).Select(n => Adding(part, n))], default);
            await Simulated.RunUntilIdleAsync();
            found ??= results.OfType<CommandResult.Refused>().FirstOrDefault() is { } refused ? (refused.Why, isWarned) : null;
            if (results.All(result => result is CommandResult.Refused))
            {
                return found!.Value;
            }
        }

        throw new InvalidOperationException("The ledger has no limit.");
    }

    // A stopped server whose state is a third above the default limit.
    private static async Task<Machine> OvergrownAsync(bool crashes)
    {
        var machine = new Machine { Options = Small with { StateLimitMib = 0 } };
        var server = await StartAsync(machine);
        foreach (var batch in Enumerable.Range(0, 6_000).Select(Reserve).Chunk(Batch))
        {
            Assert.All(await server.SubmitAsync(Bank, batch, default), result => Assert.IsType<CommandResult.Done>(result));
        }

        await (crashes ? machine.CrashAsync() : server.DrainAsync());
        return machine;
    }

    private sealed class CreatedStore : IStoreFormat
    {
        public int CreatorFormat => StoreFormats.Newest;

        public ValueTask RaiseAsync(int format, CancellationToken cancellationToken) => default;

        public ValueTask<int> ReadAsync(CancellationToken cancellationToken) => new(StoreFormats.Newest);
    }
}
