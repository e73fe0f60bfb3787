using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Messaging;

namespace Synod.FaultApp;

/// <summary>
/// Narrows the list of gateways to one, on request. Orleans keeps a grain's calls on one gateway while that is listed, so they stay there
/// when the list is complete again.
/// </summary>
internal sealed class ChosenGateways(IGatewayListProvider all) : IGatewayListProvider
{
    private volatile Choice _choice = new(null);

    public TimeSpan MaxStaleness => TimeSpan.FromSeconds(1);

    public bool IsUpdatable => true;

    /// <summary>Wraps the provider that was registered last.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var create = services.Last(service => service.ServiceType == typeof(IGatewayListProvider)).ImplementationFactory!;
        services.AddSingleton(provider => new ChosenGateways((IGatewayListProvider)create(provider)));
        services.AddSingleton<IGatewayListProvider>(provider => provider.GetRequiredService<ChosenGateways>());
    }

    /// <summary>Completes when Orleans has fetched the new list.</summary>
    /// <param name="gateway">The only gateway; null for all.</param>
    public Task UseAsync(IPEndPoint? gateway) => (_choice = new Choice(gateway)).Fetched.Task;

    public Task InitializeGatewayListProvider() => all.InitializeGatewayListProvider();

    public async Task<IList<Uri>> GetGateways()
    {
        var choice = _choice;
        var gateways = choice.Gateway is { } only ? [only.ToGatewayUri()] : await all.GetGateways();
        choice.Fetched.TrySetResult();
        return gateways;
    }

    private sealed record Choice(IPEndPoint? Gateway)
    {
        public TaskCompletionSource Fetched { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
