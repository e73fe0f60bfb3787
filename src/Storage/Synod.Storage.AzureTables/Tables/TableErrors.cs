using System.Net.Sockets;
using Azure;
using Azure.Identity;

namespace Synod.Storage.AzureTables;

/// <summary>
/// Describes errors of the table service for operators ("Table Storage error codes", "Common REST API error codes").
/// </summary>
internal static class TableErrors
{
    private const string TableNotFound = "TableNotFound";

    /// <summary>True for a missing row, and false for every other 404.</summary>
    public static bool IsRowNotFound(RequestFailedException error) =>
        error is { Status: 404, ErrorCode: "ResourceNotFound" or "EntityNotFound" };

    /// <summary>True if a conditional write found another version than it named.</summary>
    public static bool IsConflict(RequestFailedException error) =>
        IsRowNotFound(error)
        || (error.Status == 409 && error.ErrorCode == "EntityAlreadyExists")
        || (error.Status == 412 && error.ErrorCode is "UpdateConditionNotSatisfied" or "ConditionNotMet");

    /// <summary>True for the exceptions that the client throws if the service refuses, does not answer, or no token can be had.</summary>
    public static bool IsOfService(Exception error) =>
        error is RequestFailedException or AggregateException or AuthenticationFailedException or IOException
            or HttpRequestException or SocketException or OperationCanceledException or System.Text.Json.JsonException;

    /// <summary>True if the service is down or busy, and false if it has refused the request or the caller.</summary>
    public static bool IsOutage(Exception error) => error switch
    {
        AggregateException { InnerExceptions: [.., var last] } => IsOutage(last),
        RequestFailedException refusal => refusal.Status is 0 or 408 or 429 or 500 or 502 or 503 or 504,
        _ => error is IOException or HttpRequestException or SocketException or OperationCanceledException,
    };

    /// <summary>Converts an error of the service to the exception that the storage ports declare.</summary>
    public static StoreException Describe(string where, Exception error) => error switch
    {
        RequestFailedException { ErrorCode: TableNotFound } refusal => new MissingTableException(MessageOf(where, refusal), refusal),
        RequestFailedException { Status: >= 400 } refusal => new StoreException(MessageOf(where, refusal), refusal),
        RequestFailedException { Status: >= 200 } or System.Text.Json.JsonException =>
            new StoreException($"The store {where}: the response is not from Table Storage; check for a proxy.", error),
        AuthenticationFailedException =>
            new StoreException($"The store {where}: no access token could be obtained: {error.Message}", error),
        OperationCanceledException => new StoreException($"The store {where}: it did not answer in time.", error),
        AggregateException { InnerExceptions: [.., var last] } => Describe(where, last),
        _ => new StoreException($"The store {where}: it cannot be reached: {error.GetBaseException().Message}", error),
    };

    private static string MessageOf(string where, RequestFailedException refusal) =>
        $"The store {where}: {CauseOf(refusal.Status, refusal.ErrorCode)} "
        + $"(HTTP {refusal.Status}{(string.IsNullOrEmpty(refusal.ErrorCode) ? "" : " " + refusal.ErrorCode)}).";

    private static string CauseOf(int status, string? code) => (status, code) switch
    {
        (_, TableNotFound) => "the table does not exist; its data is lost unless it is restored",
        (_, "TableBeingDeleted") => "the table is being deleted",
        (_, "AccountIsDisabled") => "the account is disabled",
        (401, _) => "authentication failed: the token is for another service or tenant",
        (403, "AuthenticationFailed" or "AuthorizationFailure" or "InvalidAuthenticationInfo") =>
            "authentication failed: a wrong key, a firewall, or a clock that is more than 15 minutes off",
        (403, _) => "the caller has no permission; it needs the role Storage Table Data Contributor on the account or on this table",
        (413, _) or (_, "RequestBodyTooLarge" or "EntityTooLarge") => "the write is too large",
        (429 or 503, _) => "it is throttled: requests exceed the limit of a partition or the account",
        (408 or 500 or 502 or 504, _) => "the service failed; the request will be retried",
        (507, _) => "it is out of space",
        _ => "it refused a request",
    };
}
