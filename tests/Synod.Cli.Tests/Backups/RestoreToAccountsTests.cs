using Synod.Server;

namespace Synod.Cli.Tests;

[Trait("Tier", "Long")]
public sealed class RestoreToAccountsTests
{
    [FactIf(Has.Azurite)]
    public async Task A_restore_onto_three_accounts_does_not_need_the_first()
    {
        using var scratch = new Scratch();
        await using (await SynodServer.StartAsync(new ServerOptions(scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, default))
        {
            await Following.RunAsync("", $"backup --data {scratch.Data} -o {scratch["backup"]} --key-kept-elsewhere");
        }

        await using var first = await TableServer.StartAsync();
        await using var second = await TableServer.StartAsync();
        await using var third = await TableServer.StartAsync();
        var others = $"--store {second.ConnectionString} --store {third.ConnectionString}";

        var restore = await CliRun.Of(CliRun.Split(
            $"restore {scratch["backup"]} --store {first.ConnectionString} {others} --acceptors 3 --key {scratch["new.key"]}"));

        Assert.True(restore.Code == ExitCode.Ok, restore.ToString());
        var list = await CliRun.Of(CliRun.Split($"acceptors {others}"));
        Assert.True(list.Code == ExitCode.Ok, list.ToString());
    }
}
