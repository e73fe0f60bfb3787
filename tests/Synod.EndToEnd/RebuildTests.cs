using System.Diagnostics;

namespace Synod.EndToEnd;

/// <summary>The README runs the tests beside a running server, and Windows lets no build replace that server's files.</summary>
[Trait("Tier", "Long")]
public sealed class RebuildTests : IDisposable
{
    private readonly Scratch _clone = new();

    public void Dispose() => _clone.Dispose();

    [FactIf(Has.Linux)]
    public async Task A_build_of_the_solution_changes_no_file_beside_the_server()
    {
        await RunAsync("sh", "-c", "git -C \"$0\" ls-files -z | tar -C \"$0\" --null -T - -c | tar -x", Checkout.Root);
        await RunAsync("dotnet", "build", "src/Synod.Server", "--disable-build-servers");
        var before = WriteTimes();

        await RunAsync("dotnet", "build", "Orleans.sln", @"-target:src\Synod_Server", "--disable-build-servers");

        Assert.NotEmpty(before);
        Assert.Empty(WriteTimes().Except(before));
    }

    private (string File, DateTime Written)[] WriteTimes() =>
    [
        .. new DirectoryInfo(_clone["src/Synod.Server/bin"]).GetFiles("*", SearchOption.AllDirectories)
            .Select(file => (file.Name, file.LastWriteTimeUtc)),
    ];

    private Task<string> RunAsync(string program, params string[] arguments)
    {
        // As on a newcomer's machine, where only the solution's build leaves out .NET 8.
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _clone.Root };
        start.Environment.Remove("CI");
        start.Environment.Remove("WithoutNet8");
        return Tool.RunAsync(start);
    }
}
