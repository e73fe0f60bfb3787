using System.Security.Cryptography;

namespace Synod.Hosting;

/// <summary>
/// The file of a store's signing keys, encrypted with a passphrase: PKCS#8 with PBES2 (RFC 8018), label <c>ENCRYPTED PRIVATE KEY</c>. Other
/// programs read it too.
/// </summary>
public static class EncryptedSigningKey
{
    // The parameters that OWASP recommends for PBKDF2 with SHA-256.
    private static readonly PbeParameters Parameters = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);

    /// <summary>Encrypts the keys of a file.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys.</exception>
    public static string Encrypt(string path, string passphrase)
    {
        var keys = PemKey.ReadAll(path);
        try
        {
            return string.Concat(keys.Select(key => key.ToEncryptedPem(passphrase, Parameters)));
        }
        finally
        {
            foreach (var key in keys)
            {
                key.Dispose();
            }
        }
    }

    /// <summary>Writes the keys of an encrypted file to one that its owner alone may read.</summary>
    /// <exception cref="KeyFileException">
    /// The source cannot be read, the destination exists or cannot be written, or the passphrase is wrong.
    /// </exception>
    public static void Decrypt(string encrypted, string passphrase, string path)
    {
        try
        {
            // A restore that was refused has left the same key there.
            var key = Decrypt(InputFile.ReadAllText(encrypted), passphrase);
            if (File.Exists(path) && InputFile.ReadAllText(path) != key)
            {
                throw new KeyFileException($"'{path}' is there already.");
            }

            DurableFile.WriteAllText(path, key, secret: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new KeyFileException($"The signing key '{encrypted}' cannot be decrypted to '{path}': {error.Message}", error);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new KeyFileException($"'{encrypted}' cannot be decrypted: it is no signing key, or has another passphrase.", error);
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
