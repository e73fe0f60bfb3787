using System.Text.RegularExpressions;

namespace Synod.Hosting;

/// <summary>Checks typed paths. The file system would take <c>s3://bucket</c> for a folder <c>s3:</c> on this disk.</summary>
public static partial class LocalPath
{
    /// <summary>An error message if the text is a URL, or a connection string of Azure Storage or PostgreSQL; otherwise null.</summary>
    public static string? ProblemOf(string text) =>
        Address().IsMatch(text) ? "Expected a local path, not a URL." : null;

    // A scheme of one letter is a drive of Windows.
    [GeneratedRegex(@"^\s*[A-Za-z][A-Za-z0-9+.-]+://|(^|;)(AccountName|Password|SharedAccessSignature|UseDevelopmentStorage)=")]
    private static partial Regex Address();
}
