using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// A reservation (claim) of new transaction ids in the ledger's <see cref="IIdRegister"/>, held while their commands run. Release it
/// exactly once.
/// </summary>
/// <param name="register">The ledger's id register.</param>
/// <param name="claim">The claim as the id register granted it.</param>
/// <param name="commands">For each claimed id, the index of its command; null if id number i belongs to command number i.</param>
internal sealed class ClaimedIds(IIdRegister register, IdClaim claim, IReadOnlyList<int>? commands = null)
{
    /// <summary>The claim as the id register granted it.</summary>
    public IdClaim Claim => claim;

    /// <summary>
    /// Carries the fencing number (term) under which the ids were reserved. Send it with the commands, so that a shard can refuse them if a
    /// newer term has begun.
    /// </summary>
    public SubmitOptions SubmitOptions => new(claim.Term);

    /// <summary>Releases the ids when no command was sent.</summary>
    public Task ReleaseUnusedAsync() =>
        SendAsync(new IdRelease(claim.Term, claim.Number, new ulong[claim.Heights.Count], [], IsTermOver: false));

    /// <summary>Releases the ids, except those whose commands have an unknown outcome and may still take effect.</summary>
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

        // Wait for the release of the reserved ids only if some command did not succeed. Its id may then be reserved again, so the id
        // register must get the release first: the client may reuse the id on another shard, or the command may be resent in the register's
        // next term.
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
            // The release failed, so the ids stay reserved until the id register begins a new term, which voids all reservations.
        }
    }
}
