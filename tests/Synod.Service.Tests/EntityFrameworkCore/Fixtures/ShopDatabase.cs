using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>The application's database, as its administrator sees it.</summary>
internal sealed class ShopDatabase(string connection, Scratch? folder) : IDisposable
{
    public const string Sqlite = "SQLite";
    public const string Postgres = "PostgreSQL";

    public string Connection => connection;

    public string Provider => folder is null ? Postgres : Sqlite;

    public static async Task<ShopDatabase> CreateAsync(string provider)
    {
        ShopDatabase database;
        if (provider == Sqlite)
        {
            var folder = new Scratch();
            database = new ShopDatabase($"Data Source={folder["shop.db"]}", folder);
        }
        else
        {
            // A test holds a lock while another instance sweeps, so a wait for it could never succeed.
            var server = await SharedPostgresServer.NewDatabaseAsync();
            database = new ShopDatabase($"{server.Connection};Pooling=true;Options=-c lock_timeout=20", folder: null);
        }

        await using var db = database.Open();
        await db.Database.EnsureCreatedAsync();
        return database;
    }

    public void Configure(DbContextOptionsBuilder options)
    {
        if (Provider == Sqlite)
        {
            options.UseSqlite(connection);
            return;
        }

        options.UseNpgsql(connection);
    }

    /// <summary>A context without the package's interceptor.</summary>
    public ShopDb Open()
    {
        var options = new DbContextOptionsBuilder<ShopDb>();
        Configure(options);
        return new ShopDb(options.Options);
    }

    /// <summary>Reads all rows.</summary>
    public async Task<Backup> ReadAsync()
    {
        await using var db = Open();
        var rows = await db.Set<PaymentRow>().IgnoreQueryFilters().AsNoTracking().ToListAsync();
        return new Backup(await db.Purchases.AsNoTracking().ToListAsync(), rows);
    }

    public async Task<Purchase?> FindAsync(string id)
    {
        await using var db = Open();
        return await db.Purchases.FindAsync(id);
    }

    /// <summary>Replaces all rows.</summary>
    public async Task RestoreAsync(Backup backup)
    {
        await using var db = Open();
        await db.Purchases.ExecuteDeleteAsync();
        await db.Set<PaymentRow>().IgnoreQueryFilters().ExecuteDeleteAsync();
        db.Purchases.AddRange(backup.Purchases);
        db.Set<PaymentRow>().AddRange(backup.Rows);
        await db.SaveChangesAsync();
    }

    public void Dispose()
    {
        if (folder is not null)
        {
            using var pooled = new SqliteConnection(connection);
            SqliteConnection.ClearPool(pooled);
            folder.Dispose();
        }
    }

    internal sealed record Backup(List<Purchase> Purchases, List<PaymentRow> Rows);
}
