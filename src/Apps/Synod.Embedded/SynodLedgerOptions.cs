using Synod.Hosting;

namespace Synod.Embedded;

/// <summary>The ledgers of an application.</summary>
public sealed record SynodLedgerOptions : SynodOptions
{
    /// <summary>The section of the configuration that has them.</summary>
    public const string Section = "Synod";

    /// <summary>The directory of the ledgers; made if it is missing. Outside Development, a new one needs an absolute path.</summary>
    public string Data { get; init; } = "./data";

    /// <summary>How the injected <see cref="ISynodClient"/> behaves.</summary>
    public SynodClientOptions Client { get; init; } = new();

    /// <summary>The limits of the HTTP API, for an application that maps it.</summary>
    public GatewayOptions Gateway { get; init; } = new();
}
