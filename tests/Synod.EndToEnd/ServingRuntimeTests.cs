using System.Net.Sockets;

namespace Synod.EndToEnd;

/// <summary><c>synod serve</c> restarts itself with a setting of .NET.</summary>
[Trait("Tier", "Thorough")]
public sealed class ServingRuntimeTests : IDisposable
{
    private const string Variable = "DOTNET_TC_CallCountingDelayMs";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Linux)]
    [InlineData(null, "0")]
    [InlineData("64", "64")]
    public async Task A_server_has_the_setting_and_is_the_process_that_was_started(string? given, string expected)
    {
        var data = _scratch["données with 'spaces'"];
        var start = ServerProcess.Through([], "synod.dll", ["serve", "--data", data, "--urls", "http://127.0.0.1:0"]);
        start.Environment["DOTNET_EnableDiagnostics"] = "1";
        start.Environment["KEPT"] = "a=b c";
        start.Environment.Remove(Variable);
        if (given is not null)
        {
            start.Environment[Variable] = given;
        }

        await using var server = ServerProcess.Start(start);
        await server.Heard;

        var environment = (await File.ReadAllTextAsync($"/proc/{server.Id}/environ")).Split('\0');
        Assert.Equal($"{Variable}={expected}", Assert.Single(environment, one => one.StartsWith(Variable, StringComparison.Ordinal)));
        Assert.Contains("KEPT=a=b c", environment);
        Assert.True(Directory.Exists(data));

        // Tools such as dotnet-trace connect to this socket.
        var sockets = new DirectoryInfo(Path.GetTempPath()).GetFiles($"dotnet-diagnostic-{server.Id}-*");
        using var tool = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await tool.ConnectAsync(new UnixDomainSocketEndPoint(sockets.MaxBy(file => file.LastWriteTime)!.FullName));
        tool.Close();

        Assert.Equal(0, await server.StopAsync());
    }
}
