using System.Globalization;
using System.Net;
using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Synod.Cli;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Storage.Tables;

namespace Synod.Silo.Tests;

/// <summary>Silos as operators run them: processes that share nothing but tables.</summary>
[Trait("Tier", "Long")]
public sealed class SiloProcessTests : IAsyncLifetime
{
    private const string Payments = "200";
    private const string NameOfVersion2 = "synod-5-2.0.0-00000000000000000000000000000000";

    private TableServer _tables = null!;

    public async Task InitializeAsync() => _tables = await TableServer.StartAsync();

    public async Task DisposeAsync() => await _tables.DisposeAsync();

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task Of_three_silos_one_killed_under_load_is_only_a_wait()
    {
        using var scratch = new Scratch();
        await using var first = await StartSiloAsync(scratch, "--acceptors", "3");
        await using var second = await StartSiloAsync(scratch);
        await using var third = await StartSiloAsync(scratch);
        await BankImport.CreateLedgerAsync(first.Url);
        await using var app = await ServerProcess.StartProgramAsync(
            "Synod.ClientApp.dll", "Paid 50", $"{first.Gateway},{second.Gateway},{third.Gateway}", "bank", Payments);

        await first.KillAsync();
        Assert.Equal(0, await app.EndAsync());
        Assert.Contains("All paid", app.Output, StringComparison.Ordinal);

        foreach (var silo in new[] { second, third })
        {
            var till = await CliRun.Of($"account show till --ledger bank --json --server {silo.Url}");
            Assert.True(till.Code == ExitCode.Ok, $"{till}");
            Assert.Equal(Payments, till.Json.GetProperty("balance").GetString());
            await CliRun.AssertAuditAsync(silo.Url);
        }

        Assert.Equal(0, await third.StopAsync());
        await CliRun.AssertAuditAsync(second.Url);
    }

    [FactIf(Has.Azurite)]
    public async Task A_client_app_leaves_a_gateway_that_stands_still()
    {
        using var scratch = new Scratch();
        await using var first = await StartSiloAsync(scratch);
        await BankImport.CreateLedgerAsync(first.Url);
        await using var app = await ServerProcess.StartProgramAsync(
            "Synod.ClientApp.dll", "Paid 50", _tables.ConnectionString, "bank", $"{int.MaxValue}");
        await using var second = await StartSiloAsync(scratch);

        // The app is connected to the first silo's gateway.
        first.Suspend();
        await app.HearAsync("Paid");
        var paid = int.Parse(app.Output.Split("Paid ")[^1].Split('\n')[0], CultureInfo.InvariantCulture);
        await Eventually.TrueAsync(() => app.Output.Contains($"Paid {paid + 100}", StringComparison.Ordinal));
    }

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task A_silo_opens_what_a_server_wrote_and_the_reverse()
    {
        using var scratch = new Scratch();
        string digest;
        await using (var server = await StartServerAsync(scratch, "--service-id", "books"))
        {
            await BankImport.CreateLedgerAsync(server.Url);
            await BankImport.StartAsync(server.Url, BankFile.Excerpt());
            digest = await BankImport.DigestAsync(server.Url);
            Assert.Equal(0, await server.StopAsync());
        }

        await using (var silo = await StartSiloAsync(scratch, "--alone", "--service-id", "books"))
        {
            Assert.Equal(digest, await BankImport.DigestAsync(silo.Url));
            var opened = await CliRun.Of(["account", "open", "new", "--asset", "EUR/2", "--ledger", "bank", "--server", silo.Url]);
            Assert.True(opened.Code == ExitCode.Ok, opened.Error);
            digest = await BankImport.DigestAsync(silo.Url);
            Assert.Equal(0, await silo.StopAsync());
        }

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartSiloAsync(scratch, "--alone", "--service-id", "synod"));
        Assert.Contains("has the service id 'books'; 'synod' was asked for", refused.Message, StringComparison.Ordinal);

        await using var last = await StartServerAsync(scratch);
        Assert.Equal(digest, await BankImport.DigestAsync(last.Url));
        await CliRun.AssertAuditAsync(last.Url);
    }

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task A_silo_that_cannot_start_says_why()
    {
        using var scratch = new Scratch();
        await using (await StartSiloAsync(scratch, "--alone"))
        {
            // Now the store names its key.
        }

        File.Delete(scratch["signing.key"]);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => StartSiloAsync(scratch, "--alone"));
        Assert.Contains("signing.key' is missing", error.Message, StringComparison.Ordinal);
    }

    [FactIf(Has.Azurite)]
    public async Task The_same_command_typed_twice_ends_and_leaves_the_first_silo_alone()
    {
        using var scratch = new Scratch();
        await using var first = await StartSiloAsync(scratch);
        await BankImport.CreateLedgerAsync(first.Url);

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(first.StartAgainAsync);

        Assert.Contains("perhaps because another silo uses it", refused.Message, StringComparison.Ordinal);
        await CliRun.AssertAuditAsync(first.Url);
    }

    [FactIf(Has.Azurite)]
    public async Task An_index_is_found_again_where_it_was_and_a_lost_one_is_read_from_the_votes()
    {
        using var scratch = new Scratch();
        string digest;
        await using (var silo = await StartSiloAsync(scratch, "--alone", "--data", scratch["index"]))
        {
            await BankImport.CreateLedgerAsync(silo.Url);
            digest = await BankImport.DigestAsync(silo.Url);
            Assert.Equal(0, await silo.StopAsync());
        }

        Assert.True(File.Exists(Path.Combine(scratch["index"], "index.db")));
        foreach (var directory in new[] { "index", "another" })
        {
            await using var again = await StartSiloAsync(scratch, "--alone", "--data", scratch[directory]);
            Assert.Equal(digest, await BankImport.DigestAsync(again.Url));
            await CliRun.AssertAuditAsync(again.Url);
            Assert.Equal(0, await again.StopAsync());
        }
    }

    [FactIf(Has.Azurite)]
    public async Task A_directory_of_another_store_holds_no_index()
    {
        using var scratch = new Scratch();
        await using (await ServerProcess.StartAsync(scratch.Data))
        {
            // Now it is the data directory of a store.
        }

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartSiloAsync(scratch, "--alone", "--data", scratch.Data));
        Assert.Contains("is the data directory of store", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<InvalidOperationException>(() => StartServerAsync(scratch));
        Assert.Contains("is the data directory of store", refused.Message, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(true, "Silo_7c1f0", "an earlier version (silo protocol 1)")]
    [InlineData(true, NameOfVersion2, "version 2.0.0 (silo protocol 5)")]
    [InlineData(false, NameOfVersion2, "version 2.0.0 (silo protocol 5)")]
    [InlineData(false, "synod-99-9.0.0-00000000000000000000000000000000", "version 9.0.0 (silo protocol 99)")]
    public async Task A_silo_does_not_join_one_of_another_version_and_names_both(bool hasHome, string name, string version)
    {
        using var scratch = new Scratch();
        using var other = BuildOther(await CreateStoreAsync(scratch, hasHome), name);
        await other.StartAsync();

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => StartSiloAsync(scratch));

        Assert.Contains($"This silo runs version {ProcessStatus.OwnVersion} (silo protocol ", refused.Message, StringComparison.Ordinal);
        Assert.Contains($" runs {version}: they cannot work beside each other.", refused.Message, StringComparison.Ordinal);
        Assert.Contains("needs a full stop", refused.Message, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_killed_silo_of_another_version_keeps_no_silo_from_joining(bool hasHome)
    {
        using var scratch = new Scratch();
        using var other = BuildOther(await CreateStoreAsync(scratch, hasHome), "unused");
        var table = other.Services.GetRequiredService<IMembershipTable>();
        await table.InitializeMembershipTableAsync(tryInitTableVersion: true, default);

        // Its last sign of life is too old in ten seconds.
        var alive = DateTime.UtcNow - TimeSpan.FromSeconds(5);
        var killed = new MembershipEntry
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, int.Parse(Ports.Free(), CultureInfo.InvariantCulture), 1),
            SiloName = NameOfVersion2,
            HostName = "localhost",
            Status = SiloStatus.Active,
            StartTime = alive,
            IAmAliveTime = alive,
        };
        Assert.True(await table.InsertRowAsync(killed, (await table.ReadAllAsync(default)).Version.Next(), default));

        await using var silo = await StartSiloAsync(scratch);

        var members = (await table.ReadAllAsync(default)).Members.Select(row => row.Item1);
        Assert.Contains(members, member => member.Status == SiloStatus.Active && member.SiloName != killed.SiloName);
    }

    /// <summary>Builds a silo that has nothing in common with ours but the store's list of silos.</summary>
    private static IHost BuildOther(SharedTables store, string name) => new HostBuilder().UseOrleans(silo => UseListOf(silo, store)
        .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = ("synod", "synod"))
        .Configure<ClusterMembershipOptions>(members => members.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(2))
        .Configure<global::Orleans.Configuration.SiloOptions>(options => options.SiloName = name)
        .ConfigureEndpoints(
            IPAddress.Loopback, int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
            int.Parse(Ports.Free(), CultureInfo.InvariantCulture))).Build();

    private static ISiloBuilder UseListOf(ISiloBuilder silo, SharedTables store)
    {
        if (store.Members is { } members)
        {
            CopiedMembership.AddTo(silo.Services, members, "synod", TimeProvider.System);
            return silo;
        }

        return silo.UseAzureStorageClustering(table =>
        {
            table.TableServiceClient = new TableServiceClient(store.Home);
            table.TableName = MemberRow.TableName;
        });
    }

    private async Task<SharedTables> CreateStoreAsync(Scratch scratch, bool hasHome)
    {
        using var signer = SigningKeyFile.Open(scratch["signing.key"], storeIsNew: true);
        string[] connections = [_tables.ConnectionString];
        return await (hasHome
            ? HomeStore.OpenAsync(_tables.Backend, connections, _ => signer, TimeProvider.System)
            : SharedTables.OpenOrCreateAsync(_tables.Backend, connections, null, null, null, _ => signer, TimeProvider.System, default));
    }

    private Task<SiloProcess> StartSiloAsync(Scratch scratch, params string[] options) =>
        SiloProcess.StartAsync(_tables.ConnectionString, scratch["signing.key"], options);

    private Task<ServerProcess> StartServerAsync(Scratch scratch, params string[] options) => ServerProcess.StartAsync(
        scratch.Data, ["--store", _tables.ConnectionString, "--key", scratch["signing.key"], .. options]);
}
