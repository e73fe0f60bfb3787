using Synod.Engine.Access;
using Synod.Server;
using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>A read replica that cannot fence its source is promoted only if the operator says that the source is shut down.</summary>
public sealed class UnfencedPromotionTests : IDisposable
{
    private const string Admin = "synod_admin";

    private readonly Scratch _scratch = new();

    private string Copy => _scratch["copy"];

    private string WithKey => $"--key {_scratch["data/signing.key"]}";

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("--after-loss --source-stopped")]
    [InlineData("--nothing-lost")]
    public async Task A_replica_whose_last_key_may_only_read_needs_the_word_of_the_operator(string declared)
    {
        await CopyAsync("follow", "read");

        await AssertRefusedAsync($"promote --data {Copy} {WithKey} --after-loss", "with --source-stopped", ExitCode.Refused);

        Assert.True(ReplicaDirectory.IsAt(Copy));
        await RunAsync("", $"promote --data {Copy} {WithKey} {declared}");
    }

    [Fact]
    public async Task A_registered_replica_needs_it_only_without_the_signing_key()
    {
        await CopyAsync("follow");

        await AssertRefusedAsync($"promote --data {Copy} --lost --after-loss", "with --source-stopped", ExitCode.Refused);

        await RunAsync("", $"promote --data {Copy} {WithKey} --after-loss");
    }

    [Theory]
    [InlineData("http://127.0.0.1:5080", "http://127.0.0.1:5081", "http://127.0.0.1:5081", true)]
    [InlineData("https://ledger.example.com", "http://0.0.0.0:5080", "http://192.0.2.7:5080", true)]
    [InlineData("https://ledger.example.com", "http://127.0.0.1:5080", "http://192.0.2.7:5080", false)]
    [InlineData("https://ledger.example.com", "http://0.0.0.0:5080", "http://127.0.0.1:5080", false)]
    public async Task A_source_on_another_machine_cannot_poll_a_loopback_address(string source, string own, string polled, bool isPolled)
    {
        await using var directory = await ReplicaDirectory.OpenOrCreateAsync(Copy, TimeProvider.System);

        await new ReplicaRegistration(directory, own).NoteRegisteredAsync(new Uri(source), new Uri(polled));

        Assert.Equal(isPolled, directory.IsPolled);
    }

    /// <summary>Runs the replica once for each permission of its key, and stops the source.</summary>
    private async Task CopyAsync(params string[] permissions)
    {
        await using var source = await RunningServer.StartAsync(
            new ServerOptions(_scratch.Data, "http://127.0.0.1:0") { FirstKey = AccessKey.HashOf(Admin) });
        source.Key = Admin;
        await source.OpenBankAsync();
        await RunAsync(source.Url, "signing-key history --ledger synod -o " + _scratch["trust"], Admin);
        foreach (var permission in permissions)
        {
            var created = await RunAsync(source.Url, $"key create {permission} --may {permission} --json", Admin);
            var key = created.Json.GetProperty("secret").GetString()!;
            await RunAsync(source.Url, $"account open {permission} --asset USD/2", Admin);
            await using var replica = await RunningServer.StartFollowerAsync(
                Copy, _scratch["trust"], new FollowedService(new Uri(source.Url), Key: key));
            await CaughtUpAsync(replica.Url, source.Url, key);
        }
    }
}
