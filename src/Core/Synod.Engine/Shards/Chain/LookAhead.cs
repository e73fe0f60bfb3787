using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// An index lookup for the commands of the next block, made early, while the current block was not in the index yet. It is still valid,
/// because it covers only commands whose transactions the current block does not change.
/// </summary>
/// <param name="commands">The commands, in the order in which they wait.</param>
/// <param name="places">The locations of those transactions that the commands refer to and that the index has.</param>
internal sealed class LookAhead(
    IReadOnlyList<TakenCommands> commands, IReadOnlyDictionary<TransactionId, TransactionPlace> places)
{
    /// <summary>How many groups of waiting commands this early lookup covers.</summary>
    public int Count => commands.Count;

    /// <summary>The locations of the transactions that the lookup found.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace> Places => places;

    /// <summary>True if the commands that were taken for the block begin with the commands that this lookup covers.</summary>
    public bool Begins(IReadOnlyList<TakenCommands> taken)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            // The lists differ if a caller has given up since the lookup, so that its commands were not taken.
            if (i >= taken.Count || taken[i] != commands[i])
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns this lookup's results merged with those of a later lookup for further commands.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace> With(IReadOnlyDictionary<TransactionId, TransactionPlace> further)
    {
        var all = new Dictionary<TransactionId, TransactionPlace>(places);
        foreach (var (id, place) in further)
        {
            // The later lookup wins for an id that is in both.
            all[id] = place;
        }

        return all;
    }
}
