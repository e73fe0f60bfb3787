namespace Synod.Runtime;

/// <content>The same steps for the payments of different callers. No row waits for a refused row, or for another's late shard.</content>
internal sealed partial class CrossShardBatch
{
    /// <summary>Completes when only refused rows, and those that need a late shard, are still in progress.</summary>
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

    /// <summary>Decides the rows that have all their votes. The others follow as their participants answer.</summary>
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
            await DecideAsync(home, own, group.ValidityFor(NumbersOf(own)));
            Array.ForEach(own, row => Detach(group, row));
        }));
        await _ledger.Late.WaitAsync(decisions);

        // The homes that have answered share their commits.
        foreach (var homes in Enumerable.Range(0, decisions.Length).GroupBy(home => decisions[home].IsCompleted ? -1 : home))
        {
            _ledger.InBackground(async () =>
            {
                await decisions[homes.First()];
                await TakeAsync(LegsByShard(Step.Commit, [.. homes.SelectMany(home => byHome[home])]), CommitAsync);
            });
        }
    }

    /// <summary>Finds the next step of each row that has not failed, and returns the rows that take it together.</summary>
    private int[] Advance(PaymentGroup group, IEnumerable<int> rows, Func<Row, Step> next)
    {
        var together = new List<int>();
        foreach (var row in rows.Where(row => !group.HasEnded(_rows[row].Number)))
        {
            _rows[row].Next = next(_rows[row]);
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

    /// <summary>Answers a row's caller: at once, or after the row has gone on alone.</summary>
    private void Detach(PaymentGroup group, int row)
    {
        var number = _rows[row].Number;
        _ = group.RunAsync([number], async () =>
        {
            if (_rows[row].Next == Step.Alone)
            {
                await RunAloneAsync([row], group.Validity);
            }

            group.End(number, _results[number]);
        });
    }
}
