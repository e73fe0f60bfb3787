using Synod.Cli;
using Synod.Hosting;
using Synod.Storage.AzureTables;

namespace Synod.Storage.Tables.Tests;

/// <summary><c>synod acceptors replace</c> on a store whose primary account is not among the connections.</summary>
public sealed class LostHomeTests
{
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Thorough")]
    public async Task An_omitted_home_is_replaced_only_after_a_declaration()
    {
        using var scratch = new Scratch();
        using var signer = PemCheckpointSigner.Create(scratch["signing.key"]);
        await using var home = await TableServer.StartAsync();
        await using var second = await TableServer.StartAsync();
        await using var third = await TableServer.StartAsync();
        await using var fresh = await TableServer.StartAsync();
        string[] accounts = [home.ConnectionString, second.ConnectionString, third.ConnectionString];
        await HomeStore.OpenAsync(new AzureBackend(), accounts, _ => signer, TimeProvider.System);
        string[] replace =
            ["acceptors", "replace", "1", "--at", fresh.ConnectionString, "--store", accounts[1], "--store", accounts[2], "--no-wait"];

        var refused = await CliRun.Of(replace);

        Assert.NotEqual(ExitCode.Ok, refused.Code);
        Assert.Contains("--home-lost", refused.Error, StringComparison.Ordinal);
        await Assert.ThrowsAsync<TableStoreException>(
            () => SharedTables.ReadAsync(new AzureBackend(), [fresh.ConnectionString], null, default));

        var declared = await CliRun.Of([.. replace, "--home-lost"]);

        Assert.Equal(ExitCode.Ok, declared.Code);
        Assert.Contains("is now the store's home", declared.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_declaration_is_only_for_tables()
    {
        using var scratch = new Scratch();

        var run = await CliRun.Of(["acceptors", "replace", "1", "--at", scratch["disk"], "--home-lost", "--data", scratch.Data]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("--home-lost takes", run.Error, StringComparison.Ordinal);
    }
}
