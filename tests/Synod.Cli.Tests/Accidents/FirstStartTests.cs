using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Engine.Access;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests.Accidents;

/// <summary>A store is created only where it lasts, and where a later start would notice its loss.</summary>
[Trait("Lane", "Deadlines")]
public sealed class FirstStartTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Only_in_Development_an_application_creates_a_store_at_a_relative_path()
    {
        var refusal = await Assert.ThrowsAsync<StoreDirectoryException>(() => RunApplicationAsync(Environments.Staging));
        Assert.Contains("is a relative path", refusal.Message, StringComparison.Ordinal);

        await RunApplicationAsync(Environments.Development);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_server_remembers_its_store_in_the_users_state_folder()
    {
        Assert.Contains(ServerProcess.Listening, await ServeAsync(Server(state: _scratch["state"])), StringComparison.Ordinal);
        Directory.Move(_scratch.Data, _scratch["unmounted"]);

        var refusal = await ServeAsync(Server(state: _scratch["state"], "--create"));

        Assert.Contains($"but '{_scratch["state/synod/directories"]}", refusal, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_server_whose_home_is_its_data_directory_needs_create()
    {
        var inside = Path.Combine(_scratch.Data, ".local", "state");

        Assert.Contains("pass --create once", await ServeAsync(Server(inside)), StringComparison.Ordinal);

        Assert.Contains(ServerProcess.Listening, await ServeAsync(Server(inside, "--create")), StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_container_creates_no_store_outside_its_volumes()
    {
        // The folder does not exist, so it is on the root file system.
        var start = ServerProcess.Program("synod.dll", ["serve", "--data", "/synod-no-volume", "--urls", "http://127.0.0.1:0"]);
        start.Environment["DOTNET_RUNNING_IN_CONTAINER"] = "true";
        start.Environment.Remove("DOTNET_SDK_VERSION");

        Assert.Contains("Mount a volume at '/synod-no-volume'", await ServeAsync(start), StringComparison.Ordinal);
    }

    // Returns the output of a server that has either refused or begun to serve.
    private static async Task<string> ServeAsync(ProcessStartInfo start)
    {
        await using var server = ServerProcess.Start(start);
        await ((Task)server.Heard).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return server.Output;
    }

    private ProcessStartInfo Server(string state, params string[] options)
    {
        var start = ServerProcess.Program(
            "synod.dll",
            ["serve", "--data", _scratch.Data, "--urls", "http://127.0.0.1:0", "--first-key", AccessKey.HashOf("first"), .. options]);

        // The data directory is then outside the temporary folder, as a real one is.
        start.Environment["TMPDIR"] = Directory.CreateDirectory(_scratch["tmp"]).FullName;
        start.Environment["XDG_STATE_HOME"] = state;
        return start;
    }

    private async Task RunApplicationAsync(string environment)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        builder.Services.AddSynodLedger(Path.GetRelativePath(".", _scratch.Data));
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }
}
