using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>A service and its follower, which must not become two histories (docs/operate/timelines.md, "Fencing").</summary>
[Trait("Tier", "Thorough")]
public sealed class FencingTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly string _service = "http://127.0.0.1:" + Ports.Free();
    private readonly string _follower = "http://127.0.0.1:" + Ports.Free();
    private TimeSpan? _sleepAfter;

    private string Copy => _scratch["copy"];

    private string Restore => $"restore {_scratch["backup"]} --replace --data {_scratch["again"]} --key {_scratch["safe.key"]}";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_restore_behind_the_follower_is_refused()
    {
        await using var follower = await BeginAsync();
        await using (await ServeAsync(_scratch.Data))
        {
            await PayAsync(_service, "later", 1);
            await CaughtUpAsync(_follower, _service);
        }

        await AssertRefusedAsync(Restore + " --after-loss", $"The read replica {_follower} has block 4 of bank/0", ExitCode.Refused);

        // Without the key, the replica proves nothing.
        var keyless = $"restore {_scratch["backup"]} --replace --data {_scratch["again"]} --lost";
        await AssertRefusedAsync(keyless + " --nothing-lost", "contradicts --nothing-lost", ExitCode.Refused);

        Assert.False(Directory.Exists(_scratch["again"]));
        Assert.Contains("reports a block from", (await RunAsync("", keyless + " --after-loss")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Where_ledgers_sleep_the_note_in_the_oldest_one_guards_a_restore_and_fences()
    {
        _sleepAfter = TimeSpan.FromHours(1);
        await using (await ServeAsync(_scratch.Data))
        {
            await RunAsync(_service, "ledger create oldest");
        }

        await using (await BeginAsync())
        {
            await using (await ServeAsync(_scratch.Data))
            {
                await PayAsync(_service, "later", 1);
                await CaughtUpAsync(_follower, _service);
                Assert.Contains(_follower, (await RunAsync(_service, "erase account a0 --json")).Out, StringComparison.Ordinal);
                await CaughtUpAsync(_follower, _service);
            }

            await AssertRefusedAsync(Restore + " --after-loss", "of bank/0, and this backup ends with block 2.", ExitCode.Refused);
        }

        await RunAsync("", $"promote --data {Copy} --after-loss --key {_scratch["safe.key"]}");
        await using (await RunningServer.StartAsync(new ServerOptions(Copy, _follower)))
        {
            await Assert.ThrowsAsync<ServerStartException>(() => ServeAsync(_scratch.Data));
        }

        var refused = await Assert.ThrowsAsync<ServerStartException>(() => ServeAsync(_scratch.Data));
        Assert.Contains("its ledgers have saved a signed key change", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_whose_oldest_ledger_is_damaged_is_fenced_and_stays_so()
    {
        _sleepAfter = TimeSpan.FromHours(1);
        await (await BeginAsync()).DisposeAsync();

        // A start copies the list of replicas before it ends.
        await using (await ServeAsync(_scratch.Data))
        {
            await RunAsync(_service, "ledger create other");
        }

        await using (var votes = new SqliteConnection($"Data Source={Path.Combine(_scratch.Data, "acceptor-1.db")};Pooling=False"))
        {
            await votes.OpenAsync();
            await using var garble = new SqliteCommand("UPDATE slot SET record = zeroblob(length(record)) WHERE ledger = 'bank'", votes);
            await garble.ExecuteNonQueryAsync();
        }

        await (await ServeAsync(_scratch.Data)).DisposeAsync();
        await RunAsync("", $"promote --data {Copy} --after-loss --key {_scratch["safe.key"]}");
        await using (await RunningServer.StartAsync(new ServerOptions(Copy, _follower)))
        {
            await AssertRefusedAsync($"serve --data {_scratch.Data} --urls http://127.0.0.1:0", "was promoted");
        }

        var refused = await Assert.ThrowsAsync<ServerStartException>(() => ServeAsync(_scratch.Data));
        Assert.Contains("saved a signed key change", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_that_is_not_ahead_goes_into_the_timeline_and_fences_the_original()
    {
        await using var follower = await BeginAsync();
        await RunAsync("", Restore + " --after-loss");
        await using var restored = await ServeAsync(_scratch["again"]);
        await PayAsync(_service, "new", 2);
        await CaughtUpAsync(_follower, _service);

        await AssertRefusedAsync($"serve --data {_scratch.Data} --urls http://127.0.0.1:0", "which has replaced this store");

        // A new follower, which knows that the old origin has ended.
        await RunAsync(_service, "signing-key history --ledger synod -o " + _scratch["trust"]);
        await using var second = await RunningServer.StartFollowerAsync(
            _scratch["second"], _scratch["trust"], new FollowedService(new(_service)));
        await CaughtUpAsync(second.Url, _service);
    }

    [Fact]
    public async Task A_restore_with_a_key_that_is_older_than_the_followers_is_not_called_a_promotion()
    {
        await using var follower = await BeginAsync();
        await RunAsync("", "signing-key change --data " + _scratch.Data);
        await using (await ServeAsync(_scratch.Data))
        {
            await CaughtUpAsync(_follower, _service);
        }

        // Its own change, which the follower shows now, does not fence the service.
        await (await ServeAsync(_scratch.Data)).DisposeAsync();
        await AssertRefusedAsync(Restore + " --nothing-lost", "The signing key was changed from", ExitCode.Refused);
        await RunAsync("", Restore + " --nothing-lost --force");

        var refused = await Assert.ThrowsAsync<ServerStartException>(() => ServeAsync(_scratch["again"]));
        Assert.Matches("^The read replica .* this store is older .* 'synod promote --data DIR --after-loss'", refused.Message);
        Assert.DoesNotContain("was promoted", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_promotion_beside_a_living_service_needs_force_and_ends_that_service()
    {
        await (await BeginAsync()).DisposeAsync();
        await using var old = await ServeAsync(_scratch.Data);
        var promote = $"promote --data {Copy} --after-loss --key {_scratch["safe.key"]}";
        await AssertRefusedAsync(promote, $"The source {_service} is still serving", ExitCode.Refused);

        await RunAsync("", promote + " --force");
        await using var promoted = await RunningServer.StartAsync(new ServerOptions(Copy, _follower));

        await StatusWithAsync(_service, "was promoted");
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable,
            (await Assert.ThrowsAsync<HttpRequestException>(() => PayAsync(_service, "x", 1))).StatusCode);
        await Assert.ThrowsAsync<ServerStartException>(() => old.RunUntilStoppedAsync());
        await PayAsync(_follower, "x", 1);
        Assert.Equal(0, (await JsonAsync(_follower + "/v1/status")).GetProperty("warnings").GetArrayLength());
    }

    [Theory]
    [InlineData("--after-loss")]
    [InlineData("--nothing-lost")]
    public async Task A_promotion_without_the_key_is_a_warning_at_the_old_service(string option)
    {
        await (await BeginAsync()).DisposeAsync();
        await RunAsync("", $"promote --data {Copy} --lost --source-stopped {option}");
        await using var promoted = await RunningServer.StartAsync(new ServerOptions(Copy, _follower));

        await using var old = await ServeAsync(_scratch.Data);

        await StatusWithAsync(_service, $"The read replica {_follower} says that it is a service now");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_that_has_stopped_shows_on_both_sides()
    {
        await using (await BeginAsync())
        {
            await Eventually.ReadAsync(() => TryAsync(_follower, "status"), run => run.Code == ExitCode.Unavailable);
            using var metrics = await GetAsync(_follower + "/metrics");
            Assert.Matches("synod_copy_silence_seconds{.*shard=\"bank/0\"", await metrics.Content.ReadAsStringAsync());
            await using var back = await ServeAsync(_scratch.Data);
            await Eventually.ReadAsync(() => TryAsync(_follower, "status"), run => run.Code == ExitCode.Ok);
            await Eventually.ReadAsync(
                () => RunAsync(_service, "status"), run => run.Out.Contains(_follower + ", newest block", StringComparison.Ordinal));
        }

        await using var alone = await ServeAsync(_scratch.Data);
        Assert.Contains(_follower + " does not answer", (await RunAsync(_service, "status")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Checkpoints_are_shown_only_for_a_fresh_proof_of_the_key_and_the_ledger()
    {
        await using var follower = await BeginAsync();
        using var key = PemCheckpointSigner.Load(_scratch["safe.key"]);
        using var other = PemCheckpointSigner.Create(_scratch["other.key"]);
        var (bank, now) = (LedgerName.Parse("bank"), DateTimeOffset.UtcNow);
        string[] wrong =
        [
            "", "1.*", await KeyProof.SignAsync(other, bank, now, default),
            await KeyProof.SignAsync(key, LedgerName.Directory, now, default),
            await KeyProof.SignAsync(key, bank, now.AddHours(-2), default),
        ];

        await Task.WhenAll(wrong.Select(proof => JsonAsync($"{_follower}{KeyProof.Path}bank?proof={proof}", HttpStatusCode.Forbidden)));
    }

    [Fact]
    public async Task A_source_that_mixes_the_shards_of_two_histories_is_evidence()
    {
        await (await BeginAsync(shards: 2)).DisposeAsync();
        await ForkAsync(_scratch.Data, _scratch["twin"]);
        await using var one = await RunningServer.StartCopyAsync(_scratch.Data);
        await using var twin = await RunningServer.StartCopyAsync(_scratch["twin"]);
        await Task.WhenAll(PayAsync(one.Url, "one", 8), PayAsync(twin.Url, "twin", 8));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var balancer = builder.Build();
        balancer.Urls.Add(_service);
        balancer.Run(async http =>
        {
            var path = http.Request.Path + http.Request.QueryString;
            using var answer = await GetAsync((path.Contains("/bank/shards/1/", StringComparison.Ordinal) ? twin : one).Url + path);
            http.Response.StatusCode = (int)answer.StatusCode;
            await answer.Content.CopyToAsync(http.Response.Body);
        });
        await balancer.StartAsync();

        await using (await FollowAsync())
        {
            await StatusWithAsync(_follower, "It mixes two histories");
        }

        await CliRun.AssertAuditAsync(Copy);
    }

    /// <summary>Leaves a stopped service, its backup and a copy of its key, and returns a follower that has all its blocks.</summary>
    private async Task<RunningServer> BeginAsync(int shards = 1)
    {
        await using var service = await ServeAsync(_scratch.Data);
        await OpenBankAsync(_service, shards, _scratch["trust"]);
        var follower = await FollowAsync();
        await CaughtUpAsync(_follower, _service);
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        File.Copy(_scratch["data/signing.key"], _scratch["safe.key"]);
        return follower;
    }

    private Task<RunningServer> ServeAsync(string data) =>
        RunningServer.StartAsync(new ServerOptions(data, _service) { SleepAfter = _sleepAfter });

    private Task<RunningServer> FollowAsync() =>
        RunningServer.StartAsync(new ServerOptions(Copy, _follower) { Follows = [new(new Uri(_service))], Trust = _scratch["trust"] });
}
