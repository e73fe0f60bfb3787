using System.Security.Cryptography;
using System.Text;

namespace Synod.Hosting;

/// <summary>
/// The file of a store's signing keys, encrypted with a passphrase: PKCS#8 with PBES2 (RFC 8018), label <c>ENCRYPTED PRIVATE KEY</c>. Other
/// programs read it too.
/// </summary>
public static class EncryptedSigningKey
{
    // Two lines after the last key, where readers of PEM ignore them.
    private const string Signers = "Signs-With: ";
    private const string Checksum = "SHA-256: ";

    // The parameters that OWASP recommends for PBKDF2 with SHA-256.
    private static readonly PbeParameters Parameters = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);

    /// <summary>Encrypts the keys of a file.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys.</exception>
    public static string Encrypt(string path, string passphrase) => new SigningKeyEditor(path).Edit(keys => WithChecksum(
        string.Concat(keys.Select(key => key.ToEncryptedPem(passphrase, Parameters)))
        + $"{Signers}{string.Join(' ', keys.Where(key => key.CanSign).Select(SigningKeyEditor.IdOf))}\n"));

    /// <summary>The ids of the keys that can sign in an encrypted text. It needs no passphrase.</summary>
    /// <returns>None if the text is damaged; null if it names no ids, as up to version 1.4.</returns>
    public static IReadOnlyList<string>? SignersOf(string encrypted)
    {
        var ids = encrypted.IndexOf(Signers, StringComparison.Ordinal);
        var end = encrypted.IndexOf(Checksum, StringComparison.Ordinal);
        return ids < 0 && end < 0 ? null
            : ids >= 0 && end > ids && WithChecksum(encrypted[..end]) == encrypted ? encrypted[(ids + Signers.Length)..(end - 1)].Split(' ')
            : [];
    }

    /// <summary>True if a passphrase decrypts a text to exactly the keys of a file.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys.</exception>
    public static bool IsCopyOf(string encrypted, string path, string passphrase)
    {
        var plain = new SigningKeyEditor(path).Edit(keys => string.Concat(keys.Select(key => key.ToPem())));
        return TryDecrypt(encrypted, passphrase) == plain;
    }

    /// <summary>True if a passphrase decrypts all keys of a text.</summary>
    public static bool CanDecrypt(string encrypted, string passphrase) => TryDecrypt(encrypted, passphrase) is not null;

    /// <summary>Writes the keys of an encrypted file to one that its owner alone may read.</summary>
    /// <exception cref="KeyFileException">
    /// The source cannot be read, the destination exists or cannot be written, or the passphrase is wrong.
    /// </exception>
    public static void Decrypt(string encrypted, string passphrase, string path)
    {
        try
        {
            // A restore that was refused has left the same key there.
            var key = Decrypt(InputFile.ReadAllTextLossy(encrypted), passphrase);
            if (File.Exists(path) && InputFile.ReadAllTextLossy(path) != key)
            {
                throw new KeyFileException($"'{path}' already exists.");
            }

            DurableFile.WriteAllText(path, key, secret: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new KeyFileException($"The signing key '{encrypted}' cannot be decrypted to '{path}': {error.Message}", error);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            throw new KeyFileException($"'{encrypted}' cannot be decrypted: the passphrase is wrong, or it is not a signing key.", error);
        }
    }

    private static string WithChecksum(string text) =>
        $"{text}{Checksum}{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}\n";

    private static string? TryDecrypt(string encrypted, string passphrase)
    {
        try
        {
            return Decrypt(encrypted, passphrase);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            return null;
        }
    }

    private static string Decrypt(ReadOnlySpan<char> text, string passphrase)
    {
        var pems = "";
        while (PemEncoding.TryFind(text, out var fields))
        {
            using var key = ECDsa.Create();
            var pem = text[fields.Location];
            pems += text[..fields.Location.Start.Value].Trim('\n').ToString() is { Length: > 0 } place ? place + "\n" : "";
            if (text[fields.Label] is "ENCRYPTED PRIVATE KEY")
            {
                key.ImportFromEncryptedPem(pem, passphrase);
                pems += key.ExportPkcs8PrivateKeyPem() + "\n";
            }
            else
            {
                pems += pem.ToString() + "\n";
            }

            text = text[fields.Location.End..];
        }

        return pems;
    }
}
