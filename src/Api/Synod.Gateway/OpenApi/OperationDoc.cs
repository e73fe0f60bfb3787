using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>The details of an operation for the OpenAPI document, beyond its route and its answers.</summary>
internal sealed record OperationDoc
{
    /// <summary>The tag of operations whose <c>{id}</c> is an account.</summary>
    public const string Accounts = "Accounts";

    /// <summary>The tag of operations whose <c>{id}</c> is a webhook.</summary>
    public const string Webhooks = "Webhooks";

    /// <summary>The operation's name in generated clients.</summary>
    public required string Id { get; init; }

    /// <summary>The heading of docs/reference/api/README.md under which it stands.</summary>
    public required string Tag { get; init; }

    public required string Summary { get; init; }

    public string? Description { get; init; }

    /// <summary>The name and type of the body; null for no body. The type is deferred, so that a start builds no tables.</summary>
    public (string Name, Func<FieldType> Type)? Body { get; init; }

    /// <summary>True if the body may be left out.</summary>
    public bool IsBodyOptional { get; init; }

    /// <summary>True if the body may be an array of the objects, or NDJSON.</summary>
    public bool TakesMany { get; init; }

    /// <summary>True if a batch and its answer may also be in the bulk format.</summary>
    public bool TakesBulk { get; init; }

    /// <summary>True if the header <c>Idempotency-Key</c> may hold the id.</summary>
    public bool TakesKey { get; init; }

    /// <summary>True if the answer names the block that was read as its ETag.</summary>
    public bool HasETag { get; init; }

    /// <summary>Another type that the answer may have, by <c>Accept</c>; null for none.</summary>
    public string? OtherType { get; init; }

    /// <summary>Another object that the answer may be, by the query; null for none.</summary>
    public Type? OtherAnswer { get; init; }

    public IReadOnlyList<QueryDoc> Query { get; init; } = [];

    /// <summary>The problems that are this operation's own; those that every operation has are added.</summary>
    public IReadOnlyList<ProblemType> Problems { get; init; } = [];

    /// <summary>True if the operation may wait for long, until something happens.</summary>
    public bool Waits { get; init; }

    /// <summary>True if the operation ends a reservation, so that it passes the queue of other requests.</summary>
    public bool EndsReservation { get; init; }

    /// <summary>
    /// The right needed if the service has keys. Null means <see cref="Runtime.Right.Read"/> for reads, and
    /// <see cref="Runtime.Right.Administer"/> for everything else.
    /// </summary>
    public Right? Right { get; init; }

    /// <summary>True for a GET that writes an entry.</summary>
    public bool Writes { get; init; }

    /// <summary>True if callers without that right are let through, and the operation checks their permissions itself.</summary>
    public bool ChecksCaller { get; init; }

    /// <summary>True for an operation that does not ask the ledger.</summary>
    public bool IsLocal { get; init; }

    /// <summary>The problems of the operation with those that every operation has.</summary>
    public IEnumerable<ProblemType> AllProblems()
    {
        if (IsLocal)
        {
            return Problems;
        }

        ProblemType[] common =
        [
            ProblemType.MalformedRequest, ProblemType.Unauthorized, ProblemType.Forbidden, ProblemType.OtherSite, ProblemType.Overloaded,
            ProblemType.InternalError, ProblemType.NoQuorum,
            ProblemType.Fenced, ProblemType.Starting, ProblemType.Draining, ProblemType.Stopped, ProblemType.Clock, ProblemType.Follower,
        ];
        ProblemType[] ofBodies = Body is null
            ? []
            : [ProblemType.RequestTimeout, ProblemType.TooLarge, ProblemType.UnsupportedMediaType, ProblemType.HeadersTooLarge];

        // In a consortium, any write to a ledger may be another member's, or of a kind that its members do not decide.
        var isWrite = Problems.Contains(ProblemType.OutcomeUnknown) && Problems.Contains(ProblemType.LedgerNotFound);
        ProblemType[] ofWrites = isWrite ? [ProblemType.NotYours, ProblemType.LedgerConflict, ProblemType.LedgerSealed] : [];
        ProblemType[] ofLedgers = Problems.Contains(ProblemType.LedgerNotFound) ? [ProblemType.LedgerDeleted] : [];
        var hasCursor = Problems.Contains(ProblemType.LedgerNotFound) && Query.Any(query => query.Name is "cursor" or "after");
        ProblemType[] ofCursors = hasCursor ? [ProblemType.HistoryLost] : [];
        ProblemType[] ofWitnesses = Query.Contains(QueryDoc.Witnessed) ? [ProblemType.NotWitnessed] : [];
        return [.. common, .. ofBodies, .. ofCursors, .. Problems, .. ofWrites, .. ofLedgers, .. ofWitnesses];
    }
}

/// <summary>Puts a document on an endpoint. The endpoint gets no name, since the application may use the same one.</summary>
internal static class OperationDocExtensions
{
    public static RouteHandlerBuilder Document(this RouteHandlerBuilder builder, OperationDoc doc) => builder
        .WithMetadata(doc)
        .WithTags(doc.Tag)
        .WithSummary(doc.Summary)
        .WithDescription(doc.Description ?? "");

    /// <summary>The query parameters that this request's endpoint accepts.</summary>
    public static IReadOnlyList<QueryDoc> QueryDocs(this HttpContext httpContext) =>
        httpContext.GetEndpoint()?.Metadata.GetMetadata<OperationDoc>()?.Query ?? [];
}
