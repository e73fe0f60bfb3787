using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Synod.AppHosting;

namespace Aspire.Hosting;

/// <summary>Puts a cluster for development into an Aspire app host. Its data are new at each start, and gone at its end.</summary>
public static class SynodClusterAppHost
{
    // The account of every emulator, which is in its documentation: no secret.
    private const string Account = "devstoreaccount1";
    private const string Key = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    /// <summary>
    /// Adds Azurite and silos, which keep their index in its blobs. It needs Node.js and the .NET tool <c>Synod.Cli</c>. A project that
    /// refers to the cluster <c>ledger</c> gets the connection string <c>ledger</c> for <c>AddSynodClient</c>, and the setting
    /// <c>LEDGER_STORE</c> for <c>UseSynod</c>.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="silos">How many silos, at least one.</param>
    public static IResourceBuilder<IResourceWithConnectionString> AddSynodCluster(
        this IDistributedApplicationBuilder builder, string name, int silos) =>
        Add(builder, name, silos, acceptors: null, silo => AddTool(builder, silo));

    /// <summary>The same, with silos that are built from the project <c>Synod.Silo</c> in a clone of Synod.</summary>
    public static IResourceBuilder<IResourceWithConnectionString> AddSynodCluster<TSilo>(
        this IDistributedApplicationBuilder builder, string name, int silos)
        where TSilo : IProjectMetadata, new() =>
        Add(builder, name, silos, acceptors: null, silo => AddBuilt<TSilo>(builder, silo));

    /// <summary>
    /// Adds a cluster whose acceptors each have their own Azurite. The dashboard disconnects and reconnects them, and links to the console.
    /// The silos trace only what their callers trace. A project also gets <c>LEDGER_STORES</c>: all stores, separated by spaces.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="silos">How many silos, at least one.</param>
    /// <param name="acceptors">How many acceptors: 1, 3, 5 or 7.</param>
    public static IResourceBuilder<IResourceWithConnectionString> AddSynodCluster(
        this IDistributedApplicationBuilder builder, string name, int silos, int acceptors) =>
        Add(builder, name, silos, acceptors, silo => AddTool(builder, silo));

    /// <summary>The same, with silos that are built from the project <c>Synod.Silo</c> in a clone of Synod.</summary>
    public static IResourceBuilder<IResourceWithConnectionString> AddSynodCluster<TSilo>(
        this IDistributedApplicationBuilder builder, string name, int silos, int acceptors)
        where TSilo : IProjectMetadata, new() =>
        Add(builder, name, silos, acceptors, silo => AddBuilt<TSilo>(builder, silo));

    private static IResourceBuilder<ExecutableResource> AddTool(IDistributedApplicationBuilder builder, string name) =>
        builder.AddExecutable(name, "synod", builder.AppHostDirectory, "silo").WithOtlpExporter();

#pragma warning disable CS0618 // The app host has built this project, and AddDotnetProject would build it again at each start.
    private static IResourceBuilder<ProjectResource> AddBuilt<TSilo>(IDistributedApplicationBuilder builder, string name)
        where TSilo : IProjectMetadata, new() => builder.AddProject<TSilo>(name, launchProfileName: null);
#pragma warning restore CS0618

    private static IResourceBuilder<ConnectionStringResource> Add<T>(
        IDistributedApplicationBuilder builder, string name, int silos, int? acceptors, Func<string, IResourceBuilder<T>> addSilo)
        where T : class, IResourceWithEndpoints, IResourceWithEnvironment, IResourceWithWaitSupport
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(silos);
        if (acceptors is not (null or 1 or 3 or 5 or 7))
        {
            throw new ArgumentOutOfRangeException(nameof(acceptors), acceptors, "A store has 1, 3, 5 or 7 acceptors.");
        }

        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new NotSupportedException(
                "AddSynodCluster runs on an emulator, and cannot be published. Use AddConnectionString when publishing.");
        }

        var folder = AddScratchFolder(builder);
        Azurite[] tables = acceptors is { } count
            ? [.. Enumerable.Range(1, count).Select(number => AddAcceptor(builder, name, number, folder))]
            : [AddAzurite(builder, $"{name}-tables", "table", folder)];
        var store = tables.Select(one => one.Connection).Aggregate((some, next) => ReferenceExpression.Create($"{some} {next}"));
        var (blobs, index) = AddAzurite(builder, $"{name}-blobs", "blob", folder);

        // Two downloads of the emulator at once would damage npm's cache.
        Array.ForEach(tables[1..], one => one.Emulator.WaitFor(tables[0].Emulator));
        Array.ForEach(tables, one => blobs.WaitFor(one.Emulator));
        var all = new List<IResourceBuilder<T>>();
        var addresses = new ReferenceExpressionBuilder();
        while (all.Count < silos)
        {
            var silo = addSilo($"{name}-silo-{all.Count}").WithHttpEndpoint().WithHttpHealthCheck("/health/ready");
            var http = silo.GetEndpoint("http");
            silo.WithEndpoint(name: "silo", scheme: "tcp", env: "SYNOD_SILO_PORT")
                .WithEndpoint(name: "gateway", scheme: "tcp", env: "SYNOD_GATEWAY_PORT")
                .WithEnvironment("SYNOD_URLS", $"http://127.0.0.1:{http.Property(EndpointProperty.TargetPort)}")
                .WithEnvironment("SYNOD_ADVERTISE", "127.0.0.1")
                .WithEnvironment("SYNOD_STORE", store)
                .WithEnvironment("SYNOD_INDEX_BLOBS", index)
                .WithEnvironment("SYNOD_KEY", Path.Combine(folder, "signing.key"))
                .WithEnvironment("SYNOD_DATA", Path.Combine(folder, silo.Resource.Name));
            addresses.Append($"{(all.Count == 0 ? "" : ",")}{http}");

            // The first silo makes the tables and the key.
            all.Add(all is [var first, ..] ? silo.WaitFor(first) : silo.WaitFor(blobs));
        }

        var cluster = builder.AddConnectionString(name, addresses.Build()).WithConnectionProperty("Store", tables[0].Connection);
        all.ForEach(silo => cluster.WaitFor(silo));
        if (acceptors is null)
        {
            return cluster;
        }

        // Aspire's own sampler would trace each poll of the console, and each of Orleans' own requests to the store.
        all.ForEach(silo => silo.WithEnvironment("OTEL_TRACES_SAMPLER", "parentbased_always_off")
            .WithEnvironment("SYNOD_ACCEPTORS", tables.Length.ToString(CultureInfo.InvariantCulture))
            .WithEnvironment("SYNOD_SILO_NAME", silo.Resource.Name));
        RelayResource.AddConsole(builder, $"{name}-console", [.. all.Select(silo => silo.GetEndpoint("http"))]);
        return cluster.WithConnectionProperty("Stores", store);
    }

    private static Azurite AddAcceptor(IDistributedApplicationBuilder builder, string cluster, int number, string folder)
    {
        var (emulator, _) = AddAzurite(builder, $"{cluster}-tables-{number}", "table", folder);
        var relay = RelayResource.AddAcceptor(builder, $"{cluster}-acceptor-{number}", emulator.GetEndpoint("http"));

        // Its row would offer Stop, which loses the acceptor's votes.
        emulator.WithParentRelationship(relay).WithHidden();
        return new(emulator, ConnectionTo("TableEndpoint", ReferenceExpression.Create($"{relay}/{Account}")));
    }

    // The service is "table" or "blob".
    private static Azurite AddAzurite(IDistributedApplicationBuilder builder, string name, string service, string folder)
    {
        var azurite = builder
            .AddExecutable(
                name, "npx", folder, "--yes", "--package", "azurite@3.37.0", $"azurite-{service}",
                "--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck", $"--{service}Host", "127.0.0.1")
            .WithHttpEndpoint()
            .WithHttpHealthCheck("/", statusCode: 400);
        var http = azurite.GetEndpoint("http");
        var setting = service == "table" ? "TableEndpoint" : "BlobEndpoint";

        // The endpoint's host is localhost. The blob SDK finds the account in the path only after an IP address.
        var address = ReferenceExpression.Create(
            $"http://{http.Property(EndpointProperty.IPV4Host)}:{http.Property(EndpointProperty.Port)}/{Account}");
        return new(azurite.WithArgs($"--{service}Port", http.Property(EndpointProperty.TargetPort)), ConnectionTo(setting, address));
    }

    private static ReferenceExpression ConnectionTo(string setting, ReferenceExpression address) =>
        ReferenceExpression.Create($"DefaultEndpointsProtocol=http;AccountName={Account};AccountKey={Key};{setting}={address}");

    private static string AddScratchFolder(IDistributedApplicationBuilder builder)
    {
        var path = Path.Combine(Path.GetTempPath(), $"synod-cluster-{Guid.NewGuid():N}");
        builder.Services.AddKeyedSingleton(path, (_, _) => new ScratchFolder(Directory.CreateDirectory(path)));
        builder.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
        {
            start.Services.GetRequiredKeyedService<ScratchFolder>(path);
            return Task.CompletedTask;
        });
        return path;
    }

    // A host whose start is interrupted never reports that it has stopped, but it disposes of its services.
    private sealed class ScratchFolder(DirectoryInfo folder) : IDisposable
    {
        public void Dispose() => folder.Delete(recursive: true);
    }

    private sealed record Azurite(IResourceBuilder<ExecutableResource> Emulator, ReferenceExpression Connection);
}
