using System.Text.RegularExpressions;
using Azure.Storage.Blobs;
using Synod.Azurite;
using Synod.Cli;
using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>infra/roll.sh replaces real silos on Azurite, while clients pay. It prints their longest waits.</summary>
/// <remarks>
/// The variable <c>ROLL_FROM</c> names the <c>Synod.Silo.dll</c> of another version to begin with and return to. It must lie in the
/// checkout that it was built from, whose own script deploys it.
/// </remarks>
[Trait("Tier", "Long")]
public sealed class RolloutTests(ITestOutputHelper log)
{
    private const string ThisBuild = "Synod.Silo.dll";

    private static readonly string OldBuild = Environment.GetEnvironmentVariable("ROLL_FROM") ?? ThisBuild;

    private static readonly string ThisInfra = Checkout.PathOf("infra");

    // The build is in src/Synod.Silo/bin/Release/net10.0.
    private static readonly string OldInfra = OldBuild == ThisBuild ? ThisInfra : Path.GetFullPath("../../../../../../infra", OldBuild);

    [FactIf(Has.Azurite)]
    public async Task An_upgrade_a_rollback_and_a_second_upgrade_keep_all_payments()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        var blobs = await SharedAzurite.NewBlobsAsync();
        await using var apps = new LocalSilos(azurite.ConnectionString);
        (apps.Settings["SYNOD_ROLL_WAIT"], apps.Infra) = ("240", OldInfra);
        await apps.RollAsync(OldBuild);
        await using var payers = await Payers.StartAsync(string.Join(',', apps.Urls), clients: 1);

        // Enough blocks for a stop to publish them.
        await Eventually.TrueAsync(() => payers.Paid > 300);
        await payers.GoOnAsync();
        apps.Settings["SYNOD_MAX_FORMAT"] = NewestFormatOf(OldInfra);
        foreach (var (build, index) in new[] { (ThisBuild, blobs.ConnectionString), (OldBuild, ""), (ThisBuild, blobs.ConnectionString) })
        {
            (apps.Settings["SYNOD_INDEX_BLOBS"], apps.Infra) = (index, build == ThisBuild ? ThisInfra : OldInfra);
            await (ProtocolOf(OldInfra) == ProtocolOf(ThisInfra) ? apps.RollAsync(build) : StopAndStartAsync(apps, build));
            log.WriteLine($"The longest wait on the way to {build}: {await payers.GoOnAsync()}, after {payers.Paid} payments");
        }

        Assert.NotEmpty(await new BlobContainerClient(blobs.ConnectionString, "synod-index").GetBlobsAsync().ToListAsync());
        await payers.StopAsync();
        await payers.RepeatSomeAsync();
        await payers.AssertAllPaidAsync(apps.Urls[1]);
        await CliRun.AssertAuditAsync(apps.Urls[2]);
    }

    [FactIf(Has.Azurite)]
    public async Task Every_silo_drains_and_a_broken_image_leaves_two_serving()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        await using var apps = new LocalSilos(azurite.ConnectionString);
        apps.Settings["SYNOD_ROLL_WAIT"] = "240";
        await apps.RollAsync(ThisBuild);
        await using var payers = await Payers.StartAsync(string.Join(',', apps.Urls));
        await payers.GoOnAsync();

        await apps.RollAsync(ThisBuild);
        log.WriteLine($"The longest wait in the rollout: {await payers.GoOnAsync()}");

        var broken = await apps.TryRollAsync("broken.dll");
        log.WriteLine($"With a broken image: {await payers.GoOnAsync()}, after {payers.Paid} payments");
        Assert.Equal(1, broken.ExitCode);
        Assert.EndsWith("A console line of silo-0\nroll.sh: silo-0 does not start.\n", broken.Error, StringComparison.Ordinal);
        Assert.Equal(["stop 0", "start 0"], apps.Events);

        await payers.StopAsync();
        await payers.AssertAllPaidAsync(apps.Urls[1]);
        await CliRun.AssertAuditAsync(apps.Urls[2]);
    }

    private static string ProtocolOf(string infra) => ConstantOf(infra, "SiloProtocol.cs", "Version");

    private static string NewestFormatOf(string infra) => ConstantOf(infra, "StoreFormats.cs", "Newest");

    private static string ConstantOf(string infra, string file, string name)
    {
        // Another version may have the file in another folder.
        var source = File.ReadAllText(Directory.GetFiles(Path.Combine(infra, "..", "src"), file, SearchOption.AllDirectories).Single());
        return Assert.Single(Regex.Matches(source, $@"const int {name} = (\d+);")).Groups[1].Value;
    }

    private static async Task StopAndStartAsync(LocalSilos apps, string build)
    {
        var refused = await apps.TryRollAsync(build);
        Assert.Contains("needs a full stop", refused.Error, StringComparison.Ordinal);
        Assert.Empty(apps.Events);

        await apps.RollAsync(build, "--together");
        Assert.Equal(["stop 0", "stop 1", "stop 2", "start 0", "start 1", "start 2"], apps.Events);
    }

    private sealed class LocalSilos(string store) : ContainerApps
    {
        public string[] Urls => [.. Cluster.Members.Select(member => member.Url)];

        private ProcessCluster Cluster => field ??= ProcessCluster.OfSilos(Folder.Root, 3, store);

        public override async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            await base.DisposeAsync();
        }

        protected override async Task<bool> StartAsync(int silo, string image)
        {
            var deployed = Deployments[$"silo-{silo}"];
            var member = Cluster[silo + 1];
            if (Directory.Exists(member.Data))
            {
                await member.DestroyAsync();
            }

            Cluster.Program = image;
            Cluster.Launcher = _ => ["env", $"SYNOD_INDEX_BLOBS={deployed["indexBlobs"]}", $"SYNOD_MAX_FORMAT={deployed["maxFormat"]}"];
            await member.LaunchAsync();

            // The template's probe. A silo also listens for a moment before it opens the store, to see that the port is free.
            await Eventually.TrueAsync(
                () => !member.IsRunning || (Ports.IsOpen($"{new Uri(member.Url).Port}") && Ports.IsOpen(member.SiloPort)));
            return member.IsRunning;
        }

        protected override async Task StopAsync(int silo)
        {
            var replica = Cluster[silo + 1].Process;
            Assert.True(!replica.HasEnded && await replica.StopAsync() == 0, replica.Output);
            Assert.Contains("Stopped", replica.Output, StringComparison.Ordinal);
        }

        protected override async Task<bool> CheckAsync(int[] silos, string[] options) =>
            (await CliRun.Of(["health", "--server", string.Join(',', silos.Select(silo => Urls[silo])), .. options])).Code == ExitCode.Ok;
    }
}
