using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Embedded;
using Synod.Gateway;
using Synod.Server;

namespace Synod.Scenarios;

/// <summary>A server with keys.</summary>
public class Server : Setting
{
    /// <summary>True if its store begins a timeline first.</summary>
    private protected bool IsSetBack { get; init; }

    /// <summary>All answers so far, for <see cref="Coverage"/>.</summary>
    internal ConcurrentQueue<Answer> Answers { get; } = [];

    public override async Task InitializeAsync()
    {
        Directory.CreateDirectory(Scratch.Data);
        await LockAsync(Scratch.Data);
        if (IsSetBack)
        {
            await (await SynodServer.StartAsync(new ServerOptions(Scratch.Data, AnyPort), TextWriter.Null, default)).DisposeAsync();
            await TypeAsync("promote", "--data", Scratch.Data, "--after-loss", "--accept-revocations-lost");
        }

        Url = await ServeAsync(new ServerOptions(Scratch.Data, AnyPort));
    }

    internal override async Task<Answer> SendAsync(Request request)
    {
        var answer = await base.SendAsync(request);
        Answers.Enqueue(answer);
        return answer;
    }
}

/// <summary>A server that has begun a timeline.</summary>
public sealed class SetBack : Server
{
    public SetBack() => IsSetBack = true;

    internal override int Shards => 2;
}

/// <summary>A server whose ledgers have their three accounts on different shards.</summary>
public sealed class FourShards : Server
{
    internal override int Shards => 4;
}

/// <summary>A server without keys, with a ledger for each of many tenants.</summary>
public sealed class ManyLedgers : Setting
{
    public override async Task InitializeAsync()
    {
        Url = await ServeAsync(new ServerOptions(Scratch.Data, AnyPort));
        await Parallel.ForAsync(0, 300, async (tenant, _) => await CreateAsync($"tenant-{tenant}", "").Is(201));
    }
}

/// <summary>An application that embeds the ledger, and maps its gateway.</summary>
public class Application : Setting
{
    public override async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(AnyPort).ConfigureSynodKestrel();
        builder.Services.AddSynodLedger(new SynodLedgerOptions
        {
            Data = Scratch.Data,
            DeletionGrace = TimeSpan.Zero,
            Gateway = new() { AllowsPrivateWebhooks = true, MapsDeletion = true },
            Witnesses = Policy,
        });
        Configure(builder.Services);
        var app = builder.Build();
        app.MapSynodGateway().AllowAnonymous();
        await app.StartAsync();
        AtTheEnd(async () =>
        {
            await app.StopAsync();
            await app.DisposeAsync();
        });
        Url = app.Urls.Single();
        await app.Services.GetRequiredService<Client.ISynodClient>().FindLedgersAsync().ToListAsync();
    }

    // Outside /v1/ledgers the routes and the errors are the application's own.
    internal override string? RefusalOf(Feature feature) => feature switch
    {
        Feature.Imports => "404 not-found",
        Feature.Keys or Feature.Status => "404",
        _ => null,
    };

    private protected override bool IsOutsideTheApi(Answer answer) => answer is { Status: 404, Problem: null or "404 not-found" };

    private protected virtual void Configure(IServiceCollection services)
    {
    }
}
