using System.Net.Security;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>How a client app reaches a cluster. It has either a <see cref="Store"/> or <see cref="Machines"/>.</summary>
public sealed class SynodClusterOptions
{
    /// <summary>The tables that list the silos: their <c>--cluster</c>, or else their first <c>--store</c>.</summary>
    public string? Store { get; set; }

    /// <summary>The machines of <c>synod serve --machines</c>.</summary>
    public IReadOnlyList<SynodMachine> Machines { get; set; } = [];

    /// <summary>The access key, for <see cref="ISynodClient"/> and <see cref="ILedgerGrain"/>; null for a cluster without keys.</summary>
    public string? Key { get; set; }

    /// <summary>The silos' <c>--cluster-id</c>.</summary>
    public string ClusterId { get; set; } = "synod";

    /// <summary>The silos' <c>--service-id</c>.</summary>
    public string ServiceId { get; set; } = "synod";

    /// <summary>The name in the certificate of silos with <c>--gateway-tls</c>; null for no TLS.</summary>
    public string? TlsHost { get; set; }

    /// <summary>Checks that certificate; null to rely on the authorities that this machine trusts.</summary>
    public RemoteCertificateValidationCallback? ValidateCertificate { get; set; }

    /// <summary>Retries, trusted keys and witnesses of <see cref="ISynodClient"/>.</summary>
    public SynodClientOptions Client { get; set; } = new();
}
