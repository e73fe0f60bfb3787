using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Synod.Proofs;

/// <summary>A witness of a <see cref="WitnessPolicy"/>.</summary>
/// <param name="Name">Its name within the policy.</param>
/// <param name="Key">Its key.</param>
/// <param name="Address">The URL to which a service submits checkpoints, as the policy has it; null if it has none.</param>
public sealed record Witness(string Name, Ed25519Key Key, string? Address)
{
    /// <summary>Verifies a line; null unless it is this witness's cosignature of the text, with a time before the year 10000.</summary>
    public Cosignature? Verify(string text, NoteSignature line)
    {
        if (!Key.IsNamedBy(line) || line.Signature.Length != sizeof(long) + Ed25519.SignatureSize)
        {
            return null;
        }

        var seconds = BinaryPrimitives.ReadInt64BigEndian(line.Signature.Span);
        var message = Cosignature.MessageOf(text, seconds);
        return seconds >= 0 && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            && Ed25519.Verify(line.Signature.ToArray(), sizeof(long), Key.PublicKey, 0, message, 0, message.Length)
            ? new Cosignature(Key.Name, DateTimeOffset.FromUnixTimeSeconds(seconds))
            : null;
    }
}

/// <summary>A witness's verified statement that a checkpoint continues all that it has seen of the log (C2SP tlog-cosignature).</summary>
/// <param name="Name">The name of the witness's key.</param>
/// <param name="Time">When it cosigned, by its own clock.</param>
public sealed record Cosignature(string Name, DateTimeOffset Time)
{
    internal static byte[] MessageOf(string text, long seconds) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"cosignature/v1\ntime {seconds}\n{text}"));
}
