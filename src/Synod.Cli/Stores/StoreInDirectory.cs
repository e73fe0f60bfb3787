using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>The data directory of a server, an embedded ledger or a read replica.</summary>
internal sealed class StoreInDirectory(string path) : StoreLocation
{
    public override string SigningKeyPath => Path.Combine(path, SigningKeyFile.Name);

    public override string KeysPath => new AccessFile(path).Path;

    public override bool IsReplica => ReplicaDirectory.IsAt(path);

    public override bool MayHaveLockedSource => ReplicaDirectory.MayHaveLockedSource(path);

    public override IReadOnlyList<string> MemberKeyPaths => [.. MemberFiles.ListKeys(path).Where(file => IsBelow(path, file))];

    // A server's --key may name another file of the directory.
    public override string? FindSigningKeyInside(string? id) => IsBelow(path, SigningKeyPath)
        ? SigningKeyPath
        : Directory.EnumerateFiles(path, "*", new EnumerationOptions { RecurseSubdirectories = true })
            .FirstOrDefault(file => Path.GetExtension(file) is ".key" or ".pem" && IsBelow(path, file) && Has(file, id));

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

    private static bool Has(string file, string? id)
    {
        try
        {
            return new SigningKeyEditor(file).List().Any(key => key.CanSign && key.Id == id);
        }
        catch (KeyFileException)
        {
            // It may be a certificate, or the key of one.
            return false;
        }
    }
}
