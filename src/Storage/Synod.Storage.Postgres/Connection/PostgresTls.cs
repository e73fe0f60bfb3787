using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Decides which connections need a verified server, and explains their failures.</summary>
public static class PostgresTls
{
    /// <summary>Says why TLS with a server has failed, and what to do; null if the failure has another cause.</summary>
    public static string? DescribeFailure(Exception error) => error switch
    {
        AuthenticationException or CryptographicException =>
            $"TLS failed: {error.Message.TrimEnd('.')}. Name the file of the server's certificate authority as sslrootcert=FILE in a URL, "
            + "or in PGSSLROOTCERT, and connect to a host name that is in the server's certificate. "
            + "To accept any certificate on a network that you trust, use sslmode=prefer.",
        { InnerException: { } inner } => DescribeFailure(inner),

        // Npgsql has no type or code for this.
        NpgsqlException when error.Message.Contains("No SSL enabled connection", StringComparison.Ordinal) =>
            "TLS failed: the server does not offer it. Set ssl=on there, or connect with sslmode=disable if you trust the network.",
        _ => null,
    };

    /// <summary>
    /// True if settings lead to another host, and Npgsql would accept any certificate although nobody has asked for that: they name no
    /// mode, or <c>Require</c>, which providers put into the connections that they hand out.
    /// </summary>
    internal static bool IsUnverifiedByDefault(NpgsqlConnectionStringBuilder settings) =>
        (!settings.ShouldSerialize("SSL Mode") || settings.SslMode == SslMode.Require)
        && !(settings.Host ?? "").Split(',', StringSplitOptions.TrimEntries).All(IsLocal);

    // Names are not resolved: an answer of DNS must not turn the verification off.
    private static bool IsLocal(string host) =>
        PostgresUrl.IsSocket(host)
        || host.Split(':')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPEndPoint.TryParse(host, out var endpoint) && IPAddress.IsLoopback(endpoint.Address));
}
