using System.Text;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The callers' keys in a segmented backup: their hashes and their history, in one object.</summary>
/// <param name="store">The keys to save.</param>
/// <param name="clock">The clock for timeouts.</param>
internal sealed class SavedKeys(IAccessStore store, TimeProvider clock)
{
    /// <summary>Why the keys were not saved; null if they were.</summary>
    public string? Failure { get; private set; }

    /// <summary>True if the store is a read replica, which has none of its source's keys.</summary>
    public bool AreOfReplica { get; init; }

    /// <summary>True for a read replica whose own lack of keys says nothing about its source.</summary>
    public bool MayHaveLockedSource { get; init; }

    /// <summary>Reads the keys of a backup, while later runs may replace them; null if it has none.</summary>
    /// <exception cref="CliException">They are damaged.</exception>
    public static AccessKeys? Read(IObjectStore place)
    {
        for (var failed = default(ListedObject); Manifest.Read(place)?.Manifest.Access is { } listed; failed = listed)
        {
            if (listed.ReadFrom(place) is { } bytes)
            {
                return Decode(bytes);
            }

            if (listed == failed)
            {
                throw new CliException(
                    ExitCode.VerificationFailed, $"The API keys in '{place.Location}' are missing or damaged: '{listed.Name}'.");
            }
        }

        return null;
    }

    /// <summary>Reads <see cref="Manifest.HadKeys"/> from the store.</summary>
    public async Task<bool?> ReadHadKeysAsync(CancellationToken cancel)
    {
        try
        {
            return await AccessLock.IsSetAsync(store, new CryptographicEntropy(), clock, cancel) ? true
                : MayHaveLockedSource ? null
                : false;
        }
        catch (StoreException)
        {
            // A backup needs only the right to read the votes.
            return null;
        }
    }

    /// <summary>Uploads the keys if they differ from the listed ones, and returns the object that the next commit lists.</summary>
    public async Task<ListedObject?> RenewAsync(SegmentWriter writer, ListedObject? listed, CancellationToken cancel)
    {
        if (await TryReadStoreAsync(cancel) is not { } keys)
        {
            return listed;
        }

        var bytes = Encoding.UTF8.GetBytes(new KeyBatch([.. keys.History(0)]).ToString());
        if (listed is not null)
        {
            if (listed.Sha256 == ListedObject.HashOf(bytes) && !writer.IsAbsent(listed))
            {
                return listed;
            }

            var saved = writer.Download(listed) is { } old ? Decode(old) : null;
            if (saved is not null && HasLost(keys, saved))
            {
                Failure = "The backup has API keys or revocations that the store lacks, so its keys were not overwritten. "
                    + "Run 'synod key import', or back up to a new location.";
                return listed;
            }

            // An unreadable copy may still hold an erased name.
            if (saved is null || HasErasedNames(saved, keys))
            {
                writer.NoteErasure(ReplicatedValue.KeyLog.Ledger);
            }
        }

        return writer.Upload(ObjectName.Access, ReplicatedValue.KeyLog, bytes);
    }

    private static bool HasErasedNames(AccessKeys saved, AccessKeys keys) =>
        saved.History(0).Any(record => record.Name is not null && keys.NameOf(record.Author) is null);

    // After a restore or a start over, a scheduled run must not replace the only copy of the keys before they are imported.
    private static bool HasLost(AccessKeys keys, AccessKeys saved)
    {
        // AccessKeys.Revoked omits the keys whose names were erased.
        var revoked = saved.History(0).Where(record => record.Step == KeyStep.Revoked).ToArray();
        if (revoked.Any(key => keys.IsValid(key.Author)))
        {
            return true;
        }

        // Unlike the key log, a text keeps no trace of an erased key. So there, a missing key among known ones is not a loss.
        var mayBeErased = saved.History(0).All(record => record is { By: null, ImportedBy: null })
            && keys.History(0).Any(record => record.ImportedBy is null && saved.Knows(record.Author));

        // A revoked key counts too: only its record says who wrote its entries.
        return !mayBeErased && (revoked.Any(key => !keys.Knows(key.Author))
            || saved.Keys.Any(key => !keys.Knows(key.Author) && keys.Named(key.Name) is null && !keys.HasHash(key.Hash)));
    }

    private static AccessKeys Decode(byte[] bytes)
    {
        try
        {
            return AccessKeys.None.With(KeyBatch.Parse(Encoding.UTF8.GetString(bytes)).Records);
        }
        catch (FormatException e)
        {
            throw new CliException(ExitCode.VerificationFailed, e.Message);
        }
    }

    private async Task<AccessKeys?> TryReadStoreAsync(CancellationToken cancel)
    {
        try
        {
            return await AccessControl.ReadOnceAsync(store, new CryptographicEntropy(), clock, cancel);
        }
        catch (StoreException e)
        {
            Failure = e.Message;
            return null;
        }
    }
}
