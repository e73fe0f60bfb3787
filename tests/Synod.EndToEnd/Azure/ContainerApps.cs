using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Silo.Tests;

/// <summary>Runs infra/roll.sh, and answers its calls of <c>az</c> as Container Apps would. Subclasses run the replicas.</summary>
/// <param name="infra">The folder of the scripts; null for that of the checkout.</param>
internal abstract class ContainerApps(string? infra = null) : IAsyncDisposable
{
    public const string CertificateHash = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    // Sends its name and arguments to the test, and gets an exit code and the output. A parameter file reads variables, as under WSL.
    private const string Shim = """
        #!/bin/bash
        exec 3<>"/dev/tcp/127.0.0.1/$TEST_PORT"
        IFS=$'\t'
        [[ $* != *.bicepparam* ]] || for name in ${WSLENV//:/$IFS}; do set -- "$@" "$name=${!name}"; done
        echo "${0##*/}$IFS$*" >&3
        read -r code <&3
        while read -r line <&3; do echo "$line"; done
        exit "$code"
        """;

    private readonly List<Revision> _revisions = [];
    private string? _siloCount;
    private bool _isUpgraded;

    /// <summary>The folder of the scripts.</summary>
    public string Infra { get; set; } = infra ?? Checkout.PathOf("infra");

    /// <summary>The values of the azd environment.</summary>
    public Dictionary<string, string> Settings { get; } = new()
    {
        ["AZURE_SUBSCRIPTION_ID"] = "subscription",
        ["AZURE_RESOURCE_GROUP"] = "rg-bank",
        ["AZURE_ENV_NAME"] = "bank",
        ["AZURE_CONTAINER_APPS_ENVIRONMENT_NAME"] = "cae",
        ["AZURE_CONTAINER_REGISTRY_ENDPOINT"] = "registry.test",
        ["AZURE_KEY_VAULT_NAME"] = "kv",
        ["SYNOD_CERTIFICATE_HASH"] = CertificateHash,
        ["SYNOD_CLAIM_GROUP"] = "rg-bank",
        ["SYNOD_IDENTITY_NAME"] = "id",
        ["SYNOD_STORE"] = "https://one.test https://two.test https://three.test",
    };

    /// <summary>The parameters of each silo's last deployment.</summary>
    public Dictionary<string, Dictionary<string, string>> Deployments { get; } = [];

    /// <summary>The current version of each secret that the silos use.</summary>
    public Dictionary<string, string> SecretVersions { get; } = new() { ["signing-key"] = "1" };

    /// <summary>The starts and stops of replicas, the deleted apps, and the runs of the upgrade, in the last run.</summary>
    public List<string> Events { get; } = [];

    /// <summary>Selects calls of <c>az</c> that take effect, and then fail.</summary>
    public Func<string, bool> Fails { get; set; } = _ => false;

    /// <summary>True if a deployment activates the old revision again. The new one then waits for its end.</summary>
    public bool RevivesOldRevisions { get; set; }

    /// <summary>Says whether a "check" or an "upgrade" of the store succeeds.</summary>
    public Func<string, bool> StoreAllows { get; set; } = _ => true;

    protected Scratch Folder { get; } = new();

    private string SearchPath => $"{Folder.Root}:{Environment.GetEnvironmentVariable("PATH")}";

    /// <summary>Runs the script: without options as azd's hook, and otherwise by hand.</summary>
    public Task<(int ExitCode, string Output, string Error)> TryRollAsync(string image, params string[] options)
    {
        Settings["SERVICE_JOBS_IMAGE_NAME"] = image;
        return TryRunAsync("roll.sh", options);
    }

    /// <summary>Runs any script of the folder in the same way.</summary>
    public async Task<(int ExitCode, string Output, string Error)> TryRunAsync(string file, params string[] options)
    {
        Events.Clear();
        await InstallAsync();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var start = new ProcessStartInfo("sh", [Folder["infra/" + file], .. options]);
        start.Environment["PATH"] = SearchPath;
        start.Environment["TEST_PORT"] = $"{((IPEndPoint)listener.LocalEndpoint).Port}";
        foreach (var (name, value) in Settings.Where(_ => options.Length == 0))
        {
            start.Environment[name] = value;
        }

        var script = Tool.TryAsync(start);
        while (listener.AcceptTcpClientAsync() is var call && await Task.WhenAny(script, call) == call)
        {
            using var caller = await call;
            using var reader = new StreamReader(caller.GetStream());
            var words = (await reader.ReadLineAsync())!.Split('\t');
            var lines = words[0] == "azd" ? AnswerAzd(words) : await AnswerAsync(words);

            // The line ends are those of a Windows az under WSL.
            var (code, end) = words[0] == "az" ? (Fails(string.Join(' ', words)) ? 1 : 0, "\r\n") : (0, "\n");
            await caller.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"{code}\n{string.Concat(lines.Select(line => line + end))}"));
        }

        return await script;
    }

    public async Task RollAsync(string image, params string[] options)
    {
        var (exitCode, output, error) = await TryRollAsync(image, options);
        Assert.True(exitCode == 0, output + error);
    }

    /// <summary>Deletes all apps, as in the portal. Their deployments stay in the history.</summary>
    public async Task DeleteAppsAsync()
    {
        foreach (var revision in _revisions.Where(one => one.HasReplica))
        {
            await StopAsync(revision.Silo);
        }

        _revisions.Clear();
    }

    public virtual ValueTask DisposeAsync()
    {
        Folder.Dispose();
        return default;
    }

    /// <summary>Answers a query for parameters. A path is NAME.value, or not_null(NAME.value,'FALLBACK').</summary>
    protected static IEnumerable<string> Query(Dictionary<string, string> parameters, string paths) =>
        Regex.Matches(paths, @"(\w+)\.value(?:,'(\w+)')?")
            .Select(path => parameters.GetValueOrDefault(path.Groups[1].Value, path.Groups[2].Value));

    /// <summary>Starts a replica; true if it opens its port.</summary>
    protected abstract Task<bool> StartAsync(int silo, string image);

    protected abstract Task StopAsync(int silo);

    /// <summary>Runs <c>synod health</c> with some options; true if it succeeds.</summary>
    protected abstract Task<bool> CheckAsync(int[] silos, string[] options);

    /// <summary>The application in the tags of a resource group: empty if there is none, and null if the group does not exist.</summary>
    protected virtual string? OwnerOf(string group) => "synod";

    /// <summary>Answers a call of <c>az</c> that roll.sh does not make.</summary>
    /// <param name="option">Returns the value of an option.</param>
    protected virtual IEnumerable<string> AnswerOther(string command, Func<string, string> option) =>
        throw new NotSupportedException(command);

    private static int NumberIn(string name) => int.Parse(string.Concat(name.Where(char.IsAsciiDigit)), CultureInfo.InvariantCulture);

    private static Dictionary<string, string> ParametersIn(string[] words) =>
        words.Select(word => word.Split('=', 2)).Where(pair => pair.Length == 2).ToDictionary(pair => pair[0], pair => pair[1]);

    // A copy, since the script writes beside its folder.
    private async Task InstallAsync()
    {
        Directory.CreateDirectory(Folder["infra"]);
        foreach (var file in Directory.GetFiles(Infra))
        {
            File.Copy(file, Folder["infra/" + Path.GetFileName(file)], overwrite: true);
        }

        await Tool.RunAsync("chmod", "+x", Folder.Write("az", Shim), Folder.Write("azd", Shim), Folder.Write("sleep", "#!/bin/sh"));
    }

    private IEnumerable<string> AnswerAzd(string[] words)
    {
        switch (words)
        {
            case [_, "env", "get-values"]:
                return Settings.Select(setting => $"{setting.Key}=\"{setting.Value}\"");
            case [_, "env", "get-value", var name]:
                return [Settings[name]];
            case [_, "env", "set", var name, var value, "--environment", var environment] when environment == Settings["AZURE_ENV_NAME"]:
                Settings[name] = value;
                return [];
            default:
                throw new NotSupportedException(string.Join(' ', words));
        }
    }

    private async Task<IEnumerable<string>> AnswerAsync(string[] words)
    {
        var command = string.Join(' ', words.TakeWhile(word => !word.StartsWith('-')));
        switch (command)
        {
            case "az group exists":
                return [OwnerOf(Option("--name")) is null ? "false" : "true"];
            case "az group show" when Option("--query") == "tags.synodApplication":
                return [OwnerOf(Option("--name"))!];
            case "az identity show":
                return ["client-of-" + Option("--name")];
            case "az containerapp delete" when words.Contains("--yes"):
                Assert.DoesNotContain(OfApp(), one => one.HasReplica);
                Events.Add($"delete {NumberIn(Option("--name"))}");
                _revisions.RemoveAll(one => one.Silo == NumberIn(Option("--name")));
                return [];
            case "az containerapp env show":
                return ["apps.test"];
            case "az containerapp list" when Regex.Match(Option("--query"), @"tags\.siloProtocol != '(\d+)'") is { Success: true } tag:
                return _revisions.Select(one => $"silo-{one.Silo}").Distinct()
                    .Where(app => Deployments[app].GetValueOrDefault("siloProtocol") != tag.Groups[1].Value);
            case "az containerapp list":
                return _revisions.Select(one => $"silo-{one.Silo}").Distinct();
            case "az containerapp show" when Option("--query") == "properties.template.containers[0].image":
                return [OfApp().Last().Image];
            case "az containerapp show":
                return OfApp().Where(one => one.WasReady || Option("--query") == "properties.latestRevisionName")
                    .TakeLast(1).Select(one => one.Name);
            case "az containerapp revision list":
                return OfApp().Where(one => one.IsActive).Select(one => one.Name);
            case "az containerapp revision deactivate":
                Named().IsActive = false;
                await StartWaitingAsync(Named().Silo);
                return [];
            case "az containerapp replica list":
                return await LookAtReplicaAsync(Named()) ? ["replica"] : [];
            case "az containerapp logs show":
                return [$"A {Option("--type")} line of {Option("--name")}"];
            case "az deployment group validate":
                return [];
            case "az deployment group show":
                return Query(Deployments[Option("--name")], Option("--query"));
            case "az deployment group list" when Option("--query") == "[?properties.parameters.mustExist.value == 'true'].name":
                return Deployments.Where(one => one.Value["mustExist"] == "true").Select(one => one.Key);
            case "az deployment group list":
                return _siloCount is null ? [] : [_siloCount];
            case "az deployment group create":
                return await CreateDeploymentAsync(Option("--name"), ParametersIn(words));

            // An execution is named after its outcome.
            case "az containerapp job start":
                return [await RunHealthJobAsync(Folder[Option("--yaml")]) ? "Succeeded" : "Failed"];
            case "az containerapp job execution show":
                return [Option("--job-execution-name")];
            default:
                return AnswerOther(command, Option);
        }

        string Option(string name) => words.SkipWhile(word => word != name).ElementAt(1);
        IEnumerable<Revision> OfApp() => _revisions.Where(one => $"silo-{one.Silo}" == Option("--name"));
        Revision Named() => OfApp().Single(one => one.Name == Option("--revision"));
    }

    private async Task<IEnumerable<string>> CreateDeploymentAsync(string name, Dictionary<string, string> parameters)
    {
        const string Notice = "Bicep CLI is already installed.";
        switch (name)
        {
            case "secrets":
                return SecretVersions.Select(secret => $"{secret.Key}/{secret.Value}").Prepend(Notice);
            case "jobs":
                Assert.Equal("true", parameters["SYNOD_ONLY_HEALTH"]);
                _siloCount = parameters["SYNOD_SILO_COUNT"];
                var hash = parameters["SYNOD_CERTIFICATE_HASH"];
                return Enumerable.Range(0, NumberIn(_siloCount))
                    .SelectMany(silo => new[] { $"https://silo-{silo}.apps.test", $"{hash}@10.0.0.4:{30000 + silo}" })
                    .Prepend(Notice);
            default:
                Deployments[name] = parameters;
                _revisions.LastOrDefault(one => $"silo-{one.Silo}" == name)?.IsActive |= RevivesOldRevisions;
                _revisions.Add(new Revision(NumberIn(parameters["number"]), parameters["revisionSuffix"], parameters["image"]));
                await StartWaitingAsync(_revisions[^1].Silo);
                return [];
        }
    }

    private async Task StartWaitingAsync(int silo)
    {
        if (_revisions.Where(one => one.Silo == silo && one.IsActive).ToArray() is [{ HasReplica: false } next]
            && next == _revisions.Last(one => one.Silo == silo))
        {
            Assert.DoesNotContain(_revisions, one => one.Silo == silo && one.HasReplica);
            Events.Add($"start {silo}");
            (next.HasReplica, next.WasReady) = (true, await StartAsync(silo, next.Image));
        }
    }

    // A deactivated replica ends at the second look, so a script that does not wait starts the next one beside it.
    private async Task<bool> LookAtReplicaAsync(Revision revision)
    {
        if (revision is { HasReplica: true, IsActive: false } && ++revision.Looks == 2)
        {
            Events.Add($"stop {revision.Silo}");
            await StopAsync(revision.Silo);
            revision.HasReplica = false;
        }

        return revision.HasReplica;
    }

    private async Task<bool> RunHealthJobAsync(string file)
    {
        using var job = JsonDocument.Parse(await File.ReadAllTextAsync(file));
        var container = job.RootElement.GetProperty("containers")[0];
        var arguments = container.GetProperty("args").Deserialize<string[]>()!;
        if (arguments is ["store", "upgrade", .. var options])
        {
            var stores = Settings["SYNOD_STORE"].Split(' ').SelectMany(store => new[] { "--store", store });
            Assert.Equal(stores.Concat(["--service-id", "synod"]), options.Where(option => option is not ("--check" or "--json")));
            Assert.Equal("""[{"name":"AZURE_CLIENT_ID","value":"client-of-id"}]""", JsonSerializer.Serialize(container.GetProperty("env")));
            if (container.TryGetProperty("command", out var command))
            {
                return await RunShellAsync([.. command.Deserialize<string[]>()!, .. arguments]);
            }

            Events.Add(options.Contains("--check") ? "check" : "upgrade");
            _isUpgraded |= Events[^1] == "upgrade" && StoreAllows("upgrade");
            return StoreAllows(Events[^1]);
        }

        Assert.Matches(@"^health --server (https://silo-\d+\.apps\.test,?)+$", string.Join(' ', arguments[..3]));
        int[] silos = [.. arguments[2].Split(',').Select(NumberIn)];

        // The ingress leads only to active revisions.
        return silos.All(silo => _revisions.Any(one => one.Silo == silo && one is { IsActive: true, WasReady: true }))
            && await CheckAsync(silos, arguments[3..]);
    }

    private async Task<bool> RunShellAsync(string[] command)
    {
        var result = _isUpgraded ? "already-upgraded" : "ready";
        await Tool.RunAsync("chmod", "+x", Folder.Write("synod", $"#!/bin/sh\n[ $1 = store ] && echo {result}"));
        var start = new ProcessStartInfo(command[0], command[1..]) { Environment = { ["PATH"] = SearchPath } };
        return (await Tool.TryAsync(start)).ExitCode == 0;
    }

    private sealed record Revision(int Silo, string Suffix, string Image)
    {
        public string Name => $"silo-{Silo}--{Suffix}";

        public bool IsActive { get; set; } = true;

        public bool HasReplica { get; set; }

        public bool WasReady { get; set; }

        public int Looks { get; set; }
    }
}
