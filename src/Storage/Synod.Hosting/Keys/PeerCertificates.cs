using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>
/// The certificates by which the processes of one store prove to each other that they have its signing key. A certificate's name is derived
/// from its public key and a secret of the signing key. A certificate authority would admit every holder of its certificates, and a fixed
/// certificate would expire.
/// </summary>
/// <param name="signer">The store's signing key.</param>
public sealed class PeerCertificates(ICheckpointSigner signer)
{
    private const string Purpose = "silo tls";

    // Every connection gets a new certificate, which only has to be valid for longer than the skew between two clocks.
    private static readonly TimeSpan Validity = TimeSpan.FromDays(1);

    /// <summary>Makes a certificate for one connection.</summary>
    public X509Certificate2 Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = "CN=" + NameOf(key.ExportSubjectPublicKeyInfo(), signer.SecretFor(Purpose));
        var now = DateTimeOffset.UtcNow;
        return CertificateFile.ForTls(
            new CertificateRequest(name, key, HashAlgorithmName.SHA256).CreateSelfSigned(now - Validity, now + Validity));
    }

    /// <summary>True if a certificate was made with a key of the key file. During a change of keys, some peers use the other one.</summary>
    public bool IsOfPeer(X509Certificate? certificate)
    {
        if (certificate is not X509Certificate2 shown)
        {
            return false;
        }

        var name = Encoding.UTF8.GetBytes(shown.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        var key = shown.PublicKey.ExportSubjectPublicKeyInfo();
        return signer.Keys.SecretsFor(Purpose).Any(
            secret => CryptographicOperations.FixedTimeEquals(name, Encoding.UTF8.GetBytes(NameOf(key, secret))));
    }

    private static string NameOf(byte[] publicKey, byte[] secret) => Convert.ToHexStringLower(HMACSHA256.HashData(secret, publicKey));
}
