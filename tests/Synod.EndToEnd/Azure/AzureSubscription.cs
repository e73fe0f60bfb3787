using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Synod.EndToEnd.Kubernetes;

namespace Synod.Silo.Tests;

/// <summary>A subscription on which azd's commands run the real hooks and main.bicep. Its silos are only entries in a table.</summary>
internal sealed class AzureSubscription : ContainerApps
{
    // The ids of the resources of each environment's last provisioning.
    private readonly Dictionary<string, string[]> _created = [];

    /// <summary>The resource groups by name.</summary>
    public Dictionary<string, ResourceGroup> Groups { get; } = [];

    /// <summary>The parameters of each environment's last provisioning.</summary>
    public Dictionary<string, Dictionary<string, string>> History { get; } = [];

    /// <summary>The subscription's deployments, the oldest first. Each has the columns that predown.sh asks for, between blanks.</summary>
    public List<string> ListedDeployments { get; } = [];

    private string EnvironmentName => Settings["AZURE_ENV_NAME"];

    /// <summary>Goes to a new clone of an application, and runs <c>azd env new</c>.</summary>
    /// <param name="id">The line of its application.yaml that has the id.</param>
    public void Clone(string id, string environment)
    {
        Infra = Directory.CreateDirectory(Folder["clone"]).FullName;
        foreach (var file in Directory.GetFiles(Checkout.PathOf("infra")))
        {
            File.Copy(file, Path.Combine(Infra, Path.GetFileName(file)), overwrite: true);
        }

        Folder.Write("clone/application.yaml", $"{id}\nhasGrains: true\nsettings: {{}}\nsecrets: {{Login__Secret: Login}}\n");
        Folder.Write("azure.yaml", "name: app\n");
        Settings.Clear();
        Settings["AZURE_SUBSCRIPTION_ID"] = "subscription";
        Settings["AZURE_LOCATION"] = "westeurope";
        Settings["AZURE_ENV_NAME"] = environment;
    }

    /// <summary>Copies the outputs of the environment's provisioning, as <c>azd env refresh</c> does, and the certificate's hash.</summary>
    public void Refresh()
    {
        var accounts = Groups["rg-" + EnvironmentName].Accounts.Where(name => name.StartsWith("stsynod", StringComparison.Ordinal));
        Settings["AZURE_RESOURCE_GROUP"] = "rg-" + EnvironmentName;
        Settings["AZURE_CONTAINER_APPS_ENVIRONMENT_NAME"] = "cae";
        Settings["AZURE_CONTAINER_REGISTRY_ENDPOINT"] = "registry.test";
        Settings["AZURE_KEY_VAULT_NAME"] = "kv";
        Settings["SYNOD_IDENTITY_NAME"] = "id";
        Settings["SYNOD_CERTIFICATE_HASH"] = CertificateHash;
        Settings["SYNOD_STORE"] = string.Join(' ', accounts.Select(name => $"https://{name}.test"));
    }

    /// <summary>Runs <c>azd provision</c>, without the hook that fills the vault.</summary>
    public async Task ProvisionAsync()
    {
        await RunHookAsync("preprovision.sh");
        var file = JsonNode.Parse(await File.ReadAllTextAsync(Folder["infra/main.parameters.json"]))!;
        var parameters = file.At("parameters").AsObject().ToDictionary(one => one.Key, one => Substitute(one.Value!.Text("value")!));

        // azd looks at no resource but the group.
        if (Groups.ContainsKey("rg-" + EnvironmentName) && History.GetValueOrDefault(EnvironmentName)?.SequenceEqual(parameters) == true)
        {
            Refresh();
            return;
        }

        var resources = await BicepSnapshot.OfEnvironmentAsync(Folder["infra"], parameters);

        var declared = OfType("Microsoft.Resources/resourceGroups").Single();
        Groups.TryAdd(declared.Text("name")!, new ResourceGroup());
        var group = Groups[declared.Text("name")!];
        group.Owner = declared.Text("tags.synodApplication")!;
        group.Accounts.UnionWith(OfType("Microsoft.Storage/storageAccounts").Select(account => account.Text("name")!));
        group.Locked.UnionWith(OfType("Microsoft.Authorization/locks").Select(one => one.Text("id")!.Split('/')[^5]));
        History[EnvironmentName] = parameters;
        _created[EnvironmentName] = Array.ConvertAll(resources, resource => resource.Text("id")!);
        Refresh();

        IEnumerable<JsonNode> OfType(string type) => resources.Where(resource => resource.Text("type") == type);
    }

    /// <summary>Runs <c>azd deploy</c>.</summary>
    public async Task DeployAsync(string tag)
    {
        await RunHookAsync("predeploy.sh");
        await RollAsync("registry.test/" + tag);
    }

    public async Task RunHookAsync(string hook)
    {
        var (exitCode, output, error) = await TryRunAsync(hook);
        Assert.True(exitCode == 0, output + error);
    }

    /// <summary>The addresses from which a silo gets its secrets.</summary>
    public async Task<string[]> ReadSecretUrlsAsync(string silo)
    {
        var app = await BicepSnapshot.OfSiloAsync(Folder["infra"], Deployments[silo]);
        return Array.ConvertAll(app.Items("properties.configuration.secrets"), secret => secret.Text("keyVaultUrl")!);
    }

    protected override string? OwnerOf(string group) => Groups.GetValueOrDefault(group)?.Owner;

    protected override Task<bool> StartAsync(int silo, string image) => Task.FromResult(true);

    protected override Task StopAsync(int silo) => Task.CompletedTask;

    protected override Task<bool> CheckAsync(int[] silos, string[] options) => Task.FromResult(true);

    protected override IEnumerable<string> AnswerOther(string command, Func<string, string> option) => command switch
    {
        "az provider register" => [],
        "az deployment sub list" when option("--query").StartsWith("sort_by(@,", StringComparison.Ordinal) =>
            ListedDeployments.Select(columns => columns.Replace(' ', '\t')),
        "az deployment sub list" when option("--query").EndsWith("outputResources[].id", StringComparison.Ordinal) =>
            _created.GetValueOrDefault(EnvironmentName, []),
        "az deployment sub list" => History.TryGetValue(EnvironmentName, out var deployed) ? Query(deployed, option("--query")) : [],
        "az storage account list" => Groups[option("--resource-group")].Accounts
            .Where(name => name.StartsWith(option("--query").Split('\'')[1], StringComparison.Ordinal)),
        "az acr list" => ["registry.test"],
        "az lock list" => Groups[option("--resource-group")].Locked.Select(name => $"/{name}/locks/synod-protect"),
        _ => base.AnswerOther(command, option),
    };

    // ${NAME=DEFAULT}, from the inside out. azd takes the default for an empty variable too.
    private string Substitute(string text)
    {
        var next = Regex.Replace(text, @"\$\{(\w+)=?([^${}]*)\}", variable =>
            Settings.GetValueOrDefault(variable.Groups[1].Value) is { Length: > 0 } value ? value : variable.Groups[2].Value);
        return next == text ? text : Substitute(next);
    }

    internal sealed class ResourceGroup
    {
        /// <summary>The id of the application in its tags; empty without one.</summary>
        public string Owner { get; set; } = "";

        /// <summary>The names of its storage accounts.</summary>
        public SortedSet<string> Accounts { get; } = new(StringComparer.Ordinal);

        /// <summary>The names of its resources that have a lock.</summary>
        public SortedSet<string> Locked { get; } = new(StringComparer.Ordinal);
    }
}
