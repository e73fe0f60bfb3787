using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Synod.EndToEnd.Kubernetes;

/// <summary>The chart, as Helm and a real API server see it.</summary>
[Trait("Tier", "Thorough")]
public sealed class ChartTests : IDisposable
{
    private const string Bare = "backup.none=true,plaintext=true";

    private const string Everything = "backup.claim=b,restore.folder=old,tlsSecret=tls,files=f,spread=preferred,storage.className=fast,"
        + "args={--rate-limit,100},env[0].name=A,env[0].value=b,nodeSelector.disk=ssd,image.pullSecrets[0].name=r,image.tag=7,"
        + "podLabels.identity=true,networkPolicy.clients[0].namespaceSelector.matchLabels.team=shop";

    private const string Bucket =
        "backup.bucket=s3://books/eu/,backup.s3Endpoint=https://s3.example,backup.secret=s,backup.serviceAccount=a,restore.folder=old";

    private const string Silos = "postgres.secret=db,postgres.urlKeys={a,b,c},postgres.silos=5,backup.claim=b";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Kubernetes)]
    [Trait("Tier", "Long")]
    public async Task An_API_server_takes_it_with_strict_validation_in_a_restricted_namespace()
    {
        var (store, peer, port) = ($"http://127.0.0.1:{Ports.Free()}", $"http://127.0.0.1:{Ports.Free()}", Ports.Free());
        using var key = RSA.Create();
        _scratch.Write("accounts.key", key.ExportRSAPrivateKeyPem());
        _scratch.Write("tokens", "test,test,1,system:masters");
        await using var etcd = ServerProcess.Start(
            Line($"exec etcd --listen-client-urls {store} --advertise-client-urls {store} --listen-peer-urls {peer} --unsafe-no-fsync"));
        await using var api = ServerProcess.Start(Line(
            $"exec kube-apiserver --etcd-servers {store} --bind-address 127.0.0.1 --secure-port {port} --advertise-address 127.0.0.1 "
            + "--endpoint-reconciler-type none --cert-dir . --token-auth-file tokens --service-cluster-ip-range 10.0.0.0/24 "
            + "--service-account-issuer test --service-account-key-file accounts.key --service-account-signing-key-file accounts.key"));
        await RunAsync(
            $"kubectl config set-cluster test --server https://127.0.0.1:{port} --certificate-authority apiserver.crt; "
            + "kubectl config set-credentials test --token test; kubectl config set-context test --cluster test --user test; "
            + "kubectl config use-context test");
        await Eventually.TrueAsync(async () => api.HasEnded || (await Tool.TryAsync(Line("kubectl get --raw /readyz"))).ExitCode == 0);
        Assert.False(api.HasEnded, api.Output);
        await RunAsync("kubectl create namespace books; kubectl label namespace books pod-security.kubernetes.io/warn=restricted");

        foreach (var values in new[] { "machines=3", "machines=1", "machines=3," + Everything, "machines=1," + Everything, Bucket, Silos })
        {
            await RunAsync(
                $"helm lint --strict \"$CHART\" --set '{Bare},{values}'; "
                + $"helm template {new string('a', 45)} \"$CHART\" --set '{Bare},{values}' "
                + "| kubectl create -n books -f - --dry-run=server --validate=strict --warnings-as-errors");
        }

        // No controller runs here that could finish the job of the first start.
        await RunAsync($"helm install synod \"$CHART\" -n books --no-hooks --set {Bare}");
        await AssertFailedFirstStartIsRepairedAsync();
        await AssertUpgradesNeedAllPodsAsync();
        var (_, _, refusal) = await Tool.TryAsync(Line($"helm upgrade synod \"$CHART\" -n books --set {Bare},machines=1"));
        Assert.Contains("fixed at the first install", refusal, StringComparison.Ordinal);

        // Silos have no quorum to lose, but must not turn into machines with an empty store.
        await RunAsync($"helm install silos \"$CHART\" -n books --set '{Bare},{Silos},mustExist=true'");
        await RunAsync("kubectl get configmap silos-store -n books");
        await RunAsync("helm upgrade silos \"$CHART\" -n books --reuse-values --set postgres.silos=2");
        (_, _, refusal) = await Tool.TryAsync(Line($"helm upgrade silos \"$CHART\" -n books --reset-values --set {Bare}"));
        Assert.Contains("fixed at the first install", refusal, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("machines=3", null)]
    [InlineData("resources=null", null)]
    [InlineData("resources.limits.cpu=2", null)]
    [InlineData("resources.limits.memory=2Gi", "2Gi")]
    public async Task Pods_have_a_memory_limit_only_if_it_is_set_and_the_notes_warn_otherwise(string values, string? limit)
    {
        // Helm prints the notes only for a cluster, so a copy of the chart renders them as an object.
        _scratch.Write("notes.yaml", """notes: {{ include "synod/templates/NOTES.txt" . | quote }}""");
        await RunAsync("cp -r \"$CHART\" chart; cp notes.yaml chart/templates");

        var notes = await RunAsync($"helm template chart --set {Bare},{values} --show-only templates/notes.yaml");
        var chart = await Chart.RenderAsync("--set", values);

        Assert.Equal(limit, chart.Machines.Items("template.spec.containers").Single().Text("resources.limits.memory"));
        Assert.Equal(limit is null, notes.Contains("There is no memory limit", StringComparison.Ordinal));
    }

    [FactIf(Has.Kubernetes)]
    public async Task Silos_and_their_backup_read_the_URLs_from_a_secret_and_share_no_volume()
    {
        const string Stores = "--store @/etc/synod/postgres/a --store @/etc/synod/postgres/b --store @/etc/synod/postgres/c";
        var chart = await Chart.RenderAsync("--set", Silos);
        var (job, silo) = (chart.SpecOf("CronJob").At("jobTemplate.spec.template.spec"), chart.Machines.At("template.spec"));

        Assert.Equal("5", chart.Machines.Text("replicas"));
        Assert.DoesNotContain("synod-0", job.ToString(), StringComparison.Ordinal);
        Assert.All([job, silo], pod =>
        {
            var container = pod.Items("containers").Single();
            var mount = container.Items("volumeMounts").Single(one => one.Text("mountPath") == "/etc/synod/postgres");
            Assert.Contains(Stores, string.Join(' ', container.Words("args")), StringComparison.Ordinal);
            Assert.Equal("db", pod.Items("volumes").Single(one => one.Text("name") == mount.Text("name")).Text("secret.secretName"));
        });
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("--log,json,--grain-storage,@grains,--open", "--grain-storage @grains -o ")]
    [InlineData("--grain-storage=@grains,--open", "--grain-storage=@grains -o ")]
    public async Task The_backup_job_saves_the_grain_storage_of_the_silos(string arguments, string expected)
    {
        var chart = await Chart.RenderAsync("--set", Silos, "--set", $"args={{{arguments}}}");

        var job = chart.SpecOf("CronJob").Items("jobTemplate.spec.template.spec.containers").Single();

        Assert.Contains($"/postgres/c {expected}", string.Join(' ', job.Words("args")), StringComparison.Ordinal);
    }

    [FactIf(Has.Kubernetes | Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task The_commands_of_silos_and_of_their_backup_work_on_Postgres()
    {
        await using var server = await PostgresServer.CreateAsync();
        var chart = await Chart.RenderAsync("--set", "postgres.secret=db,backup.claim=b");
        _scratch.Write("url", server.Url + "\n");
        _scratch.Write("first-key", new string('a', 64));
        await CliRun.Of(["signing-key", "create", _scratch["signing.key"]]);

        // As pods do, both start at once on the empty database.
        var other = StartAsync("one");
        await using var first = await StartAsync("two");
        await using var second = await other;
        using var http = new HttpClient();
        var probe = chart.Machines.Items("template.spec.containers").Single().Text("startupProbe.httpGet.path");
        await Eventually.ReadAsync(() => http.GetAsync(first.Url + probe), response => response.IsSuccessStatusCode);
        await second.UntilReadyAsync();

        var backup = await CliRun.Of(CommandOf(chart.SpecOf("CronJob").At("jobTemplate.spec"), "job"));
        Assert.True(backup.Code == Cli.ExitCode.Ok, backup.ToString());
        Assert.DoesNotContain(PostgresServer.Password, first.Output + backup, StringComparison.Ordinal);

        Task<ServerProcess> StartAsync(string pod) => ServerProcess.StartProgramAsync(
            "synod.dll", "Listening on ", [.. CommandOf(chart.Machines, pod), "--silo-port", Ports.Free(), "--gateway-port", Ports.Free()]);

        string[] CommandOf(JsonNode spec, string pod) => [.. spec.Items("template.spec.containers").Single().Words("args").Select(word =>
            word.Replace("/etc/synod/postgres", _scratch.Root).Replace("/etc/synod/keys", _scratch.Root).Replace("/backup", _scratch.Root)
                .Replace("/app/data", _scratch[pod]).Replace("$(POD_IP)", "127.0.0.1").Replace("*:8080", "127.0.0.1:0"))];
    }

    [FactIf(Has.Kubernetes)]
    public async Task Machines_start_together_and_Prometheus_gets_the_alerts()
    {
        var alerts = Checkout.PathOf("docs/examples/alerts.yml");
        var chart = await Chart.RenderAsync("--set", "prometheus.secret=metrics", "--set-file", "prometheus.rules=" + alerts);
        var names = chart.Objects.Single(one => one.Text("metadata.name") == chart.Machines.Text("serviceName"));

        Assert.Equal(("Parallel", "true"), (chart.Machines.Text("podManagementPolicy"), names.Text("spec.publishNotReadyAddresses")));
        Assert.All(["PodMonitor", "PodDisruptionBudget"], kind => Assert.Equal(
            chart.Machines.Text("template.metadata.labels"), chart.SpecOf(kind).Text("selector.matchLabels")));
        Assert.Equal(
            File.ReadLines(alerts).Count(line => line.Contains("- alert:", StringComparison.Ordinal)),
            chart.SpecOf("PrometheusRule").Items("groups").Sum(group => group.Items("rules").Length));
    }

    [FactIf(Has.Kubernetes)]
    public async Task With_mustExist_only_a_restore_creates_a_store()
    {
        var chart = await Chart.RenderAsync("--set", "mustExist=true,backup.claim=b,restore.folder=old");

        Assert.Contains("--must-exist", chart.Machines.Text("template.spec.containers"), StringComparison.Ordinal);
        Assert.DoesNotContain("--must-exist", chart.Machines.Text("template.spec.initContainers"), StringComparison.Ordinal);
        Assert.DoesNotContain("--must-exist", (await Chart.RenderAsync()).Machines.ToString(), StringComparison.Ordinal);
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("machines=1", "post-install,post-upgrade", "Service Job ConfigMap")]
    [InlineData(Silos, "post-install,post-upgrade", "Service Job ConfigMap")]
    [InlineData("backup.claim=b,restore.folder=old", "pre-install,pre-upgrade", "ConfigMap")]
    public async Task Once_there_is_a_store_a_config_map_forbids_another(string values, string phases, string kinds)
    {
        var chart = await Chart.RenderAsync("--no-hooks=false", "--set", values);
        var hooks = chart.Objects.Where(one => Hook(one, "") is not null).OrderBy(one => Hook(one, "-weight")).ToArray();
        var source = chart.Machines.Items("template.spec.containers").Single().Items("env")
            .Single(one => one.Text("name") == "SYNOD_MUST_EXIST").At("valueFrom.configMapKeyRef");

        Assert.Equal(kinds, string.Join(' ', hooks.Select(one => one.Text("kind"))));
        Assert.All(hooks, one => Assert.Equal(phases, Hook(one, "")));
        Assert.Equal((hooks[^1].Text("metadata.name"), "true"), (source.Text("name"), source.Text("optional")));
        Assert.Equal(("true", null), (hooks[^1].Text("data." + source.Text("key")), Hook(hooks[^1], "-delete-policy")));

        static string? Hook(JsonNode one, string suffix) => one["metadata"]?["annotations"]?["helm.sh/hook" + suffix]?.ToString();
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData(Silos)]
    [InlineData("machines=3")]
    public async Task An_uninstall_keeps_the_volumes_that_remember_the_store(string values) =>
        Assert.Null((await Chart.RenderAsync("--set", values)).Machines.Text("persistentVolumeClaimRetentionPolicy.whenDeleted"));

    [FactIf(Has.Kubernetes)]
    public async Task The_machines_and_their_restore_get_a_limit_of_the_format_only_if_one_is_set()
    {
        var limited = await Chart.RenderAsync("--set", "maxFormat=12,backup.claim=b,restore.folder=old");
        var unlimited = await Chart.RenderAsync("--set", "maxFormat=0,backup.claim=b,restore.folder=old");

        foreach (var containers in new[] { "template.spec.containers", "template.spec.initContainers" })
        {
            Assert.Matches("--max-format\\W+12", limited.Machines.Text(containers));
            Assert.DoesNotContain("--max-format", unlimited.Machines.Text(containers), StringComparison.Ordinal);
        }
    }

    [FactIf(Has.Kubernetes)]
    public async Task The_backup_job_has_the_SELinux_level_of_the_pod_whose_volume_it_shares()
    {
        const string Level = "template.spec.securityContext.seLinuxOptions.level";
        var chart = await Chart.RenderAsync("--set", "backup.claim=b");

        Assert.NotNull(chart.Machines.Text(Level));
        Assert.Equal(chart.Machines.Text(Level), chart.SpecOf("CronJob").Text("jobTemplate.spec." + Level));
    }

    [FactIf(Has.Kubernetes)]
    public async Task All_pods_get_the_operators_labels_and_machines_avoid_each_other_without_zones()
    {
        const string Preferred = "template.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution";
        var chart = await Chart.RenderAsync("--set", Everything);

        Assert.All(
            [chart.Machines, chart.SpecOf("CronJob").At("jobTemplate.spec")],
            spec => Assert.Equal("true", spec.At("template.metadata.labels.identity").GetValue<string>()));
        Assert.Equal("kubernetes.io/hostname", chart.Machines.Items(Preferred).Single().Text("podAffinityTerm.topologyKey"));
    }

    [FactIf(Has.Kubernetes)]
    public async Task The_backup_job_leaves_the_signing_key_to_the_secret()
    {
        var chart = await Chart.RenderAsync("--set", "backup.claim=b");
        var job = chart.SpecOf("CronJob").At("jobTemplate.spec.template.spec").Items("containers").Single();

        Assert.Equal("backup --data /app/data -o /backup/ledgers --key-kept-elsewhere", string.Join(' ', job.Words("args")));
    }

    [FactIf(Has.Kubernetes)]
    public async Task Only_backup_and_restore_get_the_bucket_and_its_secret()
    {
        var chart = await Chart.RenderAsync("--set", Bucket, "--set", "backup.s3Addressing=host");
        var (job, machine) = (chart.SpecOf("CronJob").At("jobTemplate.spec.template.spec"), chart.Machines.At("template.spec"));
        var (backup, restore) = (job.Items("containers").Single(), machine.Items("initContainers").Single());

        Assert.Equal(
            "backup --data /app/data -o s3://books/eu/ledgers --s3-endpoint https://s3.example --s3-addressing host --key-kept-elsewhere",
            string.Join(' ', backup.Words("args")));
        Assert.Equal(
            "s3://books/eu/old --s3-endpoint https://s3.example --s3-addressing host --replace",
            string.Join(' ', restore.Words("args").Take(6)));
        Assert.All([backup, restore], container => Assert.Equal("s", container.Items("envFrom").Single().Text("secretRef.name")));
        Assert.All([job, machine], pod => Assert.Equal("a", pod.Text("serviceAccountName")));
        Assert.Empty(machine.Items("containers").Single().Items("envFrom"));
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("synod", "backup.none=true")]
    [InlineData("synod --set backup.none=true,plaintext=false", "set tlsSecret")]
    [InlineData("synod --set machines=2", "machines")]
    [InlineData("synod --set replicas=3", "replicas")]
    [InlineData("synod --set restore.folder=old", "backup.claim")]
    [InlineData("synod --set restore.folder=ledgers,backup.claim=b", "a new backup.folder")]
    [InlineData("synod --set backup.claim=b,backup.bucket=s3://books", "not both")]
    [InlineData("synod --set backup.bucket=gs://books", "bucket")]
    [InlineData("synod --set backup.bucket=azure://books,backup.s3Endpoint=https://s3.example", "begins with s3://")]
    [InlineData("synod --set backup.none=true,postgres.secret=postgres://db/books", "Put the URL into that secret")]
    [InlineData("synod --set postgres.secret=db,restore.folder=old,backup.claim=b", "synod restore --store")]
    [InlineData("synod --set maxFormat=11", "12")]
    [InlineData("synod --set backup.none=true,tlsSecret=tls,prometheus.secret=metrics", "prometheus.tlsConfig.serverName")]
    [InlineData("my.books --set backup.none=true", "The release's name")]
    public async Task Values_that_cannot_be_meant_are_refused(string arguments, string named)
    {
        var (exitCode, _, error) = await Tool.TryAsync(Line($"helm template --set plaintext=true {arguments} \"$CHART\""));

        Assert.Equal(1, exitCode);
        Assert.Contains(named, error, StringComparison.Ordinal);
    }

    private async Task AssertFailedFirstStartIsRepairedAsync()
    {
        _scratch.Write("claim.yaml", """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data-wrong-0}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
        await RunAsync($"helm install wrong \"$CHART\" -n books --no-hooks --set {Bare}; kubectl create -n books -f claim.yaml");
        var first = await ReadAsync("statefulset/wrong", "metadata.uid");

        await UpgradeUntilItWaitsAsync("right");
        Assert.NotEqual(first, await ReadAsync("statefulset/wrong", "metadata.uid"));

        // With the volumes left, this looks like a full stop.
        await RunAsync("kubectl delete statefulset wrong -n books");
        await UpgradeUntilItWaitsAsync("other");

        async Task UpgradeUntilItWaitsAsync(string tag)
        {
            await using var helm = ServerProcess.Start(
                Line($"exec helm upgrade wrong \"$CHART\" -n books --reuse-values --set image.tag={tag}"));
            await Eventually.TrueAsync(async () => helm.HasEnded || await ReadAsync("job/wrong-first-start", "kind") == "Job");
            Assert.False(helm.HasEnded, helm.Output);
            Assert.Equal("synod:" + tag, await ReadAsync("statefulset/wrong", "spec.template.spec.containers[0].image"));
            Assert.Equal("", await ReadAsync("configmap/wrong-store", "kind"));

            // Helm then records the revision as failed.
            await helm.StopAsync();
            await RunAsync("kubectl delete job wrong-first-start -n books");
        }
    }

    private async Task AssertUpgradesNeedAllPodsAsync()
    {
        const string Upgrade = "helm upgrade synod \"$CHART\" -n books --reuse-values --set image.tag=next";
        var first = await ReadAsync("statefulset/synod", "metadata.uid");
        await SetReadyAsync(2);
        var (_, _, refusal) = await Tool.TryAsync(Line(Upgrade));
        Assert.Matches("Only 2 of 3 pods.*forceRevision=2", refusal);

        await SetReadyAsync(3);
        await RunAsync(Upgrade + "; kubectl get configmap synod-store -n books");
        Assert.Equal(first, await ReadAsync("statefulset/synod", "metadata.uid"));

        await SetReadyAsync(0);
        (_, _, refusal) = await Tool.TryAsync(Line(Upgrade));
        Assert.Matches("Only 0 of 3 pods.*forceRevision=3", refusal);
        await RunAsync(Upgrade + ",forceRevision=3");
        Assert.NotEqual(first, await ReadAsync("statefulset/synod", "metadata.uid"));

        // The chart of 2.0 names the protocol 5, and earlier ones name none.
        foreach (var annotation in (string[])["synod/protocol=5", "synod/protocol-"])
        {
            await RunAsync($"kubectl annotate statefulset synod -n books --overwrite {annotation}");
            (_, _, refusal) = await Tool.TryAsync(Line(Upgrade + ",forceRevision=4"));
            Assert.Matches("needs a full stop.*kubectl delete statefulset synod --namespace books", refusal);
        }

        // No controller runs here that could finish a deletion in the foreground.
        await RunAsync("kubectl delete statefulset synod -n books");
        await RunAsync(Upgrade);
        Assert.Contains("synod/protocol", await RunAsync("kubectl get statefulset synod -n books -o json"), StringComparison.Ordinal);
        await RunAsync("kubectl delete statefulset synod -n books; helm rollback synod -n books; kubectl get statefulset synod -n books");

        Task SetReadyAsync(int pods) => RunAsync(
            $"kubectl patch statefulset synod -n books --subresource status -p 'status: {{replicas: 3, readyReplicas: {pods}}}'");
    }

    // Empty if the object does not exist.
    private async Task<string> ReadAsync(string name, string field) =>
        (await RunAsync($"kubectl get {name} -n books --ignore-not-found -o 'jsonpath={{.{field}}}'")).Trim();

    private Task<string> RunAsync(string line) => Tool.RunAsync(Line(line));

    // With a configuration of its own, so that no command reaches a cluster of the user's.
    private ProcessStartInfo Line(string line) => new("bash", ["-e", "-o", "pipefail", "-c", line])
    {
        WorkingDirectory = _scratch.Root,
        Environment = { ["CHART"] = Chart.Folder, ["KUBECONFIG"] = _scratch["config"], ["HOME"] = _scratch.Root },
    };
}
