namespace Synod.Grains;

/// <summary>Collects the status of the cluster from the reports of all silos.</summary>
internal sealed class ClusterReport(
    IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloReadiness readiness, SiloReport own,
    SiloShards shards, ClusterPorts ports, ShardOptions options)
{
    // Longer than the acceptor timeout, because a silo may have to wait for a hanging acceptor before it can report.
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

        // A shard has no leader for up to a second after its silo was lost or started. Activate such shards, and then ask again.
        await Task.WhenAll(idle.Select(shard => WakeAsync(shard, cancellationToken)));
        return new ServiceStatus(await ReadReportsAsync(cancellationToken));
    }

    /// <summary>Asks each silo once for its status. A silo that does not respond gets a placeholder whose version is null.</summary>
    public async Task<ProcessStatus[]> ReadReportsAsync(CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(silos.Possible.OrderBy(member => member.SiloAddress.Endpoint.ToString(), StringComparer.Ordinal)
            .Select(member => AskAsync(member, cancellationToken)));

        // Omit the standbys of ledgers that were closed as idle. Such a standby keeps running until the next poll of which ledgers are
        // open, and would make its ledger look as if it had lost its leader.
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
            await grains.GetGrain<IShardGrain>(shard.Key.ToString())
                .CallAsync(new OperationCall<ShardHead>(ReadHead.Instance), confirmed: 0, cancellationToken)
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
