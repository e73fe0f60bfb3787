using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Histories;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A client that sends one request after another to any server, and records the answers.</summary>
internal sealed partial class Client
{
    /// <summary>The longest think time of a slow client.</summary>
    public static readonly TimeSpan Leisure = TimeSpan.FromMilliseconds(400);

    /// <summary>The longest think time of a fast client.</summary>
    public static readonly TimeSpan Hurry = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    private readonly World _world;
    private readonly Deployment _deployment;
    private readonly SimProcess _process;
    private readonly SimRandom _random;
    private readonly IReadOnlyList<AccountGroup> _groups;
    private readonly List<RecordedCall> _calls;
    private readonly ReceiptChecker _receipts;
    private readonly int _number;
    private int _ids;

    // Null: any server, another one for every call.
    private string? _server;

    public Client(
        World world, Deployment deployment, int number, IReadOnlyList<AccountGroup> groups, List<RecordedCall> calls,
        ReceiptChecker receipts)
    {
        _world = world;
        _deployment = deployment;
        _number = number;
        _groups = groups;
        _calls = calls;
        _receipts = receipts;
        _random = world.Random.Fork();
        _process = new SimProcess(world, $"client-{number}", 1);
    }

    public bool IsDone { get; private set; }

    /// <summary>Runs a number of operations.</summary>
    /// <param name="operations">How many.</param>
    /// <param name="pace">The longest think time before each.</param>
    public void Run(int operations, TimeSpan pace) => _process.Run(async () =>
    {
        for (var i = 0; i < operations; i++)
        {
            await ThinkAsync(pace);
            await AskAsync(_random.Pick(_groups));
        }

        IsDone = true;
    });

    /// <summary>Opens a group's accounts: what comes after would otherwise mostly be refused.</summary>
    public void RunOpenings(AccountGroup group) => _process.Run(async () =>
    {
        for (var i = 0; i < group.Accounts.Count; i++)
        {
            await UntilAnsweredAsync(() => SubmitAsync(group, group.Opening(i)));
        }

        if (group.IsSpread)
        {
            await InsistAsync(group, NewFunding(group));
        }

        IsDone = true;
    });

    /// <summary>Closes the books for two of the dates that transactions have, and for the first again, without retries.</summary>
    public void RunClosings() => _process.Run(async () =>
    {
        foreach (var before in new Timestamp[] { new('1'), new('4'), new('1') })
        {
            await ThinkAsync();
            await CallAsync(
                $"close books before {before}", s => s.RunAsync(new CloseLedgerBooks(Topology.Ledger, before), CancellationToken.None));
        }

        IsDone = true;
    });

    /// <summary>Reads groups as they were at dates that transactions have, and at moments that have just been.</summary>
    public void RunPastReads(PastChecker past) => _process.Run(async () =>
    {
        for (var i = 0; i < 12; i++)
        {
            await ThinkAsync(Hurry);
            var group = _random.Pick(_groups);
            var blocks = _random.Pick([.. _deployment.Chains.Where(chain => chain.Blocks.Count > 0)]).Blocks;
            var before = _random.Chance(0.3)
                ? new Timestamp('0' + _random.Below(10))
                : blocks[Math.Max(0, blocks.Count - 1 - _random.Below(4))].Block.Header.Timestamp;
            var answer = await CallAsync(
                $"read {string.Join(", ", group.Accounts)} before {before}",
                s => s.RunAsync(Topology.Ledger, new ReadPast(group.Accounts, new Past(before, [])), CancellationToken.None));
            if (answer.Value is { Accounts: var views, Known: var known } && views.All(view => view is not null))
            {
                past.Told(before, views!, known);
            }
        }

        IsDone = true;
    });

    /// <summary>Repeats a simple transaction until it is done.</summary>
    public void RunUntilDone(AccountGroup group) => _process.Run(async () =>
    {
        // From the account that may owe without limit: nothing but a fault can refuse it.
        var probe = new SubmitTransaction(
            NewId(), [new Transfer(group.Accounts[0], group.Accounts[1], new Amount(1))], null, Metadata.None, default);
        while (await SubmitAsync(group, probe) is not Answer.Done)
        {
            await ThinkAsync();
            foreach (var account in Enumerable.Range(0, group.Accounts.Count))
            {
                await SubmitAsync(group, group.Opening(account));
            }
        }

        IsDone = true;
    });

    /// <summary>
    /// Reads every account of a group, and every transaction of unknown outcome, until all reads are answered. It asks only one server, so
    /// that servers do not take the lead from each other.
    /// </summary>
    public void RunLastReads(AccountGroup group) => _process.Run(async () =>
    {
        _server = _random.Pick(_deployment.ServerNames);
        foreach (var account in group.Accounts)
        {
            await UntilAnsweredAsync(() => ReadAccountAsync(group, account));
        }

        var unknown = _calls.Where(c => c.Group == group && c.Answer is null && !c.DidNotHappen).ToArray();
        foreach (var id in unknown.Select(c => c.TransactionId).OfType<TransactionId>().Distinct())
        {
            await UntilAnsweredAsync(() => ReadTransactionAsync(group, id));
        }

        IsDone = true;
    });

    /// <summary>Asks for the ledger until it is there.</summary>
    public void RunCreation(CreateLedger ledger) => _process.Run(async () =>
    {
        while (!IsDone)
        {
            await ThinkAsync();
            var created = await CallAsync(
                "create ledger", s => s.RunAsync(new CreateAndOpenLedger(ledger), CancellationToken.None));
            IsDone = created is { Value.Result: CommandResult.Done };
        }
    });

    private async Task AskAsync(AccountGroup group)
    {
        switch (_random.Below(21))
        {
            case < 2 when _ids % 2 == 1:
                await ChangeTwiceAsync(group);
                break;
            case < 2:
                await SubmitAsync(group, group.Opening(_random.Below(group.Accounts.Count)));
                break;
            case < 6 when group.IsSpread:
                await (_random.Chance(0.25) ? SubmitPlainAsync(group) : PassOnAsync(group));
                break;
            case < 8 when !group.IsSpread && _random.Chance(0.4):
                await SubmitManyAsync(group);
                break;
            case < 8:
                // An impatient client asks two servers at once.
                IReadOnlyList<Command> transaction = [NewTransaction(group, _random.Chance(0.3) ? NewTerms(group) : null)];
                var times = group.IsSpread && _random.Chance(0.3) ? 2 : 1;
                await Task.WhenAll(Enumerable.Range(0, times).Select(_ => SubmitAsync(group, transaction)));
                break;
            case 8 when group.Sent.Count > 0:
                // As it was sent before, or with other content under the same id.
                await SubmitAsync(group, _random.Chance(0.8) ? Recent(group) : NewMisuse(group));
                break;
            case 9 when group.Sent.Count > 0 && _ids % 2 == 0:
                await SubmitAsync(group, NewCaptures(group));
                break;
            case 9 when group.Sent.Count > 0:
                await SubmitAsync(group, NewPost(RecentReservation(group)));
                break;
            case 10 when group.Sent.Count > 0:
                await SubmitAsync(group, new VoidPending(RecentReservation(group).Id));
                break;
            case 11 or 12 when group.Sent.Count > 0:
                // Both refund the same transaction, so that a partial refund is sometimes followed by a refund of the rest.
                await SubmitAsync(group, NewReversal(group));
                await SubmitAsync(group, NewReversal(group));
                break;
            case < 16:
                await ReadAccountAsync(group, _random.Pick(group.Accounts));
                break;
            case 16 when group.Sent.Count > 0:
                await ReadTransactionAsync(group, _random.Pick(group.Sent).Id);
                break;
            case 17 when group.Sent.Count > 0 && _random.Chance(0.7):
                await ReadReceiptAsync(_random.Pick(group.Sent).Id);
                break;
            case 17:
                await ReadStatementProofAsync(_random.Pick(group.Accounts));
                break;
            case 18 when _random.Chance(0.7):
                await ReadAccountsAsync(group);
                break;
            case 18:
                await ReadLocallyAsync(_random.Pick(group.Accounts));
                break;
            case 19 when _random.Chance(0.7):
                await SubmitAtOnceAsync(group);
                break;
            case 20:
                await ReadAsOfAsync(_random.Pick(group.Accounts));
                break;
            default:
                await SubmitAsync(
                    group, [.. Enumerable.Range(0, _random.Between(2, 4)).Select(_ => NewTransaction(group, null))]);
                break;
        }
    }

    // Two concurrent changes of the same revision: at most one can succeed.
    private Task ChangeTwiceAsync(AccountGroup group) =>
        Task.WhenAll(SubmitAsync(group, [NewChange(group, 0)]), SubmitAsync(group, [NewChange(group, 1)]));

    // Sends many transactions to one server, so that some queue while a block is being decided. Some are sent twice, and a concurrent
    // statement proof writes a balance into the chain.
    private async Task SubmitAtOnceAsync(AccountGroup group)
    {
        var server = _random.Pick(_deployment.ServerNames);
        var transactions = Enumerable.Range(0, _random.Between(4, 10)).Select(async _ =>
        {
            IReadOnlyList<Command> transaction =
                [_random.Chance(0.1) && group.Sent.Count > 0 ? Recent(group) : NewTransaction(group, null)];
            await Task.WhenAll(Enumerable.Range(0, _random.Chance(0.3) ? 2 : 1).Select(async _ =>
            {
                await ThinkAsync(Hurry);
                await SubmitAsync(group, transaction, server);
            }));
        });
        await Task.WhenAll([.. transactions, ReadStatementProofAsync(_random.Pick(group.Accounts), server)]);
    }

    // Sends more than one block's worth, all in columns, so that the next block is executed while one is being decided.
    private async Task SubmitManyAsync(AccountGroup group)
    {
        var server = _random.Pick(_deployment.ServerNames);
        await Task.WhenAll(Enumerable.Range(0, _random.Between(3, 8)).Select(_ => SubmitAsync(
            group, InColumns([.. Enumerable.Range(0, _random.Between(1, 3)).Select(_ => NewTransaction(group, null))]), server)));
    }

    // Plain transfers between shards take their steps together. A copy of the batch may meet them at any step, and so may a read.
    private async Task SubmitPlainAsync(AccountGroup group)
    {
        var batch = BulkTransactions.ToBatch([.. Enumerable.Range(0, _random.Between(2, 4)).Select(_ => NewPlainTransfer(group))]);
        await Task.WhenAll(Enumerable.Range(0, _random.Chance(0.5) ? 2 : 1).Select(async _ =>
        {
            await ThinkAsync(Hurry);
            await SubmitAsync(group, batch);
            await ReadAccountAsync(group, batch[0].Transfers[0].Credit);
        }));
    }

    // Reads or spends money right after it came from another shard, when the receiving shard may not have recorded it yet.
    private async Task PassOnAsync(AccountGroup group)
    {
        var through = group.Accounts[^1];
        var received = NewTransfer(_random.Pick([.. group.Accounts.Where(a => !group.AreTogether(a, through))]), through);
        if (await InsistAsync(group, new SubmitTransaction(NewId(), [received], null, Metadata.None, default)) is not Answer.Done)
        {
            return;
        }

        if (_random.Chance(0.3))
        {
            await ReadAccountAsync(group, through);
            return;
        }

        var to = group.Accounts.First(a => a != through && group.AreTogether(a, through));
        await InsistAsync(group, new SubmitTransaction(
            NewId(), [new Transfer(through, to, received.Amount)], null, Metadata.None, default));
    }

    // Retries an unanswered transaction a few times.
    private async Task<Answer?> InsistAsync(AccountGroup group, SubmitTransaction transaction)
    {
        for (var i = 0; i < 5; i++)
        {
            if (await SubmitAsync(group, transaction) is { } answer)
            {
                return answer;
            }

            await ThinkAsync(Hurry);
        }

        return null;
    }

    private async Task UntilAnsweredAsync(Func<Task> ask)
    {
        await ask();
        while (_calls.Last(c => c.Client == _number).Answer is null)
        {
            await ThinkAsync();
            await ask();
        }
    }

    private Task ThinkAsync() => ThinkAsync(Leisure);

    private Task ThinkAsync(TimeSpan most) => _process.PassAsync(most * _random.Fraction());

    private async Task<Answer?> SubmitAsync(AccountGroup group, Command command)
    {
        await SubmitAsync(group, [command]);
        return _calls.Last(c => c.Client == _number).Answer;
    }

    private async Task SubmitAsync(AccountGroup group, IReadOnlyList<Command> commands, string? server = null)
    {
        group.Sent.AddRange(commands.OfType<SubmitTransaction>().Where(c => group.Sent.All(s => s.Id != c.Id)));
        var calls = commands.Select(c => Begin(group, new Operation.Do(c))).ToArray();
        var sent = commands is not TransactionBatch && IsInColumns(calls[0]) ? InColumns(commands) : commands;
        var answer = await CallAsync(
            string.Join("; ", calls.Select(c => c.Operation.ToString())),
            s => s.SubmitAsync(Topology.Ledger, sent, batch: null, CancellationToken.None),
            server);
        for (var i = 0; i < calls.Length; i++)
        {
            var call = calls[i];
            switch (answer.Value?[i])
            {
                case CommandResult.Done done:
                    End(call, new Answer.Done(done.IsRepeat));
                    call.WasSentTwice = done.IsRepeat && _deployment.SentTwice.Contains(done.Place);
                    group.Heard(commands[i]);
                    _deployment.ChainOf(new ShardKey(Topology.Ledger, done.Place.Shard)).Acknowledged(commands[i], done.Place);
                    break;
                case CommandResult.Refused { Why.Code: RefusalCode.PeriodClosed }:
                    // Closings are in no history: they concern all accounts.
                    call.DidNotHappen = true;
                    break;
                case CommandResult.Refused
                {
                    Why.Code: RefusalCode.AccountFrozen or RefusalCode.AccountClosed or RefusalCode.NothingToMove,
                }:
                    // Shards report any one of several reasons for a refusal, so the model maps them all to insufficient funds.
                    End(call, new Answer.Refused(RefusalCode.InsufficientFunds));
                    break;
                case CommandResult.Refused refused:
                    End(call, new Answer.Refused(refused.Why.Code));
                    if (refused.Why.Code == RefusalCode.AccountChanged)
                    {
                        group.Heard(commands[i]);
                    }

                    break;
                case CommandResult.Failed { Why: UnavailableException }:
                    call.DidNotHappen = true;
                    break;
                default:
                    call.DidNotHappen = answer.Failure is UnavailableException;
                    break;
            }
        }
    }

    private RecordedCall Begin(AccountGroup group, Operation operation)
    {
        var call = new RecordedCall(_number, group, _world.Steps, operation);
        _calls.Add(call);
        return call;
    }

    private void End(RecordedCall call, Answer answer)
    {
        call.Returned = _world.Steps;
        call.Answer = answer;
        _world.Log($"{_process} was told: {call.Operation}: {answer}");
    }

    /// <summary>Calls a server, by default a random one. The reply has no value after a timeout or a transient error.</summary>
    private async Task<Reply<T>> CallAsync<T>(string what, Func<ILedgerService, ValueTask<T>> ask, string? server = null)
    {
        try
        {
            var asked = _server ?? server ?? _random.Pick(_deployment.ServerNames);
            return new Reply<T>(
                true, await _deployment.AskAsync(_process, asked, what, LetInAsync).WaitAsync(Timeout, _process.Time), null);
        }
        catch (Exception e) when (e is TimeoutException or UnavailableException or OutcomeUnknownException or NotYetException)
        {
            return new Reply<T>(false, default, e);
        }

        async ValueTask<T> LetInAsync(ILedgerService service)
        {
            // With keys, the client's number is its author id.
            Authorship.Current = _deployment.Topology.HasKeys ? new AuthorId((uint)_number) : AuthorId.None;
            return await ask(service);
        }
    }

    private readonly record struct Reply<T>(bool IsThere, T? Value, Exception? Failure);
}
