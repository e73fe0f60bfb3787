namespace Synod.Import;

/// <summary>A column that says whether a line happened.</summary>
/// <param name="document">
/// The column, and the words that the mapping explains. They take precedence over those that the program knows.
/// </param>
internal sealed class StatusColumn(StatusDocument document)
{
    private const int MaxRemembered = 1_000;

    private readonly Dictionary<string, LineStatus> _read = [];

    public string Column => document.Column;

    /// <summary>The status that a value of the column means.</summary>
    public LineStatus Of(string word)
    {
        if (!_read.TryGetValue(word, out var status))
        {
            status = Has(document.Booked, word) ? LineStatus.Booked
                : Has(document.NotBooked, word) ? LineStatus.NotBooked
                : StatusWords.Of(word);
            if (_read.Count < MaxRemembered)
            {
                _read.Add(word, status);
            }
        }

        return status;
    }

    private static bool Has(IReadOnlyList<string>? words, string word) => words?.Contains(word, StringComparer.OrdinalIgnoreCase) == true;
}
