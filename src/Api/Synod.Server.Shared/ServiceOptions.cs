using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>The options of the HTTP service, which a server and a silo both have.</summary>
public abstract record ServiceOptions : SynodOptions
{
    /// <summary>The address at which callers reach the process, such as that of a proxy; null if it is where it listens.</summary>
    public string? PublicUrl { get; init; }

    /// <summary>The PEM file with the certificate of https addresses and of the port for client apps; null for none.</summary>
    public string? Certificate { get; init; }

    /// <summary>The PEM file with the certificate's private key; null if it is in the same file.</summary>
    public string? CertificateKey { get; init; }

    /// <summary>The hash of the first key, for a service that has never had one; null for none.</summary>
    public string? FirstKey { get; init; }

    /// <summary>True to give every caller full access while the service has no API key.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The OpenID Connect provider whose tokens callers may send; null for none.</summary>
    public string? Issuer { get; init; }

    /// <summary>The audience that tokens for this service name, with <see cref="Issuer"/>.</summary>
    public string? Audience { get; init; }

    /// <summary>The claim of a token that names permissions, with <see cref="Issuer"/>.</summary>
    public string? PermissionsClaim { get; init; }

    /// <summary>False to serve no web console.</summary>
    public bool HasConsole { get; init; } = true;

    /// <summary>The console's client id at the <see cref="Issuer"/>; null if the console takes only pasted keys.</summary>
    public string? ConsoleClientId { get; init; }

    /// <summary>The scopes that the console asks for; null for <c>openid</c>.</summary>
    public string? ConsoleScope { get; init; }

    /// <summary>How the log is written.</summary>
    public LogFormat Log { get; init; }

    /// <summary>How many requests a caller may send in a second; null for any number.</summary>
    public int? RateLimit { get; init; }

    /// <summary>How many items a caller may submit in a second, unless its key has a rate; null for any number.</summary>
    public int? TransactionRate { get; init; }

    /// <summary>The <see cref="Gateway.GatewayOptions.MaxEventReaders"/>; null for the default.</summary>
    public int? MaxReaders { get; init; }

    /// <summary>The connection to the blob service that has the index of a store on tables; null for an index on the local disk.</summary>
    public string? IndexBlobs { get; init; }

    /// <summary>The most that an index in blobs takes of the local disk, in MiB; null for the default.</summary>
    public int? IndexCacheMib { get; init; }

    /// <summary>True if a failover of PostgreSQL loses no commit; null to keep what the database has stored.</summary>
    public bool? LosslessFailover { get; init; }

    /// <summary>True if the process only follows another service.</summary>
    public virtual bool IsFollower => false;

    /// <summary>True to let webhooks send to private addresses, and over http.</summary>
    public bool AllowsPrivateWebhooks { get; init; }
}
