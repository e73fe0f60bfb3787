using System.Net;
using System.Text;
using Orleans.Configuration;
using Orleans.Core.Internal;
using Orleans.Serialization;
using Synod.Gateway;
using Synod.Grains;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>
/// Makes payments in a scratch cluster of one silo, so that .NET compiles a leader's code before a client waits for it
/// (docs/internals/orleans.md, "Warm-up"). It shortens the longest wait of a payment in a rolling restart.
/// </summary>
/// <remarks>
/// It has its own key, store and membership, and no logger, gauges or code of an application. It must run before the process collects
/// metrics or traces.
/// </remarks>
internal static class WarmUp
{
    private const string Ledger = "rehearsal";

    // Enough for every path of a small block: alone, in a shared message, and behind a block in flight.
    private const int Callers = 4;

    // A warm-up that was cancelled gets so long to end. After that it ends in the background.
    private static readonly TimeSpan MaxCleanUp = TimeSpan.FromSeconds(2);

    /// <summary>Makes the payments of the warm-up. Returns why they failed, or null if they succeeded.</summary>
    /// <param name="parent">The directory for the scratch store.</param>
    /// <param name="onNodes">True to send votes as nodes do; false for one local acceptor.</param>
    /// <param name="hasSlotGrains">True if the real silo votes through slot grains.</param>
    /// <param name="serializer">That of the real silo. It builds each codec at its first use, which also compiles code.</param>
    public static async Task<string?> FindProblemAsync(
        string parent, bool onNodes, bool hasSlotGrains, Serializer serializer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeouts.WarmUpLoad);
        try
        {
            var stop = limit.Token;
            var run = Task.Run(() => RunAsync(parent, onNodes, hasSlotGrains, serializer, stop), stop);
            await run.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await run.WaitAsync(MaxCleanUp, CancellationToken.None);
            return null;
        }
        catch (Exception e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return limit.IsCancellationRequested ? "It took too long." : e.Message;
        }
    }

    private static async Task RunAsync(string parent, bool onNodes, bool hasSlotGrains, Serializer serializer, CancellationToken stop)
    {
        await using var store = new ScratchStore(parent);
        await store.OpenAsync(onNodes, stop);
        var scratch = new SiloStore(store) { HasSlotGrains = hasSlotGrains, HasSharedStorage = !onNodes, HasGauges = false };
        using var silo = BuildSilo(scratch, serializer);
        try
        {
            await silo.StartAsync(stop);
            var pipeline = new GatewayPipeline();
            await using var gateway = BuildGateway(silo.Services.GetRequiredService<ILedgerService>(), pipeline);
            await PlayAsync(pipeline, silo.Services.GetRequiredService<IGrainFactory>(), stop);
        }
        finally
        {
            await silo.StopAsync(stop);
        }
    }

    private static async Task PlayAsync(GatewayPipeline gateway, IGrainFactory grains, CancellationToken stop)
    {
        await SendAsync("PUT", "", "{}");
        await SendAsync("POST", "/accounts", """[{"id":"a","asset":"USD/2","normalSide":"debit"},{"id":"b","asset":"USD/2"}]""");
        await PayAsync(0);

        // The next leader recovers a chain that has blocks, and gets a payment that its predecessor has made.
        await grains.GetGrain<IShardGrain>($"{Ledger}/0").AsReference<IGrainManagementExtension>().DeactivateOnIdle(stop);
        await PayAsync(0);
        await Task.WhenAll(Enumerable.Range(1, Callers).Select(PayAsync));
        await SendAsync("GET", "/accounts/b", "");

        Task PayAsync(int number) => SendAsync(
            "POST", "/transactions", FormattableString.Invariant(
                $$"""{"id":"t{{number}}","transfers":[{"debit":"a","credit":"b","amount":"1"}]}"""));

        async Task SendAsync(string method, string path, string body)
        {
            const string Json = "application/json";
            var call = new ApiCall(method, $"/v1/ledgers/{Ledger}{path}", null, Json, Json, Encoding.UTF8.GetBytes(body));
            var reply = await gateway.SendAsync(call, new BufferedRequest(IsTrusted: true), stop);
            if (reply.Status is not (StatusCodes.Status200OK or StatusCodes.Status201Created))
            {
                throw new InvalidOperationException($"{call} has failed: {Encoding.UTF8.GetString(reply.Body)}");
            }
        }
    }

    private static IHost BuildSilo(SiloStore store, Serializer serializer)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, Guest>().AddSingleton<IFatalErrorHandler, Guest>();
        builder.UseOrleans(silo =>
        {
            // No message goes to the advertised port, since the silo is alone. The port that it listens on admits only its own key.
            silo.UseLocalhostClustering(siloPort: 1, gatewayPort: 0, serviceId: Ledger, clusterId: Ledger);
            silo.Configure<EndpointOptions>(endpoints => endpoints.SiloListeningEndpoint = new IPEndPoint(IPAddress.Loopback, 0));
            silo.UseTlsBetweenSilos(store.Store.Signer);
            silo.Configure<SiloMessagingOptions>(messaging => messaging.WaitForMessageToBeQueuedForOutboundTime = TimeSpan.Zero);
            silo.AddIncomingGrainCallFilter(new AsIfRemote(serializer));
            silo.AddSynodLedger(store, access: null);

            // Orleans has discovered the application's grains too, and would run their attributes.
            silo.Configure<GrainTypeOptions>(types => types.Classes.RemoveWhere(GrainClasses.IsForeign));
            silo.DedicateToSynod();

            // Small calls must take the way that they take between silos.
            silo.Configure<LinkOptions>(links => links.LinksToItself = true);
            silo.Services.AddSingleton(new LinkCodec(serializer));
        });
        return builder.Build();
    }

    // It is never started, so it has no port.
    private static WebApplication BuildGateway(ILedgerService ledgers, GatewayPipeline pipeline)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting().AddSingleton(ledgers).AddSynodGateway(new() { HasConsole = false });
        var app = builder.Build();
        pipeline.Attach(app);
        app.UseSynodFastPath();
        app.MapSynodGateway();
        app.UseEndpoints(_ => { }).Build();
        return app;
    }

    /// <summary>Serializes each call of a shard's grain and its answer, which Orleans does only between silos.</summary>
    private sealed class AsIfRemote(Serializer serializer) : IIncomingGrainCallFilter
    {
        public async Task Invoke(IIncomingGrainCallContext context)
        {
            await context.Invoke();
            if (context.Grain is IShardGrain)
            {
                serializer.Deserialize<object>(serializer.SerializeToArray<object>(context.Request));
                serializer.Deserialize<object>(serializer.SerializeToArray<object?>(context.Response));
            }
        }
    }

    /// <summary>Keeps the scratch silo from taking the process's signals, and from ending the process.</summary>
    private sealed class Guest : IHostLifetime, IFatalErrorHandler
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public bool IsUnexpected(Exception exception) => false;

        public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
        {
            // If it matters, a request of the warm-up fails.
        }
    }
}
