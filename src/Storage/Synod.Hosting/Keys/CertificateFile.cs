using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Synod.Hosting;

/// <summary>
/// The certificate of a host's https addresses, in PEM files. They may be replaced while the host runs: the next connection uses the new
/// certificate.
/// </summary>
public sealed class CertificateFile
{
    private readonly string _path;
    private readonly string _keyPath;
    private readonly Action<string> _warn;
    private readonly TimeProvider _clock;
    private readonly Lock _lock = new();

    // All are guarded by _lock.
    private SslStreamCertificateContext _current;
    private SslStreamCertificateContext? _next;
    private (DateTime, DateTime) _seen;

    private CertificateFile(string path, string? keyPath, Action<string> warn, TimeProvider clock)
    {
        _path = path;
        _keyPath = keyPath ?? path;
        _warn = warn;
        _clock = clock;
        _seen = Versions();
        _current = Load();
        if (DescribeTime(_current) is { } wrongTime)
        {
            // It is used anyway: there is no other, and it can be replaced while the host runs.
            _warn($"Clients refuse the certificate '{path}': {wrongTime}");
        }
    }

    /// <summary>The newest readable certificate whose validity has begun.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_lock)
            {
                if (Versions() is var versions && versions != _seen)
                {
                    _seen = versions;
                    ReadNext();
                }

                if (_next is not null && DescribeTime(_next) is null)
                {
                    _current = _next;
                    _next = null;
                }

                return _current;
            }
        }
    }

    /// <summary>Opens the certificate that a command line names; null for none.</summary>
    /// <param name="path">A PEM file: the host's certificate, then the intermediate certificates.</param>
    /// <param name="keyPath">The PEM file of its private key; null if that is in the same file.</param>
    /// <param name="urls">Where the host listens.</param>
    /// <param name="warn">Receives a warning when a new certificate cannot be used.</param>
    /// <param name="isForOthers">True if the host also uses the certificate for other connections, even without an https address.</param>
    /// <exception cref="KeyFileException">
    /// A file is missing, cannot be read, or has the wrong content; or the options contradict each other.
    /// </exception>
    public static CertificateFile? Open(string? path, string? keyPath, string urls, Action<string> warn, bool isForOthers = false) =>
        Open(path, keyPath, urls, warn, isForOthers, TimeProvider.System);

    /// <summary>Opens a certificate, with a given clock for its validity.</summary>
    internal static CertificateFile? Open(
        string? path, string? keyPath, string urls, Action<string> warn, bool isForOthers, TimeProvider clock)
    {
        if (path is null)
        {
            return keyPath is null ? null : throw new KeyFileException("--certificate-key also needs --certificate.");
        }

        if (!isForOthers && !urls.Contains("https://", StringComparison.OrdinalIgnoreCase))
        {
            throw new KeyFileException("--certificate needs an https address in --urls.");
        }

        try
        {
            return new CertificateFile(path, keyPath, warn, clock);
        }
        catch (Exception error) when (IsOfTheFile(error))
        {
            throw new KeyFileException($"The certificate '{path}' cannot be used: {Describe(error)}", error);
        }
    }

    /// <summary>Makes a certificate with an in-memory key usable for TLS on every system.</summary>
    public static X509Certificate2 ForTls(X509Certificate2 certificate)
    {
        // TLS on Windows cannot use in-memory keys (github.com/dotnet/runtime/issues/23749).
        return OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null)
            : certificate;
    }

    private static bool IsOfTheFile(Exception error) => error is IOException or UnauthorizedAccessException or CryptographicException;

    private static string Describe(Exception error) => error is CryptographicException
        ? $"there must be a certificate and its private key, in PEM and without a password. {error.Message}"
        : error.Message;

    /// <summary>Why a certificate is not valid now, a sentence; null if it is.</summary>
    private string? DescribeTime(SslStreamCertificateContext context)
    {
        var now = _clock.GetUtcNow().UtcDateTime;
        var certificate = context.TargetCertificate;
        var from = certificate.NotBefore.ToUniversalTime();
        var until = certificate.NotAfter.ToUniversalTime();
        return now > until ? string.Create(CultureInfo.InvariantCulture, $"it expired at {until:u}.")
            : now < from ? string.Create(CultureInfo.InvariantCulture, $"it is not valid before {from:u}.")
            : null;
    }

    private void ReadNext()
    {
        _next = null;
        try
        {
            _next = Load();
            if (DescribeTime(_next) is { } wrongTime)
            {
                _warn($"The new certificate is ignored, and the previous one stays in use: {wrongTime}");
            }
        }
        catch (Exception error) when (IsOfTheFile(error))
        {
            // Perhaps only one of the two files has been replaced so far. The change of the other one triggers another attempt.
            _warn($"The new certificate is ignored, and the previous one stays in use: {Describe(error)}");
        }
    }

    private (DateTime Certificate, DateTime Key) Versions() => (InputFile.LastWrite(_path), InputFile.LastWrite(_keyPath));

    private SslStreamCertificateContext Load()
    {
        var text = InputFile.ReadAllTextLossy(_path);
        var certificate = ForTls(Read(text, _keyPath == _path ? text : InputFile.ReadAllTextLossy(_keyPath)));
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(text);
        authorities.RemoveAt(0);
        return SslStreamCertificateContext.Create(certificate, authorities, offline: true);
    }

    private static X509Certificate2 Read(string certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (ArgumentException error)
        {
            throw new CryptographicException("The private key belongs to another certificate.", error);
        }
        catch (PlatformNotSupportedException error)
        {
            throw new CryptographicException($"This system does not support the certificate's key: {error.Message}", error);
        }
    }
}
