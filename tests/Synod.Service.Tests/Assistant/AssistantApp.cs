using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Assistant.Tests;

/// <summary>samples/assistant on a test ledger. It does its background work only in <see cref="RunMonthlyJobAsync"/>.</summary>
internal sealed class AssistantApp(DirectoryInfo folder) : WebApplicationFactory<AppDb>
{
    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 1, 28, 12, 0, 0, TimeSpan.Zero));

    /// <summary>While this is set, it gets the provider's deliveries in place of the webhook.</summary>
    public ConcurrentQueue<string>? Held { get; set; }

    public async Task<HttpClient> SignInAsync(string user, int? business, string role = "member")
    {
        // The fake provider posts to the server's first address, and Network takes that request in memory.
        Server.Features.Set<IServerAddressesFeature>(new ServerAddressesFeature { Addresses = { "http://localhost" } });
        var http = CreateClient();
        var ofBusiness = business is null ? "" : $"&business={business}";
        using var response = await http.PostAsync($"/fake/login?user={user}&role={role}{ofBusiness}", content: null);
        var token = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>();
        http.DefaultRequestHeaders.Authorization = new("Bearer", (string?)token!["accessToken"]);
        return http;
    }

    public async Task RunMonthlyJobAsync()
    {
        using var job = ActivatorUtilities.CreateInstance<MonthlyJob>(Services);
        await job.RunAsync(CancellationToken.None);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        builder.UseSetting("ConnectionStrings:app", $"Data Source={Path.Combine(folder.FullName, "assistant.db")};Pooling=False");
        builder.ConfigureLogging(logging => logging.ClearProviders());
        builder.ConfigureTestServices(services =>
        {
            services.AddSingleton<TimeProvider>(Time).AddSynodTestLedger();
            services.AddDataProtection().PersistKeysToFileSystem(folder);
            services.ConfigureHttpClientDefaults(
                client => client.ConfigurePrimaryHttpMessageHandler(() => new Network(this, Server.CreateHandler())));
            foreach (var loop in services.Where(IsLoop).ToList())
            {
                services.Remove(loop);
            }
        });
    }

    // AddSynodPayments registers its loop with a factory.
    private static bool IsLoop(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService)
        && (service.ImplementationFactory is not null || service.ImplementationType == typeof(MonthlyJob));

    private sealed class Network(AssistantApp app, HttpMessageHandler server) : DelegatingHandler(server)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (app.Held is not { } held)
            {
                return await base.SendAsync(request, cancellationToken);
            }

            held.Enqueue(await request.Content!.ReadAsStringAsync(cancellationToken));
            return new HttpResponseMessage(HttpStatusCode.NoContent);
        }
    }
}
