using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Grains;

/// <summary>Calls <see cref="IApiGrain"/>, and reports the failures of Orleans as those of a transport, which the client retries.</summary>
internal sealed class ApiConnection : IClusterConnectionStatusObserver
{
    private TaskCompletionSource _gatewayLost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IApiGrain? _grain;

    public ApiConnection() => GrainTracing.Listen();

    /// <summary>A connection that learns when the client app loses a gateway of Orleans.</summary>
    public static ApiConnection Of(IClientBuilder client)
    {
        var connection = new ApiConnection();
        client.Services.AddSingleton<IClusterConnectionStatusObserver>(connection);
        return connection;
    }

    /// <summary>Creates the client of an application, which keeps to its declarations.</summary>
    public SynodClient CreateClient(IServiceProvider services, SynodClientOptions? options) =>
        new(CreateTransport(services), ApiCallTransport.Address, options, ClientDeclarations.Of(services));

    public ApiCallTransport CreateTransport(IServiceProvider services)
    {
        var grains = services.GetRequiredService<IGrainFactory>();
        return new ApiCallTransport((call, token) => SendAsync(grains, call, token));
    }

    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        if (currentNumberOfGateways < previousNumberOfGateways)
        {
            Interlocked.Exchange(ref _gatewayLost, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    public void NotifyClusterConnectionLost()
    {
    }

    private static IApiGrain Find(IGrainFactory grains)
    {
        try
        {
            return grains.GetGrain<IApiGrain>(0);
        }
        catch (ArgumentException e)
        {
            throw new NotSupportedException(
                "No silo offers ISynodClient over grains. In your own silos, call AddSynodClient after AddSynodLedger. "
                + "A host also knows the silos only after it has started, so make no call before 'await app.StartAsync()'.", e);
        }
    }

    private async Task<ApiReply> SendAsync(IGrainFactory grains, ApiCall call, CancellationToken cancellationToken)
    {
        var grain = _grain ??= Find(grains);
        var lost = Volatile.Read(ref _gatewayLost).Task;
        ApiReply? reply = null;
        try
        {
            // Orleans lets a call through a lost gateway time out, and does not say which calls these are.
            var sent = grain.SendAsync(call, cancellationToken);
            sent.Ignore();
            await Task.WhenAny(sent, lost).WaitAsync(cancellationToken);
            return reply = sent.IsCompleted ? await sent : throw new HttpRequestException("The connection to a silo was lost.");
        }
        catch (Exception e) when (e is not (OperationCanceledException or HttpRequestException))
        {
            throw new HttpRequestException(e.Message, e);
        }
        finally
        {
            if (reply is null or { Status: 503 or 504 })
            {
                // Orleans keeps the calls of a grain on one gateway, and takes the next gateway for a new grain.
                var next = GrainId.Create(grain.GetGrainId().Type, GrainIdKeyExtensions.CreateIntegerKey(grain.GetPrimaryKeyLong() + 1));
                Interlocked.CompareExchange(ref _grain, grains.GetGrain<IApiGrain>(next), grain);
            }
        }
    }
}
