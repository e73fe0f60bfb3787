namespace Synod.Runtime;

/// <summary>The new ids of some commands from their claim to its release. It is released once.</summary>
/// <param name="register">The ledger's register.</param>
/// <param name="claim">The register's answer.</param>
/// <param name="commands">For each row of the claim, the number of its command; null if they are the same.</param>
internal sealed class ClaimedIds(IIdRegister register, IdClaim claim, IReadOnlyList<int>? commands = null)
{
    /// <summary>The register's answer.</summary>
    public IdClaim Claim => claim;

    /// <summary>Goes to the homes with the commands.</summary>
    public Validity Validity => new(claim.Term);

    /// <summary>Releases the ids when no command was sent.</summary>
    public Task ReleaseUnusedAsync() =>
        SendAsync(new IdRelease(claim.Term, claim.Number, new ulong[claim.Heights.Count], [], IsTermOver: false));

    /// <summary>Releases the ids, but for those whose commands may still take effect.</summary>
    /// <param name="results">The results of all commands.</param>
    public Task ReleaseAsync(IReadOnlyList<CommandResult> results)
    {
        var heights = new ulong[claim.Heights.Count];
        var unknown = new List<int>();
        var areDone = true;
        var isTermOver = false;
        for (var row = 0; row < (commands?.Count ?? results.Count); row++)
        {
            var command = commands?[row] ?? row;
            if (CommandResults.IsNew(results, command, out var place) || results[command] is CommandResult.Done)
            {
                heights[place.Shard] = Math.Max(heights[place.Shard], place.Height);
                continue;
            }

            areDone = false;
            isTermOver |= CommandSender.IsTermOver(results[command]);
            if (results[command] is CommandResult.Failed { Why: OutcomeUnknownException })
            {
                unknown.Add(row);
            }
        }

        // The caller waits for the release only if a command is not done: it may then reuse the id, for another home or in the next term.
        var sending = SendAsync(new IdRelease(claim.Term, claim.Number, heights, unknown.ToArray(), isTermOver));
        return areDone ? Task.CompletedTask : sending;
    }

    private async Task SendAsync(IdRelease release)
    {
        try
        {
            await register.ReleaseAsync(release);
        }
        catch (UnavailableException)
        {
            // The ids stay claimed until the term ends.
        }
    }
}
