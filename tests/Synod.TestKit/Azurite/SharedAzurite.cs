namespace Synod.Azurite;

/// <summary>One emulator of each service for all tests of this process, in which each test gets an account of its own.</summary>
/// <remarks>An emulator starts at its first use, and ends with this process.</remarks>
public sealed class SharedAzurite
{
    // The emulator reads its accounts at its start, from a variable that Linux limits to 128 KiB.
    private static readonly string[] Accounts = [.. Enumerable.Range(0, 1_000).Select(number => $"account{number}")];

    private static readonly SharedAzurite Tables = new(AzuriteServer.Tables);
    private static readonly SharedAzurite Blobs = new(AzuriteServer.Blobs);

    private readonly Lazy<Task<AzuriteServer>> _server;
    private int _taken;

    private SharedAzurite(string service) => _server = new(() => Task.Run(() => AzuriteServer.StartAsync(service, Accounts)));

    /// <summary>An empty account of the table service.</summary>
    public static Task<EmulatedAccount> NewTablesAsync() => Tables.NewAccountAsync();

    /// <summary>An empty account of the blob service.</summary>
    public static Task<EmulatedAccount> NewBlobsAsync() => Blobs.NewAccountAsync();

    private async Task<EmulatedAccount> NewAccountAsync()
    {
        var server = await _server.Value;
        return server.AccountNamed(Accounts[Interlocked.Increment(ref _taken) - 1]);
    }
}

/// <summary>A storage account in an emulator.</summary>
/// <param name="Service">The service as connection strings name it: Table or Blob.</param>
/// <param name="Endpoint">The address of that service.</param>
public sealed record EmulatedAccount(string Service, string Name, Uri Endpoint)
{
    /// <summary>The text that a client connects with.</summary>
    public string ConnectionString =>
        $"DefaultEndpointsProtocol=http;AccountName={Name};AccountKey={AzuriteServer.Key};{Service}Endpoint={Endpoint}";
}
