namespace Synod.Gateway;

/// <summary>Returns the status's warning that the host's TLS certificate expires soon or has expired; null if there is none.</summary>
internal delegate string? CertificateWarning();
