using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Metadata;
using Synod.Engine.Ports;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>Clusters whose silos do not all have the same ledger.</summary>
[Trait("Tier", "Thorough")]
public sealed class UnlikeSiloTests : IDisposable
{
    private readonly Scratch _scratch = new();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_without_the_ledger_leads_no_shard_and_its_grains_call_the_ledger()
    {
        await using var plain = await TheirSilo.StartAsync(null, _ => { });
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data, plain);
        await Bank.OpenAsync(silo.Grains, shards: 16);

        await KnowAsync(plain, silo);
        var till = plain.Grains.GetGrain<ITillGrain>("one");
        await till.PayAsync("t-1");

        Assert.Equal(plain.Details.SiloAddress, await till.SiloAsync());
        Assert.Equal(1, await Bank.TillAsync(plain.Grains));
        var status = await silo.Ledgers.Health.StatusAsync(default);
        Assert.Equal(17, Assert.Single(status.Processes).Led.Count);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_without_the_ledger_is_not_asked_for_its_status_while_it_stops()
    {
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data);
        var manifests = silo.Services.GetRequiredService<IClusterManifestProvider>();
        ServiceStatus? status = null;
        var plain = await TheirSilo.StartAsync(silo, builder => builder.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
            new WhileStopping(async () =>
            {
                await manifests.Updates.FirstAsync(manifest => manifest.Silos.Count == 1);
                status = await silo.Ledgers.Health.StatusAsync(default);
            })));
        await KnowAsync(silo, plain);

        await plain.DisposeAsync();

        Assert.Single(status!.Processes);
    }

    [Fact]
    public async Task A_silo_on_another_store_is_refused_though_it_has_the_same_name()
    {
        await using var first = await TheirSilo.WithLedgerAsync(_scratch["one"], null, Name);
        await Bank.OpenAsync(first.Grains, shards: 4);

        var refused = await Assert.ThrowsAsync<SiloRefusedException>(() => TheirSilo.WithLedgerAsync(_scratch["other"], first, Name));

        Assert.Matches($"has the store [0-9a-f/]+, and the one at {first.Details.SiloAddress.Endpoint} has the store", refused.Message);
        Assert.Single((await first.Services.GetRequiredService<IMembershipTable>().ReadAllAsync(default)).Members);
        await Bank.SubmitAsync(first.Grains, Bank.Pay("t-1"));

        static void Name(ISiloBuilder silo) => silo.Configure<SiloOptions>(options => options.SiloName = "theirs");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_on_a_copy_of_the_directory_is_refused()
    {
        await (await TheirSilo.WithLedgerAsync(_scratch.Data)).DisposeAsync();
        Directory.CreateDirectory(_scratch["copy"]);
        foreach (var file in Directory.EnumerateFiles(_scratch.Data))
        {
            File.Copy(file, Path.Combine(_scratch["copy"], Path.GetFileName(file)));
        }

        Storage.Sqlite.SqliteStoreDirectory.Promote(_scratch["copy"], Proofs.Timeline.First);
        await using var first = await TheirSilo.WithLedgerAsync(_scratch.Data);

        var refused = await Assert.ThrowsAsync<SiloRefusedException>(() => TheirSilo.WithLedgerAsync(_scratch["copy"], first));
        Assert.Contains("not a copy of it", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Of_two_silos_on_different_stores_that_join_at_once_at_most_one_starts()
    {
        await using var plain = await TheirSilo.StartAsync(null, _ => { });
        var (waiting, both) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

        Task<TheirSilo>[] starts = [StartAsync("one"), StartAsync("other")];
        var failure = await Record.ExceptionAsync(() => Task.WhenAll(starts));

        var started = await Task.WhenAll(starts.Where(start => start.IsCompletedSuccessfully));
        var active = await CountActiveAsync(plain, most: 1 + started.Length);
        await Task.WhenAll(started.Select(silo => silo.DisposeAsync().AsTask()));
        Assert.IsType<SiloRefusedException>(failure);
        Assert.Equal(1 + started.Length, active);

        // Both have passed the first check before either becomes active.
        Task<TheirSilo> StartAsync(string data) => TheirSilo.WithLedgerAsync(_scratch[data], plain, silo => silo.AddStartupTask(
            (_, _) => Interlocked.Increment(ref waiting) == 2 && both.TrySetResult() ? Task.CompletedTask : both.Task,
            ServiceLifecycleStage.ApplicationServices));
    }

    [Theory]
    [InlineData("version 9.0.0 (silo protocol 99)", "synod.protocol=99", "synod.version=9.0.0")]
    [InlineData("version 2.0.0 (silo protocol 5)", "synod.protocol=5", "synod.version=2.0.0", "synod.format=12")]
    [InlineData("version 1.10.0 (silo protocol 4)", "synod.protocol=4", "synod.version=1.10.0", "synod.format=11")]
    public async Task A_silo_does_not_join_one_of_an_unlike_version_and_names_both(string version, params string[] told)
    {
        await using var other = await TheirSilo.StartAsync(
            null, silo => silo.Services.AddSingleton<IGrainPropertiesProvider>(new Manifest(told)));

        var refused = await Assert.ThrowsAsync<SiloRefusedException>(() => TheirSilo.WithLedgerAsync(_scratch.Data, other));

        Assert.StartsWith($"This silo runs version {ProcessStatus.OwnVersion} (silo protocol ", refused.Message, StringComparison.Ordinal);
        Assert.Contains($" runs {version}: they cannot work beside each other.", refused.Message, StringComparison.Ordinal);
        Assert.Contains("needs a full stop", refused.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    // A silo that is refused after it has joined stops without grace. Its row may stay active until the others miss their probes.
    private static Task<int> CountActiveAsync(TheirSilo primary, int most) => Eventually.ReadAsync(
        async () => (await primary.Services.GetRequiredService<IMembershipTable>().ReadAllAsync(default))
            .Members.Count(member => member.Item1.Status == SiloStatus.Active),
        active => active <= most);

    // A silo finds the class of a grain in the manifests that it has fetched.
    private static async Task KnowAsync(TheirSilo asking, TheirSilo other) => await asking.Services
        .GetRequiredService<IClusterManifestProvider>().Updates
        .FirstAsync(manifest => manifest.Silos.ContainsKey(other.Details.SiloAddress));

    /// <summary>Runs when a silo takes no more grain calls, and is not yet listed as dead.</summary>
    private sealed class WhileStopping(Func<Task> run) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
            nameof(WhileStopping), ServiceLifecycleStage.RuntimeServices - 1, _ => Task.CompletedTask, stop => Task.Run(run, stop));
    }

    /// <summary>Makes a silo publish the shard grain's properties as another version of Synod would.</summary>
    private sealed class Manifest(string[] told) : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            foreach (var pair in told.Where(_ => grainType == GrainType.Create(GrainTypes.Shard)).Select(pair => pair.Split('=')))
            {
                properties[pair[0]] = pair[1];
            }
        }
    }
}
