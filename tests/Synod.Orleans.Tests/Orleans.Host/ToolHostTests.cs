using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Orleans.Testing.Tests;
using Synod.Orleans.Tests;

namespace Synod.Silo.Tests;

/// <summary>Tools run the <see cref="TestApplication"/>. Its options name a store, files and ports, which no tool may touch.</summary>
[Trait("Tier", "Thorough")]
public sealed class ToolHostTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly TcpListener _taken = new(IPAddress.Loopback, 0);
    private readonly Dictionary<string, string> _options;

    public ToolHostTests()
    {
        _taken.Start();
        var port = $"{((IPEndPoint)_taken.LocalEndpoint).Port}";
        _options = new()
        {
            ["store"] = $"postgres://shop@127.0.0.1:{port}/books",
            ["grain-storage"] = $"postgres://shop@127.0.0.1:{port}/books",
            ["key"] = _scratch["signing.key"],
            ["data"] = _scratch.Data,
            ["witnesses"] = _scratch["witnesses.txt"],
            ["silo-port"] = port,
            ["gateway-port"] = port,
        };
    }

    private IEnumerable<string> Arguments => _options.Select(one => $"--{one.Key}={one.Value}");

    public void Dispose()
    {
        _taken.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Two_factories_run_at_once_with_their_own_books_settings_and_keys()
    {
        const string Key = "synod_first";
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)));
        await using var open = NewFactory(host => host.UseSetting("ConnectionStrings:app", "Data Source=a").UseSetting("log:to", "x"));
        await using var locked = NewFactory(host => host.UseSetting("first-key", hash));
        locked.UseKestrel();
        var clients = await Task.WhenAll(Task.Run(() => open.CreateClient()), Task.Run(() => locked.CreateClient()));

        (await clients[0].PostAsync("/payments/t-1", content: null)).EnsureSuccessStatusCode();
        (await clients[0].PostAsync("/payments/t-2", content: null)).EnsureSuccessStatusCode();
        (await clients[1].PostAsync("/payments/t-3", content: null)).EnsureSuccessStatusCode();

        Assert.Equal("Data Source=a", open.Services.GetRequiredService<EarlySetting>().Value);
        Assert.Equal(2, (await Patient.Client(clients[0]).ReadAccountAsync(Bank.Name, Bank.Till)).Balance);
        Assert.Equal(HttpStatusCode.Unauthorized, (await clients[1].GetAsync("/v1/ledgers/bank")).StatusCode);
        clients[1].DefaultRequestHeaders.Authorization = new("Bearer", Key);
        Assert.Equal(1, (await Patient.Client(clients[1]).ReadAccountAsync(Bank.Name, Bank.Till)).Balance);
        AssertNothingTouched();
    }

    [Fact]
    public async Task A_factory_has_grain_state_and_reminders_on_the_tests_clock()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2040, 1, 1, 0, 0, 0, TimeSpan.Zero));
        await using var factory = NewFactory(host => host.UseSynodClock(clock));
        using var http = factory.CreateClient();
        var alarm = factory.Services.GetRequiredService<IGrainFactory>().GetGrain<IAlarm>("a");
        await alarm.SetAsync(TimeSpan.FromDays(1));

        clock.Advance(TimeSpan.FromDays(40));
        await factory.Services.WaitForSynodRemindersAsync();
        (await http.PostAsync("/payments/t-1", content: null)).EnsureSuccessStatusCode();

        Assert.Equal(clock.GetUtcNow().UtcDateTime, Assert.Single(await alarm.ReadTicksAsync()));
        var paid = await Patient.Client(http).ReadTransactionAsync(Bank.Name, Bank.Pay("t-1").Id);
        Assert.InRange(paid.Timestamp.ToDateTimeOffset(), clock.GetUtcNow(), clock.GetUtcNow().AddMinutes(1));
        AssertNothingTouched();
    }

    [Fact]
    public async Task A_failed_start_and_an_invalid_option_reach_the_test_with_their_cause()
    {
        await using var failing = NewFactory(host => host.ConfigureServices(
            services => services.AddOptions<HostOptions>("checked").Validate(_ => false, "A setting is missing.").ValidateOnStart()));
        await using var invalid = NewFactory(host => host.UseSetting("rate-limit", "many"));

        Assert.Equal("A setting is missing.", Assert.Throws<OptionsValidationException>(failing.StartServer).Message);
        Assert.Equal("--rate-limit must be a whole number, not 'many'.", Assert.Throws<ArgumentException>(invalid.StartServer).Message);
    }

    // EF Core's tools call this method of their copy of the same class. MigrationTests runs the real tool.
    [Fact]
    public async Task The_way_of_dotnet_ef_gets_the_services_and_starts_nothing()
    {
        var resolver = typeof(WebApplicationFactory<>).Assembly.GetType("Microsoft.Extensions.Hosting.HostFactoryResolver")!;
        var build = (Func<string[], IServiceProvider>)resolver.GetMethod("ResolveServiceProviderFactory")!
            .Invoke(obj: null, [typeof(TestApplication).Assembly, null])!;

        var services = build([.. Arguments, "--ConnectionStrings:app", "Data Source=a"]);

        await using var owned = (IAsyncDisposable)services;
        Assert.Equal("Data Source=a", services.GetRequiredService<EarlySetting>().Value);
        Assert.NotNull(services.GetService<ISynodClient>());
        Assert.False(services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested);
        AssertNothingTouched();
    }

    // As when Main has built another host first, and the factory has taken that one.
    [Fact]
    public async Task A_host_that_the_factory_does_not_take_opens_no_store_and_does_not_start()
    {
        var name = $"--applicationName={typeof(Factory).Assembly.GetName().Name}";

        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() => TestApplication.Main([.. Arguments, name]));

        Assert.Contains("builds no other host before it", refusal.Message, StringComparison.Ordinal);
        AssertNothingTouched();
    }

    private Factory NewFactory(Action<IWebHostBuilder> configure) => new(_options, configure);

    private void AssertNothingTouched()
    {
        Assert.False(_taken.Pending());
        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Root));
    }

    private sealed class Factory(Dictionary<string, string> options, Action<IWebHostBuilder> configure)
        : WebApplicationFactory<EarlySetting>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder)
        {
            builder.UseContentRoot(AppContext.BaseDirectory);
            foreach (var (name, value) in options)
            {
                builder.UseSetting(name, value);
            }

            configure(builder);
        }
    }
}
