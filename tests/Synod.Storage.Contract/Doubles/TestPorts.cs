using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Storage.Memory;

internal sealed class TestSigner : ICheckpointSigner, IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public ReadOnlyMemory<byte> PublicKey => _key.ExportSubjectPublicKeyInfo();

    /// <summary>By default only this key. A test sets more for a store that changes its key.</summary>
    public SigningKeys Keys { get => field ??= new SigningKeys(this, []); set; }

    public bool IsRemote { get; set; }

    /// <summary>Called before each signature.</summary>
    public Action BeforeSign { get; set; } = () => { };

    public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        BeforeSign();
        return new(_key.SignData(message.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
    }

    public byte[] SecretFor(string purpose) => SHA256.HashData([.. _key.ExportPkcs8PrivateKey(), .. Encoding.UTF8.GetBytes(purpose)]);

    public void Dispose() => _key.Dispose();
}

internal sealed class SeededEntropy(int seed) : IEntropy
{
    private readonly Random _random = new(seed);

    public void Fill(Span<byte> buffer)
    {
        lock (_random)
        {
            _random.NextBytes(buffer);
        }
    }
}
