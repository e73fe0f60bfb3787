using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>The store that <c>--data</c> or <c>--store</c> names. Each kind is a subclass.</summary>
/// <remarks>Each method opens only the part that it returns, so that commands work on a store whose other parts are damaged.</remarks>
internal abstract class StoreLocation
{
    /// <summary>The file of the signing key; null if the store does not know it.</summary>
    public virtual string? SigningKeyPath => null;

    /// <summary>The file of the API keys; null if they are not in a file.</summary>
    public virtual string? KeysPath => null;

    public virtual bool IsReplica => false;

    /// <inheritdoc cref="ReplicaDirectory.MayHaveLockedSource"/>
    public virtual bool MayHaveLockedSource => false;

    /// <summary>The key files with which the store takes part in consortiums.</summary>
    public virtual IReadOnlyList<string> MemberKeyPaths => [];

    public static StoreLocation OfDirectory(string path)
    {
        if (IndexDirectory.IsAt(path))
        {
            throw CliException.Usage(
                $"'{path}' is not a data directory: it has only the index of a store on tables or PostgreSQL. "
                + "Name that store with --store CONNECTION, as its service does, and its signing key with --key if the command needs it.");
        }

        return NodeDirectory.Describe(path) is { } node ? new StoreOnNodes(path, node) : new StoreInDirectory(path);
    }

    /// <summary>The signing key's file, as far as the store tells; otherwise null.</summary>
    /// <param name="id">The id of the key that signs the list of ledgers.</param>
    public virtual string? FindSigningKey(string? id) => SigningKeyPath;

    /// <summary>Opens the store for reading. Its service may be running.</summary>
    public abstract Task<StoreReader> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Opens the API keys until the session ends.</summary>
    public abstract Task<IAccessStore> OpenKeysAsync(CommandSession session);

    /// <summary>Opens the acceptors until the session ends.</summary>
    public abstract Task<StoreAcceptors> OpenAcceptorsAsync(CommandSession session);

    /// <summary>Opens the acceptors to replace one of them, which may not respond.</summary>
    public virtual Task<StoreAcceptors> OpenToReplaceAsync(CommandSession session, int lost) => OpenAcceptorsAsync(session);

    /// <summary>The store's format, given the acceptors that this location has opened.</summary>
    public abstract int FormatOf(StoreAcceptors acceptors);

    /// <summary>Reads the store's format.</summary>
    public virtual async Task<int> ReadFormatAsync(CommandSession session) => FormatOf(await OpenAcceptorsAsync(session));
}

/// <summary>A store that is open for audits and backups.</summary>
internal sealed record StoreReader(AuditedStore Store, IAccessStore Keys, IBackupNote BackupNote, IAsyncDisposable? Files)
    : IAsyncDisposable
{
    /// <summary>A sentence about each database that may have lost commits, as of the reads so far.</summary>
    public IEnumerable<string> Losses { get; init; } = [];

    /// <summary>The prefix of the origins under which the store signs; null for a read replica or nodes, which are never a copy.</summary>
    public string? Origin { get; init; }

    /// <summary>The service id of a store on tables; null for a directory.</summary>
    public string? ServiceId { get; init; }

    public ValueTask DisposeAsync() => Files?.DisposeAsync() ?? default;
}
