using System.Net;
using System.Text.Json;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>What a setback means for those who have read the lost history (docs/operate/timelines.md).</summary>
public sealed class TimelineTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly string _url = "http://127.0.0.1:" + Ports.Free();

    private string Bank => _url + "/v1/ledgers/bank";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Two_setbacks_on_four_shards_reach_everybody_who_is_attached()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var (data, log, delivered) = ("data", "log", new Dictionary<string, string>());
        var server = await ServeAsync(data);
        await OpenBankAsync(_url, shards: 4, _scratch["trust"]);
        await RunAsync(_url, $"webhook create shop --url {receiver.Url}");
        await RunAsync(_url, "signing-key history -o " + _scratch["first.keys"]);
        foreach (var round in (string[])["one", "two"])
        {
            await using var follower = await FollowAsync("ahead-" + round);
            await PayAndReceiveAsync("kept-" + round, 8);
            await RunAsync(_url, "balances");
            await RunAsync(_url, $"receipt get kept-{round}-0 -o {_scratch["kept-" + round]}");
            await RunAsync("", $"backup --data {_scratch[data]} -o {_scratch["backup-" + round]} --key-kept-elsewhere");
            await PayAndReceiveAsync("lost-" + round, 16);
            await RunAsync(_url, $"receipt get lost-{round}-0 -o {_scratch["lost-" + round]}");
            await RunAsync(_url, $"mirror --once --to {_scratch[round + ".db"]}");
            var mirror = TryAsync(_url, $"mirror --timeout 200 --to {_scratch[round + ".db"]}");
            var cursor = (await JsonAsync(Bank + "/events?wait=0&limit=1000")).GetProperty("next");
            await CaughtUpAsync(follower.Url, _url);
            await server.StopAsync();
            await server.DisposeAsync();

            await RestoreAsync("backup-" + round, data = round, "--after-loss --force");
            server = await ServeAsync(data);

            Assert.Contains(
                "before a recovery with data loss", (await mirror).Error, StringComparison.Ordinal);
            await PayAndReceiveAsync("new-" + round, 24);
            var timeline = (await JsonAsync(Bank)).GetProperty("timelines").EnumerateArray().Last().GetProperty("id").GetString()!;
            var after = (await JsonAsync($"{Bank}/events?after={cursor}", HttpStatusCode.Gone)).GetProperty("after");
            var events = (await JsonAsync($"{Bank}/events?after={after}")).GetProperty("events").EnumerateArray().ToArray();
            Assert.Equal(Enumerable.Range(0, 24).Select(i => $"new-{round}-{i}").Order(), events.Select(e => Text(e, "subject")).Order());
            Assert.All(events, one => Assert.EndsWith("." + timeline, Text(one, "id"), StringComparison.Ordinal));
            Assert.Contains(
                "was recovered with data loss", (await TryAsync(_url, $"webhook replay shop --after={cursor}")).Error,
            StringComparison.Ordinal);

            var ended = await JsonAsync($"{Bank}/shards/0/{log}/checkpoint", HttpStatusCode.Gone);
            Assert.Contains(log = $"timelines/{timeline}/log", Text(ended, "detail"), StringComparison.Ordinal);
            await StatusWithAsync(follower.Url, $"It is in the timeline {timeline}");
            Assert.Equal(ExitCode.Unavailable, (await TryAsync(follower.Url, "status")).Code);
        }

        await using (server)
        {
            await RunAsync(_url, "receipt get new-one-1 -o " + _scratch["new"]);
            await RunAsync(_url, "signing-key history -o " + _scratch["last.keys"]);
            Assert.Equal("kept-one kept-two new", await VerifiedAsync("last.keys", "kept-one", "lost-one", "kept-two", "lost-two", "new"));
            Assert.Equal("new", await VerifiedAsync("first.keys", "new"));
            Assert.Contains(
                "bank/3 was set back", $"{await RunAsync("", $"audit {_url} --key {_scratch["last.keys"]}")}", StringComparison.Ordinal);
        }

        // The receiver drops repeats by their id, and must get every payment all the same.
        async Task PayAndReceiveAsync(string prefix, int count)
        {
            await PayAsync(_url, prefix, count);
            while (delivered.Values.Count(subject => subject.StartsWith(prefix, StringComparison.Ordinal)) < count)
            {
                var came = await receiver.NextAsync();
                delivered.TryAdd(came.Id, Text(came.Json, "subject"));
                Assert.Equal(delivered[came.Id], Text(came.Json, "subject"));
            }
        }
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_mirror_names_a_setback_that_happens_while_it_copies()
    {
        var mirror = $"mirror --once --to {_scratch["mirror.db"]} --ledger bank --server {_url}";
        var server = await ServeAsync("data");
        await OpenBankAsync(_url, shards: 1, _scratch["trust"]);
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        await PayAsync(_url, "mirrored", 5);
        await RunAsync("", mirror);
        await PayAsync(_url, "next", 1);

        var run = await CliRun.Of(CliRun.Split(mirror + " --timeout 200"), () => new BeforeRequest("/blocks/", async () =>
        {
            await server.DisposeAsync();
            await RestoreAsync("backup", "again", "--after-loss");
            server = await ServeAsync("again");
        }));
        await server.DisposeAsync();

        Assert.Contains("before a recovery with data loss", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Positions_that_were_kept_stay_good_and_lost_ones_are_gone()
    {
        var past = $"{Bank}/accounts?id=a1&effectiveBefore=2020-01-01";
        string[] pages = ["accounts?limit=1", "transactions?limit=1", "accounts/a1/entries?limit=1", "journal?limit=1"];
        JsonElement events, known, lost;
        string[] nexts;
        await using (await ServeAsync("data"))
        {
            await OpenBankAsync(_url, shards: 1, _scratch["trust"]);
            await PayAsync(_url, "kept", 2);
            (events, known) = (await JsonAsync(Bank + "/events?wait=0"), await JsonAsync(past));
            await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
            await PayAsync(_url, "lost", 1);
            (lost, nexts) = (await JsonAsync(past), await NextPagesAsync());
        }

        await RestoreAsync("backup", "again", "--after-loss");
        await using var again = await ServeAsync("again");
        Assert.Equal(Text(events, "events"), Text(await JsonAsync(Bank + "/events?wait=0"), "events"));
        await PayAsync(_url, "new", 3);

        Assert.Equal(3, (await JsonAsync($"{Bank}/events?after={Text(events, "next")}")).GetProperty("events").GetArrayLength());
        Assert.Equal($"{known}", $"{await JsonAsync($"{past}&known={Text(known, "known")}")}");
        await JsonAsync($"{past}&known={Text(await JsonAsync(past), "known")}");
        await JsonAsync($"{past}&known={Text(lost, "known")}", HttpStatusCode.Gone);
        await Task.WhenAll(nexts.Select(next => JsonAsync(next, HttpStatusCode.Gone)));
        await Task.WhenAll((await NextPagesAsync()).Select(next => JsonAsync(next)));
        Assert.Matches("timeline +[0-9a-f]{8} since .*, kept entries 11", (await RunAsync(_url, "ledger show bank")).Out);
        using var tile = await GetAsync(Bank + "/shards/0/log/tile/0/000.p/11");
        Assert.Equal(HttpStatusCode.OK, tile.StatusCode);
        await JsonAsync(Bank + "/shards/0/log/tile/entries/000.p/12", HttpStatusCode.Gone);
        await RunAsync(_url, "signing-key history -o " + _scratch["keys"]);
        await RunAsync(_url, "statement get a1 -o " + _scratch["statement"]);
        await RunAsync("", $"statement verify {_scratch["statement"]} --key {_scratch["keys"]}");

        Task<string[]> NextPagesAsync() =>
            Task.WhenAll(pages.Select(async page => $"{Bank}/{page}&cursor={Text(await JsonAsync($"{Bank}/{page}"), "next")}"));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_webhook_whose_progress_has_outlived_the_events_goes_on_where_the_timeline_ended()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var names = Enumerable.Range(0, 99).Select(i => $"b{i}").Where(id => Ledger.Placement.ShardOf(Ledger.AccountId.Parse(id), 2) == 1)
            .ToArray();
        receiver.RefusedSubject = names[0];
        await using (var first = await ServeAsync("data"))
        {
            await OpenBankAsync(_url, shards: 2, _scratch["trust"]);
            await RunAsync(_url, $"webhook create shop --url {receiver.Url}");
            await PlainBackup.MakeAsync(_scratch.Data, _scratch["early"]);
            await Task.WhenAll(names[..3].Select(id => RunAsync(_url, $"account open {id} --asset USD/2")));
            await RunAsync(_url, $"account open {names[3]} --asset USD/2");
            await UntilFailedAsync(names[0]);
            await first.StopAsync();
        }

        await PlainBackup.MakeAsync(_scratch.Data, _scratch["backup"]);
        Array.ForEach(["bank-1.blocks", "bank-1.state"], file => File.Copy(_scratch["early/" + file], _scratch["backup/" + file], true));
        await RestoreAsync("backup", "again", "--after-loss");
        PlainBackup.Unlock(_scratch["again"]);
        await using var again = await ServeAsync("again");
        await RunAsync(_url, $"account open {names[4]} --asset USD/2");

        await Eventually.ReadAsync(receiver.NextAsync, came => Text(came.Json, "subject") == names[4]);
        await UntilFailedAsync("The event was lost in a recovery with data loss.");

        Task UntilFailedAsync(string text) =>
            Eventually.ReadAsync(
                () => RunAsync(_url, "webhook failed shop --json"), run => run.Out.Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_script_that_does_not_say_whether_blocks_were_lost_restores_nothing()
    {
        await (await ServeAsync("data")).DisposeAsync();
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");

        await AssertRefusedAsync(RestoreLine("backup", "again"), "Give either --after-loss or --nothing-lost.", ExitCode.Usage);

        Assert.False(Directory.Exists(_scratch["again"]));
    }

    [Theory]
    [InlineData("", "\n", true, "signing-key history")]
    [InlineData("", " No \n", false, "[Y/n]")]
    [InlineData(" --nothing-lost", "y\n", false, "")]
    [InlineData(" --after-loss", null, true, "omit --replace for a restore drill")]
    public async Task A_person_is_asked_unless_an_option_answers(string option, string? typed, bool beginsTimeline, string said)
    {
        await (await ServeAsync("data")).DisposeAsync();
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        using var error = new StringWriter();
        using var person = typed is null ? null : new StringReader(typed);

        var code = await SynodCli.RunAsync(
            CliRun.Split(RestoreLine("backup", "again") + option), new CliHost { Out = TextWriter.Null, Error = error, In = person });

        using var manifest = JsonDocument.Parse(await File.ReadAllTextAsync(_scratch["again/synod.json"]));
        Assert.Equal((0, beginsTimeline), (code, manifest.RootElement.TryGetProperty("timeline", out _)));
        Assert.Contains(said, error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_servers_directory_begins_a_timeline_which_a_planned_move_keeps()
    {
        var promote = "promote --data " + _scratch.Data;
        await using (await ServeAsync("data"))
        {
            await AssertRefusedAsync(promote + " --after-loss", "Stop it first.");
        }

        await AssertRefusedAsync(promote, "Give either");
        await AssertRefusedAsync(promote + " --after-loss --nothing-lost", "Give either");
        await AssertRefusedAsync(promote + " --after-loss --lost", "keeps its signing key");
        await AssertRefusedAsync($"restore {_scratch["backup"]} --data {_scratch["copy"]} --after-loss", "--after-loss needs --replace");
        await RunAsync("", promote + " --after-loss");
        string origin;
        await using (await ServeAsync("data"))
        {
            Assert.Matches("^example.com/timeline-[0-9a-f]{8}$", origin = Text(await JsonAsync(_url + "/health/timeline"), "origin"));
        }

        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        await RestoreAsync("backup", "moved", "--nothing-lost");
        await using var moved = await ServeAsync("moved");
        await RunAsync(_url, "ledger create bank");
        Assert.StartsWith(origin + "/bank/0+", (await RunAsync(_url, "signing-key history")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_with_keys_begins_a_timeline_only_with_consent_and_then_cannot_change_the_old_backup()
    {
        var promote = $"promote --data {_scratch.Data} --after-loss";
        var backUp = $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere";
        await (await ServeAsync("data")).DisposeAsync();
        await RunAsync("", $"key create fired --may administer --data {_scratch.Data}");
        await RunAsync("", backUp);
        await RunAsync("", $"promote --data {_scratch.Data} --nothing-lost");
        var before = await File.ReadAllTextAsync(_scratch["data/synod.json"]);

        await AssertRefusedAsync(promote, "Confirm with --accept-revocations-lost");
        Assert.Equal(before, await File.ReadAllTextAsync(_scratch["data/synod.json"]));

        await RunAsync("", promote + " --accept-revocations-lost");
        await RunAsync("", $"key revoke fired --data {_scratch.Data}");
        await (await ServeAsync("data")).DisposeAsync();
        await AssertRefusedAsync(backUp, "another origin or timeline", ExitCode.Refused);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task The_receipt_of_an_earlier_timelines_entry_outlasts_the_next_setback()
    {
        await using (await ServeAsync("data"))
        {
            await OpenBankAsync(_url, shards: 1, _scratch["trust"]);
            await PayAsync(_url, "kept", 1);
        }

        await RunAsync("", $"promote --data {_scratch.Data} --after-loss");
        await using (await ServeAsync("data"))
        {
            await PayAsync(_url, "next", 1);
            await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
            await PayAsync(_url, "lost", 1);
            await RunAsync(_url, "receipt get kept-0 -o " + _scratch["kept"]);
            await RunAsync(_url, "receipt get lost-0 -o " + _scratch["lost"]);
        }

        await RestoreAsync("backup", "restored", "--after-loss");
        await using var restored = await ServeAsync("restored");
        await RunAsync(_url, "signing-key history -o " + _scratch["keys"]);
        Assert.Equal("kept", await VerifiedAsync("keys", "kept", "lost"));
    }

    private static string Text(JsonElement value, string name) => value.GetProperty(name).ToString();

    private Task<RunningServer> ServeAsync(string data) =>
        RunningServer.StartAsync(new ServerOptions(_scratch[data], _url) { Origin = "example.com", AllowsPrivateWebhooks = true });

    private Task<RunningServer> FollowAsync(string data) =>
        RunningServer.StartFollowerAsync(_scratch[data], _scratch["trust"], new FollowedService(new Uri(_url)));

    private string RestoreLine(string backup, string data) =>
        $"restore {_scratch[backup]} --replace --data {_scratch[data]} --key {_scratch["data/signing.key"]}";

    private Task<CliRun> RestoreAsync(string backup, string data, string options) => RunAsync("", $"{RestoreLine(backup, data)} {options}");

    private async Task<string> VerifiedAsync(string keys, params string[] receipts)
    {
        var runs = await Task.WhenAll(receipts.Select(name => TryAsync("", $"receipt verify {_scratch[name]} --key {_scratch[keys]}")));
        return string.Join(' ', receipts.Where((_, i) => runs[i].Code == ExitCode.Ok));
    }
}
