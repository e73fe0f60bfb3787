using System.Net.Security;
using System.Security.Cryptography;

namespace Synod.Orleans;

/// <summary>Whether an app encrypts its connections to the silos, and which certificates it accepts.</summary>
internal static class GatewayTls
{
    // A pinned certificate may have any name, but the handshake needs one.
    private const string AnyHost = "synod";

    public static bool IsOn(SynodClusterOptions options) => options.TlsHost is not null || HashesIn(options).Length > 0;

    public static bool IsHash(string? text) => text is { Length: 2 * SHA256.HashSizeInBytes } && text.All(char.IsAsciiHexDigit);

    public static void AddTo(IClientBuilder client, SynodClusterOptions options)
    {
        if (!IsOn(options))
        {
            return;
        }

        var host = options.TlsHost ?? AnyHost;
        client.UseTls(tls =>
        {
            tls.OnAuthenticateAsClient = (_, connection) => connection.TargetHost = host;
            if (ValidatorOf(options) is { } validate)
            {
                tls.RemoteCertificateValidation = (certificate, chain, errors) => validate(tls, certificate, chain, errors);
            }
        });
    }

    /// <summary>Checks the silos' certificate; null to rely on the authorities that this machine trusts.</summary>
    public static RemoteCertificateValidationCallback? ValidatorOf(SynodClusterOptions options)
    {
        var hashes = HashesIn(options);
        var own = options.ValidateCertificate;
        if (hashes.Length == 0)
        {
            return own;
        }

        return (sender, certificate, chain, errors) =>
            certificate is not null
            && hashes.Contains(certificate.GetCertHashString(HashAlgorithmName.SHA256), StringComparer.OrdinalIgnoreCase)
            && (own is null || own(sender, certificate, chain, errors));
    }

    private static string[] HashesIn(SynodClusterOptions options) =>
        [.. options.CertificateHashes, .. options.Gateways.Select(NamedGateways.CertificateHashIn).OfType<string>()];
}
