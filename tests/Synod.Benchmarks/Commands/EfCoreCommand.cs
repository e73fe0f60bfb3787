using System.Diagnostics;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.EntityFrameworkCore;
using Synod.Ledger;
using Command = System.CommandLine.Command;

namespace Synod.Benchmarks;

/// <summary><c>ef-core</c>: times an order that pays inside its save, against a plain save followed by a plain payment.</summary>
internal static class EfCoreCommand
{
    private const int Pairs = 5;

    private static readonly LedgerName Books = LedgerName.Parse("shop");
    private static readonly Transfer Sale = new(AccountId.Parse("wallet"), AccountId.Parse("sales"), new Amount(1));

    public static Command Build()
    {
        var orders = LoadOptions.Of("--orders", "How many orders each run saves, one at a time.", 2_000);
        var postgres = LoadOptions.Of("--postgres", "Keeps the orders in PostgreSQL instead of SQLite.", false);
        var directory = LoadOptions.Of("--directory", "Where the ledger and SQLite's file are made, on a disk.", Path.GetTempPath());
        var command = new Command("ef-core", "A payment through EF Core, against a plain save and a plain payment.")
        {
            orders, postgres, directory,
        };
        command.SetAction(async (parsed, stop) =>
        {
            if (parsed.GetValue(orders) < 1)
            {
                throw new BenchmarkException("--orders is at least 1.", ExitCode.Usage);
            }

            var folder = Directory.CreateDirectory(Path.Combine(parsed.GetValue(directory)!, $"synod-ef-core-{Guid.NewGuid():N}"));
            try
            {
                await using var services = await CreateServicesAsync(folder.FullName, parsed.GetValue(postgres));
                await RunAsync(services, parsed.GetValue(orders), parsed.InvocationConfiguration.Output, stop);
            }
            finally
            {
                SqliteConnection.ClearAllPools();
                folder.Delete(recursive: true);
            }
        });
        return command;
    }

    private static async Task<ServiceProvider> CreateServicesAsync(string folder, bool onPostgres)
    {
        var services = new ServiceCollection();
        if (onPostgres)
        {
            if (ThisMachine.Lacks(Has.Postgres) is { } lack)
            {
                throw new BenchmarkException(lack, ExitCode.Usage);
            }

            var database = await SharedPostgresServer.NewDatabaseAsync();
            services.AddDbContext<OrdersDb>(db => db.UseNpgsql($"{database.Connection};Pooling=true"));
        }
        else
        {
            services.AddDbContext<OrdersDb>(db => db.UseSqlite($"Data Source={Path.Combine(folder, "orders.db")}"));
        }

        return services.AddSynodLedger(Path.Combine(folder, "ledger")).AddSynodPayments<OrdersDb>().BuildServiceProvider();
    }

    private static async Task RunAsync(ServiceProvider services, int orders, TextWriter output, CancellationToken stop)
    {
        var ledger = services.GetRequiredService<ISynodClient>();
        await ledger.CreateLedgerAsync(Books, cancellationToken: stop);
        await ledger.SetChartAsync(
            Books, [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }], cancellationToken: stop);
        await using (var scope = services.CreateAsyncScope())
        {
            await scope.ServiceProvider.GetRequiredService<OrdersDb>().Database.EnsureCreatedAsync(stop);
        }

        // The first pair warms up.
        var ratios = new List<double>();
        for (var pair = 0; pair <= Pairs; pair++)
        {
            var plain = await TimeAsync(services, orders, paysInSave: false, stop);
            var inSave = await TimeAsync(services, orders, paysInSave: true, stop);
            if (pair > 0)
            {
                ratios.Add(inSave.Microseconds / plain.Microseconds);
                await output.WriteLineAsync($"plain calls: {plain}; through EF Core: {inSave}");
            }
        }

        var sales = await ledger.ReadAccountAsync(Books, Sale.Credit, cancellationToken: stop);
        if (sales.Balance != 2L * (Pairs + 1) * orders)
        {
            throw new InvalidOperationException($"The ledger has {sales.Balance} sales, which is not one for each order.");
        }

        ratios.Sort();
        await output.WriteLineAsync($"through EF Core: {ratios[Pairs / 2]:0.00} times as long ({ratios[0]:0.00} to {ratios[^1]:0.00})");
    }

    private static async Task<OrderCost> TimeAsync(ServiceProvider services, int orders, bool paysInSave, CancellationToken stop)
    {
        var cpu = Environment.CpuUsage.TotalTime;
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < orders; i++)
        {
            await using var scope = services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
            var order = db.Add(new SavedOrder(Guid.CreateVersion7())).Entity;
            var payment = new SubmitTransaction(TransactionId.Parse($"order-{order.Id}"), Sale);
            if (paysInSave)
            {
                db.Pay(Books, payment);
                await db.SaveChangesAsync(stop);
            }
            else
            {
                await db.SaveChangesAsync(stop);
                await services.GetRequiredService<ISynodClient>().SubmitAsync(Books, payment, stop);
            }
        }

        // The sweeper marks the rows as done, which is a part of the cost.
        if (paysInSave)
        {
            await services.GetRequiredService<SynodPayments<OrdersDb>>().SweepAsync(stop);
        }

        return new(clock.Elapsed.TotalMicroseconds / orders, (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / orders);
    }

    internal sealed record SavedOrder(Guid Id);

    internal sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.AddSynodPayments();
            modelBuilder.Entity<SavedOrder>();
        }
    }

    /// <param name="CpuMicroseconds">Of this process, with the ledger and SQLite, but without PostgreSQL.</param>
    private sealed record OrderCost(double Microseconds, double CpuMicroseconds)
    {
        public override string ToString() => $"{Microseconds:0} µs for each order, {CpuMicroseconds:0} µs of CPU time";
    }
}
