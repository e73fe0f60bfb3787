using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Synod.Proofs;

/// <summary>An organisation of a consortium.</summary>
public sealed class Member
{
    /// <summary>The length of a member's signature: r and s, 32 bytes each.</summary>
    public const int SignatureSize = 64;

    /// <summary>The rule for names, for messages.</summary>
    public const string NameRule = "A member's name is 1 to 32 of a-z 0-9 -.";

    /// <summary>The rule for addresses, for messages.</summary>
    public const string AddressRule = "An address is a host and a port, such as acme.example:7447.";

    // Imported once, at its first use, since importing costs more than verifying. ECDsa is not thread-safe: it is its own lock.
    private readonly Lazy<ECDsa> _verifier;

    internal Member(VerifierKey key, string? address)
    {
        Key = key;
        Address = address;
        _verifier = new(() =>
        {
            var verifier = ECDsa.Create();
            verifier.ImportSubjectPublicKeyInfo(key.PublicKey.Span, out _);
            return verifier;
        });
    }

    /// <summary>Its name. The ids of its accounts and transactions begin with it, and a colon.</summary>
    public string Name => Key.Name;

    /// <summary>Its key, under its name.</summary>
    public VerifierKey Key { get; }

    /// <summary>Where the others connect to it, <c>host:port</c>; null in a list that was read from a verifier key.</summary>
    public string? Address { get; }

    /// <summary>True if a text can be a member's name.</summary>
    public static bool IsName([NotNullWhen(true)] string? text) =>
        text is { Length: >= 1 and <= 32 } && text.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');

    /// <summary>Splits <c>host:port</c>; false if the text is not that. An IPv6 address stands in brackets.</summary>
    public static bool TryReadAddress(string? text, out string host, out int port)
    {
        var colon = text?.LastIndexOf(':') ?? -1;
        host = colon > 0 ? text![..colon] : "";
        port = 0;
        var kind = Uri.CheckHostName(host);
        if (kind == UriHostNameType.Unknown || (kind == UriHostNameType.IPv6 && host[0] != '[')
            || !NoteSyntax.TryReadNumber(text.AsSpan(colon + 1), out var number) || number is 0 or > ushort.MaxValue)
        {
            return false;
        }

        host = host.Trim('[', ']');
        port = (int)number;
        return true;
    }

    /// <summary>Converts a signature from DER to the form that members exchange: r and the smaller s.</summary>
    /// <exception cref="ArgumentException">The signature is malformed.</exception>
    public static byte[] SignatureOf(ReadOnlySpan<byte> der) => EcdsaSignature.Decode(der)?.ToLow().ToFixedSize()
        ?? throw new ArgumentException("This is not an ECDSA signature over P-256 in DER.", nameof(der));

    /// <summary>True if this member has signed the message, and the signature has the smaller s.</summary>
    public bool HasSigned(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (EcdsaSignature.FromFixedSize(signature) is not { IsLow: true })
        {
            return false;
        }

        var verifier = _verifier.Value;
        lock (verifier)
        {
            return verifier.VerifyData(message, signature, HashAlgorithmName.SHA256, DSASignatureFormat.IeeeP1363FixedFieldConcatenation);
        }
    }
}
