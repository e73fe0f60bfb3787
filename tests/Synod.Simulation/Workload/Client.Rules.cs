using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>
/// Stories with a chart, atomic batches, previews, totals, bounds and dates, some at the same time. Each has its own accounts, and only
/// requests whose answer a late copy cannot change. So each request is repeated until it is answered, and has one right answer.
/// </content>
internal sealed partial class Client
{
    private static readonly ChartRule[] Rules =
    [
        new("*:bank") { Asset = Asset.Parse("USD/2"), Overdraft = Overdraft.Unlimited },
        new("*:promo") { Asset = Asset.Parse("USD/2"), With = ["*:bank"] },
        new("*:wallet") { Asset = Asset.Parse("USD/2") },
    ];

    private int _accounts;

    public void RunRules() => _process.Run(async () =>
    {
        if (_random.Chance(0.7))
        {
            StayWithOneServer();
        }

        await AnswerOfAsync(new ChangeChart(Rules, Revision: 0));
        Expect(await AnswerOfAsync(new ReadChart()) is { Chart.Revision: 1, IsComplete: true }, "The chart has not reached every shard.");
        await Task.WhenAll(CorrectAtomicallyAsync(), SpendPromotionAsync(), CapWalletAsync(), ProveClosedBalanceAsync());
        await PostAtDateAsync();
        await PreviewAsync();
        IsDone = true;
    });

    /// <summary>From now on, servers do not take the lead from each other for this client.</summary>
    public void StayWithOneServer() => _server ??= _random.Pick(_deployment.ServerNames);

    private async Task CorrectAtomicallyAsync()
    {
        var shard = _random.Below(_deployment.Topology.Shards);
        var (bank, wallet) = (NewAccount("bank", shard), NewAccount("wallet", shard));
        await DoAsync(Payment(NewAccount("bank"), wallet, 5));

        var (lost, wrong) = (Payment(bank, wallet, 1), Payment(wallet, bank, 5));
        var batches = await Task.WhenAll(
            ResultsOfAsync([wrong, new ReverseTransaction(NewId(), wrong.Id), Payment(wallet, bank, 4)], atomic: true),
            ResultsOfAsync([lost, Payment(wallet, bank, 7)], atomic: true));
        Expect(
            batches[0].Select(result => (result as CommandResult.Done)?.Place.Height).Distinct().ToArray() is [not null],
            "An atomic batch is not in one block.");
        Expect(
            batches[1].All(result => result is CommandResult.Refused { Why: { Code: RefusalCode.InsufficientFunds, Item: 1 } })
            && EntryOf(lost.Id) is null,
            "A part of an atomic batch has taken effect.");
    }

    private async Task SpendPromotionAsync()
    {
        var (bank, promo, wallet) = (NewAccount("bank"), NewAccount("promo"), NewAccount("wallet"));
        await DoAsync(Payment(bank, wallet, 20));
        await DoAsync(Payment(bank, promo, 100));

        SubmitTransaction[] jobs = [.. Enumerable.Range(0, 2).Select(_ => Job(promo, wallet, bank) with { Pending = new(null) })];
        await Task.WhenAll(jobs.Select(job => DoAsync(job)));
        Expect(jobs.Select(job => AmountsOf(job.Id)).Order().SequenceEqual(["40 20", "60 0"]), "Promotional credit does not go first.");

        var capture = new CapturePending(NewId(), jobs.MinBy(job => AmountsOf(job.Id))!.Id, null) { Total = new Amount(50) };
        await DoAsync(capture);
        Expect(AmountsOf(capture.Id) == "40 10", "A capture by total does not fill the transfers in order.");

        var other = NewAccount("promo");
        await DoAsync(Payment(bank, other, 1));
        await ExpectRefusalAsync(RefusalCode.AgainstChart, BulkTransactions.ToBatch([Payment(other, wallet, 1)]));
    }

    // No shard is told of a payment that its home posts by itself. So the wallet's shard mostly still holds it when the second one comes.
    private async Task CapWalletAsync()
    {
        var wallet = NewAccount("wallet");
        Bound[] exactly = [new(wallet, new Amount(11), new Amount(11))];
        var now = _deployment.Chains.Max(chain => chain.Entries[^1].Timestamp.Microseconds);
        var first = Payment(NewAccount("bank"), wallet, 10) with { Pending = new PendingTerms { PostAt = new(now + 300_000) } };
        await DoAsync(first);
        await _process.PassAsync(Leisure);
        await ResultsOfAsync([new PostPending(first.Id, null)]);
        await DoAsync(Payment(NewAccount("bank"), wallet, 1) with { Bounds = exactly });
        await ExpectRefusalAsync(RefusalCode.OutOfBounds, [Payment(NewAccount("bank"), wallet, 1) with { Bounds = exactly }]);
    }

    private async Task ProveClosedBalanceAsync()
    {
        var (bank, wallet, end) = (NewAccount("bank"), NewAccount("wallet"), new Timestamp(2_000));
        await DoAsync(Payment(bank, wallet, 3) with { EffectiveAt = new(1_999) }, Payment(bank, wallet, 4) with { EffectiveAt = end });
        var closing = CloseAsync(end, tries: int.MaxValue);
        ClosedBalanceProof? proof;
        while ((proof = await AnswerOfAsync(new ProveClosedBalance(wallet, end, MayState: true))) is null)
        {
            await ThinkAsync(Hurry);
        }

        await closing;
        var stated = (ClosedBalanceStated)EntryCodec.Decode(Receipt.Parse(proof.Receipt).Entry);
        Expect(stated.Balance == 3, $"A closed balance of 3 is stated as {stated.Balance}.");
    }

    // More are due at once than a block ends, so that a closing can come in between. The audit checks how they end.
    private async Task PostAtDateAsync()
    {
        var (bank, wallet) = (NewAccount("bank"), NewAccount("wallet"));
        var due = Payment(bank, wallet, 1) with { Pending = new PendingTerms { PostAt = new Timestamp(3_000) } };
        await DoAsync(due);
        await ExpectRefusalAsync(RefusalCode.AlreadyPosted, [new VoidPending(due.Id)]);

        var soon = new PendingTerms { PostAt = new Timestamp((EntryOf(due.Id)?.Timestamp.Microseconds ?? 0) + 300_000) };
        await DoAsync([.. Enumerable.Range(0, 6).Select(_ => Payment(bank, wallet, 1) with { Pending = soon })]);
        await CloseAsync(new Timestamp(soon.PostAt.Value.Microseconds + 1), tries: 20);
    }

    private async Task PreviewAsync()
    {
        var (bank, promo) = (NewAccount("bank"), NewAccount("promo"));
        await DoAsync(Payment(bank, promo, 25));
        var job = Job(promo, NewAccount("bank"), bank);
        var previewed = (await ResultsOfAsync([job], preview: true))[0] as CommandResult.Previewed;
        Expect(previewed is not null && EntryOf(job.Id) is null, "A preview is refused, or has taken effect.");
        await DoAsync(job);
        Expect(EntryOf(job.Id)?.Transfers.SequenceEqual(previewed?.Transfers ?? []) == true, "A preview has told other amounts.");
    }

    private AccountId NewAccount(string kind, int? shard = null) =>
        AccountId.Parse($"r{_accounts += _random.Between(1, 3)}:{kind}") is var id
        && (shard is null || _deployment.Topology.Layout.ShardOf(id) == shard) ? id : NewAccount(kind, shard);

    private SubmitTransaction Payment(AccountId from, AccountId to, ulong amount) => new(NewId(), new Transfer(from, to, new(amount)));

    private SubmitTransaction Job(AccountId first, AccountId last, AccountId to) =>
        new(NewId(), new Transfer(first, to, Amount.Zero), new Transfer(last, to, Amount.Zero)) { Total = new Amount(60) };

    private TransactionEntry? EntryOf(TransactionId id) =>
        _deployment.Chains.Select(chain => chain.Books.Transactions.GetValueOrDefault(id)).OfType<TransactionEntry>().SingleOrDefault();

    private string AmountsOf(TransactionId id) => string.Join(' ', EntryOf(id)?.Transfers.Select(transfer => transfer.Amount) ?? []);

    private void Expect(bool condition, string otherwise)
    {
        if (!condition)
        {
            _world.Fail(new SimulationFailedException(Checkers.RulesHold, otherwise));
        }
    }

    private async Task DoAsync(params Command[] commands)
    {
        var results = await Task.WhenAll(commands.Select(async command => (await ResultsOfAsync([command]))[0]));
        var refused = results.OfType<CommandResult.Refused>().FirstOrDefault();
        Expect(refused is null, $"A valid command is refused: {refused?.Why.Detail}");
    }

    private async Task ExpectRefusalAsync(RefusalCode code, IReadOnlyList<Command> command) =>
        Expect((await ResultsOfAsync(command))[0] is CommandResult.Refused { Why: var why } && why.Code == code, $"It is not {code}.");

    private async Task<IReadOnlyList<CommandResult>> ResultsOfAsync(IReadOnlyList<Command> items, bool atomic = false, bool preview = false)
    {
        while (true)
        {
            var reply = await CallAsync(
                $"a batch of {items.Count}",
                s => s.SubmitAsync(Topology.Ledger, items, new BatchOptions(atomic, preview), CancellationToken.None));
            if (reply.Value is { } results && !results.Any(result => result is CommandResult.Failed))
            {
                return results;
            }

            await ThinkAsync();
        }
    }

    private async Task CloseAsync(Timestamp before, int tries)
    {
        var close = new CloseLedgerBooks(Topology.Ledger, before);
        while (tries-- > 0 && await CallAsync("close books", s => s.RunAsync(close, CancellationToken.None))
            is { Value: not CommandResult.Done } reply)
        {
            await ThinkAsync(reply.Value is CommandResult.Refused ? Hurry : Leisure);
        }
    }

    /// <returns>The answer; null if the books are open.</returns>
    private async Task<T?> AnswerOfAsync<T>(ILedgerQuery<T> query)
    {
        Reply<T?> reply;
        while (!(reply = await CallAsync(query.Kind, AskAsync)).IsThere)
        {
            await ThinkAsync();
        }

        return reply.Value;

        async ValueTask<T?> AskAsync(ILedgerService service)
        {
            try
            {
                return await service.RunAsync(Topology.Ledger, query, CancellationToken.None);
            }
            catch (RefusedException e) when (e.Why.Code == RefusalCode.BooksOpen)
            {
                return default;
            }
        }
    }
}
