using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>A consortium as one of its members sees it.</summary>
/// <param name="List">The member list; without addresses if this process only reads the ledger.</param>
/// <param name="Self">This member's number; null if this process only reads the ledger.</param>
/// <param name="Members">The members, in the order of the list.</param>
public sealed record ConsortiumView(MemberList List, int? Self, IReadOnlyList<MemberView> Members)
{
    /// <summary>How many more members could fail before the ledger loses its quorum; negative if it has already lost the quorum.</summary>
    public int Spare => Members.Count(member => member is { IsConnected: true, TakesPart: true }) - List.Quorum;

    /// <summary>The change of the member list that is in progress; null for none.</summary>
    public NextListView? Next { get; init; }
}

/// <summary>A change of a consortium's member list that is in progress, as one member sees it.</summary>
/// <param name="List">The hash of the new member list.</param>
/// <param name="Agreed">
/// The members that have asked for the change. If the change follows a halt of the ledger, the members that report the same newest block as
/// this member.
/// </param>
/// <param name="Missing">The members on the new list that this member is still waiting for.</param>
public sealed record NextListView(Hash256 List, IReadOnlyList<string> Agreed, IReadOnlyList<string> Missing);

/// <summary>
/// The status of a consortium member, as seen by the local member. Except for <see cref="Evidence"/>, it relies on what the described
/// member reports, and is not verified.
/// </summary>
public sealed record MemberView(Member Member)
{
    /// <summary>True if the member has responded in the last few seconds.</summary>
    public bool IsConnected { get; init; }

    /// <summary>
    /// True if the member votes. False during the wait that a member must observe if its journal (the file of its own earlier votes) is
    /// new.
    /// </summary>
    public bool TakesPart { get; init; }

    /// <summary>The height of the member's newest block; null if the member has sent nothing since this process started.</summary>
    public ulong? Height { get; init; }

    /// <summary>When the member's last vote arrived; null if none has arrived since this process started.</summary>
    public Timestamp? LastVote { get; init; }

    /// <summary>How long the member's last response took.</summary>
    public TimeSpan? AnswersIn { get; init; }

    /// <summary>How far the timestamp of the member's last proposal was ahead of the local clock; null if that is not known.</summary>
    public TimeSpan? ClockAhead { get; init; }

    /// <summary>
    /// True if the member's chain has a different first block than the local chain. This shows when the member sends a block 2 that does
    /// not follow the local block 1.
    /// </summary>
    public bool HasOtherFirstBlock { get; init; }

    /// <summary>Proof that the member has broken the consensus protocol; null for none.</summary>
    public Evidence? Evidence { get; init; }
}
