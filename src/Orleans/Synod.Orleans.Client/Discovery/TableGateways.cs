using System.Globalization;
using System.Net;
using System.Text.Json;
using Azure;
using Azure.Data.Tables;
using Azure.Identity;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// The gateways in Orleans' membership table. Orleans' own provider first tries to create the table, which a reader's role does not allow.
/// </summary>
internal sealed class TableGateways(TableClient table, string clusterId) : IGatewaySource
{
    private const string StartSilo = "Start `synod silo` on this store.";

    public TimeSpan AvoidFor => ReadyGateways.Period;

    /// <summary>True if the service refuses the caller, which waiting does not change.</summary>
    public static bool IsRefusal(Exception? error) => error is RequestFailedException { Status: 401 or 403 };

    public async Task<Uri[]> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            var filter = TableClient.CreateQueryFilter($"PartitionKey eq {clusterId} and Status eq 'Active' and ProxyPort ne '0'");
            var active = await ReadAsync(filter, ["Address", "ProxyPort", "Generation"], cancellationToken);
            return active.Count > 0
                ? [.. active.Select(GatewayOf)]
                : throw new SiloUnavailableException(
                    NoGatewayMessage(await ReadAsync(null, ["PartitionKey", "Status"], cancellationToken)));
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested && CauseOf(error) is { } cause)
        {
            throw new SiloUnavailableException(cause, LastTryOf(error));
        }
    }

    private static Uri GatewayOf(TableEntity row) => SiloAddress.New(
        IPAddress.Parse(row.GetString("Address")),
        int.Parse(row.GetString("ProxyPort"), CultureInfo.InvariantCulture),
        int.Parse(row.GetString("Generation"), CultureInfo.InvariantCulture)).ToGatewayUri();

    private static Exception LastTryOf(Exception error) => error is AggregateException { InnerExceptions: [.., var last] } ? last : error;

    private static string? CauseOf(Exception error) => LastTryOf(error) switch
    {
        RequestFailedException { ErrorCode: "TableNotFound" } => $"The table does not exist. {StartSilo}",
        RequestFailedException refusal when IsRefusal(refusal) => $"Access is denied (HTTP {refusal.Status} {refusal.ErrorCode}). "
            + "An identity needs the role Storage Table Data Reader, and a connection string needs a valid key.",
        RequestFailedException { Status: > 0 } failure => $"The query failed (HTTP {failure.Status} {failure.ErrorCode}).",
        JsonException => "The response is not that of a table service.",
        AuthenticationFailedException failure => $"There is no access token: {failure.Message.TrimEnd('.')}.",
        OperationCanceledException => "The table service does not respond in time.",
        RequestFailedException or HttpRequestException or IOException =>
            $"Nothing answers at that address: {LastTryOf(error).GetBaseException().Message.TrimEnd('.')}.",
        _ => null,
    };

    private Task<List<TableEntity>> ReadAsync(string? filter, string[] columns, CancellationToken cancellationToken) =>
        table.QueryAsync<TableEntity>(filter, select: columns, cancellationToken: cancellationToken)
            .ToListAsync(cancellationToken).AsTask();

    private string NoGatewayMessage(List<TableEntity> rows)
    {
        // The rows without a status hold the version of a cluster's membership.
        var clusters = rows.Where(row => row.GetString("Status") is not null)
            .ToLookup(row => row.PartitionKey, row => row.GetString("Status"));
        return clusters.Count == 0 ? $"The table is empty. {StartSilo}"
            : !clusters.Contains(clusterId) ? $"No silo has the cluster id '{clusterId}'. "
                + $"The table has {string.Join(", ", clusters.Select(cluster => $"'{cluster.Key}'"))}. Set ClusterId."
            : clusters[clusterId].All(status => status == "Dead") ? $"All silos of the cluster '{clusterId}' have stopped."
            : $"No silo of the cluster '{clusterId}' is active and has a gateway port.";
    }
}
