using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Engine.Ports;

/// <summary>
/// Encrypts secrets that a chain must hold, under keys that are derived from the store's signing keys (docs/reference/formats.md,
/// "Encrypted values").
/// </summary>
/// <remarks>
/// The nonce is derived from the value, so a retried write has the same bytes as the first one. The ciphertext therefore reveals the
/// value's length, and whether two values of one context are equal.
/// </remarks>
internal sealed class StoreCipher
{
    private const string Purpose = "encryption";
    private const string WrappingContext = "forgotten key";
    private const int IdBytes = 4;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int KeyBytes = 32;

    // The first one encrypts.
    private readonly List<Key> _keys;
    private readonly List<byte[]> _authorSecrets = [];

    public StoreCipher(SigningKeys keys)
    {
        _keys = [.. keys.SecretsFor(Purpose).Select(secret => new Key(secret))];

        // The key that wrapped a secret may have been forgotten in turn, so an unwrapped key is tried like the others.
        var wrapped = keys.Wrapped.ToList();
        for (var i = 0; i < _keys.Count; i++)
        {
            foreach (var text in wrapped.ToArray())
            {
                if (_keys[i].Decrypt(text, WrappingContext) is { } secrets)
                {
                    _keys.Add(new Key(secrets[..KeyBytes]));
                    _authorSecrets.Add(secrets[KeyBytes..]);
                    wrapped.Remove(text);
                }
            }
        }
    }

    /// <summary>The secrets from which forgotten keys have derived author ids.</summary>
    public IReadOnlyList<byte[]> ForgottenAuthorSecrets => _authorSecrets;

    /// <inheritdoc cref="SigningKeys.Wrap"/>
    public static string Wrap(ICheckpointSigner forgotten, ICheckpointSigner heir) => new Key(heir.SecretFor(Purpose))
        .Encrypt([.. forgotten.SecretFor(Purpose), .. forgotten.SecretFor(SigningKeys.AuthorsPurpose)], WrappingContext);

    /// <summary>Encrypts a text under the current key.</summary>
    /// <param name="context">Says whose value it is. Decryption needs the same context.</param>
    public string Encrypt(string text, string context) => _keys[0].Encrypt(Encoding.UTF8.GetBytes(text), context);

    /// <summary>Decrypts a text; null if it was encrypted under another key, or for another context.</summary>
    public string? Decrypt(string encrypted, string context) =>
        _keys.Select(key => key.Decrypt(encrypted, context)).OfType<byte[]>().Select(Encoding.UTF8.GetString).FirstOrDefault();

    private sealed class Key(byte[] secret)
    {
        private readonly uint _id = BinaryPrimitives.ReadUInt32BigEndian(Expand(secret, "id", IdBytes));
        private readonly byte[] _ofNonces = Expand(secret, "nonce", KeyBytes);
        private readonly byte[] _ofValues = Expand(secret, "value", KeyBytes);

        public string Encrypt(byte[] value, string context)
        {
            var associated = Encoding.UTF8.GetBytes(context);
            byte[] input = [.. associated, 0, .. value];
            var result = new byte[IdBytes + NonceBytes + value.Length + TagBytes];
            var nonce = result.AsSpan(IdBytes, NonceBytes);
            BinaryPrimitives.WriteUInt32BigEndian(result, _id);
            HMACSHA256.HashData(_ofNonces, input).AsSpan(0, NonceBytes).CopyTo(nonce);

            using var aes = new AesGcm(_ofValues, TagBytes);
            aes.Encrypt(nonce, value, result.AsSpan(IdBytes + NonceBytes, value.Length), result.AsSpan(^TagBytes), associated);
            return Convert.ToBase64String(result);
        }

        public byte[]? Decrypt(string encrypted, string context)
        {
            Span<byte> bytes = new byte[encrypted.Length];
            if (!Convert.TryFromBase64String(encrypted, bytes, out var length) || length < IdBytes + NonceBytes + TagBytes
                || BinaryPrimitives.ReadUInt32BigEndian(bytes) != _id)
            {
                return null;
            }

            var ciphertext = bytes[(IdBytes + NonceBytes)..(length - TagBytes)];
            var tag = bytes[(length - TagBytes)..length];
            var value = new byte[ciphertext.Length];
            using var aes = new AesGcm(_ofValues, TagBytes);
            try
            {
                aes.Decrypt(bytes.Slice(IdBytes, NonceBytes), ciphertext, tag, value, Encoding.UTF8.GetBytes(context));
                return value;
            }
            catch (AuthenticationTagMismatchException)
            {
                return null;
            }
        }

        private static byte[] Expand(byte[] secret, string use, int length) =>
            HKDF.Expand(HashAlgorithmName.SHA256, secret, length, Encoding.ASCII.GetBytes(use));
    }
}
