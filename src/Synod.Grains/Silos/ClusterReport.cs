namespace Synod.Grains;

/// <summary>Collects the status of the cluster from the reports of all silos.</summary>
internal sealed class ClusterReport(
    IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloReadiness readiness, SiloReport own,
    SiloShards shards, ClusterPorts ports, ShardOptions options)
{
    // A silo may itself wait for an acceptor that hangs.
    private readonly TimeSpan _timeout = options.AcceptorTimeout + TimeSpan.FromSeconds(1);

    public async ValueTask<ServiceStatus> ReadAsync(CancellationToken cancellationToken)
    {
        if (readiness.NotJoined is not null)
        {
            // A silo that has not joined cannot ask the others.
            return new ServiceStatus([await own.ReadAsync(cancellationToken)]);
        }

        var status = new ServiceStatus(await ReadReportsAsync(cancellationToken));
        var idle = status.Shards.Where(shard => shard.Leader is null).ToArray();
        if (idle.Length == 0)
        {
            return status;
        }

        // A shard has no leader for up to a second after its silo was lost or started.
        await Task.WhenAll(idle.Select(shard => WakeAsync(shard, cancellationToken)));
        return new ServiceStatus(await ReadReportsAsync(cancellationToken));
    }

    /// <summary>Asks each silo once. The report of a silo that does not answer has no version.</summary>
    public async Task<ProcessStatus[]> ReadReportsAsync(CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(silos.Possible.OrderBy(member => member.SiloAddress.Endpoint.ToString(), StringComparer.Ordinal)
            .Select(member => AskAsync(member, cancellationToken)));

        // The standby of a ledger that has fallen asleep remains until the next poll. That ledger lacks no leader.
        var led = reports.SelectMany(report => report.Led, (_, shard) => shard.Key).ToHashSet();
        return Array.ConvertAll(reports, report => report with
        {
            Followed = [.. report.Followed.Where(one => led.Contains(one.Key) || !shards.MaySleep(one.Key))],
        });
    }

    private async Task<ProcessStatus> AskAsync(ClusterMember member, CancellationToken cancellationToken)
    {
        var silo = member.SiloAddress;
        if (silo.Equals(places.Here))
        {
            return await own.ReadAsync(cancellationToken);
        }

        if (member.Status is SiloStatus.Created or SiloStatus.Joining)
        {
            return Silent(silo, UnavailableReason.Starting, "It is joining the cluster.");
        }

        try
        {
            return await grains.GetGrain<ISiloGrain>(silo.ToParsableString()).ReportAsync(cancellationToken)
                .WaitAsync(_timeout, ports.Time, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return Silent(silo, UnavailableReason.Stopped, "It does not answer this silo.");
        }
    }

    private async Task WakeAsync(ShardStatus shard, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IShardGrain>(shard.Key.ToString()).HeadAsync(cancellationToken)
                .WaitAsync(_timeout, ports.Time, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Ignored: the second round of reports shows whether the shard has a leader.
        }
    }

    private static ProcessStatus Silent(SiloAddress silo, UnavailableReason reason, string why) =>
        new(silo.Endpoint.ToString(), new UnavailableException(reason, why)) { Version = null };
}
