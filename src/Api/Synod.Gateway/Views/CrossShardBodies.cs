using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Synod.Gateway;

[Description("An entry of another shard's tree.")]
internal sealed record LinkBody(
    [property: Description("Its position in that tree.")] ulong Index,
    [property: RegularExpression(Patterns.Hash)] string LeafHash)
{
    public static LinkBody From(EntryReference entry) => new(entry.Position, entry.Leaf.ToString());
}

[Description("The agreement of a transaction's other shards, given before this one decided.")]
internal sealed record AgreementBody(
    [property: Description("Which attempt at the transaction it was, from 1.")] int Attempt,
    [property: Description("The asset of each transfer.")] IReadOnlyList<string> Assets,
    IReadOnlyList<VoteBody> Votes)
{
    public const string What = "The votes of the other shards that have accounts of it; null if there are none.";

    public static AgreementBody? From(TransactionEntry entry) => entry.Agreement is { } agreement
        ? new AgreementBody(agreement.Attempt, Of(agreement.Assets), [.. agreement.Votes.Select(VoteBody.From)])
        : null;

    public static IReadOnlyList<string> Of(IReadOnlyList<Asset> assets) => [.. assets.Select(asset => asset.Value)];
}

[Description("The entry with which another shard holds its leg.")]
internal sealed record VoteBody(int Shard, LinkBody Prepared)
{
    public static VoteBody From(LegVote vote) => new(vote.Shard, LinkBody.From(vote.Prepared));
}

[Description("This shard holds its leg of a transaction that another shard decides.")]
internal sealed record TransactionPreparedBody(
    string Id,
    [property: Description("The shard that decides.")] int Home,
    [property: Description("Which attempt at the transaction it is, from 1.")] int Attempt,
    [property: Description("True if the transaction only reserves.")] bool IsPending,
    [property: Description("Those of its transfers that touch this shard.")] IReadOnlyList<Transfer> Transfers,
    [property: Description("The asset of each transfer.")] IReadOnlyList<string> Assets) : EntryBody;

[Description("A prepared leg was posted.")]
internal sealed record HoldCommittedBody(
    string Id,
    [property: Description("The position in this shard's tree of the entry that held it.")] ulong Prepared,
    [property: Description("The home's entry with the decision.")] LinkBody Decision,
    [property: Description("What was posted.")] IReadOnlyList<Transfer> Transfers) : EntryBody;

[Description("A prepared leg was released.")]
internal sealed record HoldReleasedBody(
    string Id,
    [property: Description("The position in this shard's tree of the entry that held it.")] ulong Prepared,
    [property: Description("The home's entry with the decision.")] LinkBody Decision) : EntryBody;

[Description("This shard, the transaction's home, aborted this attempt and all earlier ones.")]
internal sealed record TransactionAbortedBody(string Id, int Attempt) : EntryBody;
