using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Synod.Silo;

/// <summary>Shortens the age at which Orleans takes a silo on tables for stale, while this silo joins and waits for killed ones.</summary>
/// <remarks>
/// Orleans applies one age to all silos. It sends a stale silo no gossip, warns of it, and needs fewer votes for a verdict of death. So
/// the age must not be short while a silo of another program runs. Nor may it stay short after the join: a wrong clock or a short
/// outage of the table would make sound silos stale.
/// </remarks>
internal sealed class LivenessPeriod(
    IClusterMembershipService members, ILocalSiloDetails local, IOptions<ClusterMembershipOptions> options,
    IOptionsMonitor<ClusterMembershipOptions> monitor, BackgroundTasks background)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>The time between two signs of life of this program's silos.</summary>
    public static readonly TimeSpan Own = TimeSpan.FromSeconds(5);

    private const int MissedPeriods = 3;

    private static readonly TimeSpan OfOrleans = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop = new();

    public static void AddTo(IServiceCollection services) => services
        .Configure<ClusterMembershipOptions>(membership => membership.NumMissedTableIAmAliveLimit = LimitOf(OfOrleans))
        .AddSingleton<ILifecycleParticipant<ISiloLifecycle>, LivenessPeriod>();

    /// <summary>The time between two signs of life of a silo on tables, by its name.</summary>
    public static TimeSpan Of(string? name) => SiloName.Parse(name ?? "").Version.Program is null ? OfOrleans : Own;

    /// <summary>After how many of this silo's periods a sign of life is stale.</summary>
    public static int LimitAmong(IReadOnlyCollection<ClusterMember> silos, SiloAddress here)
    {
        var hasJoined = silos.Any(silo => silo.SiloAddress.Equals(here) && silo.Status >= SiloStatus.Active);
        var periods = silos.Where(silo => silo.Status != SiloStatus.Dead).Select(silo => Of(silo.Name));
        return LimitOf(hasJoined ? OfOrleans : periods.Append(Own).Max());
    }

    // After the list of silos was read.
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(LivenessPeriod), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync);

    public void Dispose() => _stop.Cancel();

    private static int LimitOf(TimeSpan period) => (int)(MissedPeriods * period / Own);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        Apply(members.CurrentSnapshot);
        _ = Task.Run(() => background.RunAsync(BackgroundWork.Cluster, FollowAsync, _stop.Token), CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        await foreach (var _ in members.MembershipUpdates.WithCancellation(stop))
        {
            Apply(members.CurrentSnapshot);
        }
    }

    // Parts of Orleans have one instance of the options, and parts the other. All read the limit at each use.
    private void Apply(ClusterMembershipSnapshot snapshot)
    {
        var limit = LimitAmong([.. snapshot.Members.Values], local.SiloAddress);
        options.Value.NumMissedTableIAmAliveLimit = limit;
        monitor.CurrentValue.NumMissedTableIAmAliveLimit = limit;
    }
}
