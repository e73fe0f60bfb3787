using System.Data;
using System.Data.Common;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.EntityFrameworkCore;
using Synod.Ledger;
using Synod.Testing;

namespace WebShop.Tests;

/// <summary>One instance of the shop. Unless it runs its own loops, it does its background work only in <see cref="WorkAsync"/>.</summary>
internal sealed class Instance(SynodTestLedger ledger, string database, TimeProvider time, bool runsLoops = false)
    : WebApplicationFactory<ShopDb>
{
    public HttpClient Http => field ??= CreateClient();

    /// <summary>Runs before and after each database transaction, and so also around the calls to the ledger.</summary>
    public Func<Task> BetweenSteps { get; set; } = () => Task.CompletedTask;

    public Task<HttpResponseMessage> TopUpAsync(int customer, string amount, Guid? id = null) =>
        Http.PutAsJsonAsync($"/wallets/{customer}/top-ups/{id ?? Guid.NewGuid()}", new { amount });

    public Task<HttpResponseMessage> RequestAsync(string action, Guid order, int customer = 1) => action == "place"
        ? Http.PutAsJsonAsync($"/orders/{order}", new NewOrder(customer, "atlas"))
        : Http.PostAsync($"/orders/{order}/{action}", null);

    /// <summary>Some string properties of a response, joined by spaces.</summary>
    public async Task<string> ReadAsync(string path, params string[] properties)
    {
        var json = await Http.GetFromJsonAsync<JsonNode>(path);
        return string.Join(' ', properties.Select(name => (string?)json![name]));
    }

    public async Task<T> QueryAsync<T>(Func<ShopDb, Task<T>> query)
    {
        await using var scope = Services.CreateAsyncScope();
        return await query(scope.ServiceProvider.GetRequiredService<ShopDb>());
    }

    /// <summary>Sends commands and applies events until none are left.</summary>
    public async Task WorkAsync()
    {
        do
        {
            await Services.GetRequiredService<SynodPayments<ShopDb>>().SweepAsync();
        }
        while (!await ApplyEventsAsync() || await QueryAsync(db => db.Set<PaymentRow>().AnyAsync(row => row.State == PaymentState.Due)));
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        builder.UseEnvironment(Environments.Production);
        builder.UseSetting("ConnectionStrings:shop", $"Data Source={database}").ConfigureLogging(logging => logging.ClearProviders());
        builder.ConfigureTestServices(services => services.AddSynodTestLedger(ledger));
        builder.ConfigureTestServices(services =>
        {
            services.AddSingleton(time);
            services.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(new Steps(this)));
            foreach (var loop in services.Where(service => !runsLoops && IsLoop(service)).ToList())
            {
                services.Remove(loop);
            }
        });
    }

    // AddSynodPayments and AddSynodEvents register their loops with factories.
    private static bool IsLoop(ServiceDescriptor service) =>
        service.ServiceType == typeof(IHostedService) && service.ImplementationFactory is not null;

    // False if another instance was ahead. The stream of events has no end, so a new transaction marks the present.
    private async Task<bool> ApplyEventsAsync()
    {
        var cursor = await QueryAsync(db => new OrderEvents(db).ReadPositionAsync(Books.Name, CancellationToken.None));
        var marker = TransactionId.Parse($"marker-{Guid.NewGuid()}");
        await ledger.Client.SubmitAsync(Books.Name, new(marker, new Transfer(Books.Bank, Books.WalletOf(0), new Amount(1))));
        var events = ledger.Client.WatchAsync(Books.Name, cursor).TakeWhile(one => one.Subject != marker.Value);
        try
        {
            await foreach (var happened in events.Where(one => !one.Subject.StartsWith("marker-", StringComparison.Ordinal)))
            {
                await using var scope = Services.CreateAsyncScope();
                await scope.ServiceProvider.GetRequiredService<OrderEvents>()
                    .HandleAsync(Books.Name, happened with { PreviousCursor = cursor }, CancellationToken.None);
                cursor = happened.Cursor;
            }

            return true;
        }
        catch (DBConcurrencyException)
        {
            return false;
        }
    }

    // EF Core opens the connection for each transaction, and for each statement outside of one.
    private sealed class Steps(Instance shop) : DbConnectionInterceptor
    {
        public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await shop.BetweenSteps();
            return result;
        }

        public override Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData) => shop.BetweenSteps();
    }
}
