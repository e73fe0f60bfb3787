using System.Diagnostics;

namespace Synod.EndToEnd;

/// <summary>Synod's packages, packed once for all tests.</summary>
public sealed class PackageFeed : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();

    public string Folder => _scratch.Root;

    public Task InitializeAsync() => Tool.RunAsync(new ProcessStartInfo(
        "dotnet", ["pack", Checkout.PathOf("Orleans.sln"), "--no-build", "-c", Checkout.Configuration, "-o", Folder]));

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _scratch.Dispose();
}

[CollectionDefinition(nameof(PackageFeed))]
public sealed class UsersOfPackages : ICollectionFixture<PackageFeed>;
