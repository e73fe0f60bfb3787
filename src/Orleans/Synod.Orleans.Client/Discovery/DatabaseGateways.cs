using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>The gateways in the view <c>gateway</c> of a store on PostgreSQL. The app supplies the driver.</summary>
internal sealed class DatabaseGateways(DbDataSource database, string schema, string clusterId) : IGatewaySource
{
    private const string StartSilo = "Start `synod silo` on this store.";

    public TimeSpan AvoidFor => ReadyGateways.Period;

    /// <summary>True for a wrong password or a missing grant, which waiting does not change.</summary>
    public static bool IsRefusal(Exception? error) => error is DbException { SqlState: "28000" or "28P01" or "42501" };

    /// <summary>True if a database is on another host, with no mode of TLS or with <c>Require</c>. Npgsql verifies neither.</summary>
    public static bool IsUnverifiedByDefault(DbDataSource source)
    {
        // Npgsql writes each keyword in one spelling, whichever the app has used.
        var settings = new DbConnectionStringBuilder { ConnectionString = source.ConnectionString };
        return (!settings.TryGetValue("SSL Mode", out var mode) || mode is "Require")
            && settings.TryGetValue("Host", out var hosts)
            && !((string)hosts).Split(',', StringSplitOptions.TrimEntries).All(IsLocal);
    }

    public async Task<Uri[]> FindAsync(CancellationToken cancellationToken)
    {
        ILookup<string, Uri> clusters;
        try
        {
            clusters = await ReadAsync(cancellationToken);
        }
        catch (Exception error) when (error is DbException or SocketException or TimeoutException)
        {
            throw new SiloUnavailableException(CauseOf(error), error);
        }

        if (clusters.Contains(clusterId))
        {
            return [.. clusters[clusterId]];
        }

        throw new SiloUnavailableException(clusters.Count == 0
            ? $"No silo is active. {StartSilo}"
            : $"The silos have the cluster id '{clusters.First().Key}', not '{clusterId}'. Set ClusterId.");
    }

    private static bool IsLocal(string host) =>
        Path.IsPathRooted(host)
        || host.StartsWith('@')
        || host.Split(':')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPEndPoint.TryParse(host, out var endpoint) && IPAddress.IsLoopback(endpoint.Address));

    private static string CauseOf(Exception error) => (error as DbException)?.SqlState switch
    {
        "42P01" => $"The view does not exist. Check DatabaseSchema. {StartSilo}",
        "42501" => "Access is denied. The role needs USAGE on the schema, and SELECT on the view.",
        _ when error.GetBaseException() is AuthenticationException refusal => $"TLS failed: {refusal.Message.TrimEnd('.')}. "
            + "Set Root Certificate to the file of the server's certificate authority, and Host to a name in the server's certificate.",
        _ => $"The query failed: {error.Message.TrimEnd('.')}.",
    };

    private async Task<ILookup<string, Uri>> ReadAsync(CancellationToken cancellationToken)
    {
        var view = $"\"{schema.Replace("\"", "\"\"")}\".gateway";
        await using var command =
            database.CreateCommand($"select cluster, address, port, generation from {view} where status = 'Active' and port > 0");
        await using var rows = await command.ExecuteReaderAsync(cancellationToken);
        var silos = new List<(string Cluster, SiloAddress Gateway)>();
        while (await rows.ReadAsync(cancellationToken))
        {
            silos.Add((rows.GetString(0), SiloAddress.New(IPAddress.Parse(rows.GetString(1)), rows.GetInt32(2), rows.GetInt32(3))));
        }

        return silos.ToLookup(silo => silo.Cluster, silo => silo.Gateway.ToGatewayUri());
    }
}
