using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Synod.AppHosting;

/// <summary>A <see cref="TcpRelay"/> in the app host's process, with a row in the dashboard. Its value is its HTTP address.</summary>
internal sealed class RelayResource(string name) : Resource(name), IValueProvider, IManifestExpressionProvider
{
    private readonly TcpRelay _relay = new();

    public string ValueExpression => $"{{{Name}.url}}";

    /// <summary>Adds the way to an acceptor's emulator, with commands that cut it. Ending the emulator would lose its votes.</summary>
    public static RelayResource AddAcceptor(IDistributedApplicationBuilder builder, string name, EndpointReference emulator)
    {
        var acceptor = Add(builder, name, "Acceptor", _ => emulator.IsAllocated ? emulator.Port : null).WithIconName("Database");
        AddSwitch(acceptor, "disconnect", "Disconnect", "PlugDisconnected", cuts: true);
        AddSwitch(acceptor, "reconnect", "Reconnect", "PlugConnected", cuts: false);
        return acceptor.Resource;
    }

    /// <summary>Adds an address for the console that leads to any running silo, so that its page outlives each of them.</summary>
    public static void AddConsole(IDistributedApplicationBuilder builder, string name, IReadOnlyList<EndpointReference> silos) =>
        Add(builder, name, "Console", states => FindRunning(silos, states)).WithIconName("Window")
            .OnInitializeResource(async (console, start, token) =>
            {
                var link = new UrlSnapshot("console", $"{await console.GetValueAsync(token)}/status", IsInternal: false)
                {
                    DisplayProperties = new("Synod console"),
                };
                await start.Notifications.PublishUpdateAsync(console, shown => shown with { Urls = [link] });
            });

    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        "http://127.0.0.1:" + (await _relay.Port.WaitAsync(cancellationToken)).ToString(CultureInfo.InvariantCulture);

    // Without a majority no silo is healthy, and the console is needed most.
    private static int? FindRunning(IReadOnlyList<EndpointReference> silos, ResourceNotificationService states) => (
        from silo in silos
        let shown = states.TryGetCurrentState(silo.Resource.Name, out var last) ? last.Snapshot : null
        where shown?.State?.Text == KnownResourceStates.Running
        orderby shown?.HealthStatus != HealthStatus.Healthy, shown?.StartTimeStamp
        select (int?)silo.Port).FirstOrDefault();

    private static IResourceBuilder<RelayResource> Add(
        IDistributedApplicationBuilder builder, string name, string type, Func<ResourceNotificationService, int?> findTarget) =>
        builder.AddResource(new RelayResource(name))
            .WithInitialState(new() { ResourceType = type, Properties = [] })
            .OnInitializeResource((resource, start, token) =>
            {
                // Silos need their acceptors while they stop.
                var stopped = start.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped;
                _ = resource._relay.RunAsync(() => findTarget(start.Notifications), stopped);
                return resource.PublishStateAsync(start.Notifications);
            });

    private static void AddSwitch(IResourceBuilder<RelayResource> acceptor, string name, string title, string icon, bool cuts) =>
        acceptor.WithCommand(
            name, title,
            async command =>
            {
                acceptor.Resource._relay.IsCut = cuts;
                await acceptor.Resource.PublishStateAsync(command.Services.GetRequiredService<ResourceNotificationService>());
                return CommandResults.Success();
            },
            new CommandOptions
            {
                IconName = icon,
                IsHighlighted = true,
                UpdateState = _ => acceptor.Resource._relay.IsCut == cuts ? ResourceCommandState.Hidden : ResourceCommandState.Enabled,
            });

    private Task PublishStateAsync(ResourceNotificationService states) => states.PublishUpdateAsync(this, shown => shown with
    {
        State = _relay.IsCut ? new("Disconnected", KnownResourceStateStyles.Error) : new(KnownResourceStates.Running, null),
    });
}
