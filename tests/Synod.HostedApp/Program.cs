using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Synod.Client;
using Synod.HostedApp;
using Synod.Orleans;

using var agent = Environment.GetEnvironmentVariable("VARIANT") == "monitored" ? MonitoringAgent.Attach() : null;
try
{
    return await SynodHost.RunAsync(args, ConfigureBuilder, ConfigureApp);
}
catch (NotSupportedException e)
{
    // An unhandled exception could leave a core dump.
    await Console.Error.WriteLineAsync(e.Message);
    return 1;
}

// Tests choose a variant with the variable VARIANT.
static void ConfigureBuilder(WebApplicationBuilder builder)
{
    builder.Services.AddAuthentication().AddBearerToken();
    builder.Services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());

    // A named storage, as streams need one, must leave the default storage to the host.
    builder.UseOrleans(silo => silo.AddMemoryGrainStorage("PubSubStore"));
    builder.Services.Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1));
    switch (builder.Configuration["VARIANT"])
    {
        case "open-grains":
            builder.Services.Configure<SynodHostOptions>(host => host.RequireApiKeyForGrains = false);
            break;
        case "own-storage":
            builder.UseOrleans(silo => silo.AddMemoryGrainStorageAsDefault());
            break;
        case "own-ledger":
            builder.UseOrleans(silo => silo.AddSynodLedger());
            break;
        case "failing":
            throw new InvalidOperationException("A setting is missing.");
        case "slow-start":
            builder.Services.AddHostedService<StartsOnInput>();
            break;
        case "inbox-Single":
            builder.UseOrleans(silo => silo.AddSynodSubscriptions<ISingleInbox>("tenant-", ToOneInbox()));
            break;
        case "inbox-Batches":
            builder.UseOrleans(silo => silo.AddSynodSubscriptions<IBatchInbox>("tenant-", ToOneInbox()));
            break;
    }
}

static SynodSubscriptionOptions ToOneInbox() => new() { Query = new() { Types = [EventType.Posted] }, Keys = _ => ["inbox"] };

static void ConfigureApp(WebApplication app)
{
    app.Use((http, next) =>
    {
        http.Response.Headers["Seen-By"] = "middleware";
        return next(http);
    });
    app.MapGet("/notes/{key}", (string key, IGrainFactory grains) => grains.GetGrain<INotebook>(key).ReadAsync()).AllowAnonymous();
    app.MapGet("/settings/{key}", (string key) => app.Configuration[key]).AllowAnonymous();
    app.MapGet("/debug", (ILogger<Notes> log) => log.IsEnabled(LogLevel.Debug)).AllowAnonymous();
    app.MapGet("/inline", (IOptions<SocketTransportOptions> sockets) => sockets.Value.UnsafePreferInlineScheduling).AllowAnonymous();
}
