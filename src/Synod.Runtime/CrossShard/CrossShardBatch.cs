namespace Synod.Runtime;

/// <summary>Drives the transactions of a batch whose accounts are on several shards (docs/internals/cross-shard.md, "Batches").</summary>
/// <remarks>
/// Postings in one asset take each step together, with one <see cref="StepBatch"/> for each shard. Every other transaction goes on alone,
/// as a <see cref="CrossShardTransaction"/>, and so does a posting after any refusal: a repeated step finds its hold again.
/// </remarks>
internal sealed partial class CrossShardBatch
{
    private readonly CrossShardLedger _ledger;
    private readonly RoutedBatch _batch;
    private readonly CommandResults _results;

    // Shards answer at the same time, and each answer changes other rows or legs.
    private readonly Row[] _rows;
    private readonly Leg[] _legs;

    /// <summary>Asks for the facts at once, so that they are there when the ids are claimed.</summary>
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

            _rows[row] = new Row { Number = number, Home = home, Legs = first..legs.Count, Next = isPosting ? Step.Prepare : Step.Alone };
        }

        _legs = [.. legs];
        var decided = RowsByHome(Step.Prepare);
        var held = LegsByShard(Step.Prepare);
        Facts = Task.WhenAll(ledger.Shards.Select((shard, number) => FindFactsAsync(shard, decided[number], held[number])));
    }

    private enum Step : byte
    {
        Prepare,
        Decide,
        Commit,
        Alone,
        None,
    }

    /// <summary>Completes when all shards have sent their facts.</summary>
    public Task Facts { get; }

    /// <summary>Completes when every transaction has its result. The commits follow in the background.</summary>
    /// <param name="validity">The term in which the ids were claimed.</param>
    public async Task RunAsync(Validity validity)
    {
        try
        {
            await Facts;
            Advance(Step.Prepare, AfterFacts);
            await TakeAsync(LegsByShard(Step.Prepare), PrepareAsync);
            Advance(Step.Prepare, AfterVotes);
            await TakeAsync(RowsByHome(Step.Decide), (home, rows) => DecideAsync(home, rows, validity));
            _ledger.InBackground(() => TakeAsync(LegsByShard(Step.Commit), CommitAsync));
            await RunAloneAsync([.. Enumerable.Range(0, _rows.Length).Where(row => _rows[row].Next == Step.Alone)], validity);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Only queries throw. So each row without a result was refused by its home, or was never sent for a decision.
            var failed = new Answer(ServiceAnswer.NotExecuted(e));
            Array.ForEach(_rows, row => _results.TryAnswer(row.Number, failed));
        }
    }

    private async Task FindFactsAsync(IShard shard, int[] rows, int[] legs)
    {
        if (rows.Length + legs.Length == 0)
        {
            return;
        }

        var facts = await shard.AskAsync(new FindStepFacts(LegsOn(shard, [.. rows, .. RowsOf(legs)]), rows.Length), CancellationToken.None);
        for (var i = 0; i < rows.Length; i++)
        {
            (_rows[rows[i]].Asset, _rows[rows[i]].Attempt) = (facts.Assets[i], facts.LastAborts[i] + 1);
        }

        for (var i = 0; i < legs.Length; i++)
        {
            _legs[legs[i]].Asset = facts.Assets[rows.Length + i];
        }
    }

    // A repeat is answered by its home alone. On its own, a transaction confirms whether an account is really missing, and finds the
    // right refusal.
    private Step AfterFacts(Row row)
    {
        var fits = row.Asset != default && !_batch.IsKnown(row.Number);
        foreach (ref readonly var leg in _legs.AsSpan(row.Legs))
        {
            fits &= leg.Asset == row.Asset;
        }

        return fits ? Step.Prepare : Step.Alone;
    }

    private async Task PrepareAsync(IShard participant, int[] legs)
    {
        var steps = StepBatch.Prepare(LegsOn(participant, RowsOf(legs)), TermsOf(legs));
        var answers = await participant.SubmitAsync(steps, CancellationToken.None);
        for (var i = 0; i < legs.Length; i++)
        {
            _legs[legs[i]].Vote = CommandResults.AnswerOf(answers, i);
        }
    }

    private Step AfterVotes(Row row)
    {
        var next = Step.Decide;
        foreach (ref readonly var leg in _legs.AsSpan(row.Legs))
        {
            if (leg.Vote.From is CommandResult.Failed failed)
            {
                // The home is not asked, so the transaction has no effect. A repeat reuses any hold, or HoldExpiry ends it.
                return End(row, new Answer(ServiceAnswer.NotExecuted(failed.Why)));
            }

            if (leg.Vote.From is CommandResult.Refused)
            {
                next = Step.Alone;
            }
        }

        return next;
    }

    private async Task DecideAsync(IShard home, int[] rows, Validity validity)
    {
        var first = Array.ConvertAll(rows, row => _rows[row].Legs.Start.Value);
        var steps = StepBatch.Decide(
            _batch.Transactions.Select(NumbersOf(rows)), Array.ConvertAll(first, leg => TermsOf(leg) with { Other = _legs[leg].Shard }),
            VotesOf(first), Array.ConvertAll(rows, FurtherVotesOf));
        var answers = await home.SubmitAsync(steps, validity, CancellationToken.None);
        for (var i = 0; i < rows.Length; i++)
        {
            ref var row = ref _rows[rows[i]];
            var answer = CommandResults.AnswerOf(answers, i);
            row.Next = answer.From is CommandResult.Refused ? Step.Alone : End(row, answer);
            if (CommandResults.IsNew(answers, i, out _))
            {
                row.Next = Step.Commit;
            }
            else if (answer.From is CommandResult.Done)
            {
                // The earlier decision may name other votes: the home is asked about these holds.
                var id = _batch.Transactions.IdOf(row.Number);
                var legs = _legs[row.Legs];
                _ledger.InBackground(
                    () => Task.WhenAll(legs.Select(leg => _ledger.Resolver.ResolveAsync(_ledger.Shards[leg.Shard], id))));
            }
        }
    }

    private Task CommitAsync(IShard participant, int[] legs)
    {
        var rows = RowsOf(legs);
        var decisions = Array.ConvertAll(rows, row => DecisionIn(CommandResults.AnswerOf(_results, _rows[row].Number)));
        var steps = StepBatch.Commit(LegsOn(participant, rows), TermsOf(legs), VotesOf(legs), decisions);
        return CrossShardLedger.CommitAsync(participant, steps);
    }

    private async Task RunAloneAsync(int[] rows, Validity validity)
    {
        if (rows.Length == 0)
        {
            return;
        }

        var alone = Array.ConvertAll(rows, row => (Row: _rows[row], Command: _batch.Transactions[_rows[row].Number]));
        var (lastAborts, assets) = await _ledger.PriorFactsAsync(
            [.. alone.Select(one => (one.Command.Id, one.Row.Home, new TransferList(one.Command.Transfers)))], CancellationToken.None);
        await Task.WhenAll(alone.Select(async one =>
        {
            // A row keeps the attempt that it began with. If that attempt was aborted meanwhile, another client may already have received a
            // refusal.
            var (row, command) = one;
            var before = new PriorFacts(_batch.IsKnown(row.Number), row.Attempt > 0 ? row.Attempt - 1 : lastAborts[command.Id], assets);
            var transaction = new CrossShardTransaction(
                _ledger, command, command.Id, _ledger.Shards[row.Home], new TransferList(command.Transfers), before, validity);
            _results.TryAnswer(row.Number, new Answer(await transaction.RunAsync()));
        }));
    }

    private Step End(in Row row, in Answer answer)
    {
        _results.TryAnswer(row.Number, answer);
        return Step.None;
    }

    private void Advance(Step from, Func<Row, Step> next)
    {
        foreach (ref var row in _rows.AsSpan())
        {
            if (row.Next == from)
            {
                row.Next = next(row);
            }
        }
    }

    private Task TakeAsync(int[][] byShard, Func<IShard, int[], Task> take) => Task.WhenAll(Start(byShard, take));

    private Task[] Start(int[][] byShard, Func<IShard, int[], Task> take) =>
        [.. byShard.Select((some, shard) => some.Length == 0 ? Task.CompletedTask : take(_ledger.Shards[shard], some))];

    private int[][] RowsByHome(Step next, int[]? among = null) =>
        ByShard(_rows.Length, row => Takes(row, next, among) ? _rows[row].Home : -1);

    private int[][] LegsByShard(Step next, int[]? among = null) =>
        ByShard(_legs.Length, leg => Takes(_legs[leg].Row, next, among) ? _legs[leg].Shard : -1);

    private bool Takes(int row, Step next, int[]? among) => (among is null || among.Contains(row)) && _rows[row].Next == next;

    // The numbers below a count for each shard, in order. Those of the shard -1 are left out.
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
        // Its number in the batch.
        public int Number;
        public int Home;
        public Range Legs;
        public Step Next;

        // 0 until its home was asked.
        public int Attempt;
        public Asset Asset;
    }

    /// <summary>A participant's part in a transaction. Those of one row are in the order of their shards.</summary>
    private struct Leg
    {
        public int Row;
        public int Shard;
        public Asset Asset;
        public Answer Vote;
    }
}
