using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Finds the lines of a file that were reversed, and whose reversal is a line too. Both are booked then. Without the second line the
/// first is left out.
/// </summary>
internal sealed class Reversals
{
    // A line is compared with at most this many of the same amount, so that the time stays linear.
    private const int MaxCompared = 32;

    private readonly Dictionary<(AccountId, Asset, BigInteger), List<Reversed>> _single = [];
    private readonly HashSet<long> _paired = [];

    /// <summary>Reads a file twice: for the reversed lines, and for their opposites.</summary>
    public static async Task<Reversals> FindAsync(Func<IAsyncEnumerable<TableRow>> rows, RowMapper mapper)
    {
        var found = new Reversals();
        await foreach (var row in rows())
        {
            if (mapper.StatusOf(row) == LineStatus.Reversed && mapper.Read(row) is { Move: { } move } line && !found.TryPair(line, true))
            {
                var key = (move.Account, line.Asset, move.Amount);
                found._single.TryAdd(key, []);
                found._single[key].Add(new Reversed(row.Number, line.Texts));
            }
        }

        await foreach (var row in found._single.Count > 0 ? rows() : AsyncEnumerable.Empty<TableRow>())
        {
            if (mapper.StatusOf(row) == LineStatus.Booked && mapper.Read(row) is { Move: not null } line)
            {
                found.TryPair(line, isReversed: false);
            }
        }

        return found;
    }

    /// <summary>True if a reversed line has its opposite in the file.</summary>
    public bool HasOpposite(TableRow line) => _paired.Contains(line.Number);

    // An opposite amount alone may be chance.
    private bool TryPair(ReadLine line, bool isReversed)
    {
        var key = (line.Move!.Account, line.Asset, -line.Move.Amount);
        if (!_single.TryGetValue(key, out var waiting))
        {
            return false;
        }

        var from = Math.Max(waiting.Count - MaxCompared, 0);
        var at = waiting.FindIndex(from, other => other.Texts.Any(text => line.Texts.Any(own => LineTexts.AreAlike(own, text))));
        if (at < 0 && (isReversed || line.Row.Fields.Any(StatusWords.MentionsReversal)))
        {
            at = waiting.Count - 1;
        }

        if (at < 0)
        {
            return false;
        }

        _paired.UnionWith([waiting[at].Line, line.Row.Number]);
        waiting.RemoveAt(at);
        if (waiting.Count == 0)
        {
            _single.Remove(key);
        }

        return true;
    }

    private sealed record Reversed(long Line, string[] Texts);
}
