using System.Collections.Concurrent;
using Azure.Data.Tables;
using Synod.Index;

namespace Synod.Storage.AzureTables;

/// <summary>Azure's tables, blobs and key vaults, or emulators of them. <see cref="TableServices"/> describes the connections.</summary>
public sealed class AzureBackend : ITableBackend
{
    /// <summary>The table of the votes.</summary>
    public const string VotesTable = "SynodVotes";

    // By address: the accounts whose keys ToStored has removed. The command that adds an acceptor goes on using them.
    private readonly ConcurrentDictionary<string, ITableService> _typed = [];

    /// <inheritdoc/>
    public StartRetries Start { get; init; } = new(onWait: null);

    /// <inheritdoc/>
    public ITableService Connect(string connection)
    {
        try
        {
            return _typed.GetValueOrDefault(connection)
                ?? new Account(TableServices.Connect(connection, new RepeatedWrites(), transport: null), Start);
        }
        catch (AzureTablesStoreException error)
        {
            throw new TableStoreException(error.Message, error.InnerException);
        }
    }

    /// <inheritdoc/>
    /// <remarks>Backups and auditors read the plan, so it gets no account key. Only an emulator on plain HTTP keeps its own.</remarks>
    public string ToStored(string connection)
    {
        var account = Connect(connection);
        if (new Uri(account.Address).Scheme != Uri.UriSchemeHttps)
        {
            return connection;
        }

        _typed[account.Address] = account;
        return account.Address;
    }

    /// <inheritdoc/>
    /// <remarks>Azurite in another container is known by its default account, which is part of the path.</remarks>
    public bool IsEmulator(string connection)
    {
        var address = new Uri(Connect(connection).Address);
        return address.IsLoopback || address.AbsolutePath.TrimEnd('/') == "/devstoreaccount1";
    }

    /// <inheritdoc/>
    public IIndexBlobs ConnectIndex(string connection) => new AzureIndexBlobs(connection);

    /// <inheritdoc/>
    public RemoteSigning ConnectVault(Uri key) => KeyVaultKeys.Connect(key);

    private sealed class Account(TableServiceClient service, StartRetries start) : ITableService
    {
        public string Address => service.Uri.AbsoluteUri.TrimEnd('/');

        public string Name => service.AccountName;

        public IVoteTable Votes => field ??= new VoteTable(new AzureTable(service, VotesTable, start));

        public IStoreTable Table(string name) => new AzureTable(service, name, start);
    }

    private sealed class VoteTable(AzureTable table) : IVoteTable
    {
        public string Where => table.Where;

        public ValueTask CreateIfMissingAsync(CancellationToken cancellationToken) => table.CreateIfMissingAsync(cancellationToken);

        public ValueTask<bool> ExistsAsync(CancellationToken cancellationToken) => table.ExistsAsync(cancellationToken);

        public async ValueTask<bool> HasVotesAsync(CancellationToken cancellationToken) => await ExistsAsync(cancellationToken)
            && await table.FirstPageAsync("PartitionKey gt ' '", 1, AzureTable.PartitionKeyOnly, cancellationToken) is [_, ..];

        public ISlotStore Of(string serviceId, int acceptor) => new AzureTablesSlotStore(table, serviceId, acceptor);
    }
}
