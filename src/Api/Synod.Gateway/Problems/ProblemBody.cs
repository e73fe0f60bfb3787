using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Gateway;

[Description("Problem details (RFC 9457).")]
internal sealed record ProblemBody(
    [property: Description("urn:synod:problem: and the problem's name.")] string Type,
    [property: Description("The same for every problem of this type.")] string Title,
    [property: Description("The HTTP status.")] int Status,
    [property: Description("What went wrong with this request.")] string Detail,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("The errors in the request, with their locations.")]
    IReadOnlyList<InputError>? Errors,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("The id under which an internal error is logged.")]
    string? TraceId,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("The item for which a batch is refused, from 0.")]
    int? Item,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With history-lost for events: the cursor after the last entries that both histories have.")]
    string? After,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With upgrade-incomplete: the processes that are older, or do not answer.")]
    IReadOnlyList<string>? Processes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With already-replaced: the transaction that replaced the pending one.")]
    string? ReplacedBy,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With remaining-changed: the amounts that remain of the pending transaction now.")]
    IReadOnlyList<Amount>? Remaining,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With key-not-found or key-conflict for the erasure of a name: the acceptors that may still have it.")]
    IReadOnlyList<int>? MissingAcceptors,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("With debit-limit-exceeded: the limit, if the caller may read its account.")]
    AccountDebitLimit? DebitLimit);
