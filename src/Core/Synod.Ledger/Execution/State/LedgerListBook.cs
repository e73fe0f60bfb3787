namespace Synod.Ledger;

/// <summary>The ledgers that the ledger list's shard has created, with the positions of their entries.</summary>
/// <remarks>Its other lists spare readers a pass over all ledgers. They are derived, and no snapshot has them.</remarks>
internal sealed class LedgerListBook
{
    private readonly Dictionary<LedgerName, LedgerCreated> _ledgers = [];
    private readonly Dictionary<LedgerName, ulong> _positions = [];

    // The names of the ledgers that are not open, and the newest step of each deletion.
    private readonly Dictionary<LedgerState, SortedSet<string>> _byState = [];
    private readonly SortedSet<(ulong Position, LedgerDeletion? Deletion)> _steps =
        new(Comparer<(ulong Position, LedgerDeletion? Deletion)>.Create((one, other) => one.Position.CompareTo(other.Position)));

    // Sorted at the first use, since most readers of the ledger list never need it in the order of names.
    private SortedSet<string>? _names;

    // All older ledgers are lost to LastingByAge permanently.
    private int _firstLasting;

    public IReadOnlyDictionary<LedgerName, LedgerCreated> Ledgers => _ledgers;

    public List<LedgerCreated> ByAge { get; } = [];

    public List<LedgerCreated> Spread { get; } = [];

    public int DeletedCount { get; private set; }

    /// <summary>In the order of creation.</summary>
    public IEnumerable<(LedgerCreated Entry, ulong Position)> InOrder => ByAge.Select(entry => (entry, _positions[entry.Name]));

    public IEnumerable<LedgerCreated> LastingByAge => ByAge.Skip(_firstLasting).Where(IsLasting);

    public ulong PositionOf(LedgerName name) => _positions[name];

    public IEnumerable<string> NamesFrom(string first)
    {
        _names ??= new(_ledgers.Keys.Select(name => name.Value), StringComparer.Ordinal);
        return From(_names, first);
    }

    public IEnumerable<string> NamesFrom(string first, LedgerState state) =>
        _byState.TryGetValue(state, out var names) ? From(names, first) : [];

    public IEnumerable<LedgerDeletion> DeletionsAfter(ulong position) => _steps.Count > 0 && position < _steps.Max.Position
        ? _steps.GetViewBetween((position + 1, null), _steps.Max).Select(step => step.Deletion!)
        : [];

    public void Add(LedgerCreated entry, ulong position)
    {
        // The position first: if the heap runs out in between, each listed ledger still has one.
        _positions.Add(entry.Name, position);
        _ledgers.Add(entry.Name, entry);
        ByAge.Add(entry);
        if (IsSpread(entry))
        {
            Spread.Add(entry);
        }

        _names?.Add(entry.Name.Value);
    }

    /// <summary>Replaces the step of a listed ledger's deletion.</summary>
    public void Replace(LedgerDeletion before, LedgerDeletion after)
    {
        var name = after.Name;
        _steps.Remove((before.Position, null));
        _steps.Add((after.Position, after));
        _byState.GetValueOrDefault(before.State)?.Remove(name.Value);
        if (after.State != LedgerState.Open)
        {
            _byState.TryAdd(after.State, new SortedSet<string>(StringComparer.Ordinal));
            _byState[after.State].Add(name.Value);
        }

        if (after.IsDeleted && !before.IsDeleted)
        {
            DeletedCount++;
            if (IsSpread(_ledgers[name]))
            {
                Spread.RemoveAll(entry => entry.Name == name);
            }
        }

        while (_firstLasting < ByAge.Count && !IsLasting(ByAge[_firstLasting]))
        {
            _firstLasting++;
        }
    }

    private static bool IsSpread(LedgerCreated entry) => entry.Shards > 1 || entry.Additions?.Members is not null;

    private static SortedSet<string> From(SortedSet<string> names, string first) =>
        names.Max is { } last && string.CompareOrdinal(first, last) <= 0 ? names.GetViewBetween(first, last) : [];

    private bool IsLasting(LedgerCreated entry) => entry.Additions?.Members is null
        && !_byState.Any(names => names.Key >= LedgerState.Ending && names.Value.Contains(entry.Name.Value));
}
