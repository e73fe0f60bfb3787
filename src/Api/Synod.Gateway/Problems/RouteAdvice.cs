using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Names the route that was probably meant, for requests that follow the habits of other payment APIs.</summary>
internal static class RouteAdvice
{
    /// <summary>The advice for a request that no route answers; null if there is none.</summary>
    public static string? For(HttpRequest request) => request.Path.Value?.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["v1", "ledgers"] => "To create a ledger, use PUT /v1/ledgers/NAME.",
        ["v1", "ledgers", _, "transactions", _, "refund" or "refunds"] => "To refund a transaction, use POST …/transactions/ID/reverse.",
        ["v1", "ledgers", _, "transactions", _, "capture"] => "To capture a pending transaction, use POST …/transactions/ID/post.",
        ["v1", "ledgers", _, "transfers" or "payments"] => "To move money, use POST /v1/ledgers/NAME/transactions.",
        ["v1", "ledgers", _, "imports" or "reconciliations", "preview"] when HttpMethods.IsPost(request.Method) =>
            "A ledger in your own application does not read bank files. Use 'synod console', 'synod import' or 'synod reconcile'.",
        ["ledgers", ..] => "The paths of the API begin with /v1.",
        _ => null,
    };
}
