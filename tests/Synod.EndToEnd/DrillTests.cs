using Xunit.Abstractions;

namespace Synod.EndToEnd;

/// <summary>Runs tests/Synod.Drill. Each setting has a class, so that a long run can resume between them.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public abstract class DrillTests(ITestOutputHelper output)
{
    private const Has Needs = Has.Namespaces | Has.FakeTime;

    private async Task DrillAsync(string options)
    {
        var program = Checkout.PathOf($"tests/Synod.Drill/bin/{Checkout.Configuration}/net10.0/Synod.Drill.dll");
        await using var drill = ServerProcess.Start(ServerProcess.Program(program, options.Split(' ')), output.WriteLine);

        Assert.True(await drill.EndAsync() == 0, string.Join('\n', drill.Lines.Where(line => !line.Contains('|'))));
    }

    public sealed class OnNodes(ITestOutputHelper output) : DrillTests(output)
    {
        [FactIf(Needs)]
        public Task The_cluster_heals_after_each_kind_of_fault() => DrillAsync("--on nodes");
    }

    public sealed class OnAzurite(ITestOutputHelper output) : DrillTests(output)
    {
        [FactIf(Needs | Has.Azurite)]
        public Task The_cluster_heals_after_each_kind_of_fault() => DrillAsync("--on azurite");
    }

    public sealed class OnPostgres(ITestOutputHelper output) : DrillTests(output)
    {
        [FactIf(Needs | Has.Postgres)]
        public Task The_cluster_heals_after_each_kind_of_fault() => DrillAsync("--on postgres");
    }

    public sealed class OnEightSilos(ITestOutputHelper output) : DrillTests(output)
    {
        [FactIf(Needs | Has.Azurite)]
        public Task A_store_on_one_account_heals_after_silos_leave_and_join() =>
            DrillAsync("--on azurite --size 8 --accounts 1 --failover-after 1 --strikes Restart:1,Lose:2,Freeze:3");
    }
}
