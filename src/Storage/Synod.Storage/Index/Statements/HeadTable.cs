namespace Synod.Index;

/// <summary>The heads of all accounts, by account number: 24 bytes each. There may be millions.</summary>
internal sealed class HeadTable
{
    /// <summary>How many neighbours are staged together: one or two cache lines.</summary>
    public const int GroupSize = 4;

    private const int PageSize = 256;

    // Pages, so that growth copies nothing. They have no references, so the garbage collector does not scan them.
    private readonly List<AccountHead[]> _pages = [];

    /// <summary>One more than the highest number of an account that has a head.</summary>
    public int Count { get; private set; }

    /// <summary>The position after that of the newest entry that has a line.</summary>
    public ulong EndOfEntries { get; set; }

    /// <summary>The levels above those in the heads.</summary>
    public StatementSkipPointers SkipPointers { get; } = new();

    /// <summary>The head of an account. No thread may read while one is changed.</summary>
    public AccountHead this[int place]
    {
        get => (uint)place < (uint)Count ? _pages[place / PageSize][place % PageSize] : default;
        set
        {
            Grow(place + 1);
            _pages[place / PageSize][place % PageSize] = value;
        }
    }

    /// <summary>An account's newest lines.</summary>
    public NewestLines NewestOf(int place) => new(place, this[place], SkipPointers.Of(place));

    /// <summary>Grows to this number of accounts.</summary>
    public void Grow(int count)
    {
        while (_pages.Count * PageSize < count)
        {
            _pages.Add(new AccountHead[PageSize]);
        }

        Count = Math.Max(Count, count);
    }

    /// <summary>The heads of a group of neighbours; empty beyond the table's end.</summary>
    /// <param name="number">The group's number.</param>
    public Span<AccountHead> Group(int number)
    {
        var first = number * GroupSize;
        return first < _pages.Count * PageSize ? _pages[first / PageSize].AsSpan(first % PageSize, GroupSize) : [];
    }
}

/// <summary>
/// The positions of an account's newest statement lines, which are kept in memory. The default value stands for an account
/// without lines.
/// </summary>
/// <param name="Count">How many lines there are.</param>
/// <param name="Line">The newest line.</param>
/// <param name="Sixteenth">The newest line whose number is a multiple of 16.</param>
internal readonly record struct AccountHead(ulong Count, LinePosition Line, LinePosition Sixteenth)
{
    /// <summary>
    /// The levels in a head: all lines, and every sixteenth. The levels above are in <see cref="StatementSkipPointers"/>.
    /// </summary>
    public const int Levels = 2;

    /// <summary>How many levels above those in the head have a line.</summary>
    public int HigherLevels
    {
        get
        {
            var levels = 0;
            for (var rest = Count >> (LineRecord.StepBits * Levels); rest > 0; rest >>= LineRecord.StepBits)
            {
                levels++;
            }

            return levels;
        }
    }

    /// <summary>The head after one more line.</summary>
    public AccountHead With(LinePosition line) =>
        new(Count + 1, line, (Count + 1) % LineRecord.LevelStep == 0 ? line : Sixteenth);
}

/// <summary>The positions of an account's newest lines, one for each level.</summary>
/// <param name="Place">The account's number.</param>
/// <param name="Head">The levels in its head.</param>
/// <param name="Higher">The levels above.</param>
internal readonly record struct NewestLines(int Place, AccountHead Head, LinePosition[] Higher)
{
    /// <summary>The newest line of a level, from level 0, which has all lines; none for an empty level.</summary>
    public LinePosition Of(int level) => level switch
    {
        0 => Head.Line,
        1 => Head.Sixteenth,
        _ => level - AccountHead.Levels < Higher.Length ? Higher[level - AccountHead.Levels] : default,
    };
}

/// <summary>
/// The positions of the newest lines whose numbers are multiples of 256, of 4,096 and so on, for accounts that have such lines.
/// They continue the levels of <see cref="AccountHead"/>.
/// </summary>
internal sealed class StatementSkipPointers
{
    // The arrays are never changed, only replaced.
    private readonly Dictionary<int, LinePosition[]> _lines = [];

    /// <summary>An account's pointers, from the lowest level; empty for none.</summary>
    public LinePosition[] Of(int place) => _lines.GetValueOrDefault(place) ?? [];

    /// <summary>An account's pointers; null for none.</summary>
    public LinePosition[]? Find(int place) => _lines.GetValueOrDefault(place);

    /// <summary>Replaces an account's pointers.</summary>
    public void Set(int place, LinePosition[] lines) => _lines[place] = lines;

    /// <summary>Copies the pointers of all accounts that <paramref name="others"/> has.</summary>
    public void SetAll(StatementSkipPointers others)
    {
        foreach (var (place, lines) in others._lines)
        {
            _lines[place] = lines;
        }
    }

    /// <summary>Removes all pointers.</summary>
    public void Clear() => _lines.Clear();

    /// <summary>An account's pointers after one more line.</summary>
    /// <param name="before">The pointers before it.</param>
    /// <param name="levels">In how many levels it is the newest line, from the lowest.</param>
    public static LinePosition[] With(LinePosition[] before, LinePosition line, int levels)
    {
        var lines = new LinePosition[Math.Max(before.Length, levels)];
        before.CopyTo(lines, 0);
        lines.AsSpan(0, levels).Fill(line);
        return lines;
    }
}
