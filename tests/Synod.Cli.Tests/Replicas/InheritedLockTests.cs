using System.Net;
using Synod.Server;
using static Synod.Cli.Tests.Following;
using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>Who may read a replica, and who may register one.</summary>
public sealed class InheritedLockTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Copy => _scratch["copy"];

    private string Promote => $"promote --data {Copy} --lost --after-loss --source-stopped";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_replica_with_a_key_shows_its_copy_only_to_that_key_until_the_source_revokes_it()
    {
        await using var source = await StartAsync(_scratch.Data);
        var key = await CreateKeyAsync(source, "follow");
        await using var replica = await FollowAsync(source, key);

        await AssertLockedAsync(replica.Url);
        Assert.Equal(HttpStatusCode.OK, await ReadAsync(replica.Url, key));
        Assert.Contains("lacks the permission", (await TryAsync(replica.Url, "key list", key)).Error, StringComparison.Ordinal);

        await RunAsync(source.Url, "key revoke replica", First);
        await Eventually.TrueAsync(async () => await ReadAsync(replica.Url, key) == HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task A_replica_stays_locked_without_its_key_in_its_backup_and_after_its_promotion()
    {
        string key;
        await using (var source = await StartAsync(_scratch.Data))
        {
            key = await CreateKeyAsync(source, "read");
            await (await FollowAsync(source, key)).DisposeAsync();
        }

        await using (var keyless = await RunningServer.StartFollowerAsync(Copy, _scratch["trust"], new FollowedService(Nowhere())))
        {
            await AssertLockedAsync(keyless.Url);
        }

        var incomplete = await CliRun.Of($"backup --data {Copy} -o {_scratch["backup"]}");
        Assert.Equal(ExitCode.Unavailable, incomplete.Code);
        Assert.Contains("A read replica lacks the service's key", incomplete.Error, StringComparison.Ordinal);
        Assert.Matches("(?s)only the read replica's own.*lacks", (await RunAsync("", $"backup verify {_scratch["backup"]}")).Out);
        await RunAsync("", $"backup --data {Copy} -o {_scratch["backup"]} --key-kept-elsewhere");
        await RunAsync("", $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        var promotion = await RunAsync("", Promote);

        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);
        await using var promoted = await RunningServer.StartCopyAsync(Copy);
        await AssertLockedAsync(restored.Url);
        await AssertLockedAsync(promoted.Url);
        Assert.Equal(HttpStatusCode.Unauthorized, await ReadAsync(promoted.Url, key));
        var rescue = await CreateAdvisedKeyAsync(promotion, "--data", Copy);
        await Eventually.TrueAsync(async () => await ReadAsync(promoted.Url, rescue) == HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_replica_locks_itself_when_its_source_gets_a_key()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await source.OpenBankAsync();
        await using var replica = await FollowAsync(source, key: null);
        Assert.Equal(HttpStatusCode.OK, await ReadAsync(replica.Url));

        var key = SecretIn(await RunAsync("", $"key create ops --may administer --data {_scratch.Data} --json"));
        await Eventually.TrueAsync(async () => await ReadAsync(source.Url) == HttpStatusCode.Unauthorized);

        // A new block ends the long poll that began before the lock.
        await RunAsync(source.Url, "transfer --debit cash --credit customers:42 --amount 1 --minor-units --id t-2", key);

        await Eventually.TrueAsync(async () => await ReadAsync(replica.Url) == HttpStatusCode.Unauthorized);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.Unauthorized)]
    public async Task A_promoted_or_restored_replica_is_open_only_if_it_has_noted_an_open_source(bool isNoted, HttpStatusCode status)
    {
        await using (var source = await RunningServer.StartAsync(_scratch.Data))
        {
            await source.OpenBankAsync();
            await (await FollowAsync(source, key: null)).DisposeAsync();
        }

        if (!isNoted)
        {
            // As version 1.10 leaves the directory.
            File.Delete(Path.Combine(Copy, "synod.follower", "source-is-open"));
        }

        await RunAsync("", $"backup --data {Copy} -o {_scratch["backup"]} --key-kept-elsewhere");
        await RunAsync("", $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        await RunAsync("", Promote);

        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);
        await using var promoted = await RunningServer.StartCopyAsync(Copy);
        Assert.Equal((status, status), (await ReadAsync(restored.Url), await ReadAsync(promoted.Url)));
    }

    [Theory]
    [InlineData("read", false)]
    [InlineData("write", false)]
    [InlineData("follow", true)]
    [InlineData("administer", true)]
    public async Task Any_reader_copies_but_only_a_key_that_may_follow_registers_its_replica(string may, bool isRegistered)
    {
        await using var source = await StartAsync(_scratch.Data);

        await using var replica = await FollowAsync(source, await CreateKeyAsync(source, may));

        // An erasure names the registered replicas.
        var erasure = await RunAsync(source.Url, "erase account customers:42 --json", First);
        Assert.Equal(isRegistered, erasure.Out.Contains(replica.Url, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_replica_that_is_not_registered_warns()
    {
        await using var source = await StartAsync(_scratch.Data);
        var key = await CreateKeyAsync(source, "read");

        await using var replica = await FollowAsync(source, key);

        await StatusWithAsync(replica.Url, "Put a key with the permission 'follow' into SYNOD_API_KEY", key);
    }

    private static Uri Nowhere() => new("http://127.0.0.1:" + Ports.Free());

    private static async Task<string> CreateKeyAsync(RunningServer source, string may) =>
        SecretIn(await RunAsync(source.Url, $"key create replica --may {may} --json", First));

    private async Task<RunningServer> FollowAsync(RunningServer source, string? key)
    {
        await RunAsync(source.Url, $"signing-key history --ledger synod -o {_scratch["trust"]}", source.Key);
        var replica = await RunningServer.StartFollowerAsync(Copy, _scratch["trust"], new FollowedService(new(source.Url), Key: key));
        await CaughtUpAsync(replica.Url, source.Url, key ?? "");
        return replica;
    }
}
