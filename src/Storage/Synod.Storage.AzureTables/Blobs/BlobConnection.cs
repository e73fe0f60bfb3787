using System.Text.RegularExpressions;
using Azure.Storage.Blobs;

namespace Synod.Storage.AzureTables;

/// <summary>The connection to a blob service: a connection string, or an address.</summary>
public static partial class BlobConnection
{
    /// <summary>The connection in a form that the blob SDK reads as its user means it.</summary>
    /// <remarks>
    /// The SDK finds the account in an address's path only after an IP address, or on an emulator's usual ports. It takes the account in
    /// <c>http://localhost:PORT/ACCOUNT</c> for the container, so that host is replaced.
    /// </remarks>
    public static string Normalize(string connection) => Localhost().Replace(
        connection.Trim(),
        match => IsMisread(match.Value) ? $"{match.Groups["scheme"]}127.0.0.1{match.Groups["rest"]}" : match.Value);

    private static bool IsMisread(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri) && !string.IsNullOrEmpty(new BlobUriBuilder(uri).BlobContainerName);

    [GeneratedRegex(@"(?<scheme>https?://)localhost(?<rest>(:[0-9]+)?/\w+)", RegexOptions.IgnoreCase)]
    private static partial Regex Localhost();
}
