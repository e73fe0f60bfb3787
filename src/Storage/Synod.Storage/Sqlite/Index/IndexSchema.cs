using System.Security.Cryptography;

namespace Synod.Storage.Sqlite;

/// <summary>The tables of a shard index. <see cref="FileIdentity"/> has their format version.</summary>
internal static class IndexSchema
{
    // Shards have numbers, so that rows that refer to them stay small. `manifest` names the files with transaction facts,
    // statement lines and tree hashes (ShardManifest). In tables, each of these many records would cost a descent of a B-tree,
    // and would be written twice, to the log and to the file. `aborted` has the newest aborted attempt of each transaction, which
    // may be aborted before it exists.
    private const string Tables = """
        CREATE TABLE shard (
          id INTEGER PRIMARY KEY,
          ledger TEXT NOT NULL,
          number INTEGER NOT NULL,
          height INTEGER NOT NULL,
          epoch INTEGER NOT NULL,
          UNIQUE (ledger, number)) STRICT;

        CREATE TABLE manifest (
          shard INTEGER PRIMARY KEY,
          content BLOB NOT NULL) STRICT;

        CREATE TABLE block (
          shard INTEGER NOT NULL,
          height INTEGER NOT NULL,
          hash BLOB NOT NULL,
          first_index INTEGER NOT NULL,
          entry_count INTEGER NOT NULL,
          timestamp INTEGER NOT NULL,
          checkpoint TEXT NOT NULL,
          PRIMARY KEY (shard, height)) STRICT, WITHOUT ROWID;
        CREATE INDEX block_of_entry ON block (shard, first_index);
        CREATE INDEX block_at ON block (shard, timestamp);

        CREATE TABLE aborted (
          shard INTEGER NOT NULL,
          id TEXT NOT NULL,
          entry INTEGER NOT NULL,
          PRIMARY KEY (shard, id)) STRICT, WITHOUT ROWID;
        """;

    private const string SelectKey = "SELECT value FROM meta WHERE name = 'key'";

    /// <summary>The statements that create the tables, and a random key for the file's hashes.</summary>
    public static string Create() =>
        $"{Tables} INSERT INTO meta (name, value) VALUES ('key', '{RandomNumberGenerator.GetHexString(2 * SipKey.Bytes)}');";

    /// <summary>The key of a file's hashes. With another key, no checksum of the index's files would match.</summary>
    /// <exception cref="FormatException">The file has no key.</exception>
    public static SipKey Key(SqliteSession session)
    {
        using var row = session.Query(SelectKey);
        return row.Read() && Convert.FromHexString(row.Text(0)) is { Length: SipKey.Bytes } key
            ? SipKey.Read(key)
            : throw new FormatException("The index has lost its key.");
    }
}
