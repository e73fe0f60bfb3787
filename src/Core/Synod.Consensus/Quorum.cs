namespace Synod.Consensus;

/// <summary>Majorities of acceptors. Paxos is safe because any two of them share an acceptor.</summary>
public static class Quorum
{
    /// <summary>The most acceptors of a shard.</summary>
    public const int MaxAcceptors = 7;

    /// <summary>How many of <paramref name="acceptors"/> are a majority.</summary>
    public static int Majority(int acceptors) => (acceptors / 2) + 1;

    /// <summary>True for 1, 3, 5 and 7. An even number would need a larger majority without surviving more losses.</summary>
    public static bool IsValidSize(int acceptors) => acceptors is 1 or 3 or 5 or MaxAcceptors;

    /// <summary>
    /// The vote that a majority of acceptors cast on the same ballot: its value is chosen. Null does not mean that nothing is
    /// chosen, only that these states do not show it.
    /// </summary>
    /// <param name="states">One state for each acceptor, in their order; null for one that did not answer.</param>
    public static Vote? FindChosen(IReadOnlyList<SlotState?> states)
    {
        if (states is [var only])
        {
            return only?.Vote;
        }

        foreach (var candidate in states)
        {
            if (candidate?.Vote is { } vote
                && states.Count(s => s?.Vote?.Ballot == vote.Ballot) >= Majority(states.Count))
            {
                return vote;
            }
        }

        return null;
    }
}
