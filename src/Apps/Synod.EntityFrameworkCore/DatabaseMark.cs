using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// Marks the reservations of one database. The mark is a hash of the table's address and the host's environment. It is not stored, since
/// a copy of the database would then have the same one, and would void the reservations of the original.
/// </summary>
internal static class DatabaseMark
{
    private const int Length = 12;

    // The keys by which providers name a database. Others, such as a password or a timeout, may differ between instances.
    private static readonly string[] AddressKeys =
    [
        "Server", "Host", "Data Source", "DataSource", "Filename", "Address", "Addr", "Network Address", "Port", "Database", "DB",
        "Initial Catalog", "AttachDbFilename", "Search Path", "SearchPath",
    ];

    public static string Of(DbContext db, string environment)
    {
        var settings = new DbConnectionStringBuilder { ConnectionString = db.Database.GetConnectionString() };
        var address = AddressKeys.Where(settings.ContainsKey).Select(key => (string)settings[key]);
        if (IsSqlite(db))
        {
            address = address.Select(file => Path.GetFullPath(file));
        }

        var table = db.Model.FindEntityType(typeof(PaymentRow))?.GetSchemaQualifiedTableName();
        return PaymentIds.Hash($"{environment}\n{table}\n{string.Join('\n', address)}")[..Length];
    }

    public static bool IsSqlite(DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite";
}
