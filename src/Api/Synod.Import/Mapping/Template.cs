using System.Text;

namespace Synod.Import;

/// <summary>Text with columns in it: <c>customers:{account_id}</c>. A literal brace is written twice.</summary>
internal sealed class Template
{
    private readonly Part[] _parts;
    private readonly Func<string, string> _encode;

    private Template(Part[] parts, Func<string, string> encode)
    {
        _parts = parts;
        _encode = encode;
    }

    /// <summary>The columns that it takes its text from.</summary>
    public IEnumerable<string> Columns => _parts.Where(p => p.IsColumn).Select(p => p.Text);

    /// <summary>The whole text, if no column stands in it; else null.</summary>
    public string? Literal => _parts.Any(p => p.IsColumn) ? null : string.Concat(_parts.Select(p => p.Text));

    /// <summary>The text before the first column.</summary>
    public string Beginning => _parts is [{ IsColumn: false } first, ..] ? first.Text : "";

    /// <summary>Reads a template whose columns' values are taken as they are.</summary>
    /// <exception cref="FormatException">A brace is open, empty or out of place.</exception>
    public static Template Parse(string text) => Parse(text, value => value);

    /// <summary>Reads a template.</summary>
    /// <param name="encode">Converts each column's value before it is inserted.</param>
    /// <exception cref="FormatException">A brace is open, empty or out of place.</exception>
    public static Template Parse(string text, Func<string, string> encode)
    {
        var parts = new List<Part>();
        var literal = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c is not ('{' or '}'))
            {
                literal.Append(c);
            }
            else if (i + 1 < text.Length && text[i + 1] == c)
            {
                literal.Append(c);
                i++;
            }
            else
            {
                var end = c == '{' ? text.IndexOf('}', i) : -1;
                if (end <= i + 1)
                {
                    throw new FormatException($"the template '{text}' has an unmatched brace or empty braces");
                }

                Flush(literal, parts);
                parts.Add(new Part(text[(i + 1)..end], true));
                i = end;
            }
        }

        Flush(literal, parts);
        return new Template([.. parts], encode);
    }

    /// <summary>
    /// The text with the columns' values in it. For empty values, which an id must not have, see <paramref name="emptyColumn"/>.
    /// </summary>
    /// <param name="line">The columns' values.</param>
    /// <param name="emptyColumn">The first column whose value is empty; null for none.</param>
    public string Expand(LineValues line, out string? emptyColumn)
    {
        emptyColumn = null;
        var text = "";
        foreach (var part in _parts)
        {
            var value = part.IsColumn ? line[part.Text] : part.Text;
            if (value.Length == 0)
            {
                emptyColumn ??= part.Text;
            }

            text += part.IsColumn ? _encode(value) : value;
        }

        return text;
    }

    private static void Flush(StringBuilder literal, List<Part> parts)
    {
        if (literal.Length > 0)
        {
            parts.Add(new Part(literal.ToString(), false));
            literal.Clear();
        }
    }

    private readonly record struct Part(string Text, bool IsColumn);
}

/// <summary>The values of a line by the names that the mapping has for its columns. Dates are written as ISO 8601.</summary>
/// <param name="positions">Where the columns are.</param>
/// <param name="digest">The value of the column <see cref="LineId.Digest"/>, which is made and not read; null where there is none.</param>
internal readonly struct LineValues(IReadOnlyDictionary<string, int> positions, string[] values, string? digest = null)
{
    /// <summary>The value of a column; empty where the line is too short for it.</summary>
    public string this[string column] =>
        digest is not null && column == LineId.Digest ? digest : positions[column] is var i && i < values.Length ? values[i] : "";

    /// <summary>The same line with a digest.</summary>
    public LineValues With(string made) => new(positions, values, made);
}
