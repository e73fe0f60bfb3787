using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using static Synod.Engine.Tests.Machine;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>Erased metadata is in no vote any more, and all proofs stay valid.</summary>
public partial class ErasureTests
{
    private static readonly MetadataOwner Ada = new(AccountId.Parse("ada"));
    private static readonly MetadataOwner Gift = new(TransactionId.Parse("gift"));

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 4)]
    public async Task Erased_metadata_is_in_no_vote_and_in_no_response(int acceptors, int shards)
    {
        await using var machine = new Machine(acceptors);
        var server = await StartAsync(machine, shards);
        var receipt = await server.RunAsync(Bank, new FindReceipt(Gift.Transaction!.Value, ReceiptOf.Creation), default);

        Assert.Equal((3, 0), await EraseAsync(server, Ada));
        Assert.Equal((1, 0), await EraseAsync(server, Gift));

        Assert.Empty(Finds(machine, "Adelaide", "Lovelace", "flowers"));
        Assert.NotEmpty(Finds(machine, "Bob"));
        await RequireErasedAsync(server);
        Assert.Equal(receipt, await server.RunAsync(Bank, new FindReceipt(Gift.Transaction!.Value, ReceiptOf.Creation), default));

        // The chain can be replayed from its first block on.
        var heads = (await server.FindLedgerAsync(Bank, default))!.Heads.Select(head => head.StateDigest).ToArray();
        await server.DisposeAsync();
        machine.Index = new FaultyShardIndex();
        server = await machine.StartAsync();
        Assert.Equal(heads, (await server.FindLedgerAsync(Bank, default))!.Heads.Select(head => head.StateDigest));
        await RequireErasedAsync(server);
    }

    [Fact]
    public async Task A_repeat_of_what_was_erased_is_a_repeat()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        await EraseAsync(server, Ada);
        await EraseAsync(server, Gift);

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(OpenAda())).IsRepeat);
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Give())).IsRepeat);

        // Erased metadata cannot be compared, so any metadata counts as a repeat. The other fields are still compared.
        Assert.True(
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Give() with { Metadata = MetadataOf("note", "x") })).IsRepeat);
        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Pay("gift", "world", "ada", 6)));
        Assert.Empty(Finds(machine, "Adelaide", "flowers"));
    }

    [Fact]
    public async Task A_late_retry_without_a_revision_does_not_write_erased_metadata_back()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        var ofAccount = new ChangeAccount(Ada.Account!.Value, null) { Metadata = MetadataOf("name", "Lady Lovelace") };
        var ofPayment = new ChangeMetadata(Gift.Transaction!.Value, MetadataOf("from", "Charles"));
        await server.SubmitOneAsync(ofPayment);
        await EraseAsync(server, Ada);
        await EraseAsync(server, Gift);

        var results = await server.SubmitAsync(Bank, [ofAccount, ofPayment], default);

        var refusals = results.Select(result => Assert.IsType<CommandResult.Refused>(result).Why).ToArray();
        Assert.Equal([RefusalCode.AccountChanged, RefusalCode.MetadataChanged], refusals.Select(why => why.Code));
        Assert.EndsWith("needs the revision, 4.", refusals[0].Detail, StringComparison.Ordinal);
        Assert.Empty(Finds(machine, "Lovelace", "Charles"));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(ofAccount with { Metadata = null, Status = AccountStatus.Frozen }));
        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(ofAccount));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_change_that_has_read_the_account_before_its_erasure_is_refused(int shards)
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine, shards);
        var terms = new ChangeAccount(Ada.Account!.Value, null) { Status = AccountStatus.Frozen, DebitLimits = [new(default, new(7))] };
        await server.SubmitOneAsync(terms);
        var read = await FindAdaAsync(server);
        await EraseAsync(server, Ada);

        var result = await server.SubmitOneAsync(new ChangeAccount(read.Account.Id, read.Account.Revision) { Metadata = read.Metadata });

        Assert.Equal(RefusalCode.AccountChanged, Assert.IsType<CommandResult.Refused>(result).Why.Code);
        Assert.Empty(Finds(machine, "Lovelace"));
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(terms)).IsRepeat);
    }

    [Fact]
    public async Task A_change_that_copies_the_metadata_during_its_erasure_is_erased_too()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        var copy = new ChangeAccount(Ada.Account!.Value, 3) { Metadata = MetadataOf("alias", "Lady Lovelace") };
        Task<CommandResult>? meanwhile = null;
        machine.Stores[0].BeforeWrite = (shard, slot, _) =>
        {
            if (machine.Stores[0].Peek(shard, slot.Number)?.Vote is not null)
            {
                meanwhile ??= server.SubmitOneAsync(copy);
            }

            return Task.CompletedTask;
        };

        Assert.Equal((4, 0), await EraseAsync(server, Ada));

        Assert.IsType<CommandResult.Done>(await meanwhile!);
        Assert.Empty(Finds(machine, "Lovelace"));
    }

    [Fact]
    public async Task New_metadata_can_be_given_and_erased_again()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        await EraseAsync(server, Ada);

        await server.SubmitOneAsync(new ChangeAccount(Ada.Account!.Value, 4) { Metadata = MetadataOf("name", "Augusta") });
        Assert.Equal("Augusta", (await FindAdaAsync(server)).Metadata!.Pairs[0].Value);

        Assert.Equal((4, 0), await EraseAsync(server, Ada));
        Assert.Empty(Finds(machine, "Augusta"));
        Assert.Null((await FindAdaAsync(server)).Metadata);
    }

    [Fact]
    public async Task An_owner_without_metadata_has_nothing_to_erase()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        var head = (await server.FindLedgerAsync(Bank, default))!.Heads[0];

        Assert.Equal((0, 0), await EraseAsync(server, new MetadataOwner(AccountId.Parse("a"))));
        Assert.Null(await server.EraseMetadataAsync(Bank, new MetadataOwner(AccountId.Parse("nobody")), default));
        Assert.Null(await server.EraseMetadataAsync(Bank, new MetadataOwner(TransactionId.Parse("nothing")), default));
        Assert.Equal(head.Seen, (await server.FindLedgerAsync(Bank, default))!.Heads[0].Seen);
    }

    // Clients check whether an answer is still current by the height that it names. So the erasure must end with a new block.
    [Fact]
    public async Task An_answer_that_was_given_meanwhile_does_not_stay_current()
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        AccountView? meanwhile = null;
        machine.Stores[0].BeforeWrite = async (shard, slot, _) =>
        {
            if (meanwhile is null && machine.Stores[0].Peek(shard, slot.Number)?.Vote is not null)
            {
                meanwhile = await server.RunAsync(Bank, new FindAccount(Ada.Account!.Value, Consistency: ReadConsistency.Local), default);
            }
        };

        await EraseAsync(server, Ada);

        Assert.NotNull(meanwhile!.Metadata);
        Assert.True((await FindAdaAsync(server)).Seen.Height > meanwhile.Seen.Height);
    }

    [Fact]
    public async Task An_acceptor_that_is_away_is_named_and_erased_when_it_is_back()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("away");

        Assert.Equal([3], (await server.EraseMetadataAsync(Bank, Ada, default))!.MissingAcceptors);
        Assert.Equal([2], Finds(machine, "Adelaide").Distinct());

        machine.Stores[2].BeforeWrite = (_, _, _) => Task.CompletedTask;
        Assert.Equal((3, 0), await EraseAsync(server, Ada));
        Assert.Empty(Finds(machine, "Adelaide", "Lovelace"));
    }

    // Cuts the power after the erasure's first write, then its second, and so on. The chain must be whole each time.
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_erasure_that_is_cut_off_anywhere_is_ended_by_the_next(int acceptors)
    {
        var isWhole = false;
        for (var writes = 0; !isWhole; writes++)
        {
            await using var machine = new Machine(acceptors);
            var server = await StartAsync(machine);
            var left = writes;
            Array.ForEach(machine.Stores, store => store.BeforeWrite = (_, _, _) =>
                Interlocked.Decrement(ref left) >= 0 ? Task.CompletedTask : throw new StoreException("the power is off"));
            isWhole = await EndsAsync(server);
            await server.DisposeAsync();
            Array.ForEach(machine.Stores, store => store.BeforeWrite = (_, _, _) => Task.CompletedTask);

            server = await machine.StartAsync();
            Assert.Equal("5", await server.BalanceAsync("ada"));
            Assert.Equal((3, 0), await EraseAsync(server, Ada));
            Assert.Empty(Finds(machine, "Adelaide", "Lovelace"));
            Assert.NotEmpty(Finds(machine, "flowers"));
        }
    }

    [Fact]
    public async Task An_erasure_that_fails_after_its_record_has_an_unknown_outcome()
    {
        await using var machine = new Machine();
        var (server, store) = (await StartAsync(machine), machine.Stores[0]);
        store.BeforeWrite = (shard, slot, _) => store.Peek(shard, slot.Number) is null ? Task.CompletedTask : throw new StoreException("");

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(() => EraseAsync(server, Ada));

        Assert.StartsWith("The erasure has begun", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_erasures_in_one_block_do_not_undo_each_other()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        var accounts = "xyz".Select(c => Open($"{c}", Overdraft.None) with { Metadata = MetadataOf("name", "Zoe Quill") });
        await server.SubmitAsync(Bank, [.. accounts], default);

        var all = await Task.WhenAll("xyz".Select(
            c => server.EraseMetadataAsync(Bank, new MetadataOwner(AccountId.Parse($"{c}")), default).AsTask()));

        Assert.All(all, erasure => Assert.Equal((1, 0), (erasure!.Entries, erasure.MissingAcceptors.Count)));
        Assert.Empty(Finds(machine, "Zoe Quill"));
    }

    [Fact]
    public async Task A_standby_drops_the_erased_search_terms_and_keeps_later_ones()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        var index = new FaultyShardIndex();
        var standby = StandbyOn(machine, index);
        await server.SubmitOneAsync(new ChangeMetadata(Gift.Transaction!.Value, MetadataOf("from", "Charles")));
        await standby.CatchUpAsync(default);
        await standby.Chain.Index.DrainAsync();
        Assert.True(await HasTermAsync(index, "note", "flowers"));

        await EraseAsync(server, Gift);
        await server.SubmitOneAsync(new ChangeMetadata(Gift.Transaction!.Value, MetadataOf("note", "checked")) { Revision = 1 });
        await standby.CatchUpAsync(default);

        Assert.False(await HasTermAsync(index, "note", "flowers"));
        Assert.False(await HasTermAsync(index, "from", "Charles"));
        Assert.True(await HasTermAsync(index, "note", "checked"));
    }

    [Fact]
    public async Task A_standby_keeps_the_terms_of_live_metadata_when_an_old_erasure_is_recorded_again()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        var index = new FaultyShardIndex();
        var standby = StandbyOn(machine, index);
        await standby.CatchUpAsync(default);
        await EraseAsync(server, Gift);
        await standby.CatchUpAsync(default);
        var record = standby.Chain.State.Settings[MetadataErased.SettingName];
        await server.SubmitOneAsync(new ChangeMetadata(Gift.Transaction!.Value, MetadataOf("note", "checked")) { Revision = 0 });
        await EraseAsync(server, Ada);
        await standby.CatchUpAsync(default);

        var again = new ChangeSetting(
            MetadataErased.SettingName, record.Value, standby.Chain.State.Settings[MetadataErased.SettingName].Position);
        Assert.IsType<CommandResult.Done>(
            (await server.Shards.Single(shard => shard.Key == BankShard).SubmitAsync([again], default, default))[0]);
        await standby.CatchUpAsync(default);

        Assert.False(await HasTermAsync(index, "note", "flowers"));
        Assert.True(await HasTermAsync(index, "note", "checked"));
    }

    [Fact]
    public async Task A_standby_drops_the_terms_of_other_transactions_than_one_in_a_damaged_block()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        await server.SubmitOneAsync(Pay("tip", "world", "ada", 1) with { Metadata = MetadataOf("note", "thanks") });
        var index = new FaultyShardIndex();
        var standby = StandbyOn(machine, index);
        await standby.CatchUpAsync(default);
        var tip = new Slot(standby.Height);
        await EraseAsync(server, new MetadataOwner(TransactionId.Parse("tip")));
        await EraseAsync(server, Gift);
        foreach (var store in machine.Stores)
        {
            store.FlipBit(BankShard, tip, 30);
        }

        await standby.CatchUpAsync(default);

        Assert.True(await HasTermAsync(index, "note", "thanks"));
        Assert.False(await HasTermAsync(index, "note", "flowers"));
    }

    [Fact]
    public async Task An_erasure_that_misses_the_former_index_erases_the_votes_and_does_not_report_success()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        machine.Index.OnDeleteUnusedCopy = () => throw new StoreException("Away.");

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => EraseAsync(server, Gift));
        Assert.Empty(Finds(machine, "flowers"));

        machine.Stores[0].BeforeWrite = (_, _, _) => throw new StoreException("Away.");
        Assert.Equal((1, 1), await EraseAsync(server, Gift));
    }

    [Fact]
    public async Task A_standby_that_stops_before_it_has_dropped_the_terms_does_so_at_its_next_start()
    {
        await using var machine = new Machine(3);
        var server = await StartAsync(machine);
        var index = new FaultyShardIndex { BeforeTermScan = () => throw new StoreException("The disk is full.") };
        var standby = StandbyOn(machine, index);
        await standby.CatchUpAsync(default);
        await EraseAsync(server, Gift);
        await Assert.ThrowsAsync<StoreException>(() => standby.CatchUpAsync(default));
        await standby.EndAsync();
        Assert.True(await HasTermAsync(index, "note", "flowers"));

        index.BeforeTermScan = () => { };
        await StandbyOn(machine, index).CatchUpAsync(default);

        Assert.False(await HasTermAsync(index, "note", "flowers"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rebuilt_index_lacks_erased_terms_and_is_scanned_only_if_a_vote_had_them(bool isIncomplete)
    {
        await using var machine = new Machine();
        var server = await StartAsync(machine);
        if (isIncomplete)
        {
            machine.Stores[0].BeforeWrite = (shard, slot, _) =>
                machine.Stores[0].Peek(shard, slot.Number)?.Vote is null ? Task.CompletedTask : throw new StoreException("away");
            await Assert.ThrowsAsync<OutcomeUnknownException>(() => EraseAsync(server, Gift));
            machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
        }
        else
        {
            await EraseAsync(server, Gift);
        }

        await server.DisposeAsync();
        var scans = 0;
        machine.Index = new FaultyShardIndex { BeforeTermScan = () => scans++ };
        await FindAdaAsync(await machine.StartAsync());

        Assert.False(await HasTermAsync(machine.Index, "note", "flowers"));
        Assert.Equal(isIncomplete ? 1 : 0, scans);
    }

    private static ShardStandby StandbyOn(Machine machine, IShardIndex index) => new(
        BankShard, new ShardPorts(StoreAcceptors.Fixed(machine.Stores), index, machine.Signer, new SeededEntropy(9), machine.Time),
        machine.Options, NullLogger.Instance);

    private static async Task<bool> HasTermAsync(FaultyShardIndex index, string key, string value) =>
        await index.FindEntriesAsync(BankShard, SearchTerm.Of(KeyValuePair.Create(key, value)), 1_000, 1, default) is { Entries: [_] };

    private static async Task<LocalLedgers> StartAsync(Machine machine, int shards = 1)
    {
        var server = await machine.StartWithBankAsync(shards);
        Command[] commands =
        [
            OpenAda(), Open("bob", Overdraft.None) with { Metadata = MetadataOf("name", "Bob") }, Give(),
            new ChangeAccount(Ada.Account!.Value, null) { Metadata = MetadataOf("name", "Adelaide Lovelace") },
            new ChangeAccount(Ada.Account!.Value, null) { Overdraft = Overdraft.Unlimited },
            new ChangeAccount(Ada.Account!.Value, null) { Metadata = MetadataOf("name", "Lady Lovelace") },
        ];
        foreach (var command in commands)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(command));
        }

        return server;
    }

    private static OpenAccount OpenAda() => Open("ada", Overdraft.None) with { Metadata = MetadataOf("name", "Adelaide") };

    private static SubmitTransaction Give() => Pay("gift", "world", "ada", 5) with { Metadata = MetadataOf("note", "flowers") };

    private static Metadata MetadataOf(string key, string value) =>
        Metadata.TryCreate([KeyValuePair.Create(key, value)], out var metadata, out var problem)
            ? metadata
            : throw new FormatException(problem);

    private static async Task<(int Entries, int Missing)> EraseAsync(LocalLedgers server, MetadataOwner owner)
    {
        var erasure = await server.EraseMetadataAsync(Bank, owner, default);
        return (erasure!.Entries, erasure.MissingAcceptors.Count);
    }

    private static async Task<bool> EndsAsync(LocalLedgers server)
    {
        try
        {
            return await EraseAsync(server, Ada) == (3, 0);
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
        {
            return false;
        }
    }

    private static async Task<AccountView> FindAdaAsync(LocalLedgers server) =>
        (await server.RunAsync(Bank, new FindAccount(Ada.Account!.Value), default))!;

    private static async Task RequireErasedAsync(LocalLedgers server)
    {
        Assert.Null((await FindAdaAsync(server)).Metadata);
        Assert.Null((await server.RunAsync(Bank, new FindTransaction(Gift.Transaction!.Value), default))!.Metadata);
        var found = await server.RunAsync(
            Bank, new ListTransactions(new TransactionFilter { Metadata = MetadataOf("note", "flowers") }, null, 10), default);
        Assert.Empty(found.Transactions);
        var events = await server.RunAsync(Bank, new ReadEvents(new EventFilter("ada", EventKinds.All), [], 100, TimeSpan.Zero), default);
        Assert.All(events.Events, happened => Assert.Null(happened.Metadata));
        Assert.Equal(2, events.Events.Count);
    }

    /// <summary>The stores whose votes contain one of these words. A short word may occur in a hash by chance.</summary>
    private static IEnumerable<int> Finds(Machine machine, params string[] words) =>
        from store in Enumerable.Range(0, machine.Stores.Length)
        from shard in Enumerable.Range(0, 4)
        from slot in Enumerable.Range(1, 40)
        where machine.Stores[store].Peek(new ShardKey(Bank, shard), (ulong)slot)?.Vote is { } vote
            && words.Any(word => vote.Value.Span.IndexOf(Encoding.UTF8.GetBytes(word)) >= 0)
        select store;
}
