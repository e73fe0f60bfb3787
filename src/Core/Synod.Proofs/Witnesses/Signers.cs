using System.Buffers.Binary;
using System.ComponentModel;
using System.Text;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Synod.Proofs;

/// <summary>Makes the Ed25519 line of a log's checkpoints. Most witnesses verify no other type.</summary>
/// <param name="origin">The log's origin.</param>
/// <param name="seed">The private key: 32 secret bytes.</param>
/// <exception cref="ArgumentException">The origin cannot be a key's name, or the seed has another length.</exception>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LogSigner(string origin, ReadOnlySpan<byte> seed)
{
    private readonly Ed25519Pair _pair = new(origin, Ed25519Key.LogType, seed);

    /// <summary>The key for a policy's <c>log</c> line.</summary>
    public Ed25519Key Key => _pair.Public;

    /// <summary>Signs a note's text.</summary>
    public NoteSignature Sign(string text) => new(Key.Name, Key.KeyId, _pair.Sign(Encoding.UTF8.GetBytes(text)));
}

/// <summary>Makes the cosignatures of a witness (C2SP tlog-cosignature).</summary>
/// <param name="name">The name of the witness's key.</param>
/// <param name="seed">The private key: 32 secret bytes. A cosignature does not cover the name, so each name needs its own seed.</param>
/// <exception cref="ArgumentException">The name cannot be a key's name, or the seed has another length.</exception>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Cosigner(string name, ReadOnlySpan<byte> seed)
{
    private readonly Ed25519Pair _pair = new(name, Ed25519Key.WitnessType, seed);

    /// <summary>The key for a policy's <c>witness</c> line.</summary>
    public Ed25519Key Key => _pair.Public;

    /// <summary>Cosigns a checkpoint's text. The caller has checked that its tree continues all that it has cosigned before.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is before 1970.</exception>
    public NoteSignature Cosign(string text, DateTimeOffset time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, DateTimeOffset.UnixEpoch);
        byte[] signature = [.. new byte[sizeof(long)], .. _pair.Sign(Cosignature.MessageOf(text, time.ToUnixTimeSeconds()))];
        BinaryPrimitives.WriteInt64BigEndian(signature, time.ToUnixTimeSeconds());
        return new NoteSignature(Key.Name, Key.KeyId, signature);
    }
}

/// <summary>A private Ed25519 key, and its public one.</summary>
internal sealed class Ed25519Pair
{
    private readonly Ed25519PrivateKeyParameters _private;

    public Ed25519Pair(string name, byte type, ReadOnlySpan<byte> seed)
    {
        _private = new Ed25519PrivateKeyParameters(seed);
        Public = new Ed25519Key(name, type, _private.GeneratePublicKey().GetEncoded());
    }

    public Ed25519Key Public { get; }

    public byte[] Sign(byte[] message)
    {
        var signature = new byte[Ed25519.SignatureSize];
        _private.Sign(Ed25519.Algorithm.Ed25519, null, message, 0, message.Length, signature, 0);
        return signature;
    }
}
