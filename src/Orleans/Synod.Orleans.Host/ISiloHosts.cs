namespace Synod.Silo;

/// <summary>The .NET hosts of a silo: Orleans, and the web server in front of it. They are built, and not yet started.</summary>
internal interface ISiloHosts : IAsyncDisposable
{
    /// <summary>The services of Orleans' host.</summary>
    IServiceProvider Services { get; }

    /// <summary>The addresses of the web server, with the ports actually bound.</summary>
    IReadOnlyCollection<string> Addresses { get; }

    /// <summary>The path of the console; null for the root.</summary>
    string? ConsolePath { get; }

    /// <summary>Listens, and joins the cluster. While the silo reads its shards, it is live and reports its progress.</summary>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Stops listening, and waits for open requests, at most for <see cref="SiloCommand.MaxDrain"/>.</summary>
    Task DrainAsync();

    /// <summary>Hands the shards over, and leaves the cluster.</summary>
    Task LeaveAsync();
}
