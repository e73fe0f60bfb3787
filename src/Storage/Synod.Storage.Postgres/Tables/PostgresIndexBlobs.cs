using System.Diagnostics.CodeAnalysis;
using Synod.Index;

namespace Synod.Storage.Postgres;

/// <summary>The blobs of the shared index, as rows of <c>piece</c>.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
internal sealed class PostgresIndexBlobs(GuardedDatabase database) : IIndexBlobs
{
    private const string Set = "set version = $2, bytes = $3";

    private readonly string _piece = database.Schema + ".piece";

    // Uploads leave connections for the reads that payments wait for.
    private readonly SemaphoreSlim _writes = new(3);

    public string Location => database.Address;

    private string Insert => $"insert into {_piece} values ($1, $2, $3) on conflict (name) do";

    public async Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken)
    {
        var read = range is var (offset, length)
            ? new Statement($"select substr(bytes, $2, $3), version from {_piece} where name = $1", name, offset + 1, length)
            : new Statement($"select bytes, version from {_piece} where name = $1", name);
        return await RunAsync(read, cancellationToken) is [[byte[] bytes, long version]]
            ? new StoredBlob(bytes, RowVersions.TextOf(version))
            : null;
    }

    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        ChangeAsync(new($"{Insert} update {Set}", name, RowVersions.New(), bytes), cancellationToken);

    public async Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken)
    {
        object[] values = [name, RowVersions.New(), bytes.ToArray()];
        var write = version is null
            ? new Statement($"{Insert} nothing returning version", values)
            : new($"update {_piece} {Set} where name = $1 and version = $4 returning version", [.. values, RowVersions.Parse(version)]);
        return await ChangeAsync(write, cancellationToken) is [[long next]] ? RowVersions.TextOf(next) : null;
    }

    // One step through the key for each child, however much its folders hold. Names are ASCII.
    public async Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        var sql = $"""
            with recursive walk(child) as (
                select $1 collate "C"
                union all
                select (
                    select $1 || substring(substr(name, length($1) + 1), '^[^/]*/?') from {_piece}
                    where name > case when child like '%/' and child <> $1 then child || chr(127) else child end and name < $1 || chr(127)
                    order by name limit 1)
                from walk where child is not null)
            select child from walk where child <> $1
            """;
        return (await RunAsync(new(sql, folder), cancellationToken)).ConvertAll(row => (string)row[0]);
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync(new($"delete from {_piece} where name = $1", name), cancellationToken);

    private async Task<List<object[]>> ChangeAsync(Statement write, CancellationToken cancellationToken)
    {
        await _writes.WaitAsync(cancellationToken);
        try
        {
            return await RunAsync(write, cancellationToken);
        }
        finally
        {
            _writes.Release();
        }
    }

    private async Task<List<object[]>> RunAsync(Statement statement, CancellationToken cancellationToken)
    {
        try
        {
            return await database.WriteAsync([statement], Timeouts.IndexTransfer, cancellationToken);
        }
        catch (MissingTableException)
        {
            // The index may have a database of its own.
            await database.CreateIfMissingAsync(cancellationToken);
            return await database.WriteAsync([statement], Timeouts.IndexTransfer, cancellationToken);
        }
    }
}
