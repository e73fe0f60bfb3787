namespace Synod.Ledger;

/// <summary>Names a set of acceptors.</summary>
/// <param name="Store">The id of its store.</param>
/// <param name="Number">Its number in that store: 0 for the first set, and one more with each change.</param>
public readonly record struct AcceptorSetId(UInt128 Store, int Number);

/// <summary>
/// Another set of acceptors decides the shard's slots after this block. It touches no account. A copy of the chain in another store, such
/// as a restored one, has acceptors of its own and ignores this entry.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Set">The set.</param>
/// <param name="Acceptors">The numbers of its acceptors, in rising order.</param>
public sealed record AcceptorsChanged(Timestamp Timestamp, AcceptorSetId Set, ValueList<int> Acceptors) : Entry(Timestamp)
{
    internal const string Rule = "a set has a number from 1, and 1, 3, 5 or 7 acceptors with rising numbers from 1 to 65,535";

    internal bool IsValid => Set.Number > 0 && Acceptors.Count is 1 or 3 or 5 or 7 && Acceptors[^1] <= ushort.MaxValue
        && Acceptors.Zip(Acceptors.Prepend(0)).All(pair => pair.First > pair.Second);
}
