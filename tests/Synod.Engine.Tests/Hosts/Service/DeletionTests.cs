using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Sealing and purging a ledger. The simulator has the races.</summary>
public class DeletionTests
{
    private static readonly ShardOptions NoGrace = new() { DeletionGrace = TimeSpan.Zero };
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_sealed_ledger_answers_reads_and_repeats_until_it_is_opened_again(int shards)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards);
        await machine.SubmitAsync(server, Payments("old"));
        var now = Timestamp.From(machine.Time.GetUtcNow());
        Authorship.Current = new AuthorId(7);

        var seal = (await server.Deletions.DeleteAsync(Bank, default)).Deletion;

        Assert.Equal((new AuthorId(7), seal.At.ToDateTimeOffset().AddDays(30)), (seal.By, seal.PurgeAfter.ToDateTimeOffset()));
        Assert.Equal(seal, (await server.Deletions.DeleteAsync(Bank, default)).Deletion);
        Assert.All(await server.SubmitAsync(Bank, Payments("old"), default), one => Assert.True(((CommandResult.Done)one).IsRepeat));
        Assert.All(
            [.. await server.SubmitAsync(Bank, Payments("new"), default), await server.CloseBooksAsync(Bank, now, default)],
            one => Assert.Equal(RefusalCode.LedgerSealed, Assert.IsType<CommandResult.Refused>(one).Why.Code));
        var webhook = new Webhook("hook", "http://localhost/", new EventFilter("", EventKinds.All), false);
        Assert.Equal(RefusalCode.LedgerSealed, await RefusalAsync(server.Webhooks.CreateAsync(Bank, webhook, default)));
        Assert.Equal(RefusalCode.GracePeriod, await RefusalAsync(server.Deletions.PurgeAsync(Bank, default)));
        Assert.Equal("1", await server.BalanceAsync("a"));

        await server.Deletions.UndeleteAsync(Bank, default);
        await machine.SubmitAsync(server, Payments("new"));
        Assert.Equal("2", await server.BalanceAsync("a"));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task A_purge_waits_for_scheduled_transactions_unless_it_is_forced(int shards, bool force)
    {
        await using var machine = new Machine { Options = NoGrace };
        var server = await machine.StartWithBankAsync(shards);
        var scheduled = new PendingTerms { PostAt = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1)) };
        await machine.SubmitAsync(server, [Pay("rent", "world", "a", 1, scheduled), Pay("hold", "world", "a", 1, new PendingTerms(null))]);
        await server.Deletions.DeleteAsync(Bank, default);

        var refused = await Assert.ThrowsAsync<RefusedException>(() => server.Deletions.PurgeAsync(Bank, default).AsTask());
        Assert.Contains("scheduled transactions. Open: 1.", refused.Message, StringComparison.Ordinal);
        Assert.Equal(LedgerState.Sealed, (await server.Deletions.FindAsync(Bank, default)).Deletion.State);

        await machine.Time.AdvanceAsync(force ? Second : TimeSpan.FromMinutes(2));
        Assert.True((await server.Deletions.PurgeAsync(Bank, force, default)).Deletion.IsDeleted);
    }

    [Fact]
    public async Task A_purge_does_not_drop_a_scheduled_transaction_that_a_freeze_holds_back()
    {
        await using var machine = new Machine { Options = NoGrace };
        var server = await machine.StartWithBankAsync();
        var scheduled = new PendingTerms { PostAt = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1)) };
        await machine.SubmitAsync(server, [Pay("rent", "world", "a", 1, scheduled)]);
        await machine.SubmitAsync(server, [new ChangeAccount(AccountId.Parse("world"), null) { Status = AccountStatus.Frozen }]);
        await server.Deletions.DeleteAsync(Bank, default);
        await machine.Time.AdvanceAsync(TimeSpan.FromMinutes(2));

        var refused = await Assert.ThrowsAsync<RefusedException>(() => server.Deletions.PurgeAsync(Bank, default).AsTask());

        Assert.Contains("scheduled transactions. Open: 1.", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Requests_that_do_not_fit_write_nothing()
    {
        await using var machine = new Machine();
        var deletions = (await machine.StartWithBankAsync()).Deletions;
        var writes = machine.Stores[0].Writes;

        Assert.Equal(RefusalCode.LedgerConflict, await RefusalAsync(deletions.PurgeAsync(Bank, default)));
        Assert.Equal(RefusalCode.LedgerConflict, await RefusalAsync(deletions.DeleteAsync(LedgerName.Directory, default)));
        Assert.False(await IsDeletedAsync(deletions.DeleteAsync(LedgerName.Parse("other"), default)));
        Assert.Equal(0, (await deletions.UndeleteAsync(Bank, default)).Deletion.Step);
        Assert.Equal(writes, machine.Stores[0].Writes);
    }

    [Fact]
    public async Task A_purge_names_an_absent_acceptor_and_ends_when_it_is_back()
    {
        await using var machine = new Machine(3) { Options = NoGrace };
        var server = await machine.StartWithBankAsync();
        var webhook = new Webhook("hook", "http://localhost/", new EventFilter("", EventKinds.All), false);
        var hook = (await server.Webhooks.CreateAsync(Bank, webhook, default)).State!;
        machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("It is away.");

        await PurgeAsync(server);

        Assert.Equal([3], (await server.Deletions.FindAsync(Bank, default)).MissingAcceptors);
        Assert.Equal(BackgroundWork.Deletion, Assert.Single(server.Troubles).Work);
        Assert.EndsWith("Acceptor 3: It is away.", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.True(await IsDeletedAsync(server.FindLedgerAsync(Bank, default)));
        Assert.True(await IsDeletedAsync(server.Deletions.UndeleteAsync(Bank, default)));
        Assert.Empty(await server.ListLedgersAsync(default));
        Assert.Null(await server.Webhooks.LookAsync(Bank, hook, default));
        Assert.Null(await server.CheckAsync(default));
        Assert.Equal(0UL, await machine.Index.HeightAsync(BankShard, default));

        machine.Stores[2].BeforeWrite = (_, _, _) => Task.CompletedTask;
        await machine.Time.AdvanceUntilAsync(Second, () => server.Troubles.Count == 0);
        Assert.Equal(LedgerState.Purged, (await server.Deletions.PurgeAsync(Bank, default)).Deletion.State);
        Assert.All(Enumerable.Range(1, 5), slot => Assert.Equal(SlotStub.State, machine.Stores[2].Peek(BankShard, (ulong)slot)));
        await server.DrainAsync();
    }

    [Fact]
    public async Task A_read_that_the_purge_overtakes_does_not_answer_from_the_empty_index()
    {
        await using var machine = new Machine { Options = NoGrace };
        var (server, late) = (await machine.StartWithBankAsync(), new TaskCompletionSource());
        await server.SubmitOneAsync(Pay("paid", "world", "a", 1));
        machine.Index.BeforeFind = ids => ids.Count > 0 ? late.Task : Task.CompletedTask;
        var read = server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("paid")), default).AsTask();

        await PurgeAsync(server);
        late.SetResult();

        Assert.Equal(UnavailableReason.Deleted, (await Assert.ThrowsAsync<UnavailableException>(() => read)).Reason);
    }

    [Fact]
    public async Task A_seal_that_misses_a_shard_has_an_unknown_outcome_and_holds_from_the_next_start()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        machine.Stores[0].BeforeWrite = (shard, _, _) => shard == BankShard ? throw new StoreException("full") : Task.CompletedTask;
        await server.SubmitOneAsync(Pay("lost", "world", "a", 1));

        await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await server.Deletions.DeleteAsync(Bank, default));

        await machine.CrashAsync();
        machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
        server = machine.NewServer();
        Assert.Equal(3UL, (await server.StartAsync(default))[^1].Value.Height);
        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Pay("late", "world", "a", 1)));
    }

    [Fact]
    public async Task An_ended_shard_writes_no_block_for_the_time_or_a_timeline()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("held", "world", "a", 1, new PendingTerms(1)));
        await server.Shards.Last().SubmitAsync([new ChangeShardState(LedgerState.Ending, 2)], default, default);
        await machine.CrashAsync();
        await machine.Time.AdvanceAsync(5 * Second);
        var ports = new HostPorts(
            [StoredAcceptor.Over(machine.Stores[0])], machine.Index, machine.Signer, new SeededEntropy(9), machine.Time,
            new Proofs.Timeline(7).PrefixOf("test.example"));
        await using var restored = new LocalLedgers(ports, NoGrace, NullLoggerFactory.Instance);
        await restored.StartAsync(default);

        var why = await Assert.ThrowsAsync<UnavailableException>(
            async () => await restored.Shards.Last().RunAsync(new ReachTime(Timestamp.From(machine.Time.GetUtcNow())), default));

        Assert.Equal(UnavailableReason.Deleted, why.Reason);
        Assert.Equal("0", await restored.BalanceAsync("a"));
        Assert.Null(machine.Stores[0].Peek(BankShard, 5)!.Vote);
    }

    [Fact]
    public async Task Damaged_stubs_are_mended_and_a_reader_of_the_votes_stops_at_them()
    {
        await using var machine = new Machine(3) { Options = NoGrace };
        var (server, slot) = (await machine.StartWithBankAsync(), new Slot(2));
        machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("It is away.");
        await PurgeAsync(server);
        await machine.CrashAsync();
        machine.Stores[0].FlipBit(BankShard, slot, 30);
        machine.Stores[0].FlipBit(BankShard, slot.Next, 30);
        RepairedAcceptor[] all = [.. machine.Stores.Select((votes, i) => new RepairedAcceptor(i + 1, votes))];
        var mender = new SlotRepair(all, all[0], _ => new(true), new SeededEntropy(1), machine.Time);
        var run = new RepairFromCopy(machine.Stores, null, (_, _) => throw new InvalidOperationException(), new SeededEntropy(2), default);

        Assert.Equal(RepairOutcome.Rewritten, await mender.MendAsync(BankShard, slot, isDecided: false, default));
        await run.RunAsync();

        Assert.Equal((0, 1L), (run.Faults.Count, run.Report.Mended));
        Assert.Equal((SlotStub.State, SlotStub.State), (machine.Stores[0].Peek(BankShard, 2), machine.Stores[0].Peek(BankShard, 3)));
        var store = new AuditedStore("", [.. all.Select(one => new AuditedAcceptor("", one.Votes, null))], null, null) { Set = default };
        var chain = new ChosenChain(store, BankShard, Assert.Fail, Assert.Fail, default);
        Assert.Empty(await chain.ReadAsync().ToListAsync());
        Assert.True(chain is { IsPurged: true, Fault: not null });
    }

    /// <summary>Seals and purges the bank, as far as that goes without waiting.</summary>
    internal static async Task PurgeAsync(LocalLedgers server)
    {
        await server.Deletions.DeleteAsync(Bank, default);
        await server.Deletions.PurgeAsync(Bank, default);
        await Simulated.RunUntilIdleAsync();
    }

    private static Command[] Payments(string name) => [.. "abcd".Select(account => Pay($"{name}-{account}", "world", $"{account}", 1))];

    private static async Task<RefusalCode> RefusalAsync<T>(ValueTask<T> request) =>
        (await Assert.ThrowsAsync<RefusedException>(request.AsTask)).Why.Code;

    private static async Task<bool> IsDeletedAsync<T>(ValueTask<T> request) =>
        (await Assert.ThrowsAsync<LedgerNotFoundException>(request.AsTask)).IsDeleted;
}
