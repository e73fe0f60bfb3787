namespace Synod.Cli.Tests;

/// <summary>A backup does not replace keys of which its place may have the only copy.</summary>
[Trait("Tier", "Thorough")]
public sealed class OverwriteTests : BackedUpBank
{
    private string Folder => Files["backup"];

    [Fact]
    public async Task An_unencrypted_signing_key_stays()
    {
        var (key, passphrase) = (Path.Combine(Data, "signing.key"), Files.Write("passphrase", "a rather long passphrase"));
        var before = await File.ReadAllTextAsync(key);

        await DoAsync($"backup --data {Data} -o {Data} --with-key {passphrase}", ExitCode.Usage, "would overwrite");

        Assert.Equal(before, await File.ReadAllTextAsync(key));
    }

    [Fact]
    public async Task The_names_of_revoked_keys_stay_until_they_are_imported()
    {
        var restored = Files["restored"];
        await Server.StopAsync();
        await CreateAsync("admin", Data);
        await CreateAsync("zacharias", Data);
        Expect(await CliRun.Of($"key revoke zacharias --data {Data}"));
        Expect(await CliRun.Of($"backup --data {Data} -o {Folder} --key-kept-elsewhere"));
        Expect(await CliRun.Of($"restore {Folder} --data {restored} --replace --nothing-lost --key {Path.Combine(Data, "signing.key")}"));
        var secret = await CreateAsync("admin", restored);

        Expect(await CliRun.Of($"backup --data {restored} -o {Folder}"), ExitCode.Unavailable, "that the store lacks");

        await using var server = await RunningServer.StartCopyAsync(restored);
        await Following.RunAsync(server.Url, $"key import {Folder} --accept-revocations-lost", secret);
        Expect(await CliRun.Of($"backup --data {restored} -o {Folder} --key-kept-elsewhere"));
        Assert.True(Holds(Folder, [.. "zacharias"u8]));

        static async Task<string> CreateAsync(string name, string data) =>
            Expect(await CliRun.Of($"key create {name} --may administer --data {data} --json")).Json.GetProperty("secret").GetString()!;
    }
}
