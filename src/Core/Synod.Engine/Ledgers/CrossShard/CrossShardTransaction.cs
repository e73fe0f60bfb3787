using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Makes one transaction atomic across several shards, by two-phase commit (docs/internals/cross-shard.md). First each participant shard
/// prepares its leg, that is, it checks its part of the transaction and sets the funds aside as a <see cref="Hold"/>. Then the coordinator
/// shard (<c>home</c>) decides the transaction in one entry, and the client gets its response. The participants commit their legs in the
/// background. An attempt that cannot go on is aborted, and may be followed by a new one.
/// </summary>
/// <remarks>
/// This class is the protocol's router: it drives the steps and stores nothing, so its process may crash at any time. All durable state is
/// in the shards' chains, and any reader or <see cref="HoldExpiry"/> resolves the legs that are left behind. Several routers may drive the
/// same transaction at once.
/// </remarks>
/// <param name="ledger">The shards.</param>
/// <param name="command">The client's command: a <see cref="SubmitTransaction"/> or a <see cref="ReverseTransaction"/>.</param>
/// <param name="home">The coordinator shard, which decides the transaction.</param>
/// <param name="before">The accounts' assets and the transaction's earlier attempts, as fetched beforehand.</param>
/// <param name="steps">Sends the steps to the shards.</param>
internal sealed class CrossShardTransaction(
    CrossShardLedger ledger, Command command, TransactionId id, IShard home, TransferList transfers, PriorFacts before, StepSender steps)
{
    private readonly bool _isPending = command is SubmitTransaction { Pending: not null } or ReverseTransaction { Pending: not null };

    // The formulas that compute the amounts; null if the amounts are fixed. The final amounts may then be lower than those that the
    // participants have prepared.
    private readonly ValueList<Formula>? _formulas = (command as SubmitTransaction)?.Formulas;
    private readonly Amount? _total = (command as SubmitTransaction)?.Total;
    private readonly Contention _contention = ledger.NewContention();

    private readonly IReadOnlyList<int> _participants =
        Legs.ParticipantsOf(transfers, ledger.Layout, home.Key.Number);

    private readonly SortedDictionary<int, EntryReference> _votes = [];
    private Asset[] _assets = [];

    // If the amounts are computed, the transfers with the estimated amounts that the current attempt prepares. Otherwise null.
    private TransferList? _estimated;
    private int _attempt;

    // True if a participant may have prepared its part of the transaction. The attempt must then be either committed or aborted, and cannot
    // just be dropped.
    private bool _mayBeHeld;

    // Only for a transaction that collects a total from several source accounts. True to skip the last source if it is on another shard and
    // pays nothing, so that it does no harm if that account is closed or frozen.
    private bool _skipsEmptySource;

    /// <summary>The coordinator shard, which decides the transaction.</summary>
    public IShard Home => home;

    /// <summary>True once the time for further attempts is over.</summary>
    public bool IsOverdue => _contention.IsOver;

    /// <summary>Completes when the legs of the last aborted attempt are released, or that has failed; null if none was aborted.</summary>
    public Task? Release { get; private set; }

    // With the number of transfers, this determines how much state the transaction adds.
    private int NameBytes => id.AsSpan().Length + transfers.Sum(t => t.Debit.AsSpan().Length + t.Credit.AsSpan().Length);

    private int TransferCount => transfers.Count;

    /// <summary>True if this transaction adds at least as much state as another one, on the same shards.</summary>
    public bool NeedsRoomOf(CrossShardTransaction other) =>
        home == other.Home && _participants.SequenceEqual(other._participants)
        && TransferCount >= other.TransferCount && NameBytes >= other.NameBytes;

    /// <summary>Runs the transaction. Failures are returned as results too. After a refusal, it may be run again.</summary>
    public async Task<CommandResult> RunAsync()
    {
        try
        {
            // The coordinator shard alone can answer an idempotent retry. Preparing the other shards' parts again would only write useless
            // entries.
            if (before.IsKnown && await EarlierResultAsync() is { } known)
            {
                return known;
            }

            if (await FindAssetsAsync() is { } refusal)
            {
                return await RefuseAsync(refusal);
            }

            _attempt = Math.Max(_attempt, before.LastAbort) + 1;
            CommandResult? result = null;
            while (result is null)
            {
                await EstimateAsync();
                result = await PrepareAsync() ?? await NoteFreezesAsync() ?? await DecideAsync();
            }

            return result;
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // A request for the decision reports its failure as a result, and never throws. So no such request is outstanding, and the
            // transaction was not executed.
            return ServiceAnswer.NotExecuted(e);
        }
    }

    /// <summary>
    /// Returns a request for a transaction's earlier result. It carries no votes (proofs that the participants have prepared), so it cannot
    /// decide anything.
    /// </summary>
    public static DecideTransaction QueryFor(Command transaction) =>
        new(transaction, new Agreement(int.MaxValue, new ValueList<Asset>([]), new ValueList<LegVote>([])));

    /// <summary>Returns the earlier result in a response to <see cref="QueryFor"/>; null if the transaction has not been decided.</summary>
    public static CommandResult? EarlierResultIn(CommandResult response) =>
        response is CommandResult.Refused { Why.Code: RefusalCode.Undecided } ? null : response;

    /// <summary>Returns a refusal if an account is missing from <paramref name="assets"/>, or a transfer mixes assets.</summary>
    public static Refusal? RefusalOfAssets(IReadOnlyList<Transfer> transfers, IReadOnlyDictionary<AccountId, Asset> assets)
    {
        var missing = transfers.SelectMany(t => new[] { t.Debit, t.Credit }).Where(account => !assets.ContainsKey(account))
            .Select(account => new Refusal(RefusalCode.AccountNotFound, $"There is no account '{account}'."));
        var mixed = transfers.Where(t => assets[t.Debit] != assets[t.Credit]).Select(t => new Refusal(
            RefusalCode.AssetMismatch,
            $"The account '{t.Debit}' counts {assets[t.Debit]} and the account '{t.Credit}' counts {assets[t.Credit]}."));
        return missing.FirstOrDefault() ?? mixed.FirstOrDefault();
    }

    /// <summary>
    /// Finds the accounts' assets, and returns a refusal if an account is missing or a transfer mixes assets. An account's asset never
    /// changes, so this can be checked before any shard prepares its part.
    /// </summary>
    private async Task<Refusal?> FindAssetsAsync()
    {
        var found = new Dictionary<AccountId, Asset>();
        foreach (var account in transfers.SelectMany(t => new[] { t.Debit, t.Credit }))
        {
            if (!before.Assets.TryGetValue(account, out var asset))
            {
                // A deposed leader may not know the account. So "no such account" is reported only after the shard has confirmed its
                // leadership.
                var shard = ledger.Shards[ledger.Layout.ShardOf(account)];
                await shard.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
                if ((await shard.RunAsync(new FindAssets([account]), CancellationToken.None))[0] is not { } opened)
                {
                    return RefusalOfAssets(transfers, found);
                }

                asset = opened;
            }

            found[account] = asset;
        }

        _assets = [.. transfers.Select(t => found[t.Debit])];
        return RefusalOfAssets(transfers, found);
    }

    /// <summary>
    /// For a transaction with computed amounts, estimates the amounts to prepare from the current balances on the coordinator shard. If the
    /// final amounts turn out higher, a new attempt begins.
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
            : await ledger.ReadAsync(ReadAsync, read => read.Select(SeenLegs.Of), CancellationToken.None);
        var known = views.ToDictionary(view => view.Account.Id, view => (view.Account, view.SumHeld()));
        if (known.Count < ids.Length)
        {
            var chart = await home.RunAsync(new FindChart(), CancellationToken.None);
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
            [.. (await home.RunAsync(new ReadAccountVersions(ids), CancellationToken.None))
                .Select(account => account.View).OfType<AccountView>()];
    }

    /// <summary>
    /// Estimates again how a total is divided among its source accounts, and moves on to the next attempt number. Returns true if the
    /// estimate has changed. A retry may then succeed: the old estimate may have asked the last source for an amount that it lacks, and
    /// that the other sources can now pay.
    /// </summary>
    private async Task<bool> TryEstimateAgainAsync()
    {
        var stale = Estimated;
        await EstimateAsync();
        _attempt++;
        return !stale.Equals(Estimated);
    }

    /// <summary>
    /// Asks every participant to prepare its part (leg) of the transaction. Returns null once all have done so. If the transaction ends
    /// instead, returns its result.
    /// </summary>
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
                    // A preview writes no entry, so the participant's vote (normally a reference to the entry that prepared its part) is a
                    // placeholder. An abort of this attempt would be only a preview too.
                    _votes.Add(asked[i], default);
                    _mayBeHeld = true;
                }
            }

            _mayBeHeld |= results.Any(r => r is CommandResult.Done or CommandResult.Failed { Why: OutcomeUnknownException });
            if (results.OfType<CommandResult.Failed>().FirstOrDefault() is { } failed)
            {
                // The coordinator shard has not been asked to decide. Abort, so that the participants release whatever they have prepared.
                await AbortAsync();
                return ServiceAnswer.NotExecuted(failed.Why);
            }

            var refused = Array.FindIndex(results, r => r is CommandResult.Refused);
            if (refused < 0)
            {
                return null;
            }

            var (again, result) = await HandleRefusalAsync(ledger.Shards[asked[refused]], ((CommandResult.Refused)results[refused]).Why);
            if (!again)
            {
                return result;
            }
        }
    }

    /// <summary>
    /// For a posting that is scheduled past a freeze, tells the coordinator shard of the participants' frozen accounts, so that it holds
    /// the posting back. That precedes the decision, since the posting may be due at once. Returns a result only if it fails.
    /// </summary>
    private async Task<CommandResult?> NoteFreezesAsync()
    {
        var isScheduledPastFreeze = command is SubmitTransaction { PastFreeze: true, Pending.PostAt: not null }
            or ReverseTransaction { PastFreeze: true, Pending.PostAt: not null };
        if (!isScheduledPastFreeze || steps.SubmitOptions.IsPreview
            || await FreezeNotes.TryNoteFrozenAsync(ledger, home, transfers, _contention))
        {
            return null;
        }

        await AbortAsync();
        return new CommandResult.Failed(new UnavailableException(
            UnavailableReason.NoQuorum, $"Shard {home.Key.Number} did not record in time that an account is frozen. Try again."));
    }

    /// <summary>Asks the coordinator shard to decide. Returns null if this attempt was abandoned, and a new one must begin.</summary>
    private async Task<CommandResult?> DecideAsync()
    {
        while (true)
        {
            // A new attempt has begun and discarded the participants' votes, so each participant must prepare its part again.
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
                    // Another router (a second run of this same transaction) aborted this attempt, and may be running the next one. A retry
                    // here could execute a transaction that the other router has already reported as refused.
                    ledger.InBackground(ResolveOwnLegsAsync);
                    return new CommandResult.Failed(new OutcomeUnknownException(
                        refused.Why.Detail + " Repeat it with the same id to learn the outcome."));
                case CommandResult.Refused refused:
                    var (again, answer) = await HandleRefusalAsync(home, refused.Why);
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

    /// <summary>
    /// Handles a shard's refusal of a step. Returns either that the step should be tried again, or the transaction's result. Before a retry
    /// it may abort the attempt, so that the participants must prepare their parts again.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> HandleRefusalAsync(IShard shard, Refusal why)
    {
        if (why.Code == RefusalCode.Undecided)
        {
            return await HandleOtherAttemptAsync(shard, why);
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
            // All amounts that are still set aside on the account (its legs) belong to pending cross-shard transactions. The next request
            // for a decision says so, so that the coordinator shard no longer waits for them.
            return (true, null);
        }

        if (found is not { } blockers)
        {
            return await HandleUncontendedRefusalAsync(shard, why);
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

        if (blockers.All(HasPriorityOver))
        {
            // This transaction has priority over all that block it, so it waits and keeps the funds that it has set aside. That cannot
            // deadlock, because a transaction with lower priority releases its funds before it waits.
            await _contention.PauseAsync(CancellationToken.None);
            return (true, null);
        }

        if (_mayBeHeld)
        {
            await AbortAsync();
            _attempt++;
        }

        await _contention.WaitAsync(shard, why, CancellationToken.None);
        return DependsOnBalances ? (true, null) : await CheckAsync(shard, why);
    }

    /// <summary>
    /// Previews the refused step until its result depends on no prepared leg, and ends the transaction if the refusal stands. Without this
    /// check, transactions that lack funds would keep preparing legs that look like money on its way to each other.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> CheckAsync(IShard shard, Refusal why)
    {
        var placeholders = new ValueList<LegVote>([.. _participants.Select(participant => new LegVote(participant, default))]);
        Command step = shard == home
            ? Decide(new Agreement(_attempt, new ValueList<Asset>(_assets), placeholders))
            : Prepare(shard.Key.Number);
        var preview = new ContendedCommands(ledger, shard, steps.SubmitOptions with { IsPreview = true }, _contention);
        return (await preview.SubmitAsync([step]))[0] switch
        {
            CommandResult.Refused refused when refused.Why.Code == why.Code => (false, await RefuseAsync(refused.Why)),
            CommandResult.Failed failed => (false, ServiceAnswer.NotExecuted(failed.Why)),
            _ => (true, null),
        };
    }

    /// <summary>
    /// Aborts the attempt after a refusal that was not caused by funds set aside for another cross-shard transaction. The refusal is final,
    /// except for a transaction that collects a total from several source accounts, which may get another attempt.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> HandleUncontendedRefusalAsync(IShard shard, Refusal why)
    {
        await AbortAsync();
        var isOfStatus = why.Code is RefusalCode.AccountClosed or RefusalCode.AccountFrozen;
        var isOfAmount = why.Code is RefusalCode.InsufficientFunds or RefusalCode.DebitLimitExceeded or RefusalCode.AgainstGrant;
        if (_total is not null && (isOfStatus || isOfAmount) && await TryEstimateAgainAsync())
        {
            return _contention.IsOver ? (false, Contention.GivenUp(why)) : (true, null);
        }

        if (_total is not null && isOfStatus && !_skipsEmptySource && IsEmptySourceOn(shard))
        {
            _skipsEmptySource = true;
            return (true, null);
        }

        return (false, await RefuseAsync(why));
    }

    private bool IsEmptySourceOn(IShard shard) =>
        shard != home && Estimated[^1].Amount.IsZero && ledger.Layout.ShardOf(Estimated[^1].Debit) == shard.Key.Number;

    /// <summary>
    /// Handles a shard that has already prepared its part (leg) for another attempt at this transaction, made earlier or by a concurrent
    /// run. Retries if that leg can be committed or released, and otherwise reports an unknown outcome.
    /// </summary>
    private async Task<(bool Again, CommandResult? Result)> HandleOtherAttemptAsync(IShard shard, Refusal why)
    {
        var hold = await shard.RunAsync(new FindHold(id), CancellationToken.None);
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

    // True if this transaction has priority over the cross-shard transaction that has set aside the given funds. The transaction with more
    // attempts wins, so that none starves. Ties go to the smaller id.
    private bool HasPriorityOver(Hold other) => _attempt != other.Attempt
        ? _attempt > other.Attempt
        : string.CompareOrdinal(id.Value, other.Id.Value) < 0;

    /// <summary>Aborts the attempt on the coordinator shard, and releases the participants' prepared parts in the background.</summary>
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
            Release = ledger.RunInBackgroundAsync(() => Task.WhenAll(votes.Select(v => SubmitAsync(
                ledger.Shards[v.Key], new ReleaseHold(id, v.Value.Position, ReferenceTo(aborted))))));
        }
        else
        {
            Release = ledger.RunInBackgroundAsync(ResolveOwnLegsAsync);
        }

        _votes.Clear();
        _mayBeHeld = false;
    }

    /// <summary>
    /// Returns the refusal, unless the coordinator shard has an earlier result for this transaction. A concurrent run of the same
    /// transaction may have executed it meanwhile, and its effects may be the very cause of the refusal.
    /// </summary>
    private async Task<CommandResult> RefuseAsync(Refusal why) => await EarlierResultAsync() ?? new CommandResult.Refused(why);

    /// <summary>Asks the coordinator shard for the transaction's earlier result; null if the transaction has not been decided.</summary>
    private async Task<CommandResult?> EarlierResultAsync() => EarlierResultIn(await SubmitAsync(home, QueryFor(command)));

    /// <summary>
    /// Sends the decision to the participants, so that they commit their parts (legs). A participant that misses the decision later asks
    /// the coordinator shard. The legs of a pending transaction stay prepared.
    /// </summary>
    private async Task FollowAsync(CommandResult.Done decided)
    {
        if (decided.IsRepeat || _formulas is not null || (command as SubmitTransaction)?.Pending?.PostAt <= decided.Place.Timestamp)
        {
            // Ask the coordinator shard for the outcome of each participant's part (leg), because the commits cannot be built here. That is
            // so in three cases: a concurrent run of this transaction got the decision, perhaps with other legs; the computed amounts may
            // be below the prepared ones; or the pending transaction was due for posting at once.
            await ResolveOwnLegsAsync();
        }
        else if (!_isPending)
        {
            await Task.WhenAll(_votes.Select(v => steps.CommitAsync(ledger.Shards[v.Key], Commit(v.Key, v.Value, decided))));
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

    private async Task ResolveOwnLegsAsync()
    {
        foreach (var shard in _participants.Select(p => ledger.Shards[p]))
        {
            await ledger.Resolver.ResolveAsync(shard, id);
        }
    }

    private bool DependsOnBalances => _formulas is not null || command is SubmitTransaction { Bounds: not null };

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
        IsReversal = command is ReverseTransaction,
    };

    private DecideTransaction Decide(Agreement agreement) => !DependsOnBalances
        ? new DecideTransaction(command, agreement)
        : new DecideTransaction((SubmitTransaction)command with { CheckedLegs = _contention.CheckedLegs }, agreement)
        {
            Estimates = _formulas is null ? null : new ValueList<Amount>([.. Estimated.Select(transfer => transfer.Amount)]),
        };

    private static EntryReference ReferenceTo(CommandResult.Done done) => new(done.Place.Index, done.Leaf);

    private Task<CommandResult> SubmitAsync(IShard shard, Command step) => steps.SubmitAsync(shard, step);
}
