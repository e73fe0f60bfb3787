using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Access;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>The lock that a restored store inherits. It is open only if the backup says that the original never had keys.</summary>
internal sealed class RestoredLock
{
    private readonly Manifest? _backup;

    // The restored store's key document; null if the store is open.
    private readonly string? _document;

    /// <param name="place">The backup.</param>
    /// <param name="backup">Its manifest; null for a folder without segments.</param>
    public RestoredLock(IObjectStore place, Manifest? backup)
    {
        _backup = backup;
        _document = backup?.HadKeys is false ? null
            : backup?.Access is not null && MayHaveRevokedFirstKey(place) ? AccessKeys.None.ToString().ReplaceLineEndings("\n")
            : AccessKeys.AwaitingFirstKey;
    }

    /// <summary>Locks a directory or tables, before their restore is marked as finished.</summary>
    public Task WriteAsync(IAccessStore store, CancellationToken cancellationToken) =>
        _document is null ? Task.CompletedTask : AccessLock.SetAsync(store, _document, cancellationToken);

    /// <summary>Locks a node's new acceptor.</summary>
    public async Task WriteAsync(ISlotStore votes, CancellationToken cancellationToken)
    {
        if (_document is not null)
        {
            await votes.InsertAsync([AccessLock.ToSlot(_document)], cancellationToken);
        }
    }

    /// <summary>Extends the hash of the blocks, by which nodes check that they all write the same votes.</summary>
    public string AddTo(string hash) =>
        _document is null ? hash : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(hash + _document)));

    /// <summary>Says who may use the restored store, and how to get a key.</summary>
    /// <param name="store">The option by which a command reaches the store.</param>
    /// <param name="isOnNodes">True if that command needs running nodes.</param>
    public string Describe(string store, bool isOnNodes)
    {
        var state = _backup?.HadKeys switch
        {
            false => "The original never had API keys, so the restored store requires none either.",
            true => "The original required API keys, so the restored store admits nobody until it has one.",
            null => "The backup does not say whether the original required API keys, so the restored store admits nobody until it has one.",
        };
        var create = (isOnNodes ? "Start the nodes, and create" : "Create")
            + $" a key with 'synod key create NAME --may administer {store}'";
        var firstKey = AccessKeys.AcceptsFirstKey(_document)
            ? ", or start the service with --first-key."
            : ". The store ignores --first-key, because the original may have revoked that key.";
        var import = _backup is { Access: not null, HadKeys: not false } ? " Then run 'synod key import' to add the backup's keys." : "";
        return $"{state} {create}{firstKey}{import}";
    }

    // A deployment passes the same --first-key at every start. It is matched by name, since a key document drops a revoked key's hash.
    private static bool MayHaveRevokedFirstKey(IObjectStore place)
    {
        try
        {
            return SavedKeys.Read(place) is { } keys && keys.History(0).Any(record => record.Step == KeyStep.Revoked
                && (record.Name == AccessKey.FirstName || (record.Name is null && keys.Named(AccessKey.FirstName) is null)));
        }
        catch (CliException e) when (e.Code == ExitCode.VerificationFailed)
        {
            // Damaged keys must not prevent the restore of the ledgers.
            return true;
        }
    }
}
