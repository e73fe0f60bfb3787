namespace Synod.Client;

/// <summary>The settings of a client that is registered by the name of its connection.</summary>
public sealed class SynodClientSettings
{
    /// <summary>The service's address, or several separated by commas. <c>ConnectionStrings:NAME</c> wins over the section.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>The client's options, such as its API key.</summary>
    public SynodClientOptions Client { get; set; } = new();

    /// <summary>True to leave out the health check <c>synod:NAME</c>.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>True not to subscribe OpenTelemetry to Synod's spans. All clients share them, so another one may still subscribe.</summary>
    public bool DisableTracing { get; set; }
}
