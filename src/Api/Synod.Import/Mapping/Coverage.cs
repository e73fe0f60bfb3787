namespace Synod.Import;

/// <summary>For each account, how many of its lines a file's balances confirm.</summary>
internal sealed class Coverage
{
    private readonly Dictionary<AccountId, long> _confirmed = [];
    private readonly HashSet<AccountId> _contradicted = [];
    private readonly HashSet<AccountId> _unchanged = [];

    public void Confirm(AccountId account, long lines) => _confirmed[account] = _confirmed.GetValueOrDefault(account) + lines;

    public void ConfirmAtLeast(AccountId account, long lines) =>
        _confirmed[account] = Math.Max(_confirmed.GetValueOrDefault(account), lines);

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
