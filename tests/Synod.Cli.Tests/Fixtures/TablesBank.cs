namespace Synod.Cli.Tests;

/// <summary>A store on tables with three acceptors and the service id "books", in which a server has opened the bank.</summary>
public sealed class TablesBank : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private TableServer? _tables;
    private RunningServer? _server;

    /// <summary>What a client connects with.</summary>
    public string Connection => _tables!.ConnectionString;

    /// <summary>The server, which goes on.</summary>
    internal RunningServer Server => _server!;

    public async Task InitializeAsync()
    {
        _tables = await TableServer.StartAsync();
        if (!TableServer.IsPostgres)
        {
            // With a home, each connection of an audit stands for one acceptor, although one account has all three.
            await HomeStore.CreateAsync([Connection], _directory["signing.key"], acceptors: 3, origin: "synod/test", serviceId: "books");
        }

        _server = await RunningServer.StartOnTablesAsync(Connection, _directory["signing.key"], acceptors: 3, "books");
        await _server.OpenBankAsync();
    }

    public async Task DisposeAsync()
    {
        // xUnit creates the fixture for skipped tests too. Its start then fails, so these may be null.
        await (_server?.DisposeAsync() ?? default);
        await (_tables?.DisposeAsync() ?? default);
    }

    public void Dispose() => _directory.Dispose();
}
