using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Serialization;

namespace Synod.Silo.Tests;

/// <summary>The rehearsal of a starting silo, and when it is skipped.</summary>
public sealed class WarmUpTests : IDisposable
{
    private const string Foreign = "Silo_12345";

    private static readonly DateTime Noon = new(2027, 1, 1, 12, 0, 0, DateTimeKind.Utc);
    private static readonly string Current = SiloName.New(directory: null);

    private readonly DirectoryInfo _parent = Directory.CreateTempSubdirectory();

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_rehearsal_makes_its_payments_and_leaves_no_files(bool onNodes, bool hasSlotGrains)
    {
        using var real = new HostBuilder().UseOrleans(silo => silo.UseLocalhostClustering().AddSynodLedger()).Build();
        var serializer = real.Services.GetRequiredService<Serializer>();

        Assert.Null(await WarmUp.FindProblemAsync(_parent.FullName, onNodes, hasSlotGrains, serializer, default));
        Assert.Empty(_parent.GetFileSystemInfos());
    }

    [Fact]
    public async Task A_rehearsal_without_a_directory_names_the_cause_and_does_not_throw()
    {
        var file = Path.Combine(_parent.FullName, "file");
        await File.WriteAllTextAsync(file, "");

        var problem = await WarmUp.FindProblemAsync(file, onNodes: true, hasSlotGrains: false, null!, default);

        Assert.Contains(file, problem, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_stop_ends_a_rehearsal_and_is_not_its_failure() => Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => WarmUp.FindProblemAsync(_parent.FullName, onNodes: true, hasSlotGrains: false, null!, new CancellationToken(canceled: true)));

    [Fact]
    public async Task Only_an_old_scratch_directory_that_no_process_uses_is_deleted()
    {
        await using var used = new ScratchStore(_parent.FullName);
        await used.OpenAsync(onNodes: false, default);
        var inUse = Assert.Single(_parent.GetDirectories());
        var abandoned = Leave($"synod-rehearsal-1@{Environment.UserName}");
        var young = Leave($"synod-rehearsal-2@{Environment.UserName}");
        var foreign = Leave("synod-rehearsal-3@somebody-else");
        Array.ForEach([inUse, abandoned, foreign], directory => directory.LastWriteTimeUtc = DateTime.UtcNow.AddHours(-1));

        ScratchStore.DeleteAbandoned(_parent.FullName);

        Assert.Equivalent(new[] { inUse.Name, young.Name, foreign.Name }, _parent.GetDirectories().Select(one => one.Name), strict: true);

        DirectoryInfo Leave(string name)
        {
            var directory = _parent.CreateSubdirectory(name);
            File.Create(Path.Combine(directory.FullName, "rehearsal.lock")).Dispose();
            return directory;
        }
    }

    [Theory]
    [InlineData(2, SiloStatus.Active, 6, false, 1)]
    [InlineData(2, SiloStatus.Active, 8, false, 0)]
    [InlineData(2, SiloStatus.Active, 31, true, 1)]
    [InlineData(2, SiloStatus.Joining, 0, false, 0)]
    [InlineData(2, SiloStatus.ShuttingDown, 0, false, 0)]
    [InlineData(1, SiloStatus.Active, 0, false, 0)]
    public void Only_an_active_silo_at_another_address_with_a_recent_sign_of_life_serves(
        int port, SiloStatus status, int age, bool isForeign, int serving)
    {
        var silo = new MembershipEntry
        {
            SiloAddress = AddressOf(port),
            Status = status,
            SiloName = isForeign ? Foreign : Current,
            IAmAliveTime = Noon.AddSeconds(-age),
        };

        Assert.Equal(serving, ServingSilos.Count([silo], AddressOf(1), Noon));
    }

    public void Dispose() => _parent.Delete(recursive: true);

    private static SiloAddress AddressOf(int port) => SiloAddress.New(IPAddress.Loopback, port, 1);
}
