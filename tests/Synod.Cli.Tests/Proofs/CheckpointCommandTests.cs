namespace Synod.Cli.Tests;

[Trait("Tier", "Thorough")]
public sealed class CheckpointCommandTests : IDisposable
{
    private readonly Scratch _directory = new();

    private string Saved => _directory["bank.checkpoint"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_chain_that_grows_is_followed_and_one_that_was_put_back_or_written_anew_is_not()
    {
        var (data, copy) = (_directory["data"], _directory["copy"]);
        await using (var server = await RunningServer.StartAsync(data))
        {
            await server.OpenBankAsync();
            await server.RunAsync("signing-key", "history", "-o", _directory["bank.keys"]);
            Assert.Equal(ExitCode.Ok, (await server.RunAsync("checkpoint", "--key", _directory["bank.keys"], "-o", Saved)).Code);
        }

        foreach (var file in Directory.GetFiles(data, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(copy, Path.GetRelativePath(data, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        await using (var server = await RunningServer.StartAsync(data))
        {
            await PayAsync(server, "true", 3);
            Assert.Contains("extends that of", (await FollowAsync(server)).Out, StringComparison.Ordinal);
            Assert.Equal(ExitCode.Ok, (await FollowAsync(server)).Code);
        }

        var trusted = await File.ReadAllTextAsync(Saved);
        Storage.Sqlite.SqliteStoreDirectory.Promote(copy, Proofs.Timeline.First);
        await using var putBack = await RunningServer.StartAsync(copy);
        var shorter = await FollowAsync(putBack);
        await PayAsync(putBack, "false", 5);
        var rewritten = await FollowAsync(putBack);

        Assert.Equal((ExitCode.VerificationFailed, ExitCode.VerificationFailed), (shorter.Code, rewritten.Code));
        Assert.Contains("shorter than it was", shorter.Error, StringComparison.Ordinal);
        Assert.Contains("does not continue", rewritten.Error, StringComparison.Ordinal);
        Assert.Equal(trusted, await File.ReadAllTextAsync(Saved));
    }

    private Task<CliRun> FollowAsync(RunningServer server) =>
        server.RunAsync("checkpoint", "--key", _directory["bank.keys"], "--after", Saved, "-o", Saved);

    private static async Task PayAsync(RunningServer server, string name, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var paid = await server.RunAsync($"transfer --debit cash --credit customers:42 --amount 1 --minor-units --id {name}-{i}");
            Assert.Equal(ExitCode.Ok, paid.Code);
        }
    }
}
