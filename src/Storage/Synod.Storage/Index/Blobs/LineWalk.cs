namespace Synod.Index;

/// <summary>
/// Reads a page of a statement whose lines may each need a round trip. It follows the skip pointers as soon as it has them, and the chains
/// between them side by side: 100 lines take 23 rounds at most.
/// </summary>
internal sealed class LineWalk
{
    private readonly int _account;
    private readonly ulong _newest;
    private readonly StatementLine[] _lines;
    private readonly bool[] _isFound;

    // The lines that are found and not read yet.
    private Stack<(LinePosition Position, ulong Number)> _open = new();

    /// <param name="account">The account's number.</param>
    /// <param name="start">The page's newest line.</param>
    /// <param name="limit">The most lines.</param>
    public LineWalk(int account, (LinePosition Position, ulong Number) start, int limit)
    {
        _account = account;
        _newest = start.Number;
        _lines = new StatementLine[Math.Min(start.Number, (ulong)limit)];
        _isFound = new bool[_lines.Length];
        Note(start.Position, start.Number);
    }

    /// <summary>Reads all lines that need no further page, and returns the page if it is complete.</summary>
    /// <exception cref="MissingPagesException">It is not. The next call continues.</exception>
    public StatementLine[] Continue(LineFiles files)
    {
        var reader = new LineReader(files, _account);
        var misses = new PageMisses();
        var waiting = new Stack<(LinePosition, ulong)>();
        try
        {
            while (_open.TryPop(out var next))
            {
                waiting.Push(next);
                if (misses.Try(() => Read(reader, next.Position, next.Number)))
                {
                    waiting.Pop();
                }
            }
        }
        finally
        {
            _open = new([.. _open, .. waiting]);
        }

        misses.ThrowIfAny();
        return _lines;
    }

    private void Read(LineReader reader, LinePosition position, ulong number)
    {
        var line = reader.Read(position, number);
        _lines[_newest - number] = line.ToLine();
        if (number % LineRecord.LevelStep == 0)
        {
            Note(line.Before(1), number - LineRecord.LevelStep);
        }

        Note(line.Before(0), number - 1);
    }

    private void Note(LinePosition position, ulong number)
    {
        var at = _newest - number;
        if (at < (ulong)_lines.Length && !_isFound[at])
        {
            _isFound[at] = true;
            _open.Push((position, number));
        }
    }
}
