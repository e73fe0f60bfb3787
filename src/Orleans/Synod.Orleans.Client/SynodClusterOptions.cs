using System.Data.Common;
using System.Net.Security;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// How an app reaches a cluster. Set one of <see cref="Store"/>, <see cref="Stores"/>, <see cref="Databases"/>, <see cref="Machines"/> and
/// <see cref="Gateways"/>.
/// </summary>
public sealed class SynodClusterOptions
{
    /// <summary>The tables that list the silos: their <c>--cluster</c>, or else their first <c>--store</c>. They are only read.</summary>
    public string? Store { get; set; }

    /// <summary>All accounts of a store. If it has no home, each lists the silos, so the app starts while any of them answers.</summary>
    public IReadOnlyList<string> Stores { get; set; } = [];

    /// <summary>The databases of a store on PostgreSQL, each as an <c>NpgsqlDataSource</c>. The app starts while any answers.</summary>
    /// <remarks>Unless a database is on loopback or a socket, its connection string must name an <c>SSL Mode</c>.</remarks>
    public IReadOnlyList<DbDataSource> Databases { get; set; } = [];

    /// <summary>The store's schema in <see cref="Databases"/>. Only its view <c>gateway</c> is read.</summary>
    public string DatabaseSchema { get; set; } = "synod";

    /// <summary>The nodes of <c>synod serve --machines</c>.</summary>
    public IReadOnlyList<SynodMachine> Machines { get; set; } = [];

    /// <summary>The silos' gateways, each as <c>host:port</c>. The app then needs no access to a store.</summary>
    /// <remarks><c>hash@host:port</c> also adds a hash to <see cref="CertificateHashes"/>.</remarks>
    public IReadOnlyList<string> Gateways { get; set; } = [];

    /// <summary>How long the start retries when it finds no silo. It does not apply to an app with its own retry filter.</summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromMinutes(3);

    /// <summary>The access key, for <see cref="ISynodClient"/> and <see cref="ILedgerGrain"/>; null for a cluster without keys.</summary>
    public string? Key { get; set; }

    /// <summary>The silos' <c>--cluster-id</c>.</summary>
    public string ClusterId { get; set; } = "synod";

    /// <summary>The silos' <c>--service-id</c>.</summary>
    public string ServiceId { get; set; } = "synod";

    /// <summary>The host name in the silos' <c>--certificate</c>; null without one, or with <see cref="CertificateHashes"/>.</summary>
    public string? TlsHost { get; set; }

    /// <summary>Turns TLS on, and accepts only a certificate with one of these SHA-256 hashes, each as 64 hex digits.</summary>
    /// <remarks>Its issuer, names and dates are ignored, so it can be self-signed.</remarks>
    public IReadOnlyList<string> CertificateHashes { get; set; } = [];

    /// <summary>Checks the silos' certificate; null to rely on the authorities that this machine trusts.</summary>
    public RemoteCertificateValidationCallback? ValidateCertificate { get; set; }

    /// <summary>Retries, trusted keys and witnesses of <see cref="ISynodClient"/>.</summary>
    public SynodClientOptions Client { get; set; } = new();
}
