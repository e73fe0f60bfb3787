namespace Synod.Server;

/// <summary>The options of the command line.</summary>
/// <param name="Data">
/// The data directory, <c>./data</c> if it is null; with <see cref="Stores"/> that of the index, a scratch place if it is null.
/// </param>
/// <param name="Urls">Where to listen.</param>
/// <param name="Acceptors">How many acceptors a new store gets; null for one. An existing store keeps its number.</param>
/// <param name="Origin">The prefix of the checkpoints' origins in a new store; null for a name made of its id.</param>
public sealed record ServerOptions(string? Data, string Urls, int? Acceptors = null, string? Origin = null)
{
    /// <summary>Connections to table services, one for all acceptors or one for each; none to use the data directory.</summary>
    public IReadOnlyList<string> Stores { get; init; } = [];

    /// <summary>The file of the signing key, with <see cref="Stores"/>.</summary>
    public string? Key { get; init; }

    /// <summary>The service id of a new store, with <see cref="Stores"/>; null for <c>synod</c>. An existing store keeps its id.</summary>
    public string? ServiceId { get; init; }

    /// <summary>The PEM file with the certificate of https addresses; null for none.</summary>
    public string? Certificate { get; init; }

    /// <summary>The PEM file with the certificate's private key; null if it is in the same file.</summary>
    public string? CertificateKey { get; init; }

    /// <summary>The OpenID Connect provider whose tokens callers may send; null for none.</summary>
    public string? Issuer { get; init; }

    /// <summary>The audience that tokens for this service name, with <see cref="Issuer"/>.</summary>
    public string? Audience { get; init; }

    /// <summary>The claim of a token that names permissions, with <see cref="Issuer"/>; null for <c>scope</c>.</summary>
    public string? PermissionsClaim { get; init; }

    /// <summary>False to serve no web console.</summary>
    public bool HasConsole { get; init; } = true;

    /// <summary>The console's client id at the <see cref="Issuer"/>; null if the console takes only pasted keys.</summary>
    public string? ConsoleClientId { get; init; }

    /// <summary>The scopes that the console asks for; null for <c>openid</c>.</summary>
    public string? ConsoleScope { get; init; }

    /// <summary>Where other members of consortia connect: a port, or an IP address and a port; null to be no member.</summary>
    public string? MemberPort { get; init; }

    /// <summary>How the log is written.</summary>
    public LogFormat Log { get; init; }

    /// <summary>How many requests a caller may send in a second; null for any number.</summary>
    public int? RateLimit { get; init; }

    /// <summary>True to let webhooks send to private addresses, and over http.</summary>
    public bool AllowsPrivateWebhooks { get; init; }
}
