using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>A consortium as one of its members sees it.</summary>
/// <param name="List">The member list, as text.</param>
/// <param name="As">The member that the server is; null if it only reads the ledger.</param>
/// <param name="Spare">How many more members could be offline without halting the ledger; less than 0 if it has halted.</param>
/// <param name="Members">The members, in the order of the list.</param>
/// <seealso cref="Proofs.MemberList"/>
public sealed record ConsortiumDetails(string List, string? As, int Spare, IReadOnlyList<MemberDetails> Members)
{
    /// <summary>The change of the members that is under way; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NextMembersDetails? Next { get; init; }
}

/// <summary>A change of a consortium's members, as one of them sees it.</summary>
/// <param name="List">The hash of the new list, in hex.</param>
/// <param name="Agreed">The members that have asked for it; after a stop, those that report the server's newest block.</param>
/// <param name="Missing">The members of the new list that the server waits for.</param>
public sealed record NextMembersDetails(string List, IReadOnlyList<string> Agreed, IReadOnlyList<string> Missing);

/// <summary>A member of a consortium.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Connected">True if it has answered in the last seconds.</param>
/// <param name="TakesPart">False while a member with a new journal may not vote yet.</param>
/// <param name="Height">The newest block that it reports; null if it has reported none since the server started.</param>
/// <param name="LastVote">When its last vote came; null for none since the server started.</param>
/// <param name="AnswersInMs">How long its last response took; null for none.</param>
/// <param name="Lie">The evidence that it has signed contradictory ballots; null if there is none.</param>
public sealed record MemberDetails(
    string Name, bool Connected, bool TakesPart, ulong? Height, Timestamp? LastVote, long? AnswersInMs, LieDetails? Lie)
{
    /// <summary>How far its last proposal was ahead of the server's clock, or behind it if negative; null if not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ClockAheadSeconds { get; init; }
}

/// <summary>Two ballots of a member that contradict each other.</summary>
/// <param name="Says">A description of the contradiction.</param>
/// <param name="Height">The block that both are about.</param>
/// <param name="Evidence">The ballots as signed notes, which verify offline.</param>
/// <seealso cref="Proofs.Evidence.Verify"/>
public sealed record LieDetails(string Says, ulong Height, string Evidence);
