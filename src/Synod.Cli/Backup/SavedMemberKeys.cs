using System.Text;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The encrypted keys with which a store takes part in consortiums: one object for each member.</summary>
/// <param name="place">The backup.</param>
/// <param name="files">The members' key files in the data directory.</param>
/// <param name="passphrase">Encrypts them; null to only check the saved keys.</param>
internal sealed class SavedMemberKeys(IObjectStore place, IReadOnlyList<string> files, string? passphrase)
{
    public const string Prefix = "member-keys/";

    /// <summary>Why a member cannot go on from the backup; null if all can, or if their keys are elsewhere.</summary>
    public string? Failure { get; private set; }

    /// <summary>The objects that have the current keys under the given passphrase, once they are renewed.</summary>
    public IEnumerable<string> Saved => passphrase is null || Failure is not null ? [] : files.Select(NameOf);

    /// <summary>The object of a member's key file.</summary>
    public static string NameOf(string file) => Prefix + Path.GetFileName(file);

    /// <summary>Copies a backup's member keys to a folder, and returns the files. They stay encrypted.</summary>
    public static IReadOnlyList<string> Download(IObjectStore place, string folder)
    {
        var downloaded = new List<string>();
        foreach (var listed in place.List(Prefix).Where(one => one.IsCurrent))
        {
            if (place.Read(listed.Name) is var (bytes, _))
            {
                var file = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, Prefix)).FullName, Path.GetFileName(listed.Name));
                File.WriteAllBytes(file, bytes);
                downloaded.Add(file);
            }
        }

        return downloaded;
    }

    /// <summary>Decrypts downloaded keys into a data directory, and returns a warning for each that it cannot decrypt.</summary>
    public static IReadOnlyList<string> Restore(IEnumerable<string> downloaded, string passphrase, string data)
    {
        var warnings = new List<string>();
        foreach (var file in downloaded)
        {
            try
            {
                EncryptedSigningKey.Decrypt(file, passphrase, Path.Combine(data, Path.GetFileName(file)));
            }
            catch (KeyFileException e)
            {
                // The key of a former member may be under an earlier passphrase, which must not prevent the restore.
                warnings.Add($"The member key {Path.GetFileName(file)} was not restored. {e.Message}");
            }
        }

        return warnings;
    }

    /// <summary>Returns the objects to save, each with the tag of the one that it replaces.</summary>
    /// <param name="areKeptElsewhere">True if the operator has declared that copies of the keys are in another place.</param>
    public IReadOnlyList<(string Name, string Text, string? Tag)> Renew(bool areKeptElsewhere)
    {
        var changed = new List<(string, string, string?)>();
        Failure = null;
        foreach (var file in files)
        {
            try
            {
                if (Renew(file, areKeptElsewhere) is { } renewed)
                {
                    changed.Add(renewed);
                }
            }
            catch (KeyFileException e)
            {
                // The run must still commit its blocks.
                Failure = e.Message;
            }
        }

        return changed;
    }

    private static bool HasAllKeys(string? saved, string file) => saved is not null && EncryptedSigningKey.SignersOf(saved) is { } ids
        && new SigningKeyEditor(file).List().All(key => !key.CanSign || ids.Contains(key.Id));

    private (string Name, string Text, string? Tag)? Renew(string file, bool isKeptElsewhere)
    {
        var found = place.Read(NameOf(file));
        var saved = found is var (bytes, _) ? Encoding.UTF8.GetString(bytes) : null;
        if (passphrase is not null)
        {
            var isCurrent = HasAllKeys(saved, file) && EncryptedSigningKey.IsCopyOf(saved!, file, passphrase);
            return isCurrent ? null : (NameOf(file), EncryptedSigningKey.Encrypt(file, passphrase), found?.Tag);
        }

        if (!isKeptElsewhere && !HasAllKeys(saved, file))
        {
            Failure = $"'{file}' would be lost with the data directory. Run the backup again, and {SavedSigningKey.HowToKeep}";
        }

        return null;
    }
}
