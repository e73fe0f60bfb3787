using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Proofs;

/// <summary>An Ed25519 public key under a name (C2SP signed-note "vkey"): of type 0x01 for a log, or 0x04 for a witness.</summary>
public sealed record Ed25519Key
{
    internal const byte LogType = 0x01;
    internal const byte WitnessType = 0x04;
    private const int Size = 32;

    private readonly string _text;

    internal Ed25519Key(string name, byte type, byte[] publicKey)
    {
        Name = NoteSyntax.IsKeyName(name) ? name : throw new ArgumentException($"A key's name is {NoteSyntax.KeyNameRule}.", nameof(name));
        PublicKey = publicKey;
        KeyId = BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData([.. Encoding.UTF8.GetBytes(name + "\n"), type, .. publicKey]));
        _text = $"{name}+{KeyId:x8}+{Convert.ToBase64String([type, .. publicKey])}";
    }

    /// <summary>The key's name. A log's key is named after its origin.</summary>
    public string Name { get; }

    /// <summary>The first four bytes of SHA-256 of the name, a newline, the type and the public key.</summary>
    public uint KeyId { get; }

    internal byte[] PublicKey { get; }

    /// <summary>True if a line has this key's name and id. Verifies nothing.</summary>
    public bool IsNamedBy(NoteSignature line)
    {
        ArgumentNullException.ThrowIfNull(line);
        return (line.Name, line.KeyId) == (Name, KeyId);
    }

    /// <inheritdoc/>
    public bool Equals(Ed25519Key? other) => _text == other?._text;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, KeyId);

    /// <summary>The vkey as text, without a line break.</summary>
    public override string ToString() => _text;

    /// <summary>Reads a vkey; null if it is malformed, of another type, or has a wrong id.</summary>
    internal static Ed25519Key? Read(string text, byte type) =>
        text.Split('+', 3) is [var name, _, var material] && NoteSyntax.IsKeyName(name)
        && StrictBase64.Decode(material) is { Length: 1 + Size } bytes
        && new Ed25519Key(name, type, bytes[1..]) is var key && key._text == text ? key : null;
}
