using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Synod.Cli;

namespace Synod.EndToEnd.Kubernetes;

/// <summary>The parts of a cluster that its pods see: a network, names, volumes and the secret.</summary>
internal sealed partial class Node : IAsyncDisposable
{
    public const string ApiKey = "synod_0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    // The folder with the program "synod": that of a single file, or this build.
    private static readonly string? SingleFile = Environment.GetEnvironmentVariable("SYNOD_PROGRAM_FOLDER");

    private readonly Scratch _scratch = new();
    private readonly int _subnet = Random.Shared.Next(256);
    private readonly HashSet<int> _hosts = [];

    /// <summary>The images of applications, by their names. Any other name is Synod's own image.</summary>
    public Dictionary<string, AppImage> Images { get; } = [];

    private string Bridge => $"synod{_subnet}";

    public static async Task<Node> StartAsync()
    {
        var node = new Node();
        node.Publish([]);
        var keys = Directory.CreateDirectory(node._scratch["synod/..1"]).FullName;
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["signing-key", "create", Path.Combine(keys, "signing.key")])).Code);
        node._scratch.Write("synod/..1/first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey))) + "\n");
        await node.ShellAsync($"""
            mkdir root
            cd synod; ln -s ..1 ..data; ln -s ..data/signing.key ..data/first-key .
            ip link add {node.Bridge} address 02:00:00:00:00:01 up type bridge; ip address add {node.AddressOf(1)}/24 dev {node.Bridge}
            """);
        return node;
    }

    /// <summary>An address in the range for tests of networks (RFC 2544). Number 1 is this process.</summary>
    public string AddressOf(int host) => $"198.18.{_subnet}.{host}";

    /// <summary>Replaces all records of DNS.</summary>
    public void Publish(IEnumerable<(string Name, int Host)> records) =>
        _scratch.Write("hosts", string.Concat(records.Select(record => $"{AddressOf(record.Host)} {record.Name}\n")));

    public void AddToSecret(string secret, string key, string value)
    {
        Directory.CreateDirectory(_scratch[secret]);
        _scratch.Write($"{secret}/{key}", value);
    }

    public void DeleteVolume(string claim) => Directory.Delete(_scratch[claim], recursive: true);

    /// <summary>Gives a pod its address and its volumes.</summary>
    public async Task AdmitAsync(Pod pod)
    {
        var (space, group) = (SpaceOf(pod.Host), pod.Spec.Text("securityContext.fsGroup"));
        _hosts.Add(pod.Host);
        await ShellAsync($"""
            ip netns add {space}
            ip link add {space} master {Bridge} up type veth peer name eth0 address 02:00:00:00:00:{pod.Host:x2} netns {space}
            ip -n {space} address add {AddressOf(pod.Host)}/24 dev eth0; ip -n {space} link set eth0 up; ip -n {space} link set lo up
            """);
        foreach (var mount in pod.Spec.Items("initContainers").Append(pod.Container).SelectMany(one => one.Items("volumeMounts")))
        {
            var (folder, mode) = VolumeOf(pod, mount);
            await ShellAsync(mode is { } bits
                ? $"chgrp {group} {folder}/*; chmod {Convert.ToString(bits, 8)} {folder}/*"
                : $"install -d -m 2775 -g {group} {folder} {folder}/lost+found");
        }
    }

    /// <summary>Takes an address off the network, so that packets to it get no answer.</summary>
    public Task ReleaseAsync(int host) =>
        _hosts.Remove(host) ? ShellAsync($"ip link delete {SpaceOf(host)}; ip netns delete {SpaceOf(host)}") : Task.CompletedTask;

    /// <summary>A process in a container, with its variables and mounts.</summary>
    /// <param name="pod">The pod.</param>
    /// <param name="container">The container's spec.</param>
    /// <param name="command">The command; null for the container's own.</param>
    public ProcessStartInfo Process(Pod pod, JsonNode container, string[]? command = null)
    {
        var image = Images.GetValueOrDefault(container.Text("image")!);
        var dockerfile = image?.Dockerfile ?? File.ReadAllText(Checkout.PathOf("Dockerfile"));
        var program = image is null ? SingleFile ?? AppContext.BaseDirectory : Path.Combine(image.Folder, "tools");
        string[] silo = image is null ? [] : [Path.Combine(image.Folder, "silo"), "/app/silo", "ro"];
        var variables = container.Items("env").Where(one => one.Text("valueFrom.configMapKeyRef") is null).ToDictionary(
            one => one.Text("name")!,
            one => one.Text("valueFrom.fieldRef.fieldPath") == "status.podIP" ? AddressOf(pod.Host) : one.Text("value")!);
        var entry = container["command"] ?? JsonNode.Parse(dockerfile.Split("\nENTRYPOINT ")[1])!;
        command ??= [.. entry.AsArray().Select(word => $"{word}"), .. container.Words("args")];
        var start = new ProcessStartInfo("ip", [
            "netns", "exec", SpaceOf(pod.Host), "unshare", "--mount", "--uts",
            "sh", Checkout.PathOf("tests/Synod.EndToEnd/Kubernetes/container.sh"),
            _scratch["root"], program, pod.Name, pod.Spec.Text("securityContext.runAsUser")!,
            _scratch["hosts"], "/etc/hosts", "ro", .. silo,
            .. container.Items("volumeMounts").SelectMany(mount => new[]
            {
                _scratch[VolumeOf(pod, mount).Folder], mount.Text("mountPath")!, mount.Text("readOnly") == "true" ? "ro" : "rw",
            }),
            "--", .. ImageVariable().Matches(dockerfile).Select(match => match.Value),
            .. variables.Select(variable => $"{variable.Key}={variable.Value}"),
            .. command.Select(word => Reference().Replace(word, name => variables[name.Groups[1].Value]))]);

        // This build gets the runtime settings of the other test processes, which halve the processor time of a start.
        var runtime = ServerProcess.Program("synod.dll", []).Environment
            .Where(variable => SingleFile is null && variable.Key.StartsWith("DOTNET_", StringComparison.Ordinal)).ToList();
        start.Environment.Clear();
        runtime.ForEach(start.Environment.Add);
        start.Environment["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin";
        start.Environment["DOTNET_ROOT"] = SingleFile is null ? Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()) : "";
        return start;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.ToArray().Select(ReleaseAsync));
        await ShellAsync($"ip link delete {Bridge}");
        _scratch.Dispose();
    }

    // The mode is that of a secret's files.
    private static (string Folder, int? Mode) VolumeOf(Pod pod, JsonNode mount)
    {
        var volume = pod.Spec.Items("volumes").FirstOrDefault(one => one.Text("name") == mount.Text("name"));
        return (volume?.Text("secret.secretName") ?? volume?.Text("persistentVolumeClaim.claimName") ?? $"{mount["name"]}-{pod.Name}",
            (int?)volume?["secret"]?["defaultMode"]);
    }

    private string SpaceOf(int host) => $"{Bridge}-{host}";

    private Task<string> ShellAsync(string script) =>
        Tool.RunAsync(new ProcessStartInfo("sh", ["-e", "-c", script]) { WorkingDirectory = _scratch.Root });

    [GeneratedRegex(@"\b[A-Z]+_[A-Z_]+=\S*")]
    private static partial Regex ImageVariable();

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Reference();
}
