namespace Synod.Cli.Tests;

/// <summary>Writes the Markdown of the generated parts of docs/reference.</summary>
internal static class Markdown
{
    private const int Columns = 150;

    public static string Table(string[] header, IEnumerable<string[]> rows) =>
        Row(header) + string.Concat(header.Select(_ => "|---")) + "|\n" + string.Concat(rows.Select(Row));

    public static string Codes(IEnumerable<string> words) => string.Join(", ", words.Select(word => $"`{word}`"));

    public static string Paragraph(string text)
    {
        var lines = new List<string>();
        foreach (var word in Escape(text).Split(' '))
        {
            if (lines.Count > 0 && lines[^1].Length + word.Length < Columns)
            {
                lines[^1] += " " + word;
            }
            else
            {
                lines.Add(word);
            }
        }

        return string.Join('\n', lines) + "\n";
    }

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => Escape(cell).Replace("|", "\\|", StringComparison.Ordinal)))} |\n";

    // Outside code, these characters would begin emphasis, HTML or a formula.
    private static string Escape(string text) => string.Join('`', text.ReplaceLineEndings(" ").Split('`').Select(
        (part, i) => i % 2 == 1 ? part : string.Concat(part.Select(c => c is '*' or '<' or '$' ? $"\\{c}" : $"{c}"))));
}
