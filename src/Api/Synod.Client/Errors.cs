using System.Globalization;
using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>The base of all errors of a call to the service.</summary>
public abstract class SynodException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// The service has refused the request, and the <see cref="Client.Problem.Code"/> of its problem says why. The refused request had no
/// effect. A write that fails with status 500 throws <see cref="SynodOutcomeUnknownException"/> instead.
/// </summary>
public sealed class SynodProblemException(int status, Problem problem)
    : SynodException(Describe(status, problem))
{
    /// <summary>The HTTP status.</summary>
    public int Status { get; } = status;

    /// <summary>The problem details.</summary>
    public Problem Problem { get; } = problem;

    /// <summary>
    /// The problem's stable type, <c>urn:synod:problem:…</c>; empty if the response came from something other than the service.
    /// </summary>
    public string Type => Problem.Type ?? "";

    /// <summary>A short description, which is the same for all problems of this type.</summary>
    public string Title => Problem.Title ?? "";

    /// <summary>A description of what went wrong with this request.</summary>
    public string Detail => Problem.Detail ?? "";

    /// <summary>For a malformed request: the errors, each with its location.</summary>
    public IReadOnlyList<ProblemError> Errors => Problem.Errors ?? [];

    /// <summary>True if an earlier attempt of the write may have happened.</summary>
    internal bool FollowsUnknown { get; init; }

    /// <summary>True if another change of the account came first, and this one was surely never applied. Then it undoes none.</summary>
    internal bool IsOvertakenChange => Problem.Code == ProblemCodes.AccountChanged && !FollowsUnknown;

    private static string Describe(int status, Problem problem)
    {
        var head = (problem.Item is { } item ? $"Item {item}: " : "")
            + (problem.Detail ?? problem.Title ?? "The service refused the request.");
        var kind = problem.Code.Length > 0 ? " " + problem.Code : "";
        var text = string.Create(CultureInfo.InvariantCulture, $"{head} (HTTP {status}{kind})");
        return problem.Errors is { Count: > 0 } errors
            ? text + string.Concat(errors.Select(e => $"\n  {e.Path}: {e.Message}"))
            : text;
    }
}

/// <summary>
/// The service did not respond, and nothing happened: the request was a read, or it was never sent. Retry later.
/// </summary>
public sealed class SynodUnavailableException(string message, Exception? inner = null) : SynodException(message, inner);

/// <summary>
/// A write was sent, and its outcome is unknown: it may have happened, may happen later, or may never happen. Do not treat it as a failure.
/// Retry the write with the same id to learn the outcome: a ledger applies each id at most once.
/// </summary>
public sealed class SynodOutcomeUnknownException(string message, Exception? inner = null) : SynodException(message, inner);

/// <summary>The response does not conform to this API. It may come from another service, another version or a proxy.</summary>
public sealed class SynodProtocolException(string message, Exception? inner = null) : SynodException(message, inner)
{
    /// <summary>True if it was the response to a write, which may have happened. Retry the write with the same id.</summary>
    public bool IsOutcomeUnknown { get; internal init; }

    /// <summary>Creates the exception for the response to a write, with <see cref="IsOutcomeUnknown"/> set.</summary>
    public static SynodProtocolException OfWrite(string message) => new(message) { IsOutcomeUnknown = true };
}

/// <summary>A receipt is valid, but is not the one requested: the service or an intermediary returned another one.</summary>
public sealed class WrongReceiptException(string message) : SynodException(message);

/// <summary>Problem details (RFC 9457) as the API sends them.</summary>
/// <param name="Type">The stable type, <c>urn:synod:problem:</c> followed by one of the <see cref="ProblemCodes"/>.</param>
/// <param name="Title">A short description, which is the same for all problems of this type.</param>
/// <param name="Status">The HTTP status; absent in an item of a batch, which has its own.</param>
/// <param name="Detail">A description of what went wrong with this request.</param>
/// <param name="Errors">For a malformed request: the errors, each with its location.</param>
public sealed record Problem(
    string? Type, string? Title, int? Status = null, string? Detail = null, IReadOnlyList<ProblemError>? Errors = null)
{
    private const string Prefix = "urn:synod:problem:";

    /// <summary>If a whole batch is refused: the number of the item at fault, from 0. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Item { get; init; }

    /// <summary>
    /// The last part of <see cref="Type"/>, which is one of the <see cref="ProblemCodes"/>; empty if the type is not one of Synod's.
    /// </summary>
    [JsonIgnore]
    public string Code => Type is not null && Type.StartsWith(Prefix, StringComparison.Ordinal) ? Type[Prefix.Length..] : "";

    /// <summary>With <c>history-lost</c> for events: the cursor after the last entries that both histories have.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? After { get; init; }

    /// <summary>With <c>upgrade-incomplete</c>: the processes that are older, or do not answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Processes { get; init; }

    /// <summary>With <c>already-replaced</c>: the transaction that replaced the pending one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>With <c>remaining-changed</c>: the amounts that remain of the pending transaction now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Amount>? Remaining { get; init; }

    /// <summary>With <c>debit-limit-exceeded</c>: the limit, if the caller may read its account. Binary results lack it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AccountDebitLimit? DebitLimit { get; init; }

    /// <summary>For a repeated erasure of a key's name: the acceptors that may still have it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MissingAcceptors { get; init; }

    /// <summary>Creates a problem from its code.</summary>
    internal static Problem Of(string code, string detail) => new(Prefix + code, null, null, detail);

    /// <summary>The problem of a request that the client refuses to send, as the service would word it.</summary>
    internal static Problem Malformed(string detail) =>
        Of(ProblemCodes.MalformedRequest, detail) with { Title = "The request is malformed." };
}

/// <summary>One error in a malformed request.</summary>
/// <param name="Path">Its location, as a JSON path, for example <c>$.transfers[0].amount</c>.</param>
/// <param name="Message">The error message.</param>
public sealed record ProblemError(string Path, string Message);
