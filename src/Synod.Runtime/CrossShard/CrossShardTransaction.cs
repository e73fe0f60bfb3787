namespace Synod.Runtime;

/// <summary>
/// Drives one transaction whose accounts are on several shards from its request to its answer (docs/internals/cross-shard.md).
/// </summary>
/// <remarks>
/// The object may be lost at any time: all durable state is in the chains, and any reader or keeper that finds its holds resolves them.
/// Several objects may drive the same transaction at once.
/// </remarks>
/// <param name="ledger">The shards.</param>
/// <param name="command">The client's command: a <see cref="SubmitTransaction"/> or a <see cref="ReverseTransaction"/>.</param>
/// <param name="home">The shard that decides.</param>
/// <param name="before">The facts that were fetched before it began.</param>
/// <param name="validity">The term in which its id was claimed.</param>
internal sealed class CrossShardTransaction(
    CrossShardLedger ledger, Command command, TransactionId id, IShard home, TransferList transfers, PriorFacts before, Validity validity)
{
    private readonly bool _isPending = command is SubmitTransaction { Pending: not null } or ReverseTransaction { Pending: not null };

    // Computed amounts may be lower than the held ones.
    private readonly ValueList<Formula>? _formulas = (command as SubmitTransaction)?.Formulas;
    private readonly Amount? _total = (command as SubmitTransaction)?.Total;
    private readonly Contention _contention = ledger.NewContention();

    private readonly IReadOnlyList<int> _participants =
        Legs.ParticipantsOf(transfers, ledger.Layout, home.Key.Number);

    private readonly SortedDictionary<int, EntryReference> _votes = [];
    private Asset[] _assets = [];

    // The transfers that an attempt holds, if amounts are computed; null otherwise.
    private TransferList? _estimated;
    private int _attempt;

    // Set when a participant may hold a leg: then the attempt must be decided, one way or the other.
    private bool _mayBeHeld;

    // Set once a preview has shown that the total passes if its empty last source, on another shard, may be closed or frozen.
    private bool _skipsEmptySource;

    /// <summary>The shard that decides.</summary>
    public IShard Home => home;

    /// <summary>The term in which its id was claimed.</summary>
    public Validity Validity => validity;

    /// <summary>Runs the transaction. Failures are returned as results too.</summary>
    public async Task<CommandResult> RunAsync()
    {
        try
        {
            // A repeat is answered by the home alone. Preparing it again would only write useless entries.
            if (before.IsKnown && await EarlierResultAsync() is { } known)
            {
                return known;
            }

            if (await FindAssetsAsync() is { } refusal)
            {
                return await RefuseAsync(refusal);
            }

            _attempt = before.LastAbort + 1;
            CommandResult? result = null;
            while (result is null)
            {
                await EstimateAsync();
                result = await PrepareAsync() ?? await DecideAsync();
            }

            return result;
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Requests for a decision never throw, so the home was not asked.
            return ServiceAnswer.NotExecuted(e);
        }
    }

    /// <summary>Finds the accounts' assets. They never change, so a mismatch is refused before any leg is held.</summary>
    private async Task<Refusal?> FindAssetsAsync()
    {
        var found = new Dictionary<AccountId, Asset>();
        foreach (var account in transfers.SelectMany(t => new[] { t.Debit, t.Credit }))
        {
            if (!before.Assets.TryGetValue(account, out var asset))
            {
                // "No such account" is a read too, and counts only after leadership is confirmed.
                var shard = ledger.Shards[ledger.Layout.ShardOf(account)];
                await shard.ConfirmAsync(CancellationToken.None);
                if ((await shard.AssetsAsync([account], CancellationToken.None))[0] is not { } opened)
                {
                    return new Refusal(RefusalCode.AccountNotFound, $"There is no account '{account}'.");
                }

                asset = opened;
            }

            found[account] = asset;
        }

        _assets = [.. transfers.Select(t => found[t.Debit])];
        return transfers.Where(t => found[t.Debit] != found[t.Credit]).Select(t => new Refusal(
            RefusalCode.AssetMismatch,
            $"The account '{t.Debit}' counts {found[t.Debit]} and the account '{t.Credit}' counts {found[t.Credit]}."))
            .FirstOrDefault();
    }

    /// <summary>
    /// Estimates the amounts to hold from the home's current balances. If the final amounts are higher, a new attempt begins.
    /// </summary>
    private async Task EstimateAsync()
    {
        if (_formulas is null || _votes.Count > 0)
        {
            return;
        }

        var ids = _formulas.Select(formula => formula.Of).Distinct().ToArray();
        var views = _total is null
            ? await ReadAsync()
            : (await ledger.ReadAsync(ReadAsync, read => read.Select(view => (home, view.Holds)), CancellationToken.None)).Answer;
        var known = views.ToDictionary(view => view.Account.Id, view => (view.Account, HeldOf(view)));
        if (known.Count < ids.Length)
        {
            var chart = await home.AskAsync(new FindChart(), CancellationToken.None);
            foreach (var account in ids.Select(chart.NewAccount).OfType<Account>())
            {
                known.TryAdd(account.Id, (account, default));
            }
        }

        if (known.Count == ids.Length)
        {
            _estimated = Formula.Compute(transfers, _formulas, known, _total);
        }

        async ValueTask<AccountView[]> ReadAsync() =>
            [.. (await home.ReadAccountsAsync(ids, CancellationToken.None)).Select(account => account.View).OfType<AccountView>()];

        static Held HeldOf(AccountView view) =>
            view.Holds.Aggregate(default(Held), (sum, hold) => sum + Held.Of(hold, view.Account.Id));
    }

    /// <summary>
    /// Begins a new attempt if the estimate of a total has changed. With a stale one, the last account may have been refused an amount that
    /// the others can pay.
    /// </summary>
    private async Task<bool> TryEstimateAgainAsync()
    {
        var stale = Estimated;
        await EstimateAsync();
        _attempt++;
        return !stale.Equals(Estimated);
    }

    /// <summary>Asks every participant to hold its leg. Returns null once all do, and otherwise the transaction's result.</summary>
    private async Task<CommandResult?> PrepareAsync()
    {
        while (true)
        {
            var asked = _participants.Where(p => !_votes.ContainsKey(p)).ToArray();
            var results = await Task.WhenAll(asked.Select(p => SubmitAsync(ledger.Shards[p], Prepare(p))));
            for (var i = 0; i < asked.Length; i++)
            {
                if (results[i] is CommandResult.Done done)
                {
                    _votes.Add(asked[i], new EntryReference(done.Place.Index, done.Leaf));
                }
                else if (results[i] is CommandResult.Previewed)
                {
                    // A previewed leg has no entry. Its abort is a preview too.
                    _votes.Add(asked[i], default);
                    _mayBeHeld = true;
                }
            }

            _mayBeHeld |= results.Any(r => r is CommandResult.Done or CommandResult.Failed { Why: OutcomeUnknownException });
            if (results.OfType<CommandResult.Failed>().FirstOrDefault() is { } failed)
            {
                // The home was not asked to commit. Abort, so that any held legs are released.
                await AbortAsync();
                return ServiceAnswer.NotExecuted(failed.Why);
            }

            var refused = Array.FindIndex(results, r => r is CommandResult.Refused);
            if (refused < 0)
            {
                return null;
            }

            var (again, result) = await MeetAsync(ledger.Shards[asked[refused]], ((CommandResult.Refused)results[refused]).Why);
            if (!again)
            {
                return result;
            }
        }
    }

    /// <summary>Asks the home to decide. Null if the attempt was abandoned for a new one.</summary>
    private async Task<CommandResult?> DecideAsync()
    {
        while (true)
        {
            // A new attempt has cleared the votes, so the legs must be prepared again.
            if (_votes.Count < _participants.Count)
            {
                return null;
            }

            var votes = new ValueList<LegVote>([.. _votes.Select(v => new LegVote(v.Key, v.Value))]);
            var result = await SubmitAsync(home, Decide(new Agreement(_attempt, new ValueList<Asset>(_assets), votes)));
            switch (result)
            {
                case CommandResult.Done done:
                    ledger.InBackground(() => FollowAsync(done));
                    return done;
                case CommandResult.Previewed or CommandResult.Failed { Why: OutcomeUnknownException }:
                    return result;
                case CommandResult.Failed:
                    await AbortAsync();
                    return result;
                case CommandResult.Refused { Why.Code: RefusalCode.Undecided } refused:
                    // Another coordinator aborted this attempt, and may be running the next. A retry here could execute a transaction whose
                    // refusal that coordinator has already reported.
                    ledger.InBackground(ResolveOwnAsync);
                    return new CommandResult.Failed(new OutcomeUnknownException(
                        refused.Why.Detail + " Repeat it with the same id to learn the outcome."));
                case CommandResult.Refused refused:
                    var (again, answer) = await MeetAsync(home, refused.Why);
                    if (!again)
                    {
                        return answer;
                    }

                    break;
                default:
                    throw new InvalidOperationException($"Unknown result {result.GetType().Name}.");
            }
        }
    }

    /// <summary>Handles a refusal: either retry, perhaps with a new attempt and no votes, or answer.</summary>
    private async Task<(bool Again, CommandResult? Result)> MeetAsync(IShard shard, Refusal why)
    {
        if (why.Code == RefusalCode.Undecided)
        {
            return await MeetAnotherAttemptAsync(shard, why);
        }

        if (why.Code is RefusalCode.EstimateTooLow or RefusalCode.Unsettled && _contention.IsOver)
        {
            await AbortAsync();
            return (false, Contention.GivenUp(why));
        }

        if (why.Code == RefusalCode.EstimateTooLow)
        {
            await AbortAsync();
            _attempt++;
            return (true, null);
        }

        var found = await _contention.FindBlockersAsync(shard, why, CancellationToken.None);
        if (found is null && why.Code == RefusalCode.Unsettled)
        {
            // Only reservations are left. The next request for a decision lists them as known.
            return (true, null);
        }

        if (found is not { } blockers)
        {
            return await MeetWithoutBlockersAsync(shard, why);
        }

        if (_contention.IsOver)
        {
            await AbortAsync();
            return (false, Contention.GivenUp(why));
        }

        if (blockers.Count == 0)
        {
            return (true, null);
        }

        if (blockers.All(IsOutranked))
        {
            // Lower-ranked transactions release their holds before they wait, so this cannot deadlock.
            await _contention.PauseAsync(CancellationToken.None);
            return (true, null);
        }

        if (_mayBeHeld)
        {
            await AbortAsync();
            _attempt++;
        }

        await _contention.WaitAsync(shard, why, CancellationToken.None);
        return (true, null);
    }

    /// <summary>Ends the attempt after a refusal that no other transaction has caused. Only a total may try again.</summary>
    private async Task<(bool Again, CommandResult? Result)> MeetWithoutBlockersAsync(IShard shard, Refusal why)
    {
        await AbortAsync();
        var isOfStatus = why.Code is RefusalCode.AccountClosed or RefusalCode.AccountFrozen;
        var isOfAmount = why.Code is RefusalCode.InsufficientFunds or RefusalCode.DebitLimitExceeded;
        if (_total is not null && (isOfStatus || isOfAmount) && await TryEstimateAgainAsync())
        {
            return _contention.IsOver ? (false, Contention.GivenUp(why)) : (true, null);
        }

        if (_total is not null && isOfStatus && !_skipsEmptySource && IsEmptySourceOn(shard))
        {
            return await TrySkipEmptySourceAsync();
        }

        return (false, await RefuseAsync(why));
    }

    private bool IsEmptySourceOn(IShard shard) =>
        shard != home && Estimated[^1].Amount.IsZero && ledger.Layout.ShardOf(Estimated[^1].Debit) == shard.Key.Number;

    /// <summary>
    /// Lets the next attempt skip the last source, unless the transaction would be refused anyway. Such a leg raises the store's format
    /// before the home decides, so the whole transaction is previewed first.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> TrySkipEmptySourceAsync()
    {
        _skipsEmptySource = true;
        if (validity.IsPreview)
        {
            return (true, null);
        }

        var preview = new CrossShardTransaction(
            ledger, command, id, home, transfers, before with { LastAbort = _attempt - 1 }, validity with { IsPreview = true })
        {
            _skipsEmptySource = true,
        };
        var result = await preview.RunAsync();
        return (result is CommandResult.Previewed, result);
    }

    /// <summary>
    /// Handles a participant that holds another attempt at this transaction, from an earlier try or from another coordinator.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> MeetAnotherAttemptAsync(IShard shard, Refusal why)
    {
        var hold = await shard.FindHoldAsync(id, CancellationToken.None);
        var open = hold is null
            ? null
            : await ledger.Resolver.ResolveAsync(shard, [hold], CancellationToken.None);
        if (!_contention.IsOver && open is null or { Settled: > 0 })
        {
            return (true, null);
        }

        await AbortAsync();
        return (false, new CommandResult.Failed(new OutcomeUnknownException(
            why.Detail + " Repeat it with the same id to learn the outcome.")));
    }

    // The transaction with more attempts wins, so that none starves. Ties go to the smaller id.
    private bool IsOutranked(Hold other) => _attempt != other.Attempt
        ? _attempt > other.Attempt
        : string.CompareOrdinal(id.Value, other.Id.Value) < 0;

    /// <summary>Aborts the attempt at the home, and releases its holds.</summary>
    private async Task AbortAsync()
    {
        if (!_mayBeHeld)
        {
            return;
        }

        var result = await SubmitAsync(home, new AbortTransaction(id, _attempt));
        if (result is CommandResult.Done { IsRepeat: false } aborted)
        {
            var votes = _votes.ToArray();
            ledger.InBackground(() => Task.WhenAll(votes.Select(v => SubmitAsync(
                ledger.Shards[v.Key], new ReleaseHold(id, v.Value.Position, ReferenceTo(aborted))))));
        }
        else
        {
            ledger.InBackground(ResolveOwnAsync);
        }

        _votes.Clear();
        _mayBeHeld = false;
    }

    /// <summary>
    /// Asks the home once more before refusing. Another coordinator may have executed the transaction, and its effects may be the cause of
    /// the refusal.
    /// </summary>
    private async Task<CommandResult> RefuseAsync(Refusal why) => await EarlierResultAsync() ?? new CommandResult.Refused(why);

    /// <summary>The home's answer about the transaction; null if it was not decided.</summary>
    private async Task<CommandResult?> EarlierResultAsync()
    {
        // Without votes the home decides nothing, and only reports an earlier decision.
        var question = new DecideTransaction(
            command, new Agreement(int.MaxValue, new ValueList<Asset>([]), new ValueList<LegVote>([])));
        var result = await SubmitAsync(home, question);
        return result is CommandResult.Refused { Why.Code: RefusalCode.Undecided } ? null : result;
    }

    /// <summary>Tells the participants. One that misses the message asks the home later.</summary>
    private async Task FollowAsync(CommandResult.Done decided)
    {
        if (decided.IsRepeat || _formulas is not null || (command as SubmitTransaction)?.Pending?.PostAt <= decided.Place.Timestamp)
        {
            // Another coordinator decided, perhaps with other votes, computed amounts may be below the held ones, or the reservation was
            // due at once. So the home is asked about our holds.
            await ResolveOwnAsync();
        }
        else if (!_isPending)
        {
            await Task.WhenAll(_votes.Select(v => CrossShardLedger.CommitAsync(ledger.Shards[v.Key], [Commit(v.Key, v.Value, decided)])));
        }
    }

    private CommitHold Commit(int shard, EntryReference vote, CommandResult.Done decided) =>
        new(id, vote.Position, ReferenceTo(decided), Legs.Of(transfers, ledger.Layout, shard))
        {
            EffectiveAt = EffectiveAt ?? decided.Place.Timestamp,
        };

    private Timestamp? EffectiveAt => command switch
    {
        SubmitTransaction submit => submit.EffectiveAt,
        ReverseTransaction reverse => reverse.EffectiveAt,
        _ => null,
    };

    private async Task ResolveOwnAsync()
    {
        foreach (var shard in _participants.Select(p => ledger.Shards[p]))
        {
            await ledger.Resolver.ResolveAsync(shard, id);
        }
    }

    private TransferList Estimated => _estimated ?? transfers;

    private PrepareTransaction Prepare(int shard) => new(
        id, home.Key.Number, _attempt, _isPending || _formulas is not null, Legs.Of(Estimated, ledger.Layout, shard),
        Legs.AssetsOf(Estimated, _assets, ledger.Layout, shard))
    {
        PastOverdraft = command is SubmitTransaction { PastOverdraft: true } or ReverseTransaction { PastOverdraft: true },
        PastFreeze = command is SubmitTransaction { PastFreeze: true } or ReverseTransaction { PastFreeze: true },
        PastLimits = command is SubmitTransaction { PastLimits: true } or ReverseTransaction { PastLimits: true },
        SkipsEmptySource = _skipsEmptySource,
        AddsReservation = _isPending && command is not SubmitTransaction { Replaces: not null },
    };

    private DecideTransaction Decide(Agreement agreement) => _formulas is null && command is not SubmitTransaction { Bounds: not null }
        ? new DecideTransaction(command, agreement)
        : new DecideTransaction((SubmitTransaction)command with { Reserved = _contention.ReservedOn(home) }, agreement)
        {
            Estimates = _formulas is null ? null : new ValueList<Amount>([.. Estimated.Select(transfer => transfer.Amount)]),
        };

    private static EntryReference ReferenceTo(CommandResult.Done done) => new(done.Place.Index, done.Leaf);

    private async Task<CommandResult> SubmitAsync(IShard shard, Command step) =>
        (await shard.SubmitAsync([step], validity, CancellationToken.None))[0];
}
