namespace Synod.Engine.Ledgers;

/// <content>
/// Runs the two-phase commit for a <see cref="PaymentGroup"/>, whose payments come from different callers. So no payment waits for another
/// one that was refused, or for a slow shard that only other payments need.
/// </content>
internal sealed partial class CrossShardBatch
{
    /// <summary>
    /// Runs the group's cross-shard payments. The task completes once only refused payments, and those that need a slow shard, are still in
    /// progress. Those continue in the background.
    /// </summary>
    /// <param name="group">Receives each result as soon as it is known.</param>
    public async Task RunGatheredAsync(PaymentGroup group)
    {
        await Facts;
        var rows = Advance(group, Enumerable.Range(0, _rows.Length), AfterFacts);
        var votes = Start(
            LegsByShard(Step.Prepare, rows), (shard, legs) => group.RunAsync(NumbersOf(RowsOf(legs)), () => PrepareAsync(shard, legs)));
        await _ledger.Late.WaitAsync(votes);
        await DecideVotedAsync(group, rows, votes);
    }

    /// <summary>
    /// Sends the payments to their coordinator shards for the decision, if all their other shards have already responded to the prepare
    /// step (voted). The other payments follow in the background as those responses arrive.
    /// </summary>
    private async Task DecideVotedAsync(PaymentGroup group, int[] rows, Task[] votes)
    {
        var missing = Array.FindAll(votes, vote => !vote.IsCompleted);
        var later = Array.FindAll(rows, row => Array.Exists(_legs[_rows[row].Legs], leg => missing.Contains(votes[leg.Shard])));
        if (later is not [])
        {
            _ = group.RunAsync(NumbersOf(later), async () =>
            {
                await Task.WhenAny(missing);
                await DecideVotedAsync(group, later, votes);
            });
        }

        var byHome = RowsByHome(Step.Decide, Advance(group, rows.Except(later), AfterVotes));
        var decisions = Start(byHome, (home, own) => group.RunAsync(NumbersOf(own), async () =>
        {
            await DecideAsync(home, own, group.SubmitOptionsFor(NumbersOf(own)));
            Array.ForEach(own, row => Detach(group, row));
        }));
        await _ledger.Late.WaitAsync(decisions);

        // Commit together all payments whose coordinator shards have already responded. The payments of each slow coordinator shard are
        // committed separately, once that shard responds.
        foreach (var homes in Enumerable.Range(0, decisions.Length).GroupBy(home => decisions[home].IsCompleted ? -1 : home))
        {
            _ledger.InBackground(async () =>
            {
                await decisions[homes.First()];
                await RunStepAsync(LegsByShard(Step.Commit, [.. homes.SelectMany(home => byHome[home])]), CommitAsync);
            });
        }
    }

    /// <summary>
    /// Computes the next step of each unfinished payment, and returns the rows that stay in the batch for that step. The other payments are
    /// answered, or continue individually.
    /// </summary>
    private int[] Advance(PaymentGroup group, IEnumerable<int> rows, Func<int, Step> next)
    {
        var together = new List<int>();
        foreach (var row in rows.Where(row => !group.HasEnded(_rows[row].Number)))
        {
            _rows[row].Next = next(row);
            if (_rows[row].Next is Step.Prepare or Step.Decide)
            {
                together.Add(row);
            }
            else
            {
                Detach(group, row);
            }
        }

        return [.. together];
    }

    /// <summary>
    /// Takes a payment out of the batch, and responds to its caller: at once if it has a result, and otherwise after running it
    /// individually.
    /// </summary>
    private void Detach(PaymentGroup group, int row)
    {
        var number = _rows[row].Number;
        _ = group.RunAsync([number], async () =>
        {
            if (_rows[row].Next is Step.Alone or Step.Abort)
            {
                await RunAloneAsync([row], group.SubmitOptions);
            }

            group.End(number, _results[number]);
        });
    }
}
