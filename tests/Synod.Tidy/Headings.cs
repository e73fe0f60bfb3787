using System.Text.RegularExpressions;

namespace Synod.Tidy;

/// <summary>The headings of Markdown files.</summary>
internal static class Headings
{
    /// <summary>The text of the heading that an anchor such as <c>#roll-back</c> leads to; null if there is none.</summary>
    public static string? Find(string path, string anchor) => File.ReadLines(path)
        .Where(line => line.StartsWith('#'))
        .Select(line => line.TrimStart('#').Trim())
        .FirstOrDefault(heading => AnchorOf(heading) == anchor);

    private static string AnchorOf(string heading) =>
        "#" + Regex.Replace(heading.ToLowerInvariant(), @"[^\p{L}\p{N} -]", "").Replace(' ', '-');
}
