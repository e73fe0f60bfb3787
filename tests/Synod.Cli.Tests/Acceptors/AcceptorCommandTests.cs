using System.Text.Json.Nodes;

namespace Synod.Cli.Tests;

/// <summary><c>synod acceptors</c> on a data directory.</summary>
[Trait("Tier", "Thorough")]
public sealed class AcceptorCommandTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Manifest => Path.Combine(_scratch.Data, "synod.json");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task One_of_three_acceptors_is_deleted_again_and_again_while_clients_pay()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data, acceptors: 3);
        await using var payers = await Payers.StartAsync(server.Url, shards: 2, clients: 1);
        var (acceptors, random) = (new List<int> { 1, 2, 3 }, new Random(40));
        for (var next = 4; next < 4 + Effort.Of(3, 50); next++)
        {
            var lost = acceptors[random.Next(3)];
            File.Delete(Path.Combine(_scratch.Data, $"acceptor-{lost}.db"));
            await payers.GoOnAsync();
            await Rot.UntilStatusSaysAsync(server.Url, $"would not survive .* run 'synod acceptors replace {lost} --data ");

            var done = await RunAsync($"replace {lost} --json");

            acceptors = [.. acceptors.Where(number => number != lost), next];
            Assert.Equal(acceptors.Select(number => $"{number} ready"), StatesOf(done));
        }

        await payers.StopAsync();
        var status = await Rot.UntilStatusSaysAsync(server.Url, "would survive the loss of one more copy");
        Assert.DoesNotContain("warning", status, StringComparison.Ordinal);
        await payers.AssertAllPaidAsync(server.Url);
        await server.StopAsync();
        await CliRun.AssertAuditAsync(_scratch.Data);

        // The original command line still starts the store, and no warning takes its files for a copy.
        await using var again = await RunningServer.StartAsync(_scratch.Data, acceptors: 3);
        Assert.DoesNotContain("warning", await StatusAsync(again), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_acceptor_becomes_three_on_other_disks_and_one_again()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        Assert.Contains("synod acceptors add --at DIR --at DIR", await StatusAsync(server), StringComparison.Ordinal);

        await RunAsync($"add --at {_scratch["disk2"]} --at {_scratch["disk3"]}");
        await Rot.UntilStatusSaysAsync(server.Url, "would survive the loss of one more copy: 3 of 3");
        await CliRun.AssertAuditAsync(_scratch.Data);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync("erase account customers:42")).Code);
        var removed = await RunAsync("remove 1 2 --json");

        Assert.Equal(["3 ready"], StatesOf(removed));
        Assert.Contains($"Acceptor 2 in '{_scratch["disk2"]}' is no longer used", removed.Error, StringComparison.Ordinal);
        Directory.Delete(_scratch["disk2"], recursive: true);
        Assert.DoesNotContain("Ada", (await server.RunAsync("account show customers:42")).Out, StringComparison.Ordinal);
        await CliRun.AssertAuditAsync(server.Url);
    }

    [Fact]
    public async Task A_backup_of_a_store_that_has_changed_its_acceptors_is_restored_to_one_that_changes_its_own()
    {
        await using (var server = await RunningServer.StartAsync(_scratch.Data, acceptors: 3))
        {
            await server.OpenBankAsync();
            await RunAsync("replace 1");
            await RunAsync("replace 2");
            await Following.RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        }

        Assert.Equal(ExitCode.Ok, (await CliRun.Of($"restore {_scratch["backup"]} --data {_scratch["copy"]}")).Code);
        await using var copy = await RunningServer.StartCopyAsync(_scratch["copy"]);
        var added = await CliRun.Of($"acceptors add --at {_scratch["copy"]} --at {_scratch["copy"]} --data {_scratch["copy"]} --json");

        Assert.Equal(["1 ready", "2 ready", "3 ready"], StatesOf(added));
        Assert.Equal(ExitCode.Ok, (await copy.RunAsync("transfer --debit cash --credit customers:42 --amount 0.01 --id t-2")).Code);
        await CliRun.AssertAuditAsync(_scratch["copy"]);
    }

    [Fact]
    public async Task A_requested_plan_waits_for_the_next_start_and_can_be_cancelled_until_then()
    {
        await MakeStoreAsync();

        Assert.Equal(["1 ready", "2 leaving", "3 ready", "4 joining"], StatesOf(await RunAsync("replace 2 --no-wait --json")));
        Assert.Contains("are changing to 1, 3, 4", (await RunAsync("replace 3", ExitCode.Refused)).Error, StringComparison.Ordinal);
        await RunAsync("cancel");
        await RunAsync("replace 3 --no-wait");
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);

        await Rot.UntilStatusSaysAsync(server.Url, "3 of 3 acceptors answer|but not that of");
        Assert.Equal(["1 ready", "2 ready", "5 ready"], StatesOf(await RunAsync("--json")));
    }

    [Fact]
    public async Task A_rebuilt_directory_that_gets_its_acceptor_before_its_first_start_is_not_set_back()
    {
        await using (var server = await RunningServer.StartAsync(_scratch.Data))
        {
            await server.OpenBankAsync();
            await RunAsync($"add --at {_scratch["disk2"]} --at {_scratch["disk3"]}");
        }

        // A store is remembered from its first API key on.
        await Following.RunAsync("", $"key create ops --may administer --data {_scratch.Data}");
        await (await RunningServer.StartCopyAsync(_scratch.Data)).DisposeAsync();
        Directory.Move(_scratch.Data, _scratch["lost"]);
        Directory.CreateDirectory(_scratch.Data);
        File.Copy(_scratch["disk3/synod.json.copy"], Manifest);
        File.Copy(_scratch["lost/signing.key"], Path.Combine(_scratch.Data, "signing.key"));

        await RunAsync("replace 1 --no-wait");

        Assert.NotEmpty(Directory.GetFiles(_scratch.Data, "acceptor-*.db"));
        await (await RunningServer.StartCopyAsync(_scratch.Data)).DisposeAsync();
    }

    [Fact]
    public async Task An_older_description_makes_no_number_twice_and_is_named_by_a_backup()
    {
        await MakeStoreAsync();
        var older = await File.ReadAllTextAsync(Manifest);
        await using (await RunningServer.StartCopyAsync(_scratch.Data))
        {
            await RunAsync("replace 2");
        }

        await File.WriteAllTextAsync(Manifest, older);

        Assert.Contains("is an older copy", (await RunAsync("replace 2", ExitCode.Refused)).Error, StringComparison.Ordinal);
        var backup = await CliRun.Of($"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        Assert.Equal((ExitCode.Unavailable, true), (backup.Code, backup.Error.Contains("are changing", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("replace 7", ExitCode.Refused, "no acceptor 7. It has 1, 2, 3")]
    [InlineData("replace 1 1", ExitCode.Usage, "each acceptor once")]
    [InlineData("replace 1 2 --at x", ExitCode.Usage, "once for each")]
    [InlineData("replace two", ExitCode.Usage, "two")]
    [InlineData("remove 1", ExitCode.Refused, "would leave 2 acceptors")]
    [InlineData("remove 1 2 3", ExitCode.Refused, "would leave 0 acceptors")]
    [InlineData("add --at SCRATCH/a", ExitCode.Refused, "would leave 4 acceptors")]
    [InlineData("replace 1 --at SCRATCH/file/below", ExitCode.Refused, "cannot be made")]
    [InlineData("replace 1 --at SCRATCH/other", ExitCode.Refused, "belongs to another store")]
    [InlineData("cancel", ExitCode.Refused, "No change")]
    [InlineData("--store UseDevelopmentStorage=true", ExitCode.Usage, "or --store for a database, not both")]
    public async Task A_change_that_cannot_be_meant_changes_nothing(string line, ExitCode code, string words)
    {
        await MakeStoreAsync();
        await Storage.Sqlite.SqliteStoreDirectory.OpenOrCreate(_scratch["other"], 1, null, TimeProvider.System).DisposeAsync();
        _scratch.Write("file", "");
        var before = await File.ReadAllTextAsync(Manifest);

        var run = await RunAsync(line.Replace("SCRATCH", _scratch.Root, StringComparison.Ordinal), code);

        Assert.Contains(words, run.Error, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllTextAsync(Manifest));
    }

    [Fact]
    public async Task A_plan_that_was_edited_is_refused()
    {
        await MakeStoreAsync();
        await RunAsync("replace 2 --no-wait");
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(Manifest))!;
        manifest["plan"]!["highest"] = 3;
        await File.WriteAllTextAsync(Manifest, manifest.ToJsonString());

        Assert.Contains("fields are invalid", (await RunAsync("cancel", ExitCode.Usage)).Error, StringComparison.Ordinal);
    }

    private static IEnumerable<string> StatesOf(CliRun run) =>
        run.Json.GetProperty("acceptors").EnumerateArray().Select(one => $"{one.GetProperty("number")} {one.GetProperty("status")}");

    private static async Task<string> StatusAsync(RunningServer server) => (await server.RunAsync("status")).Out;

    private ValueTask MakeStoreAsync() =>
        Storage.Sqlite.SqliteStoreDirectory.OpenOrCreate(_scratch.Data, 3, null, TimeProvider.System).DisposeAsync();

    private async Task<CliRun> RunAsync(string line, ExitCode expected = ExitCode.Ok)
    {
        var run = await CliRun.Of($"acceptors {line} --data {_scratch.Data}");
        Assert.True(run.Code == expected, run.Out + run.Error);
        return run;
    }
}
