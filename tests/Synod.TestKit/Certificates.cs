using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Synod.TestKit;

/// <summary>Certificates for <c>--certificate</c>.</summary>
internal static class Certificates
{
    /// <summary>A self-signed certificate and its private key, as one PEM text.</summary>
    public static string CreatePem(string name, DateTimeOffset from, DateTimeOffset until)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=" + name, key, HashAlgorithmName.SHA256).CreateSelfSigned(from, until);
        return certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem();
    }
}
