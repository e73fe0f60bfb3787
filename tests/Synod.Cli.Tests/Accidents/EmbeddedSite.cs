using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Embedded;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests.Accidents;

/// <summary>An application in Production that embeds its ledger, and maps the HTTP API.</summary>
internal sealed class EmbeddedSite(Scratch files) : DefaultSite(files)
{
    private WebApplication? _app;

    public override bool IsServer => false;

    /// <summary>The code that the refusal of a copy has named. It stays set, as a forgotten setting would.</summary>
    public string? AcceptCopy { get; set; }

    public override async Task<(bool Serves, string Output)> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = Environments.Production });
        builder.WebHost.UseUrls(Url);
        builder.Logging.ClearProviders();
        builder.Services.AddSynodLedger(new SynodLedgerOptions { Data = DataOf(0), Origin = Origin, AcceptCopy = AcceptCopy });
        _app = builder.Build();
        _app.MapSynodGateway().AllowAnonymous();
        try
        {
            await _app.StartAsync();
            return (true, "");
        }
        catch (StoreDirectoryException refusal)
        {
            await StopAsync();
            return (false, refusal.Message);
        }
    }

    public override async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is { } app)
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }
    }
}
