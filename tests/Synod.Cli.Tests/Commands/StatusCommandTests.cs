namespace Synod.Cli.Tests;

/// <summary>The first command of an operator.</summary>
public sealed class StatusCommandTests : IDisposable
{
    private readonly Scratch _directory = new();

    [Fact]
    public async Task It_shows_the_server_and_its_shards_and_says_at_once_when_nobody_answers()
    {
        await using var server = await RunningServer.StartAsync(_directory["data"], acceptors: 3);
        await server.RunAsync("ledger create bank --shards 2");

        var run = await server.RunAsync("status");

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.StartsWith("service  ready\n", run.Out, StringComparison.Ordinal);
        Assert.Contains("3 of 3", run.Out, StringComparison.Ordinal);
        Assert.Contains("bank/1", run.Out, StringComparison.Ordinal);
        Assert.Equal(3, (await server.RunAsync("status --json")).Json.GetProperty("shards").GetArrayLength());

        // The command asks a stopped server once, and does not retry for a minute.
        var address = server.Url;
        await server.StopAsync();
        var gone = await CliRun.Of(["status", "--server", address]);
        Assert.Equal(ExitCode.Unavailable, gone.Code);
        Assert.Contains(address[7..], gone.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _directory.Dispose();
}
