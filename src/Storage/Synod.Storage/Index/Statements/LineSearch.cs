namespace Synod.Index;

/// <summary>Finds the lines of a page of an account's statement.</summary>
internal static class LineSearch
{
    private const int FewLines = 4;

    /// <summary>The account's lines of entries before a position, newest first.</summary>
    /// <param name="files">The files with the lines.</param>
    /// <param name="newest">The account's newest lines.</param>
    /// <param name="before">The position.</param>
    /// <param name="limit">The most lines to return.</param>
    /// <exception cref="CorruptRecordException">A line is damaged.</exception>
    /// <exception cref="FormatException">A line points to an unknown file, or its totals are malformed.</exception>
    public static List<StatementLine> Page(LineFiles files, in NewestLines newest, ulong before, int limit)
    {
        // A sum or a page of events reads few lines of each of many accounts, and needs no larger window.
        var reader = new LineReader(files, newest.Place, limit > FewLines ? LineReader.ManyLines : LineRecord.MaxBytes);
        var lines = new List<StatementLine>(Math.Min(limit, 4));
        var (position, number) = StartOfPage(files, reader, newest, before);
        for (; number > 0 && lines.Count < limit; number--)
        {
            var line = reader.Read(position, number);
            lines.Add(line.ToLine());
            position = line.Before(0);
        }

        return lines;
    }

    /// <summary>The account's newest line of an entry before a position; its number is 0 if there is none.</summary>
    /// <exception cref="CorruptRecordException">A line is damaged.</exception>
    public static (LinePosition Position, ulong Number) StartOfPage(
        LineFiles files, LineReader reader, in NewestLines newest, ulong before) =>
        newest.Head.Count > 0 && reader.Read(newest.Head.Line, newest.Head.Count).Entry >= before
            ? FindNewest(files, newest, line => line.Entry >= before, reader.WindowBytes)
            : (newest.Head.Line, newest.Head.Count);

    /// <summary>
    /// Finds the end of a page that begins with the account's first line at or after an entry. Returns the position after the entry of the
    /// page's last line, or <see cref="ulong.MaxValue"/> if the page includes the newest line.
    /// </summary>
    /// <param name="files">The files with the lines.</param>
    /// <param name="newest">The account's newest lines.</param>
    /// <param name="from">The position.</param>
    /// <param name="lines">How many lines the page has.</param>
    /// <exception cref="CorruptRecordException">A line is damaged.</exception>
    public static ulong EndOfPage(LineFiles files, in NewestLines newest, ulong from, int lines)
    {
        var reader = new LineReader(files, newest.Place);
        if (newest.Head.Count == 0 || reader.Read(newest.Head.Line, newest.Head.Count).Entry < from)
        {
            return ulong.MaxValue;
        }

        var last = FindNewest(files, newest, line => line.Entry >= from).Number + (ulong)lines;
        if (last >= newest.Head.Count)
        {
            return ulong.MaxValue;
        }

        var (position, number) = FindNewest(files, newest, line => line.Number > last);
        return reader.Read(position, number).Entry + 1;
    }

    private delegate bool LineTest(StoredLine line);

    // Finds the newest line that is not too new. The account's newest line must be too new. First climbs the levels while their newest
    // lines are too new. Then goes back along each level, from the highest down, at most fifteen lines in each.
    private static (LinePosition Position, ulong Number) FindNewest(
        LineFiles files, in NewestLines newest, LineTest isTooNew, int windowBytes = LineReader.ManyLines)
    {
        // The oldest line that is known to be too new, and the reader whose buffer has it.
        var reader = new LineReader(files, newest.Place, windowBytes);
        var other = new LineReader(files, newest.Place, windowBytes);
        var position = newest.Head.Line;
        var number = newest.Head.Count;
        var level = 0;
        var step = 1UL;
        while (!newest.Of(level + 1).IsNone)
        {
            var above = step * LineRecord.LevelStep;
            var next = newest.Of(level + 1);
            var nextNumber = newest.Head.Count - (newest.Head.Count % above);
            if (!isTooNew(other.Read(next, nextNumber)))
            {
                break;
            }

            (reader, other) = (other, reader);
            position = next;
            number = nextNumber;
            level++;
            step = above;
        }

        while (true)
        {
            var next = reader.Read(position, number).Before(level);
            if (!next.IsNone && isTooNew(other.Read(next, number - step)))
            {
                (reader, other) = (other, reader);
                position = next;
                number -= step;
            }
            else if (level == 0)
            {
                return (next, number - 1);
            }
            else
            {
                level--;
                step /= LineRecord.LevelStep;
            }
        }
    }
}

/// <summary>Reads an account's lines, newest first. Each read of a file also fetches the lines just before the one asked for.</summary>
/// <param name="files">The files with the lines.</param>
/// <param name="account">The account's number.</param>
/// <param name="windowBytes">How much to read at a time: more than a line if the ones before it are likely to be wanted.</param>
internal sealed class LineReader(LineFiles files, int account, int windowBytes = LineReader.ManyLines)
{
    /// <summary>The bytes of some thirty lines.</summary>
    public const int ManyLines = 4096;

    private readonly byte[] _window = new byte[windowBytes];
    private IndexFile? _file;
    private long _start;
    private int _count;

    public int WindowBytes => windowBytes;

    /// <summary>Reads the account's line with this number.</summary>
    /// <exception cref="CorruptRecordException">The line is missing or damaged.</exception>
    public StoredLine Read(LinePosition position, ulong number)
    {
        var file = files.Find(position)
            ?? throw new FormatException("A statement line points to a file that is not there.");
        var offset = position.Offset;
        if (file != _file || offset < _start || offset + LineRecord.MaxBytes > _start + windowBytes)
        {
            _file = null;
            _start = Math.Max(0, offset + LineRecord.MaxBytes - windowBytes);
            _count = file.Read(_window, _start);
            _file = file;
        }

        var at = (int)(offset - _start);
        return at < _count
            && LineRecord.TryRead(_window.AsSpan(at.._count), file.Seed, offset, out var line)
            && line.Account == account
            && line.Number == number
                ? line
                : throw file.Damaged($"the statement line at byte {offset} does not match its checksum");
    }
}
