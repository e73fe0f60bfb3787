using System.Globalization;
using System.Net;
using Synod.Hosting;
using Synod.Server;
using Synod.Silo;
using Synod.Storage.Postgres;
using Synod.Storage.Postgres.Tests;

namespace Synod.Orleans.Postgres.Tests;

/// <summary>A database that fails after a starting process has opened its store.</summary>
[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class PostgresStartTests(SharedPostgres postgres) : IDisposable
{
    private const string AnyPort = "http://127.0.0.1:0";

    // Every request calls this function, and so gets the answer of a server that is restarting.
    private const string Restart = """
        alter function @.verdict_1 rename to kept;
        create function @.verdict_1(uuid, bigint, oid) returns text language plpgsql as 'begin raise cannot_connect_now; end'
        """;

    private const string EndRestart = "drop function @.verdict_1; alter function @.kept rename to verdict_1";

    private const string FullDisk = """
        create function @.no_space() returns trigger language plpgsql as 'begin raise disk_full; end';
        create trigger t before insert on @.item for each row when (new.part = 'servers') execute function @.no_space()
        """;

    private readonly Scratch _scratch = new();
    private readonly string _url = postgres.Server.NewUrl();

    private ServerOptions Server => new(_scratch.Data, AnyPort) { Stores = [_url], Key = _scratch["signing.key"] };

    private SiloOptions Silo => new([_url], _scratch["signing.key"], AnyPort)
    {
        Data = _scratch.Data,
        Advertise = IPAddress.Loopback,
        SiloPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
        GatewayPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
    };

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Postgres)]
    [InlineData(Store.CreationNotice, Restart, EndRestart)]
    [InlineData(Store.CreationNotice, FullDisk, "drop function @.no_space cascade")]
    [InlineData("Data in", Restart, EndRestart)]
    public async Task A_server_waits_for_the_end_of_an_outage(string line, string fault, string cure)
    {
        using var output = new FaultAtLine(line, () => SqlAsync(fault));

        await using var server = await CureAsync(SynodServer.StartAsync(Server, output, default), output, cure);

        await UntilReadyAsync(server.Addresses.Single());
        await server.StopAsync();
    }

    [FactIf(Has.Postgres)]
    public async Task A_silo_waits_for_the_end_of_an_outage()
    {
        using var output = new FaultAtLine(Store.CreationNotice, () => SqlAsync(Restart));

        await using var silo = await CureAsync(SynodSilo.StartAsync(Silo, output, default), output, EndRestart);

        await UntilReadyAsync(silo.Addresses.Single());
        await silo.RunUntilStoppedAsync(new CancellationToken(canceled: true));
    }

    [FactIf(Has.Postgres)]
    public async Task A_fault_that_needs_an_operator_ends_the_start_at_once()
    {
        using var output = new FaultAtLine(Store.CreationNotice, () => SqlAsync("update @.guard set database = 0"));

        var start = SynodSilo.StartAsync(Silo, output, default);

        Assert.Same(start, await Task.WhenAny(output.Text, start));
        var refusal = await Assert.ThrowsAsync<SiloStartException>(() => start);
        Assert.Contains("synod store confirm", refusal.Message, StringComparison.Ordinal);
    }

    [FactIf(Has.Postgres)]
    public async Task A_database_that_was_empty_at_the_start_votes_again_when_its_schema_returns()
    {
        var options = Server with { Stores = [_url, postgres.Server.NewUrl(), postgres.Server.NewUrl()] };
        await (await SynodServer.StartAsync(options, TextWriter.Null, default)).DisposeAsync();
        await SqlAsync("alter schema @ rename to away_@");
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        (await http.PutAsync("/v1/ledgers/bank", null)).EnsureSuccessStatusCode().Dispose();
        Assert.Contains("until its database has it again", await http.GetStringAsync("/v1/status"), StringComparison.Ordinal);

        await SqlAsync("alter schema away_@ rename to @");

        await Eventually.ReadAsync(() => http.GetStringAsync("/v1/status"), text => !text.Contains("is lost", StringComparison.Ordinal));
        (await http.PutAsync("/v1/ledgers/shop", null)).EnsureSuccessStatusCode().Dispose();
        await Eventually.TrueAsync(async () => await SqlAsync("select count(*) > 0 from @.vote where chain = 'shop/0'") == "True");
        await server.StopAsync();
    }

    private static async Task UntilReadyAsync(string address)
    {
        using var http = new HttpClient();
        await Eventually.ReadAsync(() => http.GetAsync(address + "/health/ready"), response => response.IsSuccessStatusCode);
    }

    private async Task<T> CureAsync<T>(Task<T> start, FaultAtLine output, string cure)
    {
        await await Task.WhenAny(output.Text, start);
        Assert.False(start.IsCompleted);
        await SqlAsync(cure);
        return await start;
    }

    private Task<string> SqlAsync(string sql) =>
        postgres.Server.SqlAsync(sql.Replace("@", PostgresUrl.Parse(_url).Schema, StringComparison.Ordinal));

    /// <summary>A host's output, which causes a fault before the host goes on from a line.</summary>
    private sealed class FaultAtLine(string line, Func<Task> fault) : WaitLine
    {
        public override Task WriteLineAsync(string? value) =>
            value!.StartsWith(line, StringComparison.Ordinal) ? fault() : Task.CompletedTask;
    }
}
