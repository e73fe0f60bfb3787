using System.Diagnostics;
using System.Security.Cryptography;
using Synod.Azurite;
using Synod.Cli;

namespace Synod.EndToEnd;

/// <summary>The commands that a container is started and checked with.</summary>
[Trait("Lane", "Deadlines")]
public sealed class ContainerCommandTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Key => _scratch["signing.key"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_signing_key_is_made_once_and_never_overwritten()
    {
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["signing-key", "create", Key])).Code);
        var made = await File.ReadAllTextAsync(Key);

        foreach (var path in new[] { Key, _scratch.Root, _scratch["missing/signing.key"] })
        {
            var refused = await CliRun.Of(["signing-key", "create", path]);
            Assert.Equal(ExitCode.Usage, refused.Code);
            Assert.Contains(path, refused.Error, StringComparison.Ordinal);
        }

        Assert.Equal(made, await File.ReadAllTextAsync(Key));
    }

    [Fact]
    public async Task A_secret_in_place_of_its_hash_is_refused_and_not_printed()
    {
        var run = await CliRun.Of(["serve", "--data", _scratch.Data, "--urls", "http://127.0.0.1:0", "--first-key", "synod_secret"]);

        Assert.Equal(
            (ExitCode.Usage, "--first-key must be the SHA-256 hash of a key, as 64 lower-case hex digits.\n"), (run.Code, run.Error));
        Assert.False(Directory.Exists(_scratch.Data));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task The_first_key_is_not_refused_while_its_server_starts()
    {
        var (url, hash) = ($"http://127.0.0.1:{Ports.Free()}", Convert.ToHexString(SHA256.HashData("first"u8)));
        var program = Path.Combine(AppContext.BaseDirectory, "Synod.Server.dll");
        await using var server = ServerProcess.Start(
            new ProcessStartInfo("dotnet", [program, "--data", _scratch.Data, "--urls", url, "--first-key", hash]));

        var status = await Eventually.ReadAsync(
            () => CliRun.Of($"status --server {url} --api-key first"), run => run.Code != ExitCode.Unavailable);

        Assert.Equal(ExitCode.Ok, status.Code);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_single_server_takes_both_keys_from_files_and_its_health_needs_none()
    {
        var id = (await CliRun.Of(["signing-key", "create", Key, "--json"])).Json[0].GetProperty("id").GetString();
        var hash = _scratch.Write("first-key", "\uFEFF" + Convert.ToHexString(SHA256.HashData("synod_first"u8)) + "\r\n");
        await using var server = await ServerProcess.StartAsync(_scratch.Data, "--key", Key, "--first-key", "@" + hash);
        using var closed = new ClosedPort();

        Assert.Equal(ExitCode.Refused, (await CliRun.Of($"ledger create bank --server {server.Url}")).Code);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of($"ledger create bank --server {server.Url} --api-key synod_first")).Code);
        var history = await CliRun.Of($"signing-key history --ledger bank --server {server.Url} --api-key synod_first");
        Assert.Contains($"+{id}+", history.Out, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_scratch.Data, "*.key"));
        Assert.Equal(new CliRun(ExitCode.Ok, "whole\n", ""), await CliRun.Of($"health --whole --server {server.Url}"));
        Assert.Equal(ExitCode.Unavailable, (await CliRun.Of($"health --server {server.Url},{closed.Url}")).Code);
        Assert.Equal(ExitCode.Unavailable, (await CliRun.Of($"health --server {server.Url}/v1")).Code);
        var passphrase = _scratch.Write("passphrase", "a passphrase of several words");
        var backup = await CliRun.Of($"backup --data {_scratch.Data} -o {_scratch["backup"]} --with-key {passphrase} --key {Key}");
        Assert.True(File.Exists(_scratch["backup/signing.key"]), backup.Error);

        await server.KillAsync();
        Assert.Contains("is missing", (await ServerProcess.RunToEndAsync(_scratch.Data)).Output, StringComparison.Ordinal);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task The_terminal_is_a_silo_with_the_same_variables_and_exit_codes()
    {
        Assert.Equal(await Tool.TryAsync(ServerProcess.Program("Synod.Silo.dll", [])), await Tool.TryAsync(Silo()));

        var azurite = await SharedAzurite.NewTablesAsync();
        var (start, url) = (Silo("--key", Key, "--data", _scratch.Data, "--silo-port", Ports.Free()), $"http://127.0.0.1:{Ports.Free()}");
        (start.Environment["SYNOD_STORE"], start.Environment["SYNOD_ALONE"]) = (azurite.ConnectionString, "true");
        (start.Environment["SYNOD_URLS"], start.Environment["SYNOD_GATEWAY_PORT"]) = (url, Ports.Free());
        await using var silo = ServerProcess.Start(start);
        await Eventually.TrueAsync(() => silo.HasEnded || silo.Output.Contains("Listening on " + url, StringComparison.Ordinal));

        Assert.True((await CliRun.Of($"ledger create bank --server {url}")).Code == ExitCode.Ok, silo.Output);
        Assert.Equal(0, await silo.StopAsync());

        static ProcessStartInfo Silo(params string[] options) => ServerProcess.Program("synod.dll", ["silo", .. options]);
    }
}
