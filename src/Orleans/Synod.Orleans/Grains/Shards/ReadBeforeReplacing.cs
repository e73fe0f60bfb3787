namespace Synod.Grains;

/// <summary>
/// Reads a silo's shards before Orleans starts, if an older silo is still active at the same address. The older silo serves meanwhile. Once
/// this silo starts, Orleans declares the older one dead, and the hosting platform sends traffic here as soon as the silo port opens.
/// </summary>
internal sealed class ReadBeforeReplacing(IMembershipTable members, ILocalSiloDetails here, SiloShards shards, ShardLocations places)
    : ILifecycleParticipant<ISiloLifecycle>
{
    // The last lifecycle stage before Orleans opens its ports, which it does one stage before RuntimeInitialize. The shards are read here.
    private const int Stage = ServiceLifecycleStage.RuntimeInitialize - 2;

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(nameof(ReadBeforeReplacing), Stage, ReadAsync);

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        await members.InitializeMembershipTableAsync(tryInitTableVersion: true, cancellationToken);
        var table = await members.ReadAllAsync(cancellationToken);
        SiloAddress[] active =
        [
            .. table.Members.Select(row => row.Item1).Where(silo => silo.Status == SiloStatus.Active).Select(silo => silo.SiloAddress)
                .DistinctBy(silo => silo.Endpoint),
        ];
        if (active.Any(silo => silo.Endpoint.Equals(here.SiloAddress.Endpoint)))
        {
            shards.NoteServingSilo();
            await shards.ReadAsync(shard => places.IsHeldAmong(active, shard.ToString()), cancellationToken);
        }
    }
}
