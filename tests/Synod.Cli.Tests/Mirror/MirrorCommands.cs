namespace Synod.Cli.Tests;

/// <summary>Command lines that must succeed.</summary>
internal static class MirrorCommands
{
    /// <summary>Runs command lines of words without spaces.</summary>
    public static async Task MustRunAsync(this RunningServer server, params string[] lines)
    {
        foreach (var line in lines)
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, $"{line}\n{run}");
        }
    }

    /// <summary>Brings the mirror of a ledger or a pattern up to date.</summary>
    public static async Task MirrorAsync(this RunningServer server, string ledgers, string to)
    {
        var run = await server.RunAsync("mirror", "--once", "--ledger", ledgers, "--to", to);
        Assert.True(run.Code == ExitCode.Ok, $"{run}");
    }
}
