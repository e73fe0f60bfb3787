using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Synod.Ledger;

namespace WebShop;

public enum OrderStatus { Reserved, Cancelled, Shipping, PartlyPaid, Paid, Refunding, Refunded }

public sealed class Order
{
    public required Guid Id { get; init; }
    public required int Customer { get; init; }
    public required string Item { get; init; }
    public OrderStatus Status { get; set; }

    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    public required decimal Price { get; init; }

    /// <summary>The part of the price that is still reserved.</summary>
    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    public decimal Reserved { get; set; }

    /// <summary>The captured amount less refunds.</summary>
    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    public decimal Charged { get; set; }

    /// <summary>The ledger's error code, if it refused the last refund.</summary>
    public string? Refusal { get; set; }

    /// <summary>The newest transaction that has replaced the reservation; null for none.</summary>
    public string? Successor { get; set; }

    internal TransactionId Payment => TransactionId.Parse($"order-{Id}");

    internal Reference Reference => Reference.Parse(Id.ToString());

    internal TransactionId NewestPayment => Successor is null ? Payment : TransactionId.Parse(Successor);

    internal OrderStatus ChargedStatus => Charged >= Price ? OrderStatus.Paid : OrderStatus.PartlyPaid;
}

/// <summary>The last event that a handler has applied.</summary>
public sealed record Position(string Id, string? Cursor);

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
    public DbSet<Position> Positions => Set<Position>();

    /// <summary>Stands in for migrations. The transaction lets several instances start at once.</summary>
    public async Task CreateAsync()
    {
        await Database.ExecuteSqlRawAsync("pragma journal_mode = wal");
        await using var transaction = await Database.BeginTransactionAsync();
        await Database.EnsureCreatedAsync();
        await transaction.CommitAsync();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddSynodPayments();
        modelBuilder.Entity<Position>().HasData(new Position(nameof(OrderEvents), Cursor: null));

        var orders = modelBuilder.Entity<Order>();
        orders.Property(order => order.Id).ValueGeneratedNever();
        orders.Property(order => order.Status).HasConversion<string>().IsConcurrencyToken();

        // SQLite has no decimal type.
        orders.Property(order => order.Price).HasConversion(euros => (long)(euros * 100), cents => cents * 0.01m);
        orders.Property(order => order.Reserved).HasConversion(euros => (long)(euros * 100), cents => cents * 0.01m);
        orders.Property(order => order.Charged).HasConversion(euros => (long)(euros * 100), cents => cents * 0.01m);
    }
}
