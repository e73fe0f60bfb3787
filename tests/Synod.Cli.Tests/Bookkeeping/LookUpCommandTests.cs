namespace Synod.Cli.Tests;

/// <summary>The terminal's side of the reads that the console uses.</summary>
public sealed class LookUpCommandTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task History_search_and_caller_are_shown()
    {
        await using var server = await RunningServer.StartAsync(_directory["data"]);
        await server.OpenBankAsync();
        await server.RunAsync("transfer --debit cash --credit customers:42 --amount 700 --minor-units --id first --effective 2025-01-31");
        await server.RunAsync("transfer --debit cash --credit customers:42 --amount 50 --minor-units --id second --effective 2025-03-01");

        Assert.Matches(
            @"2025-03 +0\.00 USD +0\.50 USD +7\.50 USD *\r?\n +2025-01 +0\.00 USD +7\.00 USD +7\.00 USD",
            (await server.RunAsync("account history customers:42 --by month --period 2025")).Out);
        Assert.Equal("first", await FoundAsync("--id first third"));
        Assert.Equal("second", await FoundAsync("--search ECON"));
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("transaction list --id a+b")).Code);
        Assert.Equal("caller  anyone: the service has no keys\nmay     administer\n", (await server.RunAsync("whoami")).Out);

        async Task<string?> FoundAsync(string options) => Assert.Single(
            (await server.RunAsync("transaction list --json " + options)).Json.EnumerateArray()).GetProperty("id").GetString();
    }
}
