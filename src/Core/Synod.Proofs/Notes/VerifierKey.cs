using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Proofs;

/// <summary>
/// A public key under a name (C2SP signed-note "vkey"), of signature type 0x02: ECDSA over P-256 with SHA-256. A signature's line
/// has the name and the id of its key. The key of a consortium ledger is of type 0xff: its <see cref="MemberList"/>.
/// </summary>
/// <remarks>
/// Neither the key id nor a signature of this type covers the name: the same public key under another name verifies too. A caller
/// to whom the name matters must compare it, as <see cref="ReceiptVerifier"/> does.
/// </remarks>
[TypeConverter(typeof(VerifierKeyConverter))]
public sealed record VerifierKey
{
    private const byte SignatureType = 0x02;
    private const byte MembersType = 0xff;
    private const int KeyIdSize = 4;

    // SPKI of an uncompressed point on P-256 begins with these bytes and goes on with 64 bytes of coordinates (RFC 5480).
    private static readonly byte[] SpkiPrefix =
        Convert.FromHexString("3059301306072a8648ce3d020106082a8648ce3d03010703420004");

    private static readonly int SpkiSize = SpkiPrefix.Length + 64;

    private VerifierKey(string name, ReadOnlyMemory<byte> publicKey)
    {
        Name = name;
        PublicKey = publicKey;
        KeyId = BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(publicKey.Span));
    }

    private VerifierKey(MemberList members)
    {
        Name = members.Origin;
        PublicKey = members.Key;
        Members = members;
        KeyId = BinaryPrimitives.ReadUInt32BigEndian(
            SHA256.HashData([.. Encoding.UTF8.GetBytes(Name + "\n"), MembersType, .. PublicKey.Span]));
    }

    /// <summary>The key's name. A shard's key is named after the shard's origin.</summary>
    public string Name { get; private init; }

    /// <summary>
    /// The first four bytes of SHA-256 of <see cref="PublicKey"/>, big-endian. For a member list, the hash also covers the name and the
    /// type.
    /// </summary>
    public uint KeyId { get; }

    /// <summary>The public key: SubjectPublicKeyInfo (RFC 5280), DER, 91 bytes; or a <see cref="MemberList.Key"/>.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The members, if this is the key of a consortium ledger; otherwise null.</summary>
    public MemberList? Members { get; }

    /// <summary>
    /// The change that replaced this key; null if none is known. The key may not sign trees larger than the change's size. Equality ignores
    /// this property.
    /// </summary>
    public KeyChange? Replacement { get; private init; }

    /// <summary>True if it is trusted for a timeline only because it, or its predecessor, is trusted for the shard.</summary>
    internal bool IsInherited { get; init; }

    /// <summary>The key with this name.</summary>
    /// <param name="name">Not empty; without spaces, control characters and '+'.</param>
    /// <param name="spki">SubjectPublicKeyInfo, DER, of an uncompressed point on P-256; or a member list whose origin is the name.</param>
    /// <exception cref="ArgumentException">The name or the key is invalid.</exception>
    public static VerifierKey For(string name, ReadOnlyMemory<byte> spki)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!NoteSyntax.IsKeyName(name))
        {
            throw new ArgumentException($"A key's name is {NoteSyntax.KeyNameRule}.", nameof(name));
        }

        return IsPublicKey(spki.Span)
            ? new VerifierKey(name, spki.ToArray())
            : MemberList.FromKey(spki.Span) is { } members && members.Origin == name ? new VerifierKey(members)
            : throw new ArgumentException("This is not the SPKI of an ECDSA key on P-256.", nameof(spki));
    }

    /// <summary>Reads a vkey, <c>name+key id+key</c>; false if <paramref name="text"/> is not one, or of another type.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out VerifierKey? key)
    {
        key = null;
        return text is not null && Read(text, out key) is null;
    }

    /// <summary>Reads a vkey, <c>name+key id+key</c>. A line break at its end is not part of it.</summary>
    /// <exception cref="FormatException">The text is not a vkey, or of another type: the message says why.</exception>
    public static VerifierKey Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Read(text, out var key) is { } fault ? throw new FormatException(fault) : key!;
    }

    /// <summary>Whether this key signed the message.</summary>
    /// <param name="message">The signed message, of any length.</param>
    /// <param name="derSignature">The signature: DER, and only DER. Other forms of the same numbers are refused.</param>
    /// <remarks>The signature of a member list is a <see cref="MembersSignature"/>.</remarks>
    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> derSignature)
    {
        if (Members is not null)
        {
            return MembersSignature.Read(derSignature, Members)?.Verify(message, Members) ?? false;
        }

        if (EcdsaSignature.Decode(derSignature) is not { } signature)
        {
            return false;
        }

        return ImportedKeys.Of(PublicKey.Span).VerifyData(
            message,
            signature.ToFixedSize(),
            HashAlgorithmName.SHA256,
            DSASignatureFormat.IeeeP1363FixedFieldConcatenation);
    }

    /// <summary>The same public key, for a timeline of its shard.</summary>
    internal VerifierKey InheritedBy(string origin) => this with { Name = origin, Replacement = null, IsInherited = true };

    /// <summary>True if both are the same public key, under any names.</summary>
    internal bool IsSameKey(VerifierKey other) => PublicKey.Span.SequenceEqual(other.PublicKey.Span);

    /// <summary>This key with its replacement recorded; null if it already has a different one.</summary>
    internal VerifierKey? ReplacedBy(KeyChange change) =>
        Replacement is null || Replacement == change ? this with { Replacement = change } : null;

    /// <inheritdoc/>
    public bool Equals(VerifierKey? other) =>
        other is not null && Name == other.Name && IsSameKey(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, KeyId);

    /// <summary>The vkey as text, without a line break.</summary>
    public override string ToString() =>
        $"{Name}+{KeyId.ToString("x8", CultureInfo.InvariantCulture)}"
        + $"+{Convert.ToBase64String([Members is null ? SignatureType : MembersType, .. PublicKey.Span])}";

    private static string? Read(string text, out VerifierKey? key)
    {
        key = null;

        // Base64 may contain a plus; names and ids do not.
        if (text.Split('+', 3) is not [var name, var id, var material])
        {
            return "A verifier key is <name>+<key id>+<key>.";
        }

        if (!NoteSyntax.IsKeyName(name))
        {
            return $"A key's name is {NoteSyntax.KeyNameRule}.";
        }

        if (StrictBase64.Decode(material) is not { Length: > 0 } bytes)
        {
            return "The key is not base64.";
        }

        if (bytes[0] == MembersType && MemberList.FromKey(bytes.AsSpan(1)) is { } members)
        {
            key = new VerifierKey(members) is var listed && listed.ToString() == text ? listed : null;
            return key is null ? $"The name and the id are not those of the member list, {listed.Name}+{listed.KeyId:x8}." : null;
        }

        if (bytes[0] != SignatureType)
        {
            return $"The key is of signature type 0x{bytes[0]:x2}; only 0x02, ECDSA over P-256, and member lists are read here.";
        }

        if (!IsPublicKey(bytes.AsSpan(1)))
        {
            return "The key is not the SPKI of an ECDSA key on P-256.";
        }

        var read = new VerifierKey(name, bytes.AsMemory(1));
        if (id != Convert.ToHexStringLower(SHA256.HashData(read.PublicKey.Span).AsSpan(0, KeyIdSize)))
        {
            return $"The key id is not that of the key, {read.KeyId:x8}.";
        }

        key = read;
        return null;
    }

    internal static bool IsPublicKey(ReadOnlySpan<byte> spki) =>
        spki.Length == SpkiSize && spki.StartsWith(SpkiPrefix) && P256.Contains(spki[SpkiPrefix.Length..]);
}
