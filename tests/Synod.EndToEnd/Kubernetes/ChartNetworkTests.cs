namespace Synod.EndToEnd.Kubernetes;

/// <summary>The ports that the chart opens, and who may reach them.</summary>
[Trait("Tier", "Thorough")]
public sealed class ChartNetworkTests
{
    private const string Namespace = """[{"podSelector":{}}]""";
    private const string Shop = """[{"namespaceSelector":{"matchLabels":{"team":"shop"}}}]""";
    private const string OnlyShop = "networkPolicy.clients[0].namespaceSelector.matchLabels.team=shop";
    private const string Office = "networkPolicy.clients[0].ipBlock.cidr=192.0.2.0/24,networkPolicy.clients[1].podSelector.matchLabels.a=b";
    private const string Probes = """[{"ipBlock":{"cidr":"169.254.7.127/32"}},"""
        + """{"ipBlock":{"cidr":"fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}}]""";

    private const string Release =
        """[{"podSelector":{"matchLabels":{"app.kubernetes.io/instance":"synod","app.kubernetes.io/name":"synod"}}}]""";

    [TheoryIf(Has.Kubernetes)]
    [InlineData("machines=1")]
    [InlineData("machines=3")]
    [InlineData("postgres.secret=db")]
    public async Task With_a_certificate_no_plain_port_leaves_the_pod(string values)
    {
        var chart = await Chart.RenderAsync("--set", values + ",tlsSecret=tls,prometheus.secret=m,prometheus.tlsConfig.serverName=synod");
        var container = chart.Machines.Items("template.spec.containers").Single();
        var scrape = chart.SpecOf("PodMonitor").Items("podMetricsEndpoints").Single();

        Assert.Contains(
            "--urls https://*:8443;http://127.0.0.1:8080 --certificate ", string.Join(' ', container.Words("args")),
            StringComparison.Ordinal);
        Assert.Equal(["https:8443"], container.Items("ports").Select(port => $"{port["name"]}:{port["containerPort"]}"));
        Assert.All(
            ["startupProbe.httpGet", "readinessProbe.httpGet", "livenessProbe.httpGet"],
            probe => Assert.Equal(("https", "HTTPS"), (container.Text(probe + ".port"), container.Text(probe + ".scheme"))));
        Assert.Equal(("https", "https", "synod"), (scrape.Text("port"), scrape.Text("scheme"), scrape.Text("tlsConfig.serverName")));
        Assert.All(
            chart.Objects.Where(one => one.Text("kind") is "Service" or "NetworkPolicy"),
            one => Assert.DoesNotMatch("8080|\"http\"", one.ToJsonString()));
        Assert.Equal([Namespace, Probes], SourcesOf(chart)[8443]);
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("machines=3", Namespace, Namespace)]
    [InlineData("postgres.secret=db", Namespace, Namespace)]
    [InlineData("networkPolicy=null", Namespace, Namespace)]
    [InlineData(OnlyShop, Shop, Shop)]
    [InlineData("service.type=LoadBalancer", null, Namespace)]
    [InlineData("service.type=LoadBalancer," + OnlyShop, Shop, Shop)]
    public async Task Clients_reach_their_two_ports_and_only_the_release_reaches_the_others(string values, string? api, string orleans)
    {
        var chart = await Chart.RenderAsync("--set", values);
        var tunnels = $"{orleans[..^1]},{Release[1..]}";

        Assert.Equal(chart.Machines.Text("template.metadata.labels"), chart.SpecOf("NetworkPolicy").Text("podSelector.matchLabels"));
        Assert.Equal(
            [(8080, api), (8080, Probes), (30000, orleans), (5081, Release), (11111, Release), (15008, tunnels), (4143, tunnels)],
            SourcesOf(chart).SelectMany(port => port.Select(sources => (port.Key, sources))));
    }

    [TheoryIf(Has.Kubernetes)]
    [InlineData("service.type=LoadBalancer," + Office, "Local", "192.0.2.0/24")]
    [InlineData("service.type=LoadBalancer," + OnlyShop, "Local", "")]
    [InlineData("service.type=NodePort," + Office, "Local", "")]
    [InlineData("service.type=LoadBalancer", null, "")]
    [InlineData("service.type=LoadBalancer,networkPolicy.enabled=false," + Office, null, "")]
    [InlineData(Office, null, "")]
    public async Task A_published_service_keeps_the_addresses_that_the_policy_selects(string values, string? traffic, string ranges)
    {
        var chart = await Chart.RenderAsync("--set", values);

        var service = chart.Objects.Single(one => one.Text("kind") == "Service" && one.Text("metadata.name") == "synod").At("spec");

        Assert.Equal(traffic, service.Text("externalTrafficPolicy"));
        Assert.Equal(ranges, string.Join(' ', service.Words("loadBalancerSourceRanges")));
    }

    [FactIf(Has.Kubernetes)]
    public async Task No_sidecar_of_a_service_mesh_keeps_a_job_running()
    {
        const string Istio = "sidecar.istio.io/inject";
        var chart = await Chart.RenderAsync("--no-hooks=false", "--set", @"backup.claim=b,podLabels.sidecar\.istio\.io/inject=true");
        var hook = chart.SpecOf("Job").At("template.metadata");
        var backup = chart.SpecOf("CronJob").At("jobTemplate.spec.template.metadata.annotations");

        Assert.Equal("true", (string?)chart.Machines.At("template.metadata.labels")[Istio]);
        Assert.Equal("false", (string?)hook.At("labels")[Istio]);
        Assert.Equal("disabled", (string?)hook.At("annotations")["linkerd.io/inject"]);
        Assert.Equal("true", (string?)backup["sidecar.istio.io/nativeSidecar"]);
        Assert.Equal("true", (string?)backup["config.alpha.linkerd.io/proxy-enable-native-sidecar"]);
    }

    [FactIf(Has.Kubernetes)]
    public async Task A_single_server_has_no_ports_of_silos_and_the_policy_can_be_left_out()
    {
        var single = await Chart.RenderAsync("--set", "machines=1");
        var without = await Chart.RenderAsync("--set", "networkPolicy.enabled=false");

        Assert.Equal([8080, 15008, 4143], SourcesOf(single).Select(port => port.Key));
        Assert.DoesNotContain(without.Objects, one => one.Text("kind") == "NetworkPolicy");
    }

    // Null stands for all sources.
    private static ILookup<int, string?> SourcesOf(Chart chart) => (
        from rule in chart.SpecOf("NetworkPolicy").Items("ingress")
        from port in rule.Items("ports")
        select (Port: (int)port.At("port"), Sources: rule["from"])).ToLookup(rule => rule.Port, rule => rule.Sources?.ToJsonString());
}
