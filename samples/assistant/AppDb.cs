using Microsoft.EntityFrameworkCore;

namespace Assistant;

public sealed class Business
{
    public required int Id { get; init; }

    /// <summary>The public keys of its ledger, as they were at the sign-up.</summary>
    public required string Keys { get; init; }

    /// <summary>The month of the last renewal, which has also scheduled the allowance of the month after it.</summary>
    public DateOnly RenewedIn { get; set; }

    /// <summary>The balance below which it buys a pack; null for no automatic top-up.</summary>
    public decimal? TopUpBelow { get; set; }
}

public sealed record Order(int BusinessId, Guid Id, string Item, decimal Price);

public sealed class AppDb(DbContextOptions<AppDb> options) : DbContext(options)
{
    public DbSet<Business> Businesses => Set<Business>();
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddSynodPayments();
        modelBuilder.Entity<Business>().Property(business => business.Id).ValueGeneratedNever();
        modelBuilder.Entity<Order>().HasKey(order => new { order.BusinessId, order.Id });
    }
}
