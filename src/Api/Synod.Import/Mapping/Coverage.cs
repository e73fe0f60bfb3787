namespace Synod.Import;

/// <summary>For each account, how many of its lines a file's balances confirm.</summary>
internal sealed class Coverage
{
    private readonly Dictionary<AccountId, long> _confirmed = [];
    private readonly HashSet<AccountId> _contradicted = [];
    private readonly HashSet<AccountId> _unchanged = [];
    private readonly Dictionary<AccountId, long> _unchecked = [];

    /// <summary>A figure that may be the closing balance, with its place, if the lines end at another balance; else null.</summary>
    public string? UnreachedFigure { get; set; }

    /// <summary>True if a figure above the table shows that no line is missing at the file's end.</summary>
    public bool ReachesTitle { get; set; }

    /// <summary>The first line, if it only brings the balance to its amount and nothing shows that it is a payment; else null.</summary>
    public MappedRow? MayBeCarried { get; set; }

    public void Confirm(AccountId account, long lines) => _confirmed[account] = _confirmed.GetValueOrDefault(account) + lines;

    /// <summary>Confirms an account's first lines, whose sum leads from an opening to a closing balance.</summary>
    public void ConfirmAtLeast(AccountId account, long lines)
    {
        _confirmed[account] = Math.Max(_confirmed.GetValueOrDefault(account), lines);
        _unchecked.Remove(account);
    }

    /// <summary>Notes a first line whose amount no balance checks. It counts as confirmed, since it is read like the others.</summary>
    public void NoteUnchecked(MappedRow row) => _unchecked.TryAdd(row.Account, row.Line.Number);

    public bool IsUnchecked(MappedRow row) => _unchecked.TryGetValue(row.Account, out var line) && line == row.Line.Number;

    /// <summary>True for such a line if its amount is also its balance.</summary>
    public bool MayCarryBalance(MappedRow row) => row.Transaction is not null && row.Balance == row.Change && IsUnchecked(row);

    public void Contradict(AccountId account) => _contradicted.Add(account);

    /// <summary>Notes equal opening and closing balances, which confirm no line.</summary>
    public void NoteUnchanged(AccountId account) => _unchanged.Add(account);

    /// <summary>Why the balances do not prove an account that has this many lines; null if they do.</summary>
    public string? DoubtOf(AccountId account, long lines) => _confirmed.GetValueOrDefault(account) switch
    {
        _ when _contradicted.Contains(account) => "the file's balances do not fit its lines",
        0 when _unchanged.Contains(account) => "equal opening and closing balances fit any unit and sign",
        0 => "no balances in the file cover its lines",
        var some when some < lines => $"the file's balances cover only {some.Grouped()} of its {lines.Grouped()} lines",
        _ => null,
    };
}
