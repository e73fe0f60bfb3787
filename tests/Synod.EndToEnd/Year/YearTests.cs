using System.Diagnostics;
using Xunit.Abstractions;

namespace Synod.Scenarios.Year;

/// <summary>Sleep, timers, grants, the index in blobs, erasure, replicas and backups together, under faults (tests/README.md).</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
[Trait("Soak", "OnPostgres")]
public sealed class YearTests(ITestOutputHelper output)
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Effort.Of(1, 5))];

    [TheoryIf(Has.Azurite | Has.FakeTime)]
    [Trait("Store", "Any")]
    [MemberData(nameof(Seeds))]
    public async Task A_year_of_a_SaaS(int seed)
    {
        var watch = Stopwatch.StartNew();
        await using var year = new SaasYear(seed, line => output.WriteLine($"{watch.Elapsed:mm\\:ss} {line}"));
        try
        {
            await year.RunAsync();
        }
        catch
        {
            output.WriteLine(year.Logs);
            throw;
        }
    }
}
