using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>An order of the application under test. Its customer has the same name, and places no other.</summary>
internal sealed class Purchase
{
    public required string Id { get; init; }

    public bool IsRefunded { get; set; }
}

internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Purchase> Purchases => Set<Purchase>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddSynodPayments();
        modelBuilder.Entity<Purchase>().Property(purchase => purchase.IsRefunded).IsConcurrencyToken();

        // As an application's filter for tenants would, this hides all rows outside a request.
        modelBuilder.Entity<PaymentRow>().HasQueryFilter(row => row.Ledger == "none");
    }
}
