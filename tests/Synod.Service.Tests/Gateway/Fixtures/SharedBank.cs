namespace Synod.Gateway.Tests;

/// <summary>A gateway with the ledger "bank", for the tests of a class that record nothing in it.</summary>
public sealed class SharedBank : IAsyncLifetime
{
    internal GatewayHost Host { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Host = await GatewayHost.StartAsync();
        await Host.OpenBankAsync();
    }

    public async Task DisposeAsync() => await Host.DisposeAsync();
}
