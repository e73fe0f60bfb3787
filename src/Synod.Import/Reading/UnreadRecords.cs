namespace Synod.Import;

/// <summary>The records of a camt, MT940 or OFX file that have an amount and are not statement lines, such as a broker's trades.</summary>
internal sealed class UnreadRecords
{
    private const int MaxKinds = 20;
    private const int MaxShownLength = 40;
    private const string OtherKinds = "other kinds";

    private readonly Dictionary<string, (long Count, string FirstAmount)> _kinds = [];

    /// <summary>A sentence for each kind of record.</summary>
    public IEnumerable<string> Warnings => _kinds.Select(kind => Describe(kind.Key, kind.Value.Count, kind.Value.FirstAmount));

    /// <summary>Counts a record, unless its amount is zero.</summary>
    /// <param name="kind">The name of its tag or element.</param>
    /// <param name="amount">Its amount, as the file writes it.</param>
    public void Add(string kind, string amount)
    {
        if (!amount.AsSpan().ContainsAnyInRange('1', '9'))
        {
            return;
        }

        var name = $"the kind '{Shorten(kind)}'";
        if (_kinds.Count >= MaxKinds && !_kinds.ContainsKey(name))
        {
            name = OtherKinds;
        }

        _kinds[name] = _kinds.TryGetValue(name, out var known) ? (known.Count + 1, known.FirstAmount) : (1, Shorten(amount));
    }

    private static string Describe(string kind, long count, string firstAmount) => count == 1
        ? $"a record of {kind} with the amount {firstAmount} is left out, since only statement lines are read"
        : $"{count.Grouped()} records of {kind} are left out, since only statement lines are read. The first has the amount {firstAmount}";

    // A warning is one line.
    private static string Shorten(string text) => string.Concat(text.Trim().Take(MaxShownLength).Select(c => char.IsControl(c) ? ' ' : c));
}
