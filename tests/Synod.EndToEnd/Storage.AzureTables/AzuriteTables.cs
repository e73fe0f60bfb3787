using Azure.Core.Pipeline;
using Synod.Azurite;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The emulator that all tests of this folder share.</summary>
public sealed class AzuriteTables : IAsyncLifetime
{
    private AzuriteServer? _server;

    /// <summary>What a client connects with.</summary>
    public string ConnectionString => _server!.ConnectionString;

    /// <summary>A name that no other test has: letters and digits, a letter first.</summary>
    public static string NewName() => "t" + Guid.NewGuid().ToString("N");

    public async Task InitializeAsync() => _server = await AzuriteServer.StartAsync();

    public Task DisposeAsync() => _server?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>A table, over the network or another transport.</summary>
    internal AzureTable Table(string name, HttpPipelineTransport? transport = null) =>
        new(TableServices.Connect(ConnectionString, new PatientRequests(), transport), name);

    /// <summary>A new table.</summary>
    internal async Task<AzureTable> NewTableAsync()
    {
        var table = Table(NewName());
        await table.CreateIfMissingAsync(default);
        return table;
    }
}

/// <summary>The tests that need the emulator.</summary>
[CollectionDefinition(Name)]
public sealed class AzuriteTests : ICollectionFixture<AzuriteTables>
{
    public const string Name = "Azurite";
}
