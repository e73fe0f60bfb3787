using System.Text;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>The passphrase of a backup's keys. The operator keeps a copy, perhaps on paper, and that copy must open them.</summary>
internal sealed class Passphrase
{
    private readonly string _path;

    private Passphrase(string path, string text)
    {
        _path = path;
        Text = text;
    }

    /// <summary>The file's text without the end of its line. Invalid bytes are U+FFFD, as in the keys that version 2.0 saved.</summary>
    public string Text { get; }

    /// <exception cref="CliException">The file has no passphrase.</exception>
    public static Passphrase Read(string path) => InputFile.ReadAllTextLossy(path).TrimEnd('\r', '\n') is { Length: > 0 } text
        ? new Passphrase(path, text)
        : throw CliException.Usage($"'{path}' has no passphrase. Write the passphrase into this file.");

    /// <summary>Says why no key may be saved under this passphrase, and what to do; null if keys may be saved.</summary>
    /// <param name="place">The backup.</param>
    /// <param name="names">The objects whose passphrase must stay the same.</param>
    public string? FindRefusal(IObjectStore place, IEnumerable<string> names)
    {
        if (FindUntypable() is { } fault)
        {
            return $"The passphrase in '{_path}' {fault}, so the same words, typed again, would not open the key. "
                + "Save it as UTF-8 without spaces around it, and run the backup once with --new-passphrase. "
                + "Until then, keep a copy of the present file, because it opens any key that the backup already has.";
        }

        if (names.FirstOrDefault(name => IsUnderAnother(place, name)) is { } kept)
        {
            return $"The passphrase in '{_path}' does not open the saved {kept}, which was left as it is. Put the former passphrase back. "
                + "To change it on purpose, keep a copy of the new one away from the server, and run the backup once with "
                + "--new-passphrase.";
        }

        return null;
    }

    private string? FindUntypable()
    {
        // UTF-16 without a byte order mark is read as UTF-8 with zeros.
        if (Text.AsSpan().ContainsAny('\uFFFD', '\0'))
        {
            return "is not UTF-8 text";
        }

        // The command 'echo words > file' of Windows writes a space after the words.
        return Text.Trim().Length < Text.Length ? "begins or ends with white space" : null;
    }

    // A damaged key is replaced under any passphrase.
    private bool IsUnderAnother(IObjectStore place, string name)
    {
        if (place.Read(name) is not var (bytes, _))
        {
            return false;
        }

        var saved = Encoding.UTF8.GetString(bytes);
        return EncryptedSigningKey.SignersOf(saved) is not [] && !EncryptedSigningKey.CanDecrypt(saved, Text);
    }
}
