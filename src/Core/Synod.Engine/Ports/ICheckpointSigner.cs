namespace Synod.Engine.Ports;

/// <summary>Signs checkpoints with ECDSA P-256. The key may be in a file or a key vault, or belong to the simulator.</summary>
public interface ICheckpointSigner
{
    /// <summary>The public key: SubjectPublicKeyInfo (RFC 5280), DER.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>True if each signature is a request to another service.</summary>
    bool IsRemote => false;

    /// <summary>The DER signature over SHA-256 of <paramref name="message"/>.</summary>
    /// <exception cref="StoreException">It cannot sign now. The caller tries again later.</exception>
    ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken);

    /// <summary>
    /// Derives a secret of 32 bytes from the private key, always the same for a purpose. It reveals nothing about the key, or about the
    /// secrets for other purposes.
    /// </summary>
    byte[] SecretFor(string purpose);

    /// <summary>This signing key, together with the store's former and future signing keys. The result may change between calls.</summary>
    SigningKeys Keys => new(this, []);
}

/// <summary>A key for checkpoints.</summary>
/// <param name="PublicKey">SubjectPublicKeyInfo (RFC 5280), DER.</param>
/// <param name="Signer">A signer for exactly this key; null if only the public half is available.</param>
public readonly record struct SigningKey(ReadOnlyMemory<byte> PublicKey, ICheckpointSigner? Signer);

/// <summary>
/// The keys that a process has for a store's checkpoints: the current one, and former and future ones. Immutable.
/// </summary>
/// <param name="current">The signer for new checkpoints.</param>
/// <param name="others">The other keys.</param>
public sealed class SigningKeys(ICheckpointSigner current, IReadOnlyList<SigningKey> others)
{
    /// <summary>The purpose of the secret from which the author ids of users and tokens are derived.</summary>
    internal const string AuthorsPurpose = "authors";

    /// <summary>The signer for new checkpoints.</summary>
    public ICheckpointSigner Current => current;

    /// <summary>All keys, the current one first.</summary>
    public IEnumerable<SigningKey> All => others.Prepend(new SigningKey(current.PublicKey, current));

    /// <summary>The secrets of forgotten signing keys, each from <see cref="Wrap"/>.</summary>
    public IReadOnlyList<string> Wrapped { get; init; } = [];

    /// <summary>The secrets from which author ids are or were derived, the current one first.</summary>
    internal IEnumerable<byte[]> AuthorSecrets => SecretsFor(AuthorsPurpose).Concat(Cipher.ForgottenAuthorSecrets);

    /// <summary>Encrypts under the current key, and decrypts under any.</summary>
    internal StoreCipher Cipher => field ??= new StoreCipher(this);

    /// <summary>
    /// Encrypts two secrets of one signing key under another key. After its private half is deleted, what it has encrypted stays readable,
    /// such as the URL of a webhook, and a user's id still finds the entries of that time.
    /// </summary>
    /// <param name="forgotten">The key whose private half will be deleted.</param>
    /// <param name="heir">A key that stays.</param>
    public static string Wrap(ICheckpointSigner forgotten, ICheckpointSigner heir) => StoreCipher.Wrap(forgotten, heir);

    /// <summary>Finds a key by its public half; null if it is not there.</summary>
    public SigningKey? Find(ReadOnlyMemory<byte> publicKey)
    {
        foreach (var key in All)
        {
            if (key.PublicKey.Span.SequenceEqual(publicKey.Span))
            {
                return key;
            }
        }

        return null;
    }

    /// <summary>
    /// Derives one secret for the given purpose from each available private key (see <see cref="ICheckpointSigner.SecretFor"/>). The
    /// current key's secret comes first. The others are needed during a key change, when other processes may still use the previous key's
    /// secret.
    /// </summary>
    public IReadOnlyList<byte[]> SecretsFor(string purpose) =>
        [.. All.Select(key => key.Signer?.SecretFor(purpose)).OfType<byte[]>().DistinctBy(Convert.ToHexString)];
}
