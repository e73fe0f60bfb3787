using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Gateway;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Server;
using Synod.Storage.Sqlite;

namespace Synod.Embedded.Tests;

/// <summary>An application whose follower has taken its place.</summary>
public sealed class PromotionTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;

    private string Old => Path.Combine(_root, "old");

    private string Copy => Path.Combine(_root, "copy");

    [Fact]
    public async Task An_application_does_not_start_once_its_follower_has_shown_a_signed_change_of_its_key()
    {
        await using (var promoted = await StartFollowerAsync(changesKey: true))
        {
            var start = await Assert.ThrowsAsync<UnavailableException>(() => TestApplication.StartAsync(Old));
            Assert.StartsWith($"The read replica {promoted.Addresses.Single()} was promoted", start.Message, StringComparison.Ordinal);
        }

        // The ledgers have saved the note, and need the follower no more.
        await using (var services = new ServiceCollection().AddSynodLedger(Old).BuildServiceProvider())
        {
            var call = await Assert.ThrowsAsync<SynodProblemException>(
                () => services.GetRequiredService<ISynodClient>().FindLedgersAsync().ToListAsync().AsTask());
            Assert.Equal("fenced", call.Problem.Code);
            Assert.Equal(call.Problem.Detail, (await Assert.ThrowsAsync<ServerStartException>(() => StartServerAsync(Old))).Message);
        }

        SqliteStoreDirectory.Promote(Old, new Proofs.Timeline(7));
        await using var again = await TestApplication.StartAsync(Old);
        Assert.Equal("00000007", Assert.Single((await again.Ledger.ReadLedgerAsync(LedgerName.Parse("shop"))).Timelines!).Id);
    }

    [Fact]
    public async Task An_application_starts_if_its_follower_has_the_same_key()
    {
        await using var follower = await StartFollowerAsync(changesKey: false);

        await using var app = await TestApplication.StartAsync(Old);

        Assert.Single(await app.Ledger.FindLedgersAsync().ToListAsync());
    }

    [Fact]
    public async Task A_process_that_was_deposed_during_its_start_asks_before_it_leads_again()
    {
        await using var promoted = await StartFollowerAsync(changesKey: true);
        var shown = new StartingLedgers();
        await using var first = NewProcess(shown);
        await first.OpenAsync(default);
        await using (var second = NewProcess(new StartingLedgers()))
        {
            await second.OpenAsync(default);
        }

        await first.ServeAsync(default);
        await first.LookAsync(default);
        await first.LookAsync(default);

        Assert.StartsWith(
            $"The read replica {promoted.Addresses.Single()} was promoted", shown.Health.Unavailable?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_does_not_start_if_a_newer_one_was_fenced_meanwhile()
    {
        await using var promoted = await StartFollowerAsync(changesKey: true);
        await using var first = NewProcess(new StartingLedgers());
        await first.OpenAsync(default);
        await Assert.ThrowsAsync<UnavailableException>(() => TestApplication.StartAsync(Old));

        var start = await Assert.ThrowsAsync<UnavailableException>(() => first.ServeAsync(default));

        Assert.StartsWith("This store was replaced", start.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private LeaderStandby NewProcess(StartingLedgers shown) =>
        new(OpenOldAsync, shown, new FakeTimeProvider(), NullLogger<LeaderStandby>.Instance);

    private static Task<SynodServer> StartServerAsync(string data) =>
        SynodServer.StartAsync(new ServerOptions(data, "http://127.0.0.1:0"), TextWriter.Null, default);

    private Task<OpenLedgers> OpenOldAsync(CancellationToken cancellationToken)
    {
        var store = DirectoryStore.Open(Old, null, null);
        var ledgers = store.CreateLedgers(TimeProvider.System, NullLoggerFactory.Instance);
        return Task.FromResult(new OpenLedgers(ledgers, store.Processes!, store.DisposeAsync));
    }

    /// <summary>Serves a copy of the store at an address that the store has noted as a follower's.</summary>
    private async Task<SynodServer> StartFollowerAsync(bool changesKey)
    {
        await using (var services = new ServiceCollection().AddSynodLedger(Old).BuildServiceProvider())
        {
            await services.GetRequiredService<ISynodClient>().CreateLedgerAsync(LedgerName.Parse("shop"));
        }

        foreach (var file in Directory.GetFiles(Old, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(Copy, Path.GetRelativePath(Old, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            LiveFile.Copy(file, target);
        }

        SqliteStoreDirectory.Promote(Copy, Proofs.Timeline.First);
        if (changesKey)
        {
            var keys = new SigningKeyEditor(Path.Combine(Copy, "signing.key"));
            keys.Use(keys.Add());
        }

        var follower = await StartServerAsync(Copy);

        // A start waits only 3 seconds for a follower, and a server's first request builds all its routes, which may take longer.
        using var http = new HttpClient();
        await http.GetStringAsync(follower.Addresses.Single() + ReplicaEndpoints.KeyChangesPath);

        // Without a host, which would ask the follower at once.
        await using var store = DirectoryStore.Open(Old, null, null);
        await using var source = store.CreateLedgers(TimeProvider.System, NullLoggerFactory.Instance);
        await source.StartAsync(default);
        Assert.True(await source.RunAsync(LedgerName.Parse("shop"), new NoteReplica(follower.Addresses.Single()), default));
        return follower;
    }
}
