using System.Text;
using Synod.Engine.Access;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The original is destroyed. Only its backup, the passphrase and what its customers hold are left.</summary>
[Trait("Tier", "Long")]
public sealed class RestoreDrillTests : IDisposable
{
    private const string First = "synod_the-first-key";

    private static readonly string[] Erased = ["Lovelace", "zacharias"];

    private readonly Scratch _held = new();
    private readonly Scratch _machine = new();

    public void Dispose()
    {
        _held.Dispose();
        _machine.Dispose();
    }

    [TheoryIf(Has.Azurite | Has.SeaweedFs)]
    [InlineData("folder")]
    [InlineData("s3-versioned")]
    [InlineData("azure")]
    public async Task A_backup_and_its_passphrase_bring_back_the_books_the_signing_key_and_the_api_keys(string kind)
    {
        await using var place = await ObjectStoreServer.StartAsync(kind);
        var withKey = $"--with-key {_held.Write("passphrase", "a rather long passphrase")}";
        var (ops, tenant, fired) = await LiveAndLoseAsync(place, withKey);
        Assert.All(Erased, name => Assert.False(place.Holds(Encoding.UTF8.GetBytes(name)), name));
        Assert.Contains("can be restored", Ok(await place.RunAsync($"backup verify {place.Arguments}")).Out, StringComparison.Ordinal);

        Ok(await place.RunAsync($"restore {place.Arguments} --data {_machine.Data} --replace --after-loss {withKey}"));
        var rescue = Ok(await CliRun.Of($"key create rescue --may administer --data {_machine.Data} --json")).Json.GetProperty("secret");
        await using (var server = await ServeAsync(_machine.Data))
        {
            Ok(await place.RunAsync($"key import {place.Arguments} --accept-revocations-lost --server {server.Url} --api-key {rescue}"));

            Ok(await PayAsync(server, tenant));
            Assert.Equal(ExitCode.Refused, (await PayAsync(server, fired)).Code);
            Assert.Equal(ExitCode.Refused, (await PayAsync(server, First)).Code);
            server.Key = ops;
            Assert.Equal("2501", Ok(await server.RunAsync("account show customers:42 --json")).Json.GetProperty("balance").GetString());
            Ok(await server.RunAsync($"signing-key history -o {_machine["bank.keys"]}"));
            Ok(await server.RunAsync($"receipt verify {_held["receipt"]} --key {_machine["bank.keys"]}"));
            Assert.StartsWith(
                (await File.ReadAllTextAsync(_held["bank.keys"])).TrimEnd(), await File.ReadAllTextAsync(_machine["bank.keys"]),
                StringComparison.Ordinal);
            await server.StopAsync();
        }

        await CliRun.AssertAuditAsync(_machine.Data);
        Assert.DoesNotContain(
            Directory.GetFiles(_machine.Root, "*", SearchOption.AllDirectories),
            file => Erased.Any(name => File.ReadAllText(file, Encoding.Latin1).Contains(name, StringComparison.Ordinal)));
    }

    private static Task<RunningServer> ServeAsync(string data) =>
        RunningServer.StartAsync(new ServerOptions(data, "http://127.0.0.1:0") { FirstKey = AccessKey.HashOf(First) });

    private static Task<CliRun> PayAsync(RunningServer server, string key) =>
        server.RunAsync($"transfer --debit cash --credit customers:42 --amount 1 --minor-units --id {Guid.NewGuid():N} --api-key {key}");

    private static CliRun Ok(CliRun run)
    {
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run;
    }

    private async Task<(string Ops, string Tenant, string Fired)> LiveAndLoseAsync(ObjectStoreServer place, string withKey)
    {
        using var original = new Scratch();
        await using var server = await ServeAsync(original.Data);
        var backUp = $"backup --data {original.Data} -o {place.Arguments} {withKey}";
        server.Key = First;
        await server.OpenBankAsync();
        Assert.True(Ok(await server.RunAsync("key upgrade --json")).Json.GetProperty("inKeyLog").GetBoolean());
        server.Key = await CreateAsync("ops --may administer");
        var (tenant, fired) = (await CreateAsync("tenant --may bank/write"), await CreateAsync("zacharias --may bank/write"));
        Ok(await server.RunAsync("account open ada --asset USD/2 --metadata name=Lovelace"));
        Ok(await server.RunAsync($"receipt get t-1 -o {_held["receipt"]}"));
        Ok(await server.RunAsync($"signing-key history -o {_held["bank.keys"]}"));
        Ok(await place.RunAsync(backUp));
        Assert.All(Erased, name => Assert.True(place.Holds(Encoding.UTF8.GetBytes(name)), name));
        foreach (var line in new[] { "key revoke first", "key revoke zacharias", "erase author zacharias", "erase account ada" })
        {
            Ok(await server.RunAsync(line));
        }

        Ok(await place.RunAsync(backUp));
        return (server.Key, tenant, fired);

        async Task<string> CreateAsync(string key) =>
            Ok(await server.RunAsync($"key create {key} --json")).Json.GetProperty("secret").GetString()!;
    }
}
