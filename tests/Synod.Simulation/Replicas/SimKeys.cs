using System.Collections.Concurrent;
using System.Formats.Asn1;
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Simulation;

/// <summary>A file of signing keys: key number <see cref="Number"/> signs, and all lower ones are known.</summary>
/// <remarks>
/// The signature of a change of key stands in a block, so it must be the same in every run. All signatures therefore have one nonce, which
/// would give a real key away.
/// </remarks>
internal sealed class SimKeys(int number) : ICheckpointSigner
{
    private const int Nonce = -1;

    private static readonly BigInteger Order = BigInteger.Parse(
        "0FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551", NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static readonly ConcurrentDictionary<int, byte[]> PublicKeys = new();
    private static readonly BigInteger R = Whole(PublicKeyOf(Nonce).AsSpan(^64..^32)) % Order;
    private static readonly BigInteger InverseOfNonce = BigInteger.ModPow(Whole(SecretOf(Nonce)), Order - 2, Order);

    public int Number { get; set; } = number;

    /// <summary>True once only the public halves of the lower keys are left.</summary>
    public bool HasForgotten { get; set; }

    public ReadOnlyMemory<byte> PublicKey => PublicKeyOf(Number);

    public SigningKeys Keys => new(
        new SimKeys(Number),
        [.. Enumerable.Range(0, Number).Select(older => new SigningKey(PublicKeyOf(older), HasForgotten ? null : new SimKeys(older)))]);

    public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        var der = new AsnWriter(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            der.WriteInteger(R);
            der.WriteInteger(InverseOfNonce * (Whole(SHA256.HashData(message.Span)) + (R * Whole(SecretOf(Number)))) % Order);
        }

        return new(der.Encode());
    }

    public byte[] SecretFor(string purpose) => HMACSHA256.HashData(SecretOf(Number), Encoding.UTF8.GetBytes(purpose));

    private static byte[] SecretOf(int key) => SHA256.HashData([(byte)key]);

    private static BigInteger Whole(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    private static byte[] PublicKeyOf(int key) => PublicKeys.GetOrAdd(key, static key =>
    {
        using var made = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = SecretOf(key) });
        return made.ExportSubjectPublicKeyInfo();
    });
}
