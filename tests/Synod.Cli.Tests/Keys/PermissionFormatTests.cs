using Synod.Server;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>The last release cannot read the permissions call and follow, so they need format 12.</summary>
public sealed class PermissionFormatTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("call")]
    [InlineData("bank/call")]
    [InlineData("follow")]
    [InlineData("manage")]
    public async Task Such_a_key_is_refused_under_the_limit_and_raises_the_format_without_it(string permission)
    {
        string admin;
        var options = new ServerOptions(_scratch.Data, "http://127.0.0.1:0") { MaxFormat = 11 };
        await using (var limited = await RunningServer.StartAsync(options))
        {
            admin = (await CreateOnHostAsync("admin", "administer")).Json.GetProperty("secret").GetString()!;
            await SignInAsync(limited, admin);

            var overHttp = await limited.RunAsync($"key create app --may {permission} --json");
            var onHost = await CreateOnHostAsync("app", permission);

            Assert.Contains("upgrade-incomplete", overHttp.ToString(), StringComparison.Ordinal);
            Assert.Equal(ExitCode.Refused, onHost.Code);
            Assert.Contains("through the running service", onHost.ToString(), StringComparison.Ordinal);
            Assert.Equal(11, SqliteStoreDirectory.ReadFormat(_scratch.Data));
            await limited.StopAsync();
        }

        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);
        await SignInAsync(server, admin);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync($"key create app --may {permission}")).Code);
        Assert.Equal(12, SqliteStoreDirectory.ReadFormat(_scratch.Data));
        Assert.Equal(ExitCode.Ok, (await CreateOnHostAsync("second", permission)).Code);
    }

    private static async Task SignInAsync(RunningServer server, string key)
    {
        server.Key = key;
        await Eventually.ReadAsync(() => server.RunAsync("whoami --json"), run => run.Out.Contains("\"admin\"", StringComparison.Ordinal));
    }

    private Task<CliRun> CreateOnHostAsync(string name, string permission) =>
        CliRun.Of(["key", "create", name, "--may", permission, "--data", _scratch.Data, "--json"]);
}
