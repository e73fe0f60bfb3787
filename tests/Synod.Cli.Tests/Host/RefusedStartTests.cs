namespace Synod.Cli.Tests;

public sealed class RefusedStartTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("serve --must-exist", "There is no store")]
    [InlineData("silo", "synod-silo: ")]
    public async Task A_refused_start_exits_with_1_and_says_so_in_JSON(string line, string message)
    {
        var run = await CliRun.Of(CliRun.Split($"{line} --data {_scratch.Data} --urls http://127.0.0.1:0 --json"));

        var error = run.Json.GetProperty("error");
        Assert.Equal((ExitCode.Refused, 1), (run.Code, error.GetProperty("exitCode").GetInt32()));
        Assert.StartsWith(message, error.GetProperty("message").GetString(), StringComparison.Ordinal);
    }
}
