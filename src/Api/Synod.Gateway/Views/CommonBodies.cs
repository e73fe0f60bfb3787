using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Gateway;

[Description("A problem of one item of a request.")]
internal sealed record ItemProblemBody(
    string Type,
    string Title,
    string Detail,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<InputError>? Errors,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With already-replaced: the transaction that replaced the pending one.")]
    string? ReplacedBy,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With remaining-changed: the amounts that remain of the pending transaction now.")]
    IReadOnlyList<Amount>? Remaining,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With debit-limit-exceeded: the limit, if the caller may read its account.")]
    AccountDebitLimit? DebitLimit)
{
    public static ItemProblemBody From(Problem problem) => new(
        problem.Type.Urn, problem.Type.Title, problem.Detail, problem.Errors, problem.ReplacedBy?.Value, problem.Remaining,
        problem.DebitLimit);
}

[Description("The outcome of one item: its entry's position, or its problem.")]
internal sealed record ItemResultBody(
    [property: Description("The item's id; null if it could not be read.")] string? Id,
    [property: Description("The status that the item would have had in its own request.")] int Status,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("The shard of the item's entry.")] int? Shard,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("That entry's block.")] ulong? Height,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("That entry's position in the tree.")] ulong? Index,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ItemProblemBody? Problem)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("In a preview: the amounts that it would post or reserve.")]
    public IReadOnlyList<Transfer>? Transfers { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("In a preview: its accounts on its home shard, after it.")]
    public IReadOnlyList<Client.AccountBalance>? Balances { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("In a preview: the effects that it would have on grants.")]
    public IReadOnlyList<Client.GrantChangeDetails>? GrantChanges { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("In a preview: the amounts that would return to expired grants and lapse at once. The balances are those after that.")]
    public IReadOnlyList<Client.LapseDetails>? Lapses { get; init; }

    public static ItemResultBody From(string id, CommandResult result) => result switch
    {
        CommandResult.Done { Place: var place } => new(id, ProblemMapper.StatusOf(result), place.Shard, place.Height, place.Index, null),
        CommandResult.Previewed preview => new(id, ProblemMapper.StatusOf(result), null, null, null, null)
        {
            Transfers = preview.Transfers,
            Balances = [.. preview.Accounts.Select(ResponseMapper.BalanceOf)],
            GrantChanges = ResponseMapper.GrantChangesOf(preview),
            Lapses = ResponseMapper.LapsesOf(preview),
        },
        _ => From(id, ProblemMapper.ProblemOf(result)!),
    };

    public static ItemResultBody From(string? id, Problem problem) =>
        new(id, problem.Type.Status, null, null, null, ItemProblemBody.From(problem));
}

[Description("The outcome of each item, in the order of the request.")]
internal sealed record ResultsBody(IReadOnlyList<ItemResultBody> Results);

[Description("The outcome of each item of a batch, in its order.")]
internal sealed record BatchResultsBody(
    [property: Description("How many of the results have a problem.")] int Failed, IReadOnlyList<ItemResultBody> Results);

internal sealed record HealthBody([property: Description("live or ready")] string Status)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("How far the ledgers' time is ahead of this node's clock, less than 0 if it is behind; left out if it is not.")]
    public long? SecondsAhead { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("Warnings for operators; left out if there are none.")]
    public IReadOnlyList<string>? Warnings { get; init; }
}

[Description("A process's role and history.")]
internal sealed record RoleBody(
    [property: Description("service or follower")] string Role,
    [property: Description("The prefix of its shards' origins, with the timeline.")] string Origin,
    [property: Description("The id of the key that signs its list of ledgers.")] string Key,
    [property: Description("The time of the newest block that it holds.")] Timestamp NewestBlock);

[Description("Where callers get tokens for this service: protected resource metadata (RFC 9728).")]
internal sealed record ProtectedResourceBody(
    [property: Description("The address of this service.")] string Resource,
    [property: JsonPropertyName("authorization_servers"), Description("The issuer.")] IReadOnlyList<string> AuthorizationServers,
    [property: JsonPropertyName("bearer_methods_supported"), Description("How a token is sent.")]
    IReadOnlyList<string> BearerMethodsSupported,
    [property: Description("The audience that tokens for this service name.")] string Audience)
{
    [JsonPropertyName("console_client_id"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("The console's client id at the issuer; left out if it has none.")]
    public string? ConsoleClientId { get; init; }

    [JsonPropertyName("scopes_supported"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("The scopes that the console asks for; left out if it has no client id.")]
    public IReadOnlyList<string>? ScopesSupported { get; init; }
}
