using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The ledger as a client app sees it, through the gateway of a cluster of three silos.</summary>
[Collection(nameof(SharedClusters))]
public class LedgerGrainTests(SharedClusters clusters)
{
    [Theory]
    [OnEachStore]
    public async Task Money_moves_once_and_within_limits(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var ledger = cluster.Ledger;

        var done = Assert.IsType<CommandResult.Done>((await ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "a", 50)], default))[0]);
        var again = Assert.IsType<CommandResult.Done>((await ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "a", 50)], default))[0]);
        Assert.Equal(done.Place, again.Place);
        Assert.True(again.IsRepeat);

        var results = await ledger.SubmitAsync(
            [LedgerCluster.Pay("t-1", "world", "a", 51), LedgerCluster.Pay("t-2", "a", "b", 51), LedgerCluster.Pay("t-3", "a", "b", 20)],
            default);
        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(results[0]).Why.Code);
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(results[1]).Why.Code);
        Assert.IsType<CommandResult.Done>(results[2]);

        var a = await ledger.FindAccountAsync(AccountId.Parse("a"), null, ReadConsistency.Strong, default);
        Assert.Equal(30, a!.Account.Totals.Balance(NormalSide.Credit));
        var statement = await ledger.ReadStatementAsync(AccountId.Parse("a"), null, 10, ReadConsistency.Strong, default);
        Assert.Equal(["t-3", "t-1"], statement!.Lines.Select(l => ((TransactionPosted)l.Entry).Id.Value));
        var asOf = await ledger.FindAccountAsync(AccountId.Parse("a"), new AsOf(done.Place.Height, null), ReadConsistency.Strong, default);
        Assert.Equal(50, asOf!.Account.Totals.Balance(NormalSide.Credit));
    }

    [Theory]
    [OnEachStore]
    public async Task One_call_posts_voids_and_reverses_in_its_order(StoreKind store)
    {
        var ledger = (await clusters.OpenBankAsync(store)).Ledger;
        Assert.True(Metadata.TryCreate([new("order", "7")], out var metadata, out _));
        var first = LedgerCluster.Pay("r-1", "world", "a", 10, new PendingTerms(null)) with { Metadata = metadata };
        var second = first with { Id = TransactionId.Parse("r-2") };
        await ledger.SubmitAsync([first, second], default);

        var results = await ledger.SubmitAsync(
            [new PostPending(first.Id, null), new VoidPending(second.Id), new ReverseTransaction(TransactionId.Parse("r-3"), second.Id)],
            default);

        Assert.IsType<CommandResult.Done>(results[0]);
        Assert.IsType<CommandResult.Done>(results[1]);
        Assert.Equal(RefusalCode.NotPosted, Assert.IsType<CommandResult.Refused>(results[2]).Why.Code);
        Assert.NotNull((await ledger.FindTransactionAsync(first.Id, ReadConsistency.Strong, default))!.MetadataSalt);
    }

    [Theory]
    [OnEachStore]
    public async Task A_reader_waits_for_an_event_of_its_filter(StoreKind store)
    {
        var ledger = (await clusters.OpenBankAsync(store, shards: 2)).Ledger;
        var filter = new EventFilter("a", EventKinds.Posted);
        var before = await ledger.ReadEventsAsync(filter, [], 10, TimeSpan.Zero, default);

        var otherStore = new LedgerStamp(1, MarksEventIds: false);
        Assert.True(otherStore.Refuses(before.Next));
        Assert.True(otherStore.Refuses(before.Events.Aggregate(before.From, ShardPositions.After)));
        var waiting = ledger.ReadEventsAsync(filter, before.Next, 10, TimeSpan.FromSeconds(20), default);
        await ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "b", 7), LedgerCluster.Pay("t-2", "world", "a", 7)], default);

        Assert.Equal("t-2", Assert.Single((await waiting).Events).Creation!.Id.Value);
    }

    [Theory]
    [OnEachStore]
    public async Task Transactions_in_columns_travel_like_others(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var batch = BulkTransactions.ToBatch(
            [LedgerCluster.Pay("t-1", "world", "a", 50), LedgerCluster.Pay("t-2", "world", "a", 50)]);
        var results = await cluster.Client.GetGrain<IShardGrain>($"{cluster.Name}/0").SubmitAsync(batch, default, default);
        Assert.IsType<CommandResult.Done>(results[1]);
        Assert.IsType<CommandResult.Done>((await cluster.Ledger.SubmitAsync(batch, default))[0]);
    }

    [Theory]
    [OnEachStore]
    public async Task A_webhook_is_everywhere_the_same_and_sent_by_one_silo(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var webhook = new Webhook("orders", "https://shop.example/hook", new EventFilter("a", EventKinds.Posted), HasReceipts: true);

        var created = await cluster.Ledger.CreateWebhookAsync(webhook, default);
        var again = await cluster.Ledger.CreateWebhookAsync(webhook, default);
        var replayed = (await cluster.Ledger.ReplayWebhookAsync("orders", [], default))!;
        var senders = new List<LedgerName>();
        foreach (var silo in cluster.Silos)
        {
            var webhooks = silo.ServiceProvider.GetRequiredService<ILedgerService>().Facts.Webhooks!;
            Assert.Equal([replayed], await webhooks.ListAsync(cluster.Name, default));
            Assert.Equal(created.Secret, "whsec_" + Convert.ToBase64String(webhooks.SecretsOf(cluster.Name, replayed)[0]));
            senders.AddRange(webhooks.LedgersSentHere.Intersect(await webhooks.LedgersSentHereAsync(default)));
        }

        Assert.Single(senders, cluster.Name);
        Assert.Equal((created.State, null, null), (again.State, again.Secret, again.Refusal));
        Assert.Empty((await cluster.Ledger.RetryFailedEventsAsync("orders", null, default))!);
        Assert.Empty((await cluster.Ledger.ForgetFailedEventAsync("orders", "0.1", default))!);
        Assert.Null(await cluster.Ledger.RetryFailedEventsAsync("others", null, default));
        Assert.Equal(replayed, await cluster.Ledger.DeleteWebhookAsync("orders", default));
        Assert.Empty(await cluster.Ledger.ListWebhooksAsync(default));
        Assert.DoesNotContain(
            cluster.Name,
            cluster.Silos.SelectMany(silo => silo.ServiceProvider.GetRequiredService<ILedgerService>().Facts.Webhooks!.LedgersSentHere));

        await cluster.Ledger.CreateWebhookAsync(webhook, default);
        var renewed = (await cluster.Ledger.ChangeWebhookSecretAsync("orders", default))!;
        var services = cluster.Silos.Select(silo => silo.ServiceProvider.GetRequiredService<ILedgerService>()).ToArray();
        await services[0].Facts.Webhooks!.NoteAsync(cluster.Name, renewed.State!, renewed.State!.Progress with { IsDead = true }, default);
        foreach (var service in services)
        {
            Assert.Single((await service.Health.StatusAsync(default)).Warnings, line => line.Contains("is dead", StringComparison.Ordinal));
        }

        var moved = (await cluster.Ledger.ChangeWebhookUrlAsync("orders", "https://new.example", default))!;
        Assert.Equal([moved], await cluster.Ledger.ListWebhooksAsync(default));
        Assert.Equal(renewed.Secret, "whsec_" + Convert.ToBase64String(services[^1].Facts.Webhooks!.SecretsOf(cluster.Name, moved)[0]));
    }

    [Theory]
    [OnEachStore]
    public async Task Transactions_that_one_silo_took_are_repeats_on_another(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        Command[] payments = [.. Enumerable.Range(0, 1_000).Select(i => LedgerCluster.Pay($"t-{i}", "world", "a", 1))];

        Assert.All(await SubmitAsync(cluster.Silos[0]), result => Assert.False(result.IsRepeat));
        Assert.All(await SubmitAsync(cluster.Silos[1]), result => Assert.True(result.IsRepeat));

        async Task<IEnumerable<CommandResult.Done>> SubmitAsync(InProcessSiloHandle silo) =>
            (await silo.ServiceProvider.GetRequiredService<ILedgerService>().SubmitAsync(cluster.Name, payments, default))
            .Select(Assert.IsType<CommandResult.Done>);
    }

    [Theory]
    [OnEachStore]
    public async Task Every_silo_answers_every_question(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store, shards: 2);
        await cluster.Ledger.SubmitAsync([LedgerCluster.Pay("t", "world", "a", 5), LedgerCluster.Pay("u", "world", "b", 5)], default);
        var (a, t, now) = (AccountId.Parse("a"), TransactionId.Parse("t"), Timestamp.From(DateTimeOffset.UtcNow));
        foreach (var silo in cluster.Silos)
        {
            // Two of the silos, at least, have to ask another one.
            var ledgers = silo.ServiceProvider.GetRequiredService<ILedgerService>();
            await AnswersAsync(new FindAccount(a));
            await AnswersAsync(new FindAccount(a, new AsOf(null, now)));
            await AnswersAsync(new ReadAccounts([a, AccountId.Parse("b"), AccountId.Parse("c")]));
            await AnswersAsync(new ReadPast([a, AccountId.Parse("b")], new Past(now, [])));
            await AnswersAsync(new ListAccounts(new AccountFilter("", null), null, 10));
            await AnswersAsync(new SumAccounts(new SumFilter()));
            await AnswersAsync(new ReadStatement(a, null, 10));
            await AnswersAsync(new FindTransaction(t));
            await AnswersAsync(new ListTransactions(new TransactionFilter(), null, 10));
            await AnswersAsync(new ListTransactions(new TransactionFilter(), null, 10, PartOf: t));
            await AnswersAsync(new ListGrants(new GrantFilter("a"), new GrantPlace(now, a), 10));
            await AnswersAsync(new ReadEvents(new EventFilter("", EventKinds.All), null, 10, TimeSpan.FromMilliseconds(1)));
            await AnswersAsync(new FindReceipt(t));
            await AnswersAsync(new ProveBalance(a, 0));
            await AnswersAsync(new ListStatedBalances(a, null, 10));
            await AnswersAsync(new ListVerifierKeys());
            await AnswersAsync(new ListKeyChanges());
            await AnswersAsync(new ReadKeyHistory());
            await AnswersAsync(new FindCheckpoint(1));
            await AnswersAsync(new ProveCheckpoint(1, 1));
            await AnswersAsync(new FindBlock(1, 1));
            await AnswersAsync(new FindTile(1, 0, 0, 1));
            await AnswersAsync(new FindEntryBundle(1, 0, 1));
            await AnswersAsync(new ReadBlocks(1, 1));

            async Task AnswersAsync<T>(ILedgerQuery<T> query) =>
                Assert.NotNull(await ledgers.RunAsync(cluster.Name, query, default));
        }
    }

    [Theory]
    [OnEachStore]
    public async Task Receipts_verify_offline_and_the_chain_audits(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var ledger = cluster.Ledger;
        await ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "a", 5)], default);

        var keys = (await ledger.VerifierKeysAsync(default)).Select(VerifierKey.Parse).ToArray();
        var receipt = await ledger.FindReceiptAsync(TransactionId.Parse("t-1"), ReceiptOf.Latest, default);
        var verified = ReceiptVerifier.Verify(receipt!, keys);

        Assert.Equal(keys[0], verified.Key);
        var (report, entries) = await Audit.OfBankAsync(cluster);
        Assert.Equal("t-1", Assert.IsType<TransactionPosted>(entries[(int)verified.Index]).Id.Value);
        Assert.Equal(1, report.CheckpointsVerified);
        Assert.Null(await ledger.FindReceiptAsync(TransactionId.Parse("none"), ReceiptOf.Latest, default));
        var statement = await ledger.ProveBalanceAsync(AccountId.Parse("a"), 0, default);
        Assert.Equal(5, LedgerStatement.Verify(statement!.File!, keys).End.Entry.Totals.Balance(NormalSide.Credit));
        Assert.Null(await ledger.CheckpointAsync(1, default));
    }

    [Theory]
    [Trait("Tier", "Thorough")]
    [OnEachStore(IsSlow = true)]
    public async Task Ledgers_are_listed_and_what_is_not_there_is_said(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync(shards: 2);
        var ledgers = cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>();
        var info = Assert.Single(await ledgers.ListLedgersAsync(default));
        Assert.Equal((LedgerCluster.Bank, 2), (info.Name, info.Shards));
        Assert.Equal([0, 1], (await cluster.Ledger.FindAsync(default))!.Heads.Select(h => h.Seen.Shard));

        var again = await cluster.Ledger.CreateAsync(2, default);
        Assert.True(Assert.IsType<CommandResult.Done>(again.Result).IsRepeat);
        var other = await cluster.Ledger.CreateAsync(3, default);
        Assert.Equal(RefusalCode.LedgerConflict, Assert.IsType<CommandResult.Refused>(other.Result).Why.Code);

        var nothing = cluster.Client.GetGrain<ILedgerGrain>("nothing");
        Assert.Null(await nothing.FindAsync(default));
        var exception = await Assert.ThrowsAsync<LedgerNotFoundException>(
            () => nothing.SubmitAsync([LedgerCluster.Pay("t", "a", "b", 1)], default));
        Assert.Equal("nothing", exception.Name);
    }

    [Theory]
    [OnEachStore]
    public async Task A_malformed_command_is_the_callers_fault_and_nobody_elses(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        await Assert.ThrowsAsync<ArgumentException>(
            () => cluster.Ledger.SubmitAsync([LedgerCluster.Pay("t", "a", "a", 1)], default));
        await Assert.ThrowsAsync<ArgumentException>(
            () => cluster.Ledger.SumAccountsAsync(new SumFilter(EffectiveBefore: new(1)) { EffectiveFrom = new(2) }, default));

        Assert.IsType<CommandResult.Done>((await cluster.Ledger.SubmitAsync([LedgerCluster.Pay("t", "world", "a", 1)], default))[0]);
    }

    // A later version relies on this: it sends the transfers in a new field if this version must not execute the transaction.
    [Theory]
    [OnEachStore]
    public async Task A_transaction_without_transfers_is_refused(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var emptied = LedgerCluster.Pay("t", "world", "a", 1) with { Transfers = [] };

        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => cluster.Ledger.SubmitAsync([emptied], default));

        Assert.Contains("transfers, not 0", refusal.Message, StringComparison.Ordinal);
    }
}
