namespace Synod.Storage.Tables;

/// <summary>
/// The membership list of the silos, in a store without a primary account. The acceptors decide the list by Paxos, and every table service
/// has a copy in its <c>SynodMembers</c> table.
/// </summary>
/// <remarks>
/// The copies in <c>SynodMembers</c> never determine who is a member. They carry the silos' heartbeats, and let Orleans clients find the
/// silos' gateways.
/// </remarks>
public sealed class StoreMembers
{
    private readonly StoreAccounts _accounts;
    private volatile StoreTables? _extraCopy;
    private volatile string? _warning;

    internal StoreMembers(StoreAccounts accounts, ReplicatedValue list)
    {
        _accounts = accounts;
        List = list;
    }

    /// <summary>The authoritative membership list, which the acceptors decide by Paxos.</summary>
    public ReplicatedValue List { get; }

    /// <summary>
    /// A warning that the extra membership table (see <see cref="AlsoCopyTo"/>) is out of date; otherwise null. Failures of the store's own
    /// table services are reported separately.
    /// </summary>
    internal string? Warning => _warning;

    /// <summary>
    /// Also maintains a copy of the membership table in another table service. That copy is updated in the background, so no call waits for
    /// it.
    /// </summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    public void AlsoCopyTo(string connection) => _extraCopy = _accounts.Connect(connection);

    /// <summary>Writes a silo's membership row to every table service, and waits for a majority.</summary>
    /// <exception cref="StoreException">The write did not succeed on a majority.</exception>
    public ValueTask WriteAsync(MemberRow silo, CancellationToken cancellationToken)
    {
        _ = UseExtraCopyAsync(async tables =>
        {
            await tables.Members.PutAsync(silo, cancellationToken);
            _warning = null;
        });
        return _accounts.WriteAsync((tables, token) => tables.Members.PutAsync(silo, token), cancellationToken);
    }

    /// <summary>
    /// Reads the heartbeats of all clusters' silos from a majority of the table services. A silo can appear several times, since each
    /// service has a row for it.
    /// </summary>
    /// <exception cref="StoreException">No majority answers.</exception>
    public async Task<IEnumerable<MemberSign>> ReadAsync(CancellationToken cancellationToken) =>
        (await _accounts.AskAsync((tables, token) => tables.Members.ReadAsync(null, token), cancellationToken))
        .SelectMany(MemberTable.SignsIn);

    /// <summary>
    /// Reads the heartbeats of one cluster's silos from a majority of the table services. In each service, it also marks as dead the rows
    /// of silos that have ended.
    /// </summary>
    /// <param name="findDead">
    /// Takes the keys of silos' rows, and returns the keys of the silos that <see cref="List"/> does not show as alive.
    /// </param>
    /// <exception cref="StoreException">No majority answers.</exception>
    public async Task<IEnumerable<MemberSign>> SweepAsync(
        string cluster, Func<string[], Task<string[]>> findDead, CancellationToken cancellationToken)
    {
        _ = UseExtraCopyAsync(tables => SweepOneAsync(tables, cancellationToken));
        return (await _accounts.AskAsync(SweepOneAsync, cancellationToken)).SelectMany(signs => signs);

        async Task<MemberSign[]> SweepOneAsync(StoreTables tables, CancellationToken token)
        {
            // Read the rows before the authoritative list. A silo writes its row only after it has joined the list, so in this order a
            // newly joined silo is never mistaken for a dead one.
            var rows = await tables.Members.ReadAsync(cluster, token);
            MemberSign[] signs = [.. MemberTable.SignsIn(rows)];
            await tables.Members.SweepAsync(cluster, rows, await findDead([.. signs.Select(sign => sign.Key)]), token);
            return signs;
        }
    }

    private async Task UseExtraCopyAsync(Func<StoreTables, Task> use)
    {
        try
        {
            if (_extraCopy is { } tables)
            {
                await use(tables);
            }
        }
        catch (StoreException error)
        {
            _warning = $"The list of silos at --cluster is out of date, so client apps may miss silos. {error.Message}";
        }
    }
}
