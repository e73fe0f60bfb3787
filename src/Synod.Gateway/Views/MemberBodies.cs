using System.ComponentModel;

namespace Synod.Gateway;

[Description("A consortium as this member sees it.")]
internal sealed record ConsortiumBody(
    [property: Description("The member list, as text.")] string List,
    [property: Description("The member that this server is; null if it only reads the ledger.")] string? As,
    [property: Description("How many more members could be away without halting the ledger; less than 0 if it stands still.")] int Spare,
    IReadOnlyList<MemberBody> Members)
{
    public static ConsortiumBody From(ConsortiumView view) => new(
        view.List.ToString(), view.Self is { } self ? view.List.Members[self].Name : null, view.Spare,
        [.. view.Members.Select(MemberBody.From)]);
}

[Description("A member of a consortium.")]
internal sealed record MemberBody(
    string Name,
    [property: Description("True if it has answered in the last seconds.")] bool Connected,
    [property: Description("False while a member with a new journal may not give ballots yet.")] bool TakesPart,
    [property: Description("Its newest block, by its own word; null if it has said nothing since this server started.")] ulong? Height,
    [property: Description("When its last vote came: " + Patterns.Time + "; null for none since this server started.")] string? LastVote,
    [property: Description("How long its last answer took; null for none.")] long? AnswersInMs,
    [property: Description("Null unless it has lied.")] LieBody? Lie)
{
    public static MemberBody From(MemberView view) => new(
        view.Member.Name, view.IsConnected, view.TakesPart, view.Height, view.LastVote?.ToString(),
        (long?)view.AnswersIn?.TotalMilliseconds,
        view.Evidence is { } evidence ? new LieBody(evidence.Lie, evidence.Slot, evidence.Text) : null);
}

[Description("Two ballots of a member that contradict each other.")]
internal sealed record LieBody(
    [property: Description("The contradiction in words.")] string Says,
    [property: Description("The block that both are about.")] ulong Height,
    [property: Description("The ballots as signed notes, which verify offline.")] string Evidence);

[Description("In a consortium ledger, the beginning of a member's order: the entries up to the next order are that member's.")]
internal sealed record OrderTakenBody(
    [property: Description("The member's place in the list, from 0.")] int Member,
    [property: Description("The order's number among those of its member, from 1.")] ulong Number,
    [property: Description("SHA-256 of the order.")] string Order,
    [property: Description("The member's signature: r and s, base64.")] string Signature) : EntryBody;
