using Synod.Storage.Tables;

namespace Synod.Storage.Postgres.Tests;

[CollectionDefinition(nameof(SharedPostgres))]
public sealed class OnSharedPostgres : ICollectionFixture<SharedPostgres>;

/// <summary>One server for the tests that need only a schema of their own.</summary>
public sealed class SharedPostgres : IAsyncLifetime
{
    private readonly List<PostgresBackend> _backends = [];
    private PostgresServer? _server;

    internal PostgresServer Server => _server!;

    public async Task InitializeAsync() => _server = ThisMachine.Lacks(Has.Postgres) is null ? await PostgresServer.CreateAsync() : null;

    /// <summary>Connects as a new process would, and creates the schema if it is missing.</summary>
    public async Task<ITableService> ConnectAsync(string url)
    {
        _backends.Add(new PostgresBackend());
        var service = _backends[^1].Connect(url);
        await service.Votes.CreateIfMissingAsync(default);
        return service;
    }

    /// <summary>Ends those processes.</summary>
    public async Task DisconnectAsync()
    {
        await Task.WhenAll(_backends.Select(backend => backend.DisposeAsync().AsTask()));
        _backends.Clear();
    }

    public async Task DisposeAsync()
    {
        await DisconnectAsync();
        await (_server?.DisposeAsync() ?? default);
    }
}
