using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Orleans.TestingHost;

namespace Synod.Orleans.Tests.States;

[Trait("Tier", "Thorough")]
public sealed class TestClusterStorageTests
{
    [Fact]
    public async Task The_silos_of_a_test_cluster_share_one_faithful_storage()
    {
        await using var cluster = new TestClusterBuilder(2).AddSynodGrainStorage().Build();
        await cluster.DeployAsync();

        await CheckAsync([.. cluster.Silos.Cast<InProcessSiloHandle>().Select(silo => silo.ServiceProvider)]);
    }

    [Fact]
    public async Task So_do_those_of_a_cluster_in_the_process()
    {
        await using var cluster = new InProcessTestClusterBuilder(2).AddSynodGrainStorage().Build();
        await cluster.DeployAsync();

        await CheckAsync([.. cluster.Silos.Select(silo => silo.ServiceProvider)]);
    }

    private static async Task CheckAsync(IServiceProvider[] silos)
    {
        var grain = GrainId.Create("customer", "ada");
        var one = silos[0].GetRequiredService<IGrainStorage>();
        var other = silos[1].GetRequiredService<IGrainStorage>();
        var written = new GrainState<Defaults>(new() { FreeCalls = 0 });
        var read = new GrainState<Defaults>(new());

        await one.WriteStateAsync("plan", grain, written);
        await Assert.ThrowsAsync<InconsistentStateException>(() => other.WriteStateAsync("plan", grain, read));
        await other.ReadStateAsync("plan", grain, read);
        Assert.Equal((true, 0), (read.RecordExists, read.State!.FreeCalls));

        await other.WriteStateAsync("plan", grain, read);
        await Assert.ThrowsAsync<InconsistentStateException>(() => one.WriteStateAsync("plan", grain, written));
        await Assert.ThrowsAsync<InconsistentStateException>(() => one.ClearStateAsync("plan", grain, written));
        await other.ClearStateAsync("plan", grain, read);
        await one.ReadStateAsync("plan", grain, written);
        Assert.Equal((false, 3), (written.RecordExists, written.State!.FreeCalls));
    }
}
