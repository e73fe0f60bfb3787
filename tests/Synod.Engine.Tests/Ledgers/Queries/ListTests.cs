using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Every list and sum is what a plain scan of all blocks says.</summary>
public class ListTests
{
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 4)]
    [InlineData(4, 4)]
    public async Task Lists_are_what_the_blocks_say(int seed, int shards)
    {
        var noLimit = TimeSpan.FromDays(1);
        var options = new ShardOptions { AcceptorTimeout = noLimit, SubmitTimeout = noLimit, HoldTimeout = noLimit };
        await using var machine = new Machine { Options = options with { EntriesPerSearch = 25 } };
        machine.Index.IsOlder = seed % 2 == 0;
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, shards, default);
        var books = new RandomBooks(seed);
        var past = new List<(Timestamp Time, PlainLedger Plain)>();
        var days = new List<SumFilter>();
        for (var round = 0; round < 6; round++)
        {
            await machine.SubmitAsync(server, books.Next(60));

            // A sum first: it waits until all legs are posted, and the scan does not.
            await server.RunAsync(Machine.Bank, new SumAccounts(new SumFilter()), default);
            var (plain, now) = (await PlainLedger.ScanAsync(server, Machine.Bank), Timestamp.From(machine.Time.GetUtcNow()));
            for (var i = 0; i < 4; i++)
            {
                var prefix = books.Prefix;
                await CheckAccountsAsync(server, plain, new AccountFilter(prefix, books.AnyAsset), limit: 3 + (10 * i));
                Assert.Equal(plain.Sums(prefix, i), await server.RunAsync(
                    Machine.Bank, new SumAccounts(new SumFilter(prefix, i)), default));
                await CheckTransactionsAsync(server, plain, books.AnyFilter(now), limit: 1 + (20 * i));
            }

            // Also repeats the sums of earlier rounds: backdated transactions may have changed them since.
            days.Add(new SumFilter(books.Prefix, round % 3, EffectiveBefore: books.AnyDate(now) ?? now));
            foreach (var day in days.Concat(days))
            {
                Assert.Equal(
                    plain.SumsBefore(day.Prefix, day.Parts, day.EffectiveBefore!.Value),
                    await server.RunAsync(Machine.Bank, new SumAccounts(day), default));
            }

            await CheckStatementAsync(server, plain, books.AnyAccount, limit: 1 + (3 * round));
            await CheckDatesAsync(server, plain, books.AnyAccount, new DateRange(books.AnyDate(now), books.AnyDate(now)), 1 + (3 * round));
            await CheckEventsAsync(server, plain, new EventFilter(books.Prefix, books.AnyKinds), limit: 1 + (30 * round));
            machine.Time.Advance(TimeSpan.FromSeconds(1));
            past.Add((Timestamp.From(machine.Time.GetUtcNow()), plain));
            machine.Time.Advance(TimeSpan.FromSeconds(1));
        }

        foreach (var (time, plain) in past)
        {
            var prefix = books.Prefix;
            for (var i = 0; i < 2; i++)
            {
                Assert.Equal(plain.Sums(prefix, 1), await server.RunAsync(
                    Machine.Bank, new SumAccounts(new SumFilter(prefix, 1, time)), default));
            }
        }
    }

    [Fact]
    public async Task Accounts_that_are_opened_meanwhile_change_no_page()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards: 4);
        var first = await server.RunAsync(Machine.Bank, new ListAccounts(new AccountFilter("", null), null, 2), default);
        await server.SubmitAsync(Machine.Bank, [.. "0a+z".Select(c => Machine.Open($"{(c == '+' ? "bb" : c)}1", Overdraft.None))], default);
        var rest = await server.RunAsync(Machine.Bank, new ListAccounts(new AccountFilter("", null), first.Next, 100), default);

        Assert.Equal(["a", "b"], first.Accounts.Select(a => a.Account.Id.Value));
        Assert.Equal(["bb1", "c", "d", "world", "z1"], rest.Accounts.Select(a => a.Account.Id.Value));
        Assert.Null(rest.Next);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_search_finds_parts_of_ids_in_any_case_among_more_accounts_than_a_page_looks_at(int shards)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards);
        string[] ids = ["ADAMS", "a:d:a", "customers:Ada", "z:canada", .. Enumerable.Range(0, 11_000).Select(n => $"n:{n}")];
        foreach (var some in ids.Chunk(5_000))
        {
            await server.SubmitAsync(Machine.Bank, [.. some.Select(id => Machine.Open(id, Overdraft.None))], default);
        }

        var filter = new AccountFilter("", null) { Search = "aDa" };
        var first = await server.RunAsync(Machine.Bank, new ListAccounts(filter, null, 2), default);
        var rest = await server.RunAsync(Machine.Bank, new ListAccounts(filter, first.Next, 2), default);
        Assert.Equal(["ADAMS", "customers:Ada"], first.Accounts.Select(a => a.Account.Id.Value));
        Assert.Equal(("z:canada", null), (Assert.Single(rest.Accounts).Account.Id.Value, rest.Next));
    }

    [Fact]
    public async Task Authors_who_share_a_large_block_are_told_apart()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async author =>
        {
            Authorship.Current = new AuthorId((uint)author);
            var payments = Enumerable.Range(0, 700).Select(n => Machine.Pay($"t-{author}-{n}", "world", "a", 1));
            await server.SubmitAsync(Machine.Bank, [.. payments], default);
        }));

        for (var author = 1U; author < 4; author++)
        {
            var filter = new TransactionFilter { Authors = new([new AuthorId(author), new AuthorId(9)]) };
            var found = await server.RunAsync(Machine.Bank, new ListTransactions(filter, null, 1_000), default);
            Assert.Equal(
                Enumerable.Range(0, 700).Reverse().Select(n => $"t-{author}-{n}"), found.Transactions.Select(t => t.Creation.Id.Value));
        }
    }

    [Fact]
    public async Task A_long_search_is_broken_off_and_goes_on()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        for (var i = 0; i < 3; i++)
        {
            var payments = Enumerable.Range(0, 5_000).Select(n => Machine.Pay($"t-{i}-{n}", "world", "a", amount: i + n == 0 ? 7U : 1U));
            await server.SubmitAsync(Machine.Bank, [.. payments], default);
        }

        var filter = new TransactionFilter { MinAmount = new Amount(7) };
        var first = await server.RunAsync(Machine.Bank, new ListTransactions(filter, null, 10), default);
        var second = await server.RunAsync(Machine.Bank, new ListTransactions(filter, first.Next, 10), default);
        Assert.Empty(first.Transactions);
        Assert.Equal("t-0-0", Assert.Single(second.Transactions).Creation.Id.Value);
        Assert.Null(second.Next);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_list_of_pending_transactions_keeps_its_items_however_many_entries_follow()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Machine.Pay("older", "world", "a", 1) with { Pending = new PendingTerms(null) });
        await server.SubmitOneAsync(Machine.Pay("newer", "world", "a", 1) with { Pending = new PendingTerms(null) });
        var filter = new TransactionFilter { Status = TransactionStatus.Pending };
        var first = await server.RunAsync(Machine.Bank, new ListTransactions(filter, null, 1), default);
        await server.SubmitOneAsync(new VoidPending(TransactionId.Parse("older")));
        foreach (var some in Enumerable.Range(0, 100_000).Select(n => Machine.Pay($"t-{n}", "world", "a", 1)).Chunk(5_000))
        {
            await server.SubmitAsync(Machine.Bank, some, default);
        }

        var next = new ListTransactions(filter with { Heights = first.Heights }, first.Next, 1);
        var second = await server.RunAsync(Machine.Bank, next, default);

        Assert.Equal(["newer", "older"], first.Transactions.Concat(second.Transactions).Select(view => view.Creation.Id.Value));
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_long_import_of_the_past_hides_nothing_that_is_newer(int shards)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards);
        await server.SubmitOneAsync(Machine.Pay("t-new", "world", "a", 1));
        for (var i = 0; i < 2; i++)
        {
            var payments = Enumerable.Range(0, 6_000).Select(n => Machine.Pay($"t-{i}-{n}", "world", $"{"abcd"[n % 4]}", 1) with
            {
                EffectiveAt = new Timestamp(1 + (n / 10)),
            });
            Assert.All(await server.SubmitAsync(Machine.Bank, [.. payments], default), result => Assert.IsType<CommandResult.Done>(result));
        }

        var filter = new TransactionFilter { Dates = default(DateRange) };
        var page = await server.RunAsync(Machine.Bank, new ListTransactions(filter, null, 1), default);
        Assert.Equal("t-new", Assert.Single(page.Transactions).Creation.Id.Value);
        var next = await server.RunAsync(Machine.Bank, new ListTransactions(filter, page.Next, 1), default);
        Assert.Equal(new Timestamp(600), Assert.Single(next.Transactions).Creation.EffectiveAt);
        var statement = await server.RunAsync(
            Machine.Bank, new ReadStatement(AccountId.Parse("a"), null, 1, Dates: default(DateRange)), default);
        Assert.Equal(page.Transactions[0].Creation.EffectiveAt, Assert.Single(statement!.Lines).Entry.EffectiveAt);
    }

    [Fact]
    public async Task The_leg_of_a_reservation_that_is_posted_in_parts_counts_once_among_the_entries_to_pass()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards: 4);
        var other = "abcd".Select(c => AccountId.Parse($"{c}"))
            .First(id => Placement.ShardOf(id, 4) != Placement.ShardOf(AccountId.Parse("world"), 4));
        await server.SubmitOneAsync(Machine.Pay("order", "world", other.Value, 3, new PendingTerms(null)));
        for (var part = 1; part <= 3; part++)
        {
            var capture = new CapturePending(TransactionId.Parse($"part-{part}"), TransactionId.Parse("order"), [new Amount(1)]);
            await server.SubmitOneAsync(capture with { EffectiveAt = new Timestamp(part) });
        }

        // The read waits until the legs are posted and in the index.
        await server.RunAsync(Machine.Bank, new ReadStatement(other, null, 10), default);
        var passed = await machine.Index.CorrectionsAsync(
            new ShardKey(Machine.Bank, Placement.ShardOf(other, 4)), new AccountRef(default, Correction.OfPassedEntry), DatedPlace.End,
            ulong.MaxValue, limit: 0, default);
        Assert.Equal(1U + 3U, passed.Debits);
    }

    [Fact]
    public async Task Events_come_as_soon_as_they_happen_on_whatever_shard()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards: 4);
        var all = new EventFilter("", EventKinds.Posted);
        foreach (var account in "abcd")
        {
            var start = await server.RunAsync(Machine.Bank, new ReadEvents(all, null, 10, TimeSpan.Zero), default);
            var waiting = server.RunAsync(Machine.Bank, new ReadEvents(all, start.Next, 10, TimeSpan.FromHours(1)), default);
            Assert.False(waiting.IsCompleted);
            await server.SubmitOneAsync(Machine.Pay($"t-{account}", "world", $"{account}", 1));
            Assert.Equal($"t-{account}", Assert.Single((await waiting).Events).Creation!.Id.Value);
        }
    }

    [Fact]
    public async Task A_reader_that_waited_in_vain_leaves_nothing_in_an_idle_shard()
    {
        const int Readers = 40;
        await using var bank = await ShardedBank.StartAsync(Simulated.Time);
        var (request, requests) = (new AsyncLocal<object>(), new List<WeakReference>());
        for (var i = 0; i < Readers; i++)
        {
            // A task that still waits keeps the context of its request alive.
            var read = async () =>
            {
                requests.Add(new WeakReference(request.Value = new object()));
                var events = new ReadEvents(new EventFilter("", EventKinds.Posted), null, 10, TimeSpan.FromMilliseconds(10));
                Assert.Empty((await bank.Ledger.RunAsync(events, default)).Events);
            };
            await read();
        }

        await Simulated.RunUntilIdleAsync();
        GC.Collect();

        // The last ones may still be on a thread's stack.
        Assert.InRange(requests.Count(reference => reference.IsAlive), 0, Readers / 4);
    }

    [ThreadedFact]
    public async Task All_accounts_come_to_zero_while_money_moves_between_shards()
    {
        const int Payers = 4;
        const int Payments = 30;
        await using var bank = await ShardedBank.StartAsync(RealThreads.Time);
        var start = Timestamp.From(RealThreads.Time.GetUtcNow());
        var paying = Task.WhenAll(Enumerable.Range(0, Payers).Select(payer => RealThreads.Run(async () =>
        {
            var random = new Random(payer);
            for (var i = 0; i < Payments; i++)
            {
                var payments = Enumerable.Range(0, random.Next(1, 8)).Select(n => ShardedBank.Pay(
                    $"t-{payer}-{i}-{n}", random.Next(4) == 0 ? new PendingTerms(null) : null,
                    (ShardedBank.On(random.Next(3), 0), ShardedBank.On(random.Next(3), random.Next(1, 4)), (ulong)random.Next(1, 100))));
                await bank.Ledger.SubmitAsync([.. payments], default);
                await bank.Ledger.SubmitAsync([new PostPending(TransactionId.Parse($"t-{payer}-{random.Next(i + 1)}-0"), null)], default);
            }
        })));

        for (var i = 1; !paying.IsCompleted || i < 3; i++)
        {
            Assert.Equal(0, Assert.Single(await bank.Ledger.RunAsync(new SumAccounts(new SumFilter()), default)).Balance);
            var since = Timestamp.From(RealThreads.Time.GetUtcNow()).Microseconds - start.Microseconds;
            var then = new Timestamp(start.Microseconds + (since * (i % 10) / 10));
            Assert.Equal(0, Assert.Single(await bank.Ledger.RunAsync(new SumAccounts(new SumFilter(At: then)), default)).Balance);
        }

        await paying;
    }

    private static async Task CheckStatementAsync(LocalLedgers server, PlainLedger plain, AccountId id, int limit)
    {
        var (up, down) = (new List<StatementEntry>(), new List<StatementEntry>());
        for (ulong? from = 0; from is not null;)
        {
            var page = (await server.RunAsync(Machine.Bank, new ReadStatement(id, from, limit, IsOldestFirst: true), default))!;
            up.AddRange(page.Lines);
            from = page.Next;
        }

        ulong? before = null;
        do
        {
            var page = (await server.RunAsync(Machine.Bank, new ReadStatement(id, before, limit), default))!;
            down.AddRange(page.Lines);
            before = page.Next;
        }
        while (before is not null);

        down.Reverse();
        Assert.Equal(down.Select(line => (line.Place, line.Before, line.After)), up.Select(line => (line.Place, line.Before, line.After)));
        var totals = plain.Accounts.Single(account => account.Id == id).Totals;
        Assert.Equal(totals.DebitsPosted, up.LastOrDefault()?.After.DebitsPosted ?? default);
        Assert.All(up, line =>
        {
            var transaction = plain.Transactions[line.Entry switch
            {
                TransactionEntry creation => creation.Id,
                ResolutionEntry resolution => resolution.Id,
                var other => ((HoldCommitted)other).Id,
            }].Entry;
            var others = transaction.Transfers.Where(t => t.Debit == id).Select(t => t.Credit)
                .Concat(transaction.Transfers.Where(t => t.Credit == id).Select(t => t.Debit));
            Assert.Equal(plain.LineReferenceOf(transaction), line.Reference);
            Assert.Equal(others.ToHashSet(), line.OtherSide.ToHashSet());
        });
    }

    private static async Task CheckDatesAsync(LocalLedgers server, PlainLedger plain, AccountId id, DateRange dates, int limit)
    {
        var (lines, before) = (new List<StatementEntry>(), (ulong?)null);
        do
        {
            var page = await server.RunAsync(Machine.Bank, new ReadStatement(id, before, limit, Dates: dates), default);
            lines.AddRange(page!.Lines);
            before = page.Next;
        }
        while (before is not null);

        Assert.Equal(plain.Dated(id, dates), lines.Select(line => (line.Place.Index, line.After.DebitsPosted, line.After.CreditsPosted)));
    }

    private static async Task CheckEventsAsync(LocalLedgers server, PlainLedger plain, EventFilter filter, int limit)
    {
        var (read, from) = (new List<LedgerEvent>(), (IReadOnlyList<ulong>)[]);
        while (true)
        {
            var page = await server.RunAsync(Machine.Bank, new ReadEvents(filter, from, limit, TimeSpan.Zero), default);
            Assert.True(page.Events.Count <= limit);
            if (page.Events.Count == 0)
            {
                break;
            }

            // A reader that was cut off can resume after any event. Here it resumes after half a page.
            var positions = page.From.ToArray();
            var some = page.Events.Take((page.Events.Count + 1) / 2).ToArray();
            Array.ForEach(some, happened => positions[happened.Place.Shard] = happened.Place.Index + 1);
            read.AddRange(some);
            from = positions;
        }

        Assert.Equal(plain.Events(filter), read.Select(happened => (happened.Place.Shard, happened.Place.Index, happened.Kind)));
        Assert.All(read, happened => Assert.Equal(
            happened.Creation is { Id: var id } ? plain.Transactions[id].Metadata : Metadata.None, happened.Metadata));
    }

    private static async Task CheckTransactionsAsync(LocalLedgers server, PlainLedger plain, TransactionFilter filter, int limit)
    {
        var (listed, after) = (new List<TransactionView>(), (ChainPlace?)null);
        do
        {
            var page = await server.RunAsync(Machine.Bank, new ListTransactions(filter, after, limit), default);
            Assert.True(page.Transactions.Count <= limit);
            listed.AddRange(page.Transactions);
            after = page.Next;
        }
        while (after is not null);

        Assert.Equal(plain.Find(filter), listed.Select(view => view.Creation.Id));
        Assert.All(listed, view => Assert.Equal(plain.Transactions[view.Creation.Id].Status, view.Status));
    }

    private static async Task CheckAccountsAsync(LocalLedgers server, PlainLedger plain, AccountFilter filter, int limit)
    {
        var (listed, after) = (new List<Account>(), (AccountId?)null);
        do
        {
            var page = await server.RunAsync(Machine.Bank, new ListAccounts(filter, after, limit), default);
            Assert.True(page.Accounts.Count <= limit);
            Assert.All(page.Accounts, account => Assert.Empty(account.Holds));
            listed.AddRange(page.Accounts.Select(account => account.Account with { OpenedAt = 0 }));
            after = page.Next;
        }
        while (after is not null);

        Assert.Equal(
            plain.Accounts.Where(account => account.Id.Value.StartsWith(filter.Prefix, StringComparison.Ordinal))
                .Where(account => filter.Asset is null || account.Asset == filter.Asset),
            listed);
    }
}
