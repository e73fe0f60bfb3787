using Npgsql;

namespace Synod.Orleans.Postgres;

/// <summary>The location of a store on PostgreSQL.</summary>
/// <param name="connections">See <see cref="Connections"/>.</param>
/// <param name="signingKey">See <see cref="SigningKey"/>.</param>
public sealed class PostgresLocation(IReadOnlyList<string> connections, string signingKey)
{
    /// <summary>A store in the database of an application's data source, which stays open when the silo stops.</summary>
    public PostgresLocation(NpgsqlDataSource dataSource, string schema, string signingKey)
        : this([$"{dataSource?.ConnectionString};Schema={schema}"], signingKey)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        DataSource = dataSource;
    }

    /// <summary>A <c>postgres://</c> URL or a connection string for all acceptors, or one for each.</summary>
    public IReadOnlyList<string> Connections => connections;

    /// <summary>The PEM file of the signing key, the same key on all silos; made for a new store.</summary>
    public string SigningKey => signingKey;

    /// <summary>The store's service id; null to keep it. A new store then gets <c>synod</c>.</summary>
    public string? ServiceId { get; init; }

    /// <summary>The database of the index. By default it is the only connection's, and with several each silo's disk has one.</summary>
    public string? IndexBlobs { get; init; }

    /// <summary>The most that an index in a database takes of the silo's disk, in MiB: 2,048 by default, and at least 16.</summary>
    public int? IndexCacheMib { get; init; }

    /// <summary>
    /// True declares that only synchronous replicas are ever promoted, so that silos accept a failover by themselves. False
    /// withdraws that, and null keeps what the database has stored. A false declaration can fork a ledger.
    /// </summary>
    public bool? LosslessFailover { get; init; }

    internal NpgsqlDataSource? DataSource { get; }

    /// <summary>True if the process holds the lock of the index's directory.</summary>
    internal bool OwnsIndex { get; init; }
}
