using Synod.EndToEnd.Kubernetes;
using Synod.Silo.Tests;

namespace Synod.EndToEnd;

/// <summary>An application's deployment on a stand-in for Azure. Its silos are local processes, with the variables of its Bicep.</summary>
/// <remarks>An image's name is its folder.</remarks>
internal sealed class ShopOnContainerApps(GeneratedApp app) : ContainerApps(app["infra"])
{
    private readonly Replica[] _replicas = [new(), new(), new()];

    /// <summary>The secrets of the key vault.</summary>
    public Dictionary<string, string> Vault { get; } = [];

    /// <summary>The application in the tags of the resource group; null until it is provisioned.</summary>
    public string? Owner { get; set; }

    public string[] Urls => Array.ConvertAll(_replicas, replica => $"http://127.0.0.1:{replica.HttpPort}");

    public string[] Gateways =>
        Array.ConvertAll(_replicas, replica => $"{Settings["SYNOD_CERTIFICATE_HASH"]}@127.0.0.1:{replica.GatewayPort}");

    /// <summary>The output of all replicas so far.</summary>
    public string Logs => string.Join("\n", _replicas.SelectMany(replica => replica.Processes).Select(process => process.Output));

    public override async ValueTask DisposeAsync()
    {
        foreach (var process in _replicas.SelectMany(replica => replica.Processes))
        {
            await process.DisposeAsync();
        }

        await base.DisposeAsync();
    }

    protected override string? OwnerOf(string group) => Owner;

    protected override async Task<bool> StartAsync(int silo, string image)
    {
        var replica = _replicas[silo];
        var start = ImageOf(image).Run();
        foreach (var (name, value) in await ReadVariablesAsync(Deployments[$"silo-{silo}"]))
        {
            start.Environment[name] = value;
        }

        // The replica's disk and ports. Its disk ends with it.
        start.Environment["SYNOD_DATA"] = Folder[$"disk-{silo}-{replica.Processes.Count}"];
        start.Environment["SYNOD_URLS"] = Urls[silo];
        start.Environment["SYNOD_SILO_PORT"] = replica.SiloPort;
        start.Environment["SYNOD_GATEWAY_PORT"] = replica.GatewayPort;
        var process = ServerProcess.Start(start);
        replica.Processes.Add(process);

        // The template's probes. A silo also listens for a moment before it opens the store, to see that the port is free.
        await Eventually.TrueAsync(() => process.HasEnded || (Ports.IsOpen(replica.HttpPort) && Ports.IsOpen(replica.SiloPort)));
        return !process.HasEnded;
    }

    protected override async Task StopAsync(int silo)
    {
        var process = _replicas[silo].Processes[^1];
        Assert.True(await process.StopAsync() == 0, process.Output);
        Assert.Contains("Stopped", process.Lines);
    }

    protected override async Task<bool> CheckAsync(int[] silos, string[] options)
    {
        var servers = string.Join(',', silos.Select(silo => Urls[silo]));
        var job = ImageOf(Settings["SERVICE_JOBS_IMAGE_NAME"]).Run(["health", "--server", servers, .. options]);
        return (await Tool.TryAsync(job)).ExitCode == 0;
    }

    // The calls of the hooks before roll.sh, in a subscription that has no deployment yet.
    protected override IEnumerable<string> AnswerOther(string command, Func<string, string> option)
    {
        switch (command)
        {
            case "az deployment sub list" or "az provider register":
                return [];
            case "az keyvault secret list":
                return Vault.Keys;
            case "az keyvault secret set":
                Vault[option("--name")] = File.ReadAllText(Folder[option("--file")]);
                return [];
            default:
                return base.AnswerOther(command, option);
        }
    }

    private AppImage ImageOf(string folder) => new(File.ReadAllText(app["Dockerfile"]), folder);

    // Also writes the mounted secrets, to which the variables then point.
    private async Task<Dictionary<string, string>> ReadVariablesAsync(Dictionary<string, string> parameters)
    {
        var silo = await BicepSnapshot.OfSiloAsync(Folder["infra"], parameters);
        var secrets = silo.Items("properties.configuration.secrets")
            .ToDictionary(secret => secret.Text("name")!, secret => Vault[secret.Text("keyVaultUrl")!.Split('/')[^2]]);
        var keys = Directory.CreateDirectory(Folder["keys-" + silo.Text("name")]).FullName;
        foreach (var file in silo.Items("properties.template.volumes").SelectMany(volume => volume.Items("secrets")))
        {
            await File.WriteAllTextAsync(Path.Combine(keys, file.Text("path")!), secrets[file.Text("secretRef")!]);
        }

        return silo.Items("properties.template.containers").Single().Items("env").ToDictionary(
            variable => variable.Text("name")!,
            variable => variable.Text("value")?.Replace("/keys/", keys + "/") ?? secrets[variable.Text("secretRef")!]);
    }

    private sealed class Replica
    {
        public string HttpPort { get; } = Ports.Free();

        public string SiloPort { get; } = Ports.Free();

        public string GatewayPort { get; } = Ports.Free();

        /// <summary>The process of each revision.</summary>
        public List<ServerProcess> Processes { get; } = [];
    }
}
