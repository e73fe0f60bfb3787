using System.Text;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The encrypted signing key in a backup. A run saves only a key that signs the ledgers, and only if it has changed.</summary>
/// <param name="place">The backup.</param>
/// <param name="source">The key's file and the passphrase; null to only check the saved key.</param>
internal sealed class SavedSigningKey(IObjectStore place, (string File, string Passphrase)? source)
{
    /// <summary>The end of a sentence that says how to keep a key from being lost.</summary>
    public const string HowToKeep = "add --with-key FILE to save it under the passphrase in FILE. "
        + "If you have a copy of the key in a safe place, add --key-kept-elsewhere instead.";

    /// <summary>The store, if a key that could be lost with it must be in the backup; otherwise null.</summary>
    public StoreLocation? Store { get; init; }

    /// <summary>Why the backup cannot replace the service without the store's key; null if it can, or if that key is elsewhere.</summary>
    public string? Failure { get; private set; }

    /// <summary>Why the given key was not saved, although the backup has one that signs; otherwise null.</summary>
    public string? Warning { get; private set; }

    /// <summary>True if the place has the given key. Until then, a former version of its object may be the only good one.</summary>
    public bool IsSaved => source is not null && Failure is null && Warning is null;

    /// <summary>Refuses an unreadable key, and a place whose key is not a backup's.</summary>
    public void RequireUsable()
    {
        if (source is not var (file, _))
        {
            return;
        }

        new SigningKeyEditor(file).List();
        if (place.Read(SigningKeyFile.Name)?.Bytes.AsSpan().IndexOf("BEGIN PRIVATE KEY"u8) >= 0)
        {
            throw CliException.Usage(
                $"--with-key would overwrite the unencrypted {SigningKeyFile.Name} in '{place.Location}'. Use another place.");
        }
    }

    /// <summary>Returns the text to save, with the tag of the object that it replaces; null to leave the place as it is.</summary>
    /// <param name="signer">The id of the key that signs the list of ledgers.</param>
    /// <param name="isKeptElsewhere">True if the operator has declared that a copy of this key is in another place.</param>
    public (string Text, string? Tag)? Renew(string? signer, bool isKeptElsewhere)
    {
        // The saved key is read first, so that no older key replaces a newer one.
        var found = place.Read(SigningKeyFile.Name);
        var saved = found is var (bytes, _) ? Encoding.UTF8.GetString(bytes) : null;
        var signs = saved is null ? null : EncryptedSigningKey.SignersOf(saved)?.Contains(signer);
        Failure = null;
        Warning = null;
        if (source is not var (file, passphrase))
        {
            Failure = signs == false ? $"Its {SigningKeyFile.Name} is damaged or lacks the key {signer}. Renew it with --with-key."
                : saved is null && !isKeptElsewhere ? FindRisk(signer)
                : null;
        }
        else if (new SigningKeyEditor(file).List().Any(key => key.CanSign && key.Id == signer))
        {
            return signs == true && EncryptedSigningKey.IsCopyOf(saved!, file, passphrase)
                ? null
                : (EncryptedSigningKey.Encrypt(file, passphrase), found?.Tag);
        }
        else if (signs == true)
        {
            Warning = $"'{file}' does not sign these ledgers, so the signing key in the backup was not replaced.";
        }
        else
        {
            Failure = $"'{file}' lacks the key {signer}, which signs these ledgers. Name the service's signing key with --key.";
        }

        return null;
    }

    private string? FindRisk(string? signer)
    {
        if (Store is { IsReplica: true })
        {
            return $"A read replica lacks the service's key {signer}, and the service's API keys too. "
                + $"Name a copy of that key with --key, and {HowToKeep}";
        }

        if (Store is null)
        {
            return null;
        }

        // No path tells which disks fail together, so a key outside the store needs a copy too.
        if (Store.SigningKeyPath is not { } usual)
        {
            return $"The key {signer} could be lost with the service's hosts. "
                + $"Run the backup again with --key and the file that the service's --key names, and {HowToKeep}";
        }

        var file = Store.FindSigningKey(signer);
        var again = file == usual ? "again" : $"again with --key {file ?? "and the file that the server's --key names"}";
        return $"The key {signer} could be lost with the data directory. Run the backup {again}, and {HowToKeep}";
    }
}
