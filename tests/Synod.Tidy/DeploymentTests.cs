using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Tidy;

/// <summary>The files for azd, the image and the silo agree with each other. Otherwise only a deployment would find a mismatch.</summary>
public class DeploymentTests
{
    private const string Main = "infra/main.bicep";
    private const string Silos = "infra/silos.bicep";
    private const string Jobs = "infra/jobs.bicep";
    private const string JobsParameters = "infra/jobs.bicepparam";
    private const string Roll = "infra/roll.sh";

    [Fact]
    public void The_template_sets_every_variable_that_the_silo_reads()
    {
        var settings = Repository.Read("src/Orleans/Synod.Orleans.Host/SiloSettings.cs")
            + Repository.Read("src/Api/Synod.Server.Shared/ServiceArguments.cs");
        var options = Find(settings, @"""--([a-z-]+)""");

        Assert.Equal(Regex.Count(settings, @"readonly Option<"), options.Length);
        Assert.Equal(options.Select(VariableOf).Order(), Find(Repository.Read(Silos), @"name: '(SYNOD_\w+)'").Order());
        Assert.Subset(
            options.Select(VariableOf).Append("SYNOD_SERVER").ToHashSet(),
            Find(Repository.Read("Dockerfile"), @"\b(SYNOD_\w+)=").ToHashSet());

        static string VariableOf(string option) => "SYNOD_" + option.Replace('-', '_').ToUpperInvariant();
    }

    [Fact]
    public void Probes_ask_what_the_gateway_and_the_silo_answer()
    {
        var silos = Repository.Read(Silos);
        var mapped = Find(Repository.Read("src/Api/Synod.Gateway/Endpoints/HealthEndpoints.cs"), @"MapGet\(""([^""]+)""");
        var asked = Find(silos, @"path: '(/[^']*)'");

        Assert.Equal(["Liveness", "Readiness", "Startup"], Find(silos, "type: '([A-Z][a-z]+)'").Intersect(
            ["Startup", "Liveness", "Readiness"]).Order());
        Assert.NotEmpty(asked);
        Assert.All(asked, path => Assert.Contains(path, mapped));
        Assert.Equal(
            Find(silos, @"'SYNOD_SILO_PORT', value: string\((.+?)\) }").Single(),
            Find(silos, @"tcpSocket: { port: (.+?) }").Distinct().Single());
    }

    [Fact]
    public void Silos_answer_to_every_name_that_the_ingress_lets_through() =>
        Assert.Contains("{ name: 'AllowedHosts', value: '*' }", Repository.Read(Silos), StringComparison.Ordinal);

    [Fact]
    public void Azure_encrypts_the_requests_that_its_ingress_forwards() => Assert.Contains(
        "peerTrafficConfiguration: { encryption: { enabled: true } }", Repository.Read("infra/environment.bicep"),
        StringComparison.Ordinal);

    [Fact]
    public void The_size_of_a_silo_is_a_parameter_that_the_manual_names()
    {
        Assert.Contains("{ cpu: siloCpus, memory: '${2 * siloCpus}Gi' }", Repository.Read(Silos), StringComparison.Ordinal);
        var variable = Find(Repository.Read(Roll), @"siloCpus=""\$\{(SYNOD_\w+)").Single();
        Assert.Contains($"azd env set {variable} ", Repository.Read("docs/operate/azure.md"), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_optional_setting_is_among_those_that_a_deployment_keeps()
    {
        var roll = Repository.Read(Roll);
        var ofSilos = Regex.Matches(roll, @"^ +(\w+)=""\$\{(SYNOD_\w+)", RegexOptions.Multiline)
            .Select(match => $"{match.Groups[2]}:{match.Groups[1]}").Append("SYNOD_FAILOVER_AFTER:failoverAfter");

        Assert.Equal(ofSilos.Order(), Find(roll, @"(SYNOD_\w+:[a-z]\w+)").Order());
        Assert.Equal(
            Find(Repository.Read(JobsParameters), @"'SYNOD_DEPLOYED_(\w+)'").Order(),
            Find(Repository.Read("infra/predeploy.sh"), @" ([A-Z_]+):[a-z]").Order());
        Assert.Equal(
            Regex.Matches(Repository.Read("infra/main.parameters.json"), @"""(\w+)"": \{ ""value"": ""\$\{SYNOD_(\w+)=")
                .Select(match => $"SYNOD_{match.Groups[2]}:{match.Groups[1]}"),
            Find(Repository.Read("infra/preprovision.sh"), @"(SYNOD_\w+:[a-z]\w+)"));
        Assert.Equal(
            Find(Repository.Read("infra/main.parameters.json"), @"""\$\{SYNOD_(?!RUN_ID)(\w+)"),
            Find(Repository.Read("infra/main.parameters.json"), @"=\$\{SYNOD_DEPLOYED_(\w+)"));
    }

    [Fact]
    public void The_manuals_changes_of_acceptors_name_their_store() => Assert.All(
        Find(Repository.Read("docs/operate/azure.md"), @"synod acceptors ([^`\n]+)"),
        command => Assert.Contains("--store", command, StringComparison.Ordinal));

    [Fact]
    public void The_manuals_cluster_has_no_plain_port_beyond_its_node()
    {
        var commands = Find(Repository.Read("docs/operate/cluster.md"), @"synod serve (--machines (?:.*\\\n)*.*)");

        Assert.NotEmpty(commands);
        Assert.All(commands, command => Assert.Contains("--certificate ", command, StringComparison.Ordinal));
        Assert.All(commands, command => Assert.DoesNotMatch(@"http://(?!127\.0\.0\.1)", command));
    }

    [Fact]
    public void Every_module_exists_and_is_deployed()
    {
        var existing = Repository.Files.Where(f => f.EndsWith(".bicep", StringComparison.Ordinal)).Order();
        var deployed =
            from file in Repository.Files.Where(f => Regex.IsMatch(f, @"^infra/.*\.bicep(param)?$"))
            from target in Find(Repository.Read(file), @"^(?:module \w+|using) '([^']+)'")
            select "infra/" + target;

        Assert.Equal(existing, deployed.Append(Main).Concat(Find(Repository.Read(Roll), @"--template-file (\S+)")).Distinct().Order());
        Assert.Contains(Find(Repository.Read("azure.yaml"), @"module: (\S+)").Single(), Jobs, StringComparison.Ordinal);
    }

    [Fact]
    public void Parameters_are_declared_and_those_without_a_default_are_given()
    {
        using var json = JsonDocument.Parse(Repository.Read("infra/main.parameters.json"));

        AssertGiven(Main, json.RootElement.GetProperty("parameters").EnumerateObject().Select(p => p.Name));
        AssertGiven(Jobs, Find(Repository.Read(JobsParameters), @"^param (\w+) ="));
        foreach (var call in Find(Repository.Read(Roll), @"--template-file ((?:.*\\\n)*.*)"))
        {
            AssertGiven(call.Split(' ')[0], Find(call, @"^ +(\w+)="));
        }

        static void AssertGiven(string template, IEnumerable<string> given)
        {
            var text = Repository.Read(template);
            Assert.Subset(Find(text, @"^param (\w+) ").ToHashSet(), given.ToHashSet());
            Assert.Subset(given.ToHashSet(), Find(text, @"^param (\w+) \w+$").ToHashSet());
        }
    }

    [Fact]
    public void Outputs_are_variables_and_what_is_read_later_is_among_them()
    {
        var main = Find(Repository.Read(Main), @"^output (\w+)");
        var service = Find(Repository.Read("azure.yaml"), @"^services:\n  (\w+):").Single();
        var given = main.Concat(["AZURE_ENV_NAME", "AZURE_SUBSCRIPTION_ID", $"SERVICE_{service.ToUpperInvariant()}_IMAGE_NAME"])
            .ToHashSet();

        Assert.All(main.Concat(Find(Repository.Read(Jobs), @"^output (\w+)")), name => Assert.Matches("^[A-Z][A-Z_]+$", name));
        Assert.Subset(given, Find(Repository.Read(JobsParameters), @"readEnvironmentVariable\('(\w+)'\)").ToHashSet());
        Assert.Subset(given, Find(Repository.Read("infra/signing-key.sh"), @"\$([A-Z]\w+)").ToHashSet());
        Assert.Subset(given, Find(Repository.Read(Roll), @"\$([A-Z]\w+)").ToHashSet());
        Assert.Equal(service, Find(Repository.Read(Jobs), @"'azd-service-name': '(\w+)'").Single());
    }

    [Fact]
    public void The_backup_job_writes_where_its_roles_allow_and_reads_the_service_of_the_silos()
    {
        Assert.Equal(
            Find(Repository.Read("infra/backup.bicep"), @"parent: blobs\n  name: '(\w+)'").Single(),
            Find(Repository.Read(Jobs), @"'azure://(\w+)/").Single());
        Assert.Equal(
            Find(Repository.Read("src/Storage/Synod.Storage/Tables/Store/StoreRow.cs"), @"TableName = ""(\w+)""").Single(),
            Find(Repository.Read("infra/acceptor.bicep"), @"parent: tables\n  name: '(\w+)'").Single());
        Assert.Equal(
            Find(Repository.Read(Roll), @"serviceId=""\$\{SYNOD_SERVICE_ID:-(\w+)").Single(),
            Find(Repository.Read(JobsParameters), @"^param serviceId = .* \? '(\w+)'").Single());
    }

    [Fact]
    public void The_backup_job_is_tried_twice() =>
        Assert.Equal(["1"], Find(Repository.Read(Jobs), @"replicaTimeout: backupTimeout\n[^}]*?replicaRetryLimit: (\d+)"));

    [Fact]
    public void Logs_reach_the_table_that_the_manual_names()
    {
        var environment = Repository.Read("infra/environment.bicep");
        var table = Find(Repository.Read("docs/operate/azure.md"), @"query `(\w+)` in Log Analytics").Single();

        Assert.Equal(["azure-monitor"], Find(environment, @"destination: '([\w-]+)'"));
        Assert.Contains(table, Find(environment, @"category: '(\w+)', enabled: true"));
    }

    /// <summary>
    /// Azure retires API versions, and a template that has one no longer deploys. Before you change this list, check the provider's
    /// announcements. Key Vault serves no version before 2026-02-01 from 27 February 2027 on.
    /// </summary>
    [Fact]
    public void Templates_use_only_api_versions_without_an_announced_retirement()
    {
        string[] reviewed =
        [
            "App@2024-03-01", "App@2025-01-01", "Authorization@2020-05-01", "Authorization@2022-04-01", "ContainerRegistry@2023-07-01",
            "Insights@2021-05-01-preview", "KeyVault@2026-02-01", "ManagedIdentity@2023-01-31", "Network@2020-06-01", "Network@2024-01-01",
            "OperationalInsights@2023-09-01", "Resources@2024-03-01", "Storage@2023-05-01",
        ];
        var used =
            from file in Repository.Files.Where(f => f.EndsWith(".bicep", StringComparison.Ordinal))
            from type in Find(Repository.Read(file), @"'([\w./]+@\d{4}-[\w-]+)'")
            select Regex.Replace(type, @"^Microsoft\.|/.*(?=@)", "");

        Assert.Equal(reviewed, used.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_network_is_made_only_once_so_that_the_operators_changes_stay() => Assert.Equal(
        Find(Repository.Read("infra/network.bicep"), @"^resource (\w+)"),
        Find(Repository.Read("infra/network.bicep"), @"^@onlyIfNotExists\(\)\nresource (\w+)"));

    [Fact]
    public void Paths_in_azure_yaml_exist()
    {
        var paths = Find(Repository.Read("azure.yaml"), @"^ +(?:project:|path:|context:|run: sh) (\S+)$");

        Assert.Equal(8, paths.Length);
        Assert.All(paths, path => Assert.True(Path.Exists(Path.Combine(Repository.Root, path)), path));
    }

    [Fact]
    public void No_hook_is_a_bare_file_name_which_fails_in_a_path_with_a_space() =>
        Assert.Empty(Find(Repository.Read("azure.yaml"), @"^ +run: ([^\s>]+)$"));

    [Fact]
    public void The_first_hook_tells_users_of_windows_to_run_azd_in_wsl() =>
        Assert.Matches(@"(?s)preprovision:.*windows:.*inside WSL.*postprovision:", Repository.Read("azure.yaml"));

    [Fact]
    public void The_image_is_the_terminal_and_runs_as_an_ordinary_user()
    {
        var dockerfile = Repository.Read("Dockerfile");
        var project = Find(dockerfile, @"dotnet publish (\S+) -c Release ").Single();

        Assert.Equal("src/Synod.Cli", project);
        Assert.Contains(
            $"{project}/Properties/PublishProfiles/{Find(dockerfile, @"PublishProfile=(\w+)").Single()}.pubxml", Repository.Files);
        Assert.Contains("infra/" + Find(dockerfile, @"^ENTRYPOINT \[""bash"", ""/app/([^""]+)""\]").Single(), Repository.Files);
        Assert.Equal("$APP_UID", Find(dockerfile, @"^USER (\S+)").Single());
    }

    [Fact]
    public void The_images_user_can_read_the_entry_point_whatever_the_umask_of_the_clone() =>
        Assert.Matches(@"(?s)COPY [^\n]*entrypoint\.sh.*\nRUN chmod 644 entrypoint\.sh .*\nUSER ", Repository.Read("Dockerfile"));

    [Fact]
    public void The_image_is_no_composite_by_default_since_azd_limits_the_time_of_its_build() =>
        Assert.Matches(@"(?s)ARG (\w+)=false\n.*-p:PublishReadyToRunComposite=\$\1 ", Repository.Read("Dockerfile"));

    [Fact]
    public void The_image_is_built_from_all_that_a_build_reads()
    {
        var letThrough = Find(Repository.Read(".dockerignore"), @"^!(\S+)$");
        var read = Repository.Files.Where(f => Regex.IsMatch(f, @"^([\w.]+\.(props|targets)|global\.json|BannedSymbols\.txt)$"));

        Assert.All(read.Concat(["src", "docs/openapi.json", "infra/entrypoint.sh"]), name => Assert.Contains(name, letThrough));
        Assert.All(letThrough, name => Assert.True(Path.Exists(Path.Combine(Repository.Root, name)), name));
    }

    [Fact]
    public void The_chart_has_the_version_of_the_program()
    {
        var version = Find(Repository.Read("Directory.Build.props"), "<Version>(.+)</Version>").Single();

        Assert.Equal([version, version], Find(Repository.Read("infra/helm/Chart.yaml"), @"^(?:version|appVersion): (\S+)"));
    }

    [Fact]
    public void The_script_and_the_chart_have_the_silo_protocol_of_the_program()
    {
        var protocol = Find(Repository.Read("src/Orleans/Synod.Orleans/Grains/Ports/SiloProtocol.cs"), @"const int Version = (\d+);");

        Assert.Equal(protocol, Find(Repository.Read(Roll), @"^protocol=(\d+)$"));
        Assert.Equal(protocol, Find(Repository.Read("infra/helm/templates/machines.yaml"), @"\$protocol := ""(\d+)"""));
    }

    [Fact]
    public void The_manuals_commands_limit_the_memory_of_containers()
    {
        var variable = Find(Repository.Read("compose.yaml"), @"^  mem_limit: \$\{(\w+):-0\}$").Single();
        var installs = Find(Repository.Read("docs/operate/kubernetes.md"), @"^helm install (.*image\.repository(?:.*\\\n)*.*)");

        Assert.Contains($"echo {variable}=", Repository.Read("docs/operate/deploy.md"), StringComparison.Ordinal);
        Assert.NotEmpty(installs);
        Assert.All(installs, command => Assert.Contains("resources.limits.memory=", command, StringComparison.Ordinal));
    }

    private static string[] Find(string text, string pattern) =>
        [.. Regex.Matches(text, pattern, RegexOptions.Multiline).Select(m => m.Groups[1].Value)];
}
