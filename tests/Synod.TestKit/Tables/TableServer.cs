using System.Text;
using Synod.Azurite;
using Synod.Index;
using Synod.Storage.Tables;

namespace Synod.TestKit;

/// <summary>
/// The server of a store on tables, with access to its stored data. It is Azurite, or PostgreSQL if <c>SYNOD_TEST_STORE</c> is
/// <c>postgres</c>. Tests that pass on both have the trait <c>Store=Any</c>.
/// </summary>
internal abstract class TableServer : IAsyncDisposable
{
    public static bool IsPostgres => Environment.GetEnvironmentVariable("SYNOD_TEST_STORE") switch
    {
        "postgres" => true,
        null or "" => false,
        var other => throw new InvalidOperationException($"SYNOD_TEST_STORE must be postgres or empty, not '{other}'."),
    };

    /// <summary>The value of <c>--store</c> or <c>--index-blobs</c>.</summary>
    public abstract string ConnectionString { get; }

    public abstract ITableBackend Backend { get; }

    public ITableService Service => field ??= Backend.Connect(ConnectionString);

    /// <summary>The blobs of a server from <see cref="StartForIndexAsync"/>.</summary>
    public IIndexBlobs Blobs => field ??= Backend.ConnectIndex(ConnectionString);

    /// <summary>Takes an empty account or database on a server that the tests of this process share.</summary>
    public static async Task<TableServer> StartAsync() => IsPostgres
        ? new TablesOnPostgres(await SharedPostgresServer.NewDatabaseAsync())
        : new TablesOnAzurite(await SharedAzurite.NewTablesAsync());

    /// <summary>Starts a server of its own, which stops when the result is disposed of.</summary>
    public static async Task<TableServer> StartOwnAsync()
    {
        if (IsPostgres)
        {
            var postgres = await PostgresServer.CreateAsync();
            return new TablesOnPostgres(postgres, owned: postgres);
        }

        var azurite = await AzuriteServer.StartAsync();
        return new TablesOnAzurite(azurite.AccountNamed(AzuriteServer.Account), owned: azurite);
    }

    public static async Task<TableServer> StartForIndexAsync() =>
        IsPostgres ? await StartAsync() : new TablesOnAzurite(await SharedAzurite.NewBlobsAsync());

    /// <summary>The records of all slots.</summary>
    public abstract Task<byte[][]> ReadVotesAsync();

    /// <summary>A slot's record; null if it has no row.</summary>
    public abstract Task<byte[]?> ReadVoteAsync(VoteKey key);

    /// <summary>Overwrites a small record, which must exist.</summary>
    public abstract Task WriteVoteAsync(VoteKey key, byte[] record);

    /// <summary>Deletes a row, which must exist.</summary>
    public abstract Task DeleteVoteAsync(VoteKey key);

    /// <summary>Leaves a slot's row without any readable record.</summary>
    public abstract Task WipeVoteAsync(VoteKey key);

    /// <summary>Saves the votes and the small rows, and returns the call that puts them back.</summary>
    public abstract Task<Func<Task>> SaveAsync();

    /// <summary>The values of all rows, for a search.</summary>
    public abstract Task<string> DumpAsync();

    public async Task<IReadOnlyList<TableRow>> ReadRowsAsync(string table) =>
        await Service.Table(table).QueryAsync(KeyRange.All, int.MaxValue, row => row, default);

    /// <summary>All blobs in a folder and below it. One that is deleted after its listing is null.</summary>
    public async Task<List<(string Name, StoredBlob? Blob)>> ReadBlobsAsync(string folder = "")
    {
        var all = new List<(string Name, StoredBlob? Blob)>();
        foreach (var name in await Blobs.ListAsync(folder, default))
        {
            all.AddRange(name.EndsWith('/') ? await ReadBlobsAsync(name) : [(name, await Blobs.ReadAsync(name, null, default))]);
        }

        return all;
    }

    public abstract ValueTask DisposeAsync();

    protected static string TextOf(object? value) => value is byte[] bytes ? Encoding.Latin1.GetString(bytes) : $"{value}";
}

/// <summary>The row of a vote in a store with the default service id. A chain is named as in <c>bank/0</c>.</summary>
internal readonly record struct VoteKey(string Chain, int Slot, int Acceptor = 1);
