using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>The data directory of a server, an embedded ledger or a read replica.</summary>
internal sealed class StoreInDirectory(string path) : StoreLocation
{
    public override string SigningKeyPath => RestoredKey.Find(path) ?? Path.Combine(path, SigningKeyFile.Name);

    public override string KeysPath => new AccessFile(path).Path;

    public override bool IsReplica => ReplicaDirectory.IsAt(path);

    public override bool MayHaveLockedSource => ReplicaDirectory.MayHaveLockedSource(path);

    public override IReadOnlyList<string> MemberKeyPaths => [.. MemberFiles.ListKeys(path).Where(file => IsBelow(path, file))];

    // A server's --key may name another file of the directory.
    public override string? FindSigningKey(string? id) => Has(SigningKeyPath, id)
        ? SigningKeyPath
        : Directory.EnumerateFiles(path, "*", new EnumerationOptions { RecurseSubdirectories = true })
            .FirstOrDefault(file => Path.GetExtension(file) is ".key" or ".pem" && Has(file, id));

    public override Task<StoreReader> ReadAsync(CancellationToken cancellationToken)
    {
        var files = SqliteStoreReader.Open(path);
        var store = new AuditedStore(
            files.Root, [.. files.Acceptors.Select(one => new AuditedAcceptor(one.Path, one.Store, one.Lost))],
            files.Index is { } index ? new IndexReference(index) : null, files.IndexLost)
        {
            Set = files.Set,
            Sets = files.Sets,
        };
        var origin = IsReplica ? null : files.Origin;
        return Task.FromResult(new StoreReader(store, files.Keys, new BackupNoteFile(files.Root), files) { Origin = origin });
    }

    public override Task<IAccessStore> OpenKeysAsync(CommandSession session)
    {
        if (DirectoryStore.CheckIsNew(path, mustExist: false))
        {
            throw CliException.Usage(
                $"There is no store in '{path}'. For a service that exists, pass its --store if it has one, and otherwise its --data. "
                + "To require a key from a new service's first start, start it with --first-key.");
        }

        return Task.FromResult<IAccessStore>(new AccessFile(path) { Acceptors = session.Keep(DirectoryAcceptors.TryOpen(path)) });
    }

    public override Task<StoreAcceptors> OpenAcceptorsAsync(CommandSession session) =>
        Task.FromResult<StoreAcceptors>(session.Keep(DirectoryAcceptors.OpenToRead(path)));

    public override int FormatOf(StoreAcceptors acceptors) => SqliteStoreDirectory.ReadFormat(path);

    // A read replica has no acceptors to open.
    public override Task<int> ReadFormatAsync(CommandSession session) => Task.FromResult(SqliteStoreDirectory.ReadFormat(path));

    /// <summary>True if a file exists below a directory, and is no link to a file outside it.</summary>
    private static bool IsBelow(string directory, string file)
    {
        if (!File.Exists(file))
        {
            return false;
        }

        var target = File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file;
        var relative = Path.GetRelativePath(directory, target);
        return !Path.IsPathRooted(relative) && !relative.StartsWith(".." + Path.DirectorySeparatorChar, StringComparison.Ordinal);
    }

    private static bool Has(string file, string? id)
    {
        try
        {
            return new SigningKeyEditor(file).List().Any(key => key.CanSign && key.Id == id);
        }
        catch (KeyFileException)
        {
            // It may be missing, or be a certificate or the key of one.
            return false;
        }
    }
}
