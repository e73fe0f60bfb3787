using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Orleans' list of silos in a store on tables without a home: the decided list, with signs of life from its copies.</summary>
/// <param name="cluster">This silo's cluster id.</param>
/// <param name="here">This silo.</param>
internal sealed class CopiedMembership(DecidedMembership decided, StoreMembers copies, string cluster, SiloAddress here, TimeProvider clock)
    : IMembershipTable
{
    // The silos that were living at the last read, by the keys of their rows.
    private volatile HashSet<string> _living = [];

    // This silo's row as it last wrote it; null while the list does not have it as living.
    private volatile MemberRow? _own;

    /// <summary>Makes it a silo's membership table.</summary>
    public static void AddTo(IServiceCollection services, StoreMembers members, string cluster, TimeProvider clock)
    {
        // The copies have the signs of life.
        var noSigns = Task.FromResult<IReadOnlyDictionary<string, TimeSpan>>(new Dictionary<string, TimeSpan>());
        services.AddSingleton<IMembershipTable>(silo => new CopiedMembership(
            DecidedMembership.Create(silo, members.List, _ => noSigns, directory: null, clock), members, cluster,
            silo.GetRequiredService<ILocalSiloDetails>().SiloAddress, clock));
    }

    // The store has one list, and Orleans refuses connections between clusters.
    public async Task InitializeMembershipTable(bool tryInitTableVersion)
    {
        await ReadListAsync();
        var since = clock.GetUtcNow().UtcDateTime - (3 * LivenessPeriod.Own);
        var signs = await TryReadAsync(copies.ReadAsync(CancellationToken.None));
        if (signs.FirstOrDefault(sign => sign.Cluster != cluster && sign.Alive > since && _living.Contains(sign.Key)) is { } other)
        {
            throw new SiloStartException(
                $"Silos with --cluster-id {other.Cluster} run on this store, and this one has {cluster}. Use their id, or stop them.");
        }
    }

    public Task DeleteMembershipTableEntries(string clusterId) => decided.DeleteMembershipTableEntries(clusterId);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => decided.CleanupDefunctSiloEntries(beforeDate);

    public async Task<MembershipTableData> ReadAll()
    {
        var table = await ReadListAsync();
        var signs = (await TryReadAsync(copies.SweepAsync(cluster, FindDeadAsync, CancellationToken.None)))
            .ToLookup(sign => sign.Key, sign => sign.Alive);
        foreach (var (silo, _) in table.Members)
        {
            silo.IAmAliveTime = signs[KeyOf(silo)].Append(silo.IAmAliveTime).Max();
        }

        return table;
    }

    public async Task<MembershipTableData> ReadRow(SiloAddress key) => DecidedMembership.RowIn(await ReadAll(), key);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) =>
        CopyAsync(entry, decided.InsertRow(entry, tableVersion));

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        CopyAsync(entry, decided.UpdateRow(entry, etag, tableVersion));

    public Task UpdateIAmAlive(MembershipEntry entry) =>
        _own is { } own ? TryWriteAsync(own with { Alive = entry.IAmAliveTime }) : Task.CompletedTask;

    private static string KeyOf(MembershipEntry silo) => MemberRow.KeyOf(silo.SiloAddress.Endpoint, silo.SiloAddress.Generation);

    private static async Task<IEnumerable<MemberSign>> TryReadAsync(Task<IEnumerable<MemberSign>> read)
    {
        try
        {
            return await read;
        }
        catch (StoreException)
        {
            // Orleans would back off for up to a minute. The status names the accounts that fail.
            return [];
        }
    }

    private async Task TryWriteAsync(MemberRow row)
    {
        try
        {
            await copies.WriteAsync(row, CancellationToken.None);
        }
        catch (StoreException)
        {
            // The next sign of life, or the next read of the list, corrects the row.
        }
    }

    private async Task<MembershipTableData> ReadListAsync()
    {
        var table = await decided.ReadAll();
        _living = LivingIn(table);
        if (table.TryGet(here)?.Item1.Status == SiloStatus.Dead)
        {
            _own = null;
        }

        return table;
    }

    private static HashSet<string> LivingIn(MembershipTableData table) =>
        [.. table.Members.Select(row => row.Item1).Where(silo => silo.Status != SiloStatus.Dead).Select(KeyOf)];

    // An unknown silo may have joined since the last read.
    private async Task<string[]> FindDeadAsync(string[] keys) =>
        _living.IsSupersetOf(keys) ? [] : [.. keys.Except(LivingIn(await ReadListAsync()))];

    private async Task<bool> CopyAsync(MembershipEntry silo, Task<bool> decision)
    {
        if (!await decision)
        {
            return false;
        }

        var row = new MemberRow(
            cluster, silo.SiloAddress.Endpoint, silo.SiloAddress.Generation, silo.Status.ToString(), silo.ProxyPort, silo.HostName,
            silo.SiloName, silo.StartTime, silo.IAmAliveTime);
        var isOwn = silo.SiloAddress.Equals(here);
        if (isOwn)
        {
            _own = silo.Status == SiloStatus.Dead ? null : row;
        }

        // A suspicion is not copied: it would overwrite a newer sign of life.
        if (isOwn || silo.Status == SiloStatus.Dead)
        {
            await TryWriteAsync(row);
        }

        return true;
    }
}
