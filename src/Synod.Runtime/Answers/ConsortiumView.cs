using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>A consortium as one of its members sees it.</summary>
/// <param name="List">The member list; without addresses if this process only reads the ledger.</param>
/// <param name="Self">This member's number; null if this process only reads the ledger.</param>
/// <param name="Members">The members, in the order of the list.</param>
public sealed record ConsortiumView(MemberList List, int? Self, IReadOnlyList<MemberView> Members)
{
    /// <summary>How many more members could be away without halting the ledger; less than 0 if it stands still.</summary>
    public int Spare => Members.Count(member => member is { IsConnected: true, TakesPart: true }) - List.Quorum;
}

/// <summary>A member as another one sees it. All but the evidence rests on that member's own word.</summary>
/// <param name="Member">The member.</param>
public sealed record MemberView(Member Member)
{
    /// <summary>True if it has answered in the last seconds.</summary>
    public bool IsConnected { get; init; }

    /// <summary>False while a member with a new journal may not give ballots yet.</summary>
    public bool TakesPart { get; init; }

    /// <summary>Its newest block; null if it has said nothing since this process started.</summary>
    public ulong? Height { get; init; }

    /// <summary>When its last vote came; null for none since this process started.</summary>
    public Timestamp? LastVote { get; init; }

    /// <summary>How long its last answer took.</summary>
    public TimeSpan? AnswersIn { get; init; }

    /// <summary>The proof that it has lied; null for none.</summary>
    public Evidence? Evidence { get; init; }
}
