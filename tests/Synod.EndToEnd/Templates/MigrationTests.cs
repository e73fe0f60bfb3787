using System.Net;
using System.Net.Sockets;

namespace Synod.EndToEnd;

/// <summary>Runs the real <c>dotnet ef</c>, and the template's tests, in a shell whose variables name a store.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class MigrationTests(PackageFeed feed) : IDisposable
{
    private const string Version = "10.0.15";

    private const string Context = """
        using Microsoft.EntityFrameworkCore;
        using Synod.Client;

        namespace Shop;

        public sealed record Order(int Id);

        public sealed class OrderDb(DbContextOptions<OrderDb> options, ISynodClient ledger) : DbContext(options)
        {
            public ISynodClient Ledger => ledger;

            public DbSet<Order> Orders => Set<Order>();
        }
        """;

    private readonly GeneratedApp _app = new(feed);

    public void Dispose() => _app.Dispose();

    [FactIf(Has.Linux)]
    public async Task Migrations_and_tests_of_the_template_touch_no_store()
    {
        using var store = new TcpListener(IPAddress.Loopback, 0);
        store.Start();
        await CreateWithContextAsync();
        var books = Directory.CreateDirectory(Path.Combine(_app.Temp, "books")).FullName;
        var variables = $"export SYNOD_STORE=postgres://shop@{store.LocalEndpoint}/books SYNOD_KEY='{books}/signing.key' "
            + $"SYNOD_DATA='{books}/data' SYNOD_FIRST_KEY=invalid";
        var ef = $"{variables} && tools/dotnet-ef";

        await _app.RunAsync($"{ef} migrations add First --project Shop.Silo");
        await _app.RunAsync($"{ef} database update --project Shop.Silo");
        await _app.RunAsync($"{ef} database update --no-build --project Shop.Silo -- --ConnectionStrings:app=DataSource=other.db");
        var tests = await _app.RunAsync($"{variables} && dotnet test Shop.Tests --filter HostTests");

        Assert.True(File.Exists(_app["Shop.Silo/orders.db"]));
        Assert.True(File.Exists(_app["Shop.Silo/other.db"]));
        Assert.Matches("Failed: +0, Passed: +1,", tests);
        Assert.False(store.Pending());
        Assert.Empty(Directory.GetFileSystemEntries(books));
    }

    private async Task CreateWithContextAsync()
    {
        await _app.CreateShopAsync("postgres");
        await File.WriteAllTextAsync(_app["Shop.Silo/OrderDb.cs"], Context);
        _app.Edit("Shop.Silo/appsettings.json", "\"Logging\"", """ "ConnectionStrings": {"app": "DataSource=orders.db"}, "Logging" """);
        _app.Edit(
            "Shop.Silo/Program.cs", "builder.AddStaffLogin();",
            """builder.AddStaffLogin(); builder.Services.AddSqlite<OrderDb>(builder.Configuration.GetConnectionString("app"));""");
        await _app.RunAsync(
            "dotnet nuget update source synod -s \"$PWD/packages\" "
            + $"&& dotnet add Shop.Silo package Microsoft.EntityFrameworkCore.Sqlite --version {Version} "
            + $"&& dotnet add Shop.Silo package Microsoft.EntityFrameworkCore.Design --version {Version} "
            + $"&& dotnet tool install dotnet-ef --version {Version} --tool-path tools");
    }
}
