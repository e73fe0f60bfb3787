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

    [Theory]
    [InlineData("SYNOD_STORE", "--store")]
    [InlineData("SYNOD_KEY", "--key")]
    [InlineData("SYNOD_PUBLIC_URL", "--public-url")]
    [InlineData("SYNOD_OPEN", "--open")]
    public async Task A_server_does_not_start_beside_a_variable_that_it_would_ignore(string variable, string option)
    {
        var run = await ServeAsync(new() { [variable] = "true" });

        Assert.NotEqual(ExitCode.Ok, run.Code);
        Assert.Contains($"Pass {option} on the command line, or unset {variable}.", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch.Data));
    }

    [Fact]
    public async Task A_server_starts_beside_variables_that_are_empty_false_or_overridden()
    {
        var run = await ServeAsync(new() { ["SYNOD_STORE"] = "", ["SYNOD_OPEN"] = "false", ["SYNOD_DATA"] = "elsewhere" });

        Assert.Contains(ServerProcess.Listening, run.Out, StringComparison.Ordinal);
    }

    private Task<CliRun> ServeAsync(Dictionary<string, string> environment) => CliRun.Of(
        ["serve", "--data", _scratch.Data, "--urls", "http://127.0.0.1:0"], environment: environment, until: ServerProcess.Listening);
}
