namespace Synod.Storage.Tables;

/// <summary>The silos of a store without a home. The acceptors decide their list, and every account has a copy of it.</summary>
/// <remarks>The copies decide nothing. They carry the signs of life, and tell client apps the gateways.</remarks>
public sealed class StoreMembers
{
    private readonly StoreAccounts _accounts;
    private volatile StoreTables? _further;
    private volatile string? _warning;

    internal StoreMembers(StoreAccounts accounts, ReplicatedValue list)
    {
        _accounts = accounts;
        List = list;
    }

    /// <summary>The decided list.</summary>
    public ReplicatedValue List { get; }

    /// <summary>Why the further copy is out of date; null if it is not. The status names the store's own accounts that fail.</summary>
    internal string? Warning => _warning;

    /// <summary>Keeps a further copy in another account, for which no call waits.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    public void AlsoCopyTo(string connection) => _further = _accounts.Connect(connection);

    /// <summary>Writes a silo's row to every account.</summary>
    /// <exception cref="StoreException">No majority has taken it.</exception>
    public ValueTask WriteAsync(MemberRow silo, CancellationToken cancellationToken)
    {
        _ = UseFurtherAsync(async tables =>
        {
            await tables.Members.PutAsync(silo, cancellationToken);
            _warning = null;
        });
        return _accounts.WriteAsync((tables, token) => tables.Members.PutAsync(silo, token), cancellationToken);
    }

    /// <summary>Reads the signs of life of all clusters from a majority. A silo has one for each account.</summary>
    /// <exception cref="StoreException">No majority answers.</exception>
    public async Task<IEnumerable<MemberSign>> ReadAsync(CancellationToken cancellationToken) =>
        (await _accounts.AskAsync((tables, token) => tables.Members.ReadAsync(null, token), cancellationToken))
        .SelectMany(MemberTable.SignsIn);

    /// <summary>Reads one cluster's signs of life from a majority, and corrects each account's rows of silos that have ended.</summary>
    /// <param name="findDead">Returns those of some keys that the decided list does not have as living.</param>
    /// <exception cref="StoreException">No majority answers.</exception>
    public async Task<IEnumerable<MemberSign>> SweepAsync(
        string cluster, Func<string[], Task<string[]>> findDead, CancellationToken cancellationToken)
    {
        _ = UseFurtherAsync(tables => SweepOneAsync(tables, cancellationToken));
        return (await _accounts.AskAsync(SweepOneAsync, cancellationToken)).SelectMany(signs => signs);

        async Task<MemberSign[]> SweepOneAsync(StoreTables tables, CancellationToken token)
        {
            // The rows come first: a silo writes its row only after the list has it.
            var rows = await tables.Members.ReadAsync(cluster, token);
            MemberSign[] signs = [.. MemberTable.SignsIn(rows)];
            await tables.Members.SweepAsync(cluster, rows, await findDead([.. signs.Select(sign => sign.Key)]), token);
            return signs;
        }
    }

    private async Task UseFurtherAsync(Func<StoreTables, Task> use)
    {
        try
        {
            await (_further is { } tables ? use(tables) : Task.CompletedTask);
        }
        catch (StoreException error)
        {
            _warning = $"The list of silos at --cluster is out of date, so client apps may miss silos. {error.Message}";
        }
    }
}
