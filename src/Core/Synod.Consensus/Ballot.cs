using System.Globalization;

namespace Synod.Consensus;

/// <summary>
/// The number of one attempt to have a value chosen in a slot (Lamport, <em>Paxos Made Simple</em>, 2001: "proposal
/// number"). Ballots are totally ordered: by round, then by proposer.
/// </summary>
/// <remarks>
/// Two attempts never have equal ballots: every incarnation has a fresh proposer's id, and uses a round of a slot once. So two equal
/// requests with equal ballots are the same request, repeated. Round 0 is reserved for the maker of the block chosen in the slot before
/// (docs/internals/consensus.md, "Round 0").
/// </remarks>
/// <param name="Round">The round, from 0.</param>
/// <param name="Proposer">The proposer whose attempt it is.</param>
public readonly record struct Ballot(uint Round, ProposerId Proposer) : IComparable<Ballot>
{
    /// <summary>
    /// The round in which a block that is known to be chosen is written again, if the ballot that chose it is lost. An attempt raises the
    /// round by one, so none that could decide the slot has come near it.
    /// </summary>
    public const uint AboveAllRounds = 1 << 30;

    /// <summary>No attempt: lower than every ballot.</summary>
    public static Ballot None => default;

    /// <inheritdoc/>
    public int CompareTo(Ballot other)
    {
        var byRound = Round.CompareTo(other.Round);
        return byRound != 0 ? byRound : Proposer.Value.CompareTo(other.Proposer.Value);
    }

    /// <summary>Round and the first digits of the proposer.</summary>
    public override string ToString() => this == None
        ? "none"
        : string.Create(CultureInfo.InvariantCulture, $"{Round}.{Proposer.ToString()[..8]}");

    /// <summary>True if <paramref name="left"/> is below <paramref name="right"/>.</summary>
    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    /// <summary>True if <paramref name="left"/> is above <paramref name="right"/>.</summary>
    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    /// <summary>True if <paramref name="left"/> is not above <paramref name="right"/>.</summary>
    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    /// <summary>True if <paramref name="left"/> is not below <paramref name="right"/>.</summary>
    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;
}

/// <summary>
/// The id of one incarnation of one process (or activation) as the proposer of one shard. It is drawn at random at every start,
/// so that no two attempts share a ballot.
/// </summary>
/// <param name="Value">128 random bits; 0 is <see cref="Nobody"/>.</param>
public readonly record struct ProposerId(UInt128 Value)
{
    /// <summary>The id that no incarnation has.</summary>
    public static ProposerId Nobody => default;

    /// <summary>32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);
}
