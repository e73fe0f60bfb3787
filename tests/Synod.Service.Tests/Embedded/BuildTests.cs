using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>A tool that starts the application during its build, to write the OpenAPI document, touches no ledger.</summary>
public sealed class BuildTests : IDisposable
{
    private static readonly BuildTool Tool = BuildTool.Named("GetDocument.Insider")! with { Patience = TimeSpan.Zero };
    private static readonly LedgerDeclaration Shop = new(LedgerName.Parse("shop")) { Chart = [new("*") { Asset = Asset.Parse("EUR/2") }] };

    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;

    private string Data => Path.Combine(_root, "data");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("GetDocument.Insider", true)]
    [InlineData("NSwag.AspNetCore.Launcher", true)]
    [InlineData("dotnet-swagger", true)]
    [InlineData("Shop", false)]
    [InlineData(null, false)]
    public void A_tool_is_known_by_its_entry_assembly(string? name, bool isTool) => Assert.Equal(isTool, BuildTool.Named(name) is not null);

    [Fact]
    public async Task An_embedded_ledger_opens_neither_at_the_start_nor_for_a_call()
    {
        await using var build = await TestApplication.StartAsync(services => services.AddSingleton(Tool).AddSynodLedger(Data));

        var refused = await Assert.ThrowsAsync<SynodUnavailableException>(() => build.Ledger.CreateLedgerAsync(Shop.Name));

        Assert.StartsWith("The build tool GetDocument.Insider runs this application", refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_running_application_keeps_its_ledgers_and_its_chart()
    {
        await using var live = await TestApplication.StartAsync(services => services.AddSynodLedger(Data).DeclareSynodLedger(Shop));
        var next = Shop with { Chart = [new("*") { Asset = Asset.Parse("USD/2") }], EarlierCharts = [Shop.Chart!] };

        await using var build = await TestApplication.StartAsync(
            services => services.AddSingleton(Tool).AddSynodLedger(Data).DeclareSynodLedger(next));

        Assert.True((await live.Ledger.OpenAccountAsync(Shop.Name, new OpenAccount(AccountId.Parse("bank"), Asset.Parse("EUR/2")))).IsNew);
        Assert.Equal(1, (await live.Ledger.ReadChartAsync(Shop.Name)).Revision);
    }

    [Fact]
    public async Task Over_HTTP_neither_the_start_nor_a_call_declares_a_ledger()
    {
        await using var service = await TestApplication.StartAsync(Data);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(Tool).DeclareSynodLedger(Shop).AddSynodClient(service.Url);
        using var build = builder.Build();

        await build.StartAsync();
        var client = build.Services.GetRequiredService<ISynodClient>();
        await Assert.ThrowsAsync<SynodUnavailableException>(() => client.ReadChartAsync(Shop.Name));

        Assert.Empty(await service.Ledger.FindLedgersAsync().ToListAsync());
    }
}
