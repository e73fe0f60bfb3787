using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>Signs with a remote key: returns the DER signature over SHA-256 of a message.</summary>
/// <exception cref="StoreException">It cannot sign now.</exception>
public delegate ValueTask<byte[]> RemoteSigning(ReadOnlyMemory<byte> message, CancellationToken cancellationToken);

/// <summary>
/// An ECDSA P-256 key in PEM (RFC 7468). A private key is PKCS#8 (RFC 5958), labelled <c>PRIVATE KEY</c>. A public key alone is SPKI,
/// labelled <c>PUBLIC KEY</c>; an https address in the line before it says where its private half is. A forgotten key has its
/// wrapped secrets in that line.
/// </summary>
internal sealed class PemKey : ICheckpointSigner, IDisposable
{
    private const string PrivateLabel = "PRIVATE KEY";
    private const string PublicLabel = "PUBLIC KEY";
    private const string WrappedPrefix = "Wrapped-Key: ";
    private const string UnnamedCurve = "it has its curve's parameters instead of the curve's name. "
        + "Convert it with: openssl ec -in FILE -param_enc named_curve | openssl pkcs8 -topk8 -nocrypt";
    private const string NoEllipticCurve = "it is not an elliptic-curve key";
    private const int SecretBytes = 32;

    // RFC 5480: id-ecPublicKey, and secp256r1.
    private const string EllipticCurveOid = "1.2.840.10045.2.1";
    private const string P256Oid = "1.2.840.10045.3.1.7";

    private readonly ECDsa _key;
    private readonly byte[] _publicKey;
    private readonly Uri? _place;
    private RemoteSigning? _remote;
    private PemKey? _local;

    // ECDsa is not guaranteed to be thread-safe, and shards sign concurrently.
    private readonly Lock _signing = new();

    private PemKey(ECDsa key, bool isWhole, Uri? place = null)
    {
        _key = key;
        _publicKey = key.ExportSubjectPublicKeyInfo();
        _place = place;
        IsWhole = isWhole;
    }

    /// <summary>True if the private half is in the file.</summary>
    public bool IsWhole { get; }

    /// <summary>False if only the public half is known.</summary>
    public bool CanSign => IsWhole || _place is not null;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> PublicKey => _publicKey;

    /// <inheritdoc/>
    public bool IsRemote => _place is not null;

    /// <summary>SHA-256 of the public half, in hex. It begins with the key id of signed notes.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(_publicKey));

    /// <summary>The wrapped secrets of a forgotten key (see <see cref="SigningKeys.Wrap"/>); null for none.</summary>
    public string? Wrapped { get; private set; }

    /// <summary>A new key.</summary>
    public static PemKey Create() => new(ECDsa.Create(ECCurve.NamedCurves.nistP256), isWhole: true);

    /// <summary>The public half of a key.</summary>
    /// <param name="spki">SPKI, DER.</param>
    /// <param name="place">The address of the private half; null if the key cannot sign.</param>
    /// <exception cref="CryptographicException">The bytes are not a valid key.</exception>
    public static PemKey Public(ReadOnlySpan<byte> spki, Uri? place = null)
    {
        var key = ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(spki, out _);
        return new PemKey(key, isWhole: false, place);
    }

    /// <summary>Reads the keys of a file. At least one has its private half there, and the first can sign.</summary>
    /// <exception cref="KeyFileException">The file cannot be read, or does not contain keys: the message says what it contains.</exception>
    public static IReadOnlyList<PemKey> ReadAll(string path)
    {
        var keys = new List<PemKey>();
        try
        {
            ReadOnlySpan<char> rest = InputFile.ReadAllTextLossy(path);
            while (PemEncoding.TryFind(rest, out var fields))
            {
                var before = rest[..fields.Location.Start.Value];
                var key = Read(path, rest[fields.Label], rest[fields.Base64Data], LocationIn(before), isFirst: keys.Count == 0);
                key.Wrapped = WrappedIn(before);
                keys.Add(key);
                rest = rest[fields.Location.End..];
            }

            return keys.Exists(key => key.IsWhole) ? keys
                : throw Wrong(path, keys.Count == 0 ? "it is not a PEM file" : "it has no private key, from which other secrets follow");
        }
        catch (Exception error)
        {
            keys.ForEach(key => key.Dispose());
            throw error is IOException or UnauthorizedAccessException
                ? new KeyFileException($"The signing key '{path}' cannot be read: {error.Message}", error)
                : error;
        }
    }

    /// <inheritdoc/>
    public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_remote is not null)
        {
            return _remote(message, cancellationToken);
        }

        lock (_signing)
        {
            return ValueTask.FromResult(
                _key.SignData(message.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
        }
    }

    /// <inheritdoc/>
    public byte[] SecretFor(string purpose)
    {
        if (_local is not null)
        {
            return _local.SecretFor(purpose);
        }

        byte[] secret;
        lock (_signing)
        {
            secret = _key.ExportParameters(includePrivateParameters: true).D!;
        }

        try
        {
            return HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, SecretBytes, info: Encoding.UTF8.GetBytes(purpose));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(secret);
        }
    }

    /// <summary>The key in PEM.</summary>
    public string ToPem() => IsWhole ? _key.ExportPkcs8PrivateKeyPem() + "\n"
        : _place is null ? ToPublicPem(Wrapped)
        : _place.AbsoluteUri + "\n" + ToPublicPem(wrapped: null);

    /// <summary>The key in PEM, without the means to sign.</summary>
    /// <param name="heir">A private key of the file, which wraps this key's secrets.</param>
    public string ToForgottenPem(PemKey heir) => ToPublicPem(IsWhole ? SigningKeys.Wrap(this, heir) : Wrapped);

    /// <summary>Connects a remote key to its signer.</summary>
    /// <param name="connect">Returns the signer for an address.</param>
    /// <param name="local">A private key of the file, from which secrets for other purposes are derived.</param>
    public void Connect(Func<Uri, RemoteSigning> connect, PemKey local)
    {
        if (_place is not null)
        {
            _remote = connect(_place);
            _local = local;
        }
    }

    /// <summary>The key in encrypted PEM; unencrypted if the file has only its public half.</summary>
    public string ToEncryptedPem(string passphrase, PbeParameters parameters) =>
        IsWhole ? _key.ExportEncryptedPkcs8PrivateKeyPem(passphrase, parameters) + "\n" : ToPem();

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    private string ToPublicPem(string? wrapped) =>
        (wrapped is null ? "" : $"{WrappedPrefix}{wrapped}\n") + _key.ExportSubjectPublicKeyInfoPem() + "\n";

    private static string? WrappedIn(ReadOnlySpan<char> text)
    {
        foreach (var line in text.EnumerateLines())
        {
            if (line.StartsWith(WrappedPrefix, StringComparison.Ordinal))
            {
                return line[WrappedPrefix.Length..].ToString();
            }
        }

        return null;
    }

    private static Uri? LocationIn(ReadOnlySpan<char> text)
    {
        foreach (var line in text.EnumerateLines())
        {
            if (line.StartsWith("https://", StringComparison.Ordinal) && Uri.TryCreate(line.ToString(), UriKind.Absolute, out var place))
            {
                return place;
            }
        }

        return null;
    }

    private static PemKey Read(string path, ReadOnlySpan<char> label, ReadOnlySpan<char> base64, Uri? place, bool isFirst)
    {
        var isWhole = label is PrivateLabel;
        if (!isWhole && ((isFirst && place is null) || label is not PublicLabel))
        {
            throw Wrong(path, $"its PEM label is '{label}'");
        }

        var der = Convert.FromBase64String(base64.ToString());
        var key = ECDsa.Create();
        try
        {
            if (CurveProblem(der, isWhole) is { } problem)
            {
                throw Wrong(path, problem);
            }

            if (isWhole)
            {
                key.ImportPkcs8PrivateKey(der, out _);
            }
            else
            {
                key.ImportSubjectPublicKeyInfo(der, out _);
            }

            return new PemKey(key, isWhole, isWhole ? null : place);
        }
        catch (Exception error)
        {
            key.Dispose();

            // Windows reports a point off the curve as an unsupported curve.
            throw error is CryptographicException or AsnContentException or PlatformNotSupportedException
                ? Wrong(path, NoEllipticCurve, error)
                : error;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(der);
        }
    }

    // Reads the algorithm before the system does, because systems support different curves and fail in different ways.
    private static string? CurveProblem(byte[] der, bool isPkcs8)
    {
        var key = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        if (isPkcs8)
        {
            // The version.
            key.ReadInteger();
        }

        var algorithm = key.ReadSequence();
        if (algorithm.ReadObjectIdentifier() != EllipticCurveOid)
        {
            return NoEllipticCurve;
        }

        if (algorithm.PeekTag() != Asn1Tag.ObjectIdentifier)
        {
            return UnnamedCurve;
        }

        return algorithm.ReadObjectIdentifier() == P256Oid ? null : "its curve is not P-256";
    }

    private static KeyFileException Wrong(string path, string message, Exception? inner = null) => new(
        $"The signing key '{path}' cannot be used: {message}. "
        + $"Synod signs with ECDSA P-256 and reads the key as PKCS#8 PEM, label '{PrivateLabel}'.",
        inner);
}
