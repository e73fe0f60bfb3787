namespace Synod.Engine.Ledgers;

/// <summary>
/// Runs the <see cref="CrossShardTransaction"/>s of a request together. Near the limit on state, their legs can take the room that their
/// decisions need, so that all are refused although some would fit. Those run again once the legs are released: first one alone, and then
/// twice as many after each round in which all had room.
/// </summary>
internal static class TransactionRounds
{
    /// <summary>Returns the result of each transaction.</summary>
    /// <param name="steps">The sender that the transactions share.</param>
    public static async Task<CommandResult[]> RunAsync(StepSender steps, CrossShardTransaction[] transactions)
    {
        var results = new CommandResult[transactions.Length];
        List<int> open = [.. Enumerable.Range(0, transactions.Length)];
        var size = open.Count;
        while (open.Count > 0)
        {
            int[] round = [.. open.Take(size)];
            open.RemoveRange(0, round.Length);
            await steps.RunTogetherAsync(round, async i => results[i] = await transactions[i].RunAsync());
            var full = Array.FindAll(round, i => results[i] is CommandResult.Refused { Why.Code: RefusalCode.ShardFull });
            size = full is [] ? 2 * round.Length : 1;
            if (full is not [])
            {
                await ReconsiderAsync(round, full);
            }

            if (open is [var next, ..] && transactions[next].IsOverdue)
            {
                open.ForEach(i => results[i] = Contention.GivenUp(((CommandResult.Refused)results[i]).Why));
                break;
            }
        }

        return results;

        async Task ReconsiderAsync(int[] round, int[] full)
        {
            Task[] releases = [.. round.Select(i => transactions[i].Release).OfType<Task>()];
            await Task.WhenAll(releases);
            if (round.Length > 1 && releases is not [])
            {
                open.InsertRange(0, full);
                return;
            }

            // These refusals are final. Trying larger transactions would only write more legs and aborts.
            open.RemoveAll(i => Array.Exists(full, refused => transactions[i].NeedsRoomOf(transactions[refused])));
        }
    }
}
