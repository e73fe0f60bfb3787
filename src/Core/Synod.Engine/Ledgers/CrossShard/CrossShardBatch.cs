using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Runs the two-phase commit for all cross-shard transactions of a batch together, so that each step costs one message for each shard, and
/// not one for each transaction (docs/internals/cross-shard.md, "Batches").
/// </summary>
/// <remarks>
/// Only transactions that post immediately and use one asset are batched, in one <see cref="StepBatch"/> for each shard and step. Every
/// other transaction runs individually, as a <see cref="CrossShardTransaction"/>. So does a batched transaction that competes with other
/// requests. That is safe because steps are idempotent: a shard that is asked again to prepare its part finds the part already prepared.
/// </remarks>
internal sealed partial class CrossShardBatch
{
    private readonly CrossShardLedger _ledger;
    private readonly RoutedBatch _batch;
    private readonly CommandResults _results;
    private readonly TaskCompletionSource _firstRound = new();

    // No lock is needed: the shards' responses are handled concurrently, but each response changes different rows or legs.
    private readonly Row[] _rows;
    private readonly Leg[] _legs;

    /// <summary>
    /// Creates the batch, and immediately asks the shards for the accounts' assets and for each transaction's last aborted attempt. Those
    /// requests thus run while the caller reserves the transaction ids.
    /// </summary>
    /// <param name="ledger">The shards.</param>
    /// <param name="results">Receives the outcome of each transaction across shards.</param>
    public CrossShardBatch(CrossShardLedger ledger, RoutedBatch batch, CommandResults results)
    {
        _ledger = ledger;
        _batch = batch;
        _results = results;
        var numbers = batch.Across();
        var legs = new List<Leg>(numbers.Length);
        var participants = new List<int>();
        _rows = new Row[numbers.Length];
        foreach (var (row, number) in numbers.Index())
        {
            var home = batch.ShardOf(number);
            var first = legs.Count;
            var isPosting = batch.Transactions.IsPosting(number);
            batch.Transactions.FindParticipants(number, ledger.Layout, participants);
            foreach (var shard in participants)
            {
                legs.Add(new Leg { Row = row, Shard = shard });
            }

            var next = isPosting ? Step.Prepare : Step.Alone;
            _rows[row] = new Row { Number = number, Home = home, RefusedBy = home, Legs = first..legs.Count, Next = next };
        }

        _legs = [.. legs];
        var decided = RowsByHome(Step.Prepare);
        var held = LegsByShard(Step.Prepare);
        Facts = Task.WhenAll(ledger.Shards.Select((shard, number) => FindFactsAsync(shard, decided[number], held[number])));
    }

    private enum Step : byte
    {
        Check,
        Prepare,
        Decide,
        Commit,
        Abort,
        Refuse,
        Alone,
        None,
    }

    /// <summary>Completes when all shards have reported the accounts' assets and the transactions' last aborted attempts.</summary>
    public Task Facts { get; }

    /// <summary>True to prepare only the transactions that pass a check, because they were all refused before.</summary>
    public bool ChecksFirst { get; init; }

    /// <summary>Completes when each batched transaction has had one attempt, and the legs of the refused ones are released.</summary>
    public Task FirstRound => _firstRound.Task;

    /// <summary>Completes when every transaction has its result. The commits follow in the background.</summary>
    /// <param name="submitOptions">Carries the id register's fencing number (term) under which the transaction ids were reserved.</param>
    public async Task RunAsync(SubmitOptions submitOptions)
    {
        try
        {
            await RunRoundsAsync(submitOptions);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Only queries throw; a submitted command reports its failure as a result. So a transaction that still lacks a result was
            // either refused by its coordinator shard or never sent there, and has had no effect.
            var failed = new Answer(ServiceAnswer.NotExecuted(e));
            Array.ForEach(_rows, row => _results.TryAnswer(row.Number, failed));
        }
    }

    private async Task RunRoundsAsync(SubmitOptions submitOptions)
    {
        var patience = _ledger.NewContention();
        var alone = new List<Task>();
        try
        {
            await Facts;
            Advance(Step.Prepare, AfterFacts);
            do
            {
                await CheckAsync(submitOptions, patience);
                await AttemptAsync(submitOptions);

                // These start at once, since they may have legs that the next check waits for.
                alone.Add(RunAloneAsync(RowsAt(Step.Alone), submitOptions));
                Advance(Step.Alone, _ => Step.None);
                _firstRound.TrySetResult();
            }
            while (Array.Exists(_rows, row => row.Next == Step.Check));

            await RunStepAsync(RowsByHome(Step.Refuse), (home, rows) => AnswerDecidedOrRefusedAsync(home, rows, RefusalOf, submitOptions));
        }
        finally
        {
            _firstRound.TrySetResult();
            await Task.WhenAll(alone);
        }

        Refusal? RefusalOf(int row) => _rows[row].Refusal;
    }

    private async Task AttemptAsync(SubmitOptions submitOptions)
    {
        await RunStepAsync(LegsByShard(Step.Prepare), PrepareAsync);
        Advance(Step.Prepare, AfterVotes);
        await RunStepAsync(RowsByHome(Step.Decide), (home, rows) => DecideAsync(home, rows, submitOptions));
        _ledger.InBackground(() => RunStepAsync(LegsByShard(Step.Commit), CommitAsync));
        Advance(Step.Commit, _ => Step.None);
        await AbortRefusedAsync(submitOptions);
    }

    private async Task FindFactsAsync(IShard shard, int[] rows, int[] legs)
    {
        if (rows.Length + legs.Length == 0)
        {
            return;
        }

        var facts = await shard.RunAsync(new FindStepFacts(LegsOn(shard, [.. rows, .. RowsOf(legs)]), rows.Length), CancellationToken.None);
        for (var i = 0; i < rows.Length; i++)
        {
            _rows[rows[i]].Asset = facts.Assets[i];
            _rows[rows[i]].Attempt = facts.LastAborts[i] + 1;
        }

        for (var i = 0; i < legs.Length; i++)
        {
            _legs[legs[i]].Asset = facts.Assets[rows.Length + i];
        }
    }

    // A transaction leaves the batch if its id is already known, since its coordinator shard can answer the retry alone. It also leaves if
    // an account seems to be missing or the assets differ. RunAloneAsync confirms that, and finds the right refusal.
    private Step AfterFacts(int index)
    {
        ref readonly var row = ref _rows[index];
        var fits = row.Asset != default && !_batch.IsKnown(row.Number);
        foreach (ref readonly var leg in _legs.AsSpan(row.Legs))
        {
            fits &= leg.Asset == row.Asset;
        }

        var first = ChecksFirst ? Step.Check : Step.Prepare;
        return fits ? first : Step.Alone;
    }

    private async Task PrepareAsync(IShard participant, int[] legs)
    {
        var steps = StepBatch.Prepare(LegsOn(participant, RowsOf(legs)), TermsOf(legs));
        var answers = await participant.SubmitAsync(steps, default, CancellationToken.None);
        for (var i = 0; i < legs.Length; i++)
        {
            _legs[legs[i]].Vote = CommandResults.AnswerOf(answers, i);
        }
    }

    private Step AfterVotes(int row)
    {
        var next = Step.Decide;
        foreach (ref readonly var leg in _legs.AsSpan(_rows[row].Legs))
        {
            if (leg.Vote.From is CommandResult.Failed failed)
            {
                // The coordinator shard is never asked to decide, so the transaction has no effect. Any part (leg) that another shard has
                // prepared is reused by a retry, or released by HoldExpiry.
                return End(_rows[row], new Answer(ServiceAnswer.NotExecuted(failed.Why)));
            }

            if (leg.Vote.From is CommandResult.Refused refused && next == Step.Decide)
            {
                next = Reject(row, leg.Shard, refused.Why);
            }
        }

        return next;
    }

    private async Task DecideAsync(IShard home, int[] rows, SubmitOptions submitOptions)
    {
        var first = Array.ConvertAll(rows, row => _rows[row].Legs.Start.Value);
        var steps = StepBatch.Decide(
            _batch.Transactions.Select(NumbersOf(rows)), Array.ConvertAll(first, leg => TermsOf(leg) with { Other = _legs[leg].Shard }),
            VotesOf(first), Array.ConvertAll(rows, FurtherVotesOf));
        var answers = await home.SubmitAsync(steps, submitOptions, CancellationToken.None);
        for (var i = 0; i < rows.Length; i++)
        {
            ref var row = ref _rows[rows[i]];
            var answer = CommandResults.AnswerOf(answers, i);
            row.Next = answer.From is CommandResult.Refused refused ? Reject(rows[i], row.Home, refused.Why) : End(row, answer);
            if (CommandResults.IsNew(answers, i, out _))
            {
                row.Next = Step.Commit;
            }
            else if (answer.From is CommandResult.Done)
            {
                // The transaction was decided earlier, so the decision may not refer to the parts (legs) that the shards have just
                // prepared.
                ResolveInBackground(rows[i]);
            }
        }
    }

    /// <summary>Asks the coordinator shard whether to commit or release each leg of a transaction.</summary>
    private void ResolveInBackground(int row) => _ledger.InBackground(
        () => Task.WhenAll(_legs[_rows[row].Legs].Select(leg => _ledger.Resolver.ResolveAsync(_ledger.Shards[leg.Shard], IdOf(row)))));

    private Task CommitAsync(IShard participant, int[] legs)
    {
        var rows = RowsOf(legs);
        var decisions = Array.ConvertAll(rows, row => DecisionIn(CommandResults.AnswerOf(_results, _rows[row].Number)));
        var steps = StepBatch.Commit(LegsOn(participant, rows), TermsOf(legs), VotesOf(legs), decisions);
        return CrossShardLedger.CommitAsync(participant, steps);
    }

    private Step End(in Row row, in Answer answer)
    {
        _results.TryAnswer(row.Number, answer);
        return Step.None;
    }

    private void Advance(Step from, Func<int, Step> next)
    {
        for (var row = 0; row < _rows.Length; row++)
        {
            if (_rows[row].Next == from)
            {
                _rows[row].Next = next(row);
            }
        }
    }

    private Task RunStepAsync(int[][] byShard, Func<IShard, int[], Task> take) => Task.WhenAll(Start(byShard, take));

    private Task[] Start(int[][] byShard, Func<IShard, int[], Task> take) =>
        [.. byShard.Select((some, shard) => some.Length == 0 ? Task.CompletedTask : take(_ledger.Shards[shard], some))];

    private int[] RowsAt(Step next) => [.. Enumerable.Range(0, _rows.Length).Where(row => _rows[row].Next == next)];

    private int[][] RowsByHome(Step next, int[]? among = null) =>
        ByShard(_rows.Length, row => IsAtStep(row, next, among) ? _rows[row].Home : -1);

    private int[][] LegsByShard(Step next, int[]? among = null) =>
        ByShard(_legs.Length, leg => IsAtStep(_legs[leg].Row, next, among) ? _legs[leg].Shard : -1);

    private bool IsAtStep(int row, Step next, int[]? among) => (among is null || among.Contains(row)) && _rows[row].Next == next;

    // Groups the indexes from 0 to count - 1 by shard, in order. An index for which shardOf returns -1 is omitted.
    private int[][] ByShard(int count, Func<int, int> shardOf)
    {
        var lists = new List<int>?[_ledger.Shards.Count];
        for (var i = 0; i < count; i++)
        {
            if (shardOf(i) is >= 0 and var shard)
            {
                (lists[shard] ??= []).Add(i);
            }
        }

        return Array.ConvertAll(lists, list => list?.ToArray() ?? []);
    }

    private int[] RowsOf(int[] legs) => Array.ConvertAll(legs, leg => _legs[leg].Row);

    private int[] NumbersOf(int[] rows) => Array.ConvertAll(rows, row => _rows[row].Number);

    private TransactionId IdOf(int row) => _batch.Transactions.IdOf(_rows[row].Number);

    private SubmitTransaction TransactionOf(int row) => _batch.Transactions[_rows[row].Number];

    private IEnumerable<AccountId> AccountsOf(int row) => TransactionOf(row).Transfers.SelectMany(t => new[] { t.Debit, t.Credit });

    private TransactionBatch LegsOn(IShard shard, int[] rows) =>
        _batch.Transactions.LegsOn(NumbersOf(rows), _ledger.Layout, shard.Key.Number);

    private StepTerms TermsOf(int leg) => new(_rows[_legs[leg].Row].Home, _rows[_legs[leg].Row].Attempt, _legs[leg].Asset);

    private StepTerms[] TermsOf(int[] legs) => Array.ConvertAll(legs, TermsOf);

    private EntryReference[] VotesOf(int[] legs) => Array.ConvertAll(legs, leg => _legs[leg].Vote.Reference);

    private LegVote[] FurtherVotesOf(int row) => _legs.AsSpan(_rows[row].Legs) is [_, .. { Length: > 0 } further]
        ? Array.ConvertAll(further.ToArray(), leg => new LegVote(leg.Shard, leg.Vote.Reference))
        : [];

    private static StepDecision DecisionIn(in Answer answer) => new(answer.Reference, answer.Place.Timestamp);

    /// <summary>A transaction across shards, and its progress.</summary>
    private struct Row
    {
        // The transaction's index in the batch.
        public int Number;
        public int Home;
        public Range Legs;
        public Step Next;

        // The attempt number; 0 until the coordinator shard has reported the last aborted attempt.
        public int Attempt;
        public Asset Asset;

        // The latest refusal, and the shard that the next check asks.
        public Refusal? Refusal;
        public int RefusedBy;

        // True if the refusal comes from a check, and no earlier transaction with a common account has passed a check since.
        public bool IsRefusalCurrent;

        // True if an earlier round's attempt was refused.
        public bool WasRefused;

        // The entry with which this router has aborted the refused attempt; null if that failed, or another router came first.
        public EntryReference? Abort;
    }

    /// <summary>One participant shard's part of a transaction. The legs of one transaction are sorted by shard number.</summary>
    private struct Leg
    {
        public int Row;
        public int Shard;
        public Asset Asset;
        public Answer Vote;

        // Valid once all participants have voted, and none has failed.
        public readonly bool IsPrepared => Vote.From is not CommandResult.Refused;
    }
}
