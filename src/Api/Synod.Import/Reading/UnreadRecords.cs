namespace Synod.Import;

/// <summary>The records of a camt, MT940 or OFX file that have an amount and are not statement lines, such as a broker's trades.</summary>
internal sealed class UnreadRecords
{
    private const int MaxKinds = 20;
    private const int MaxShownLength = 40;
    private const string OtherKinds = "other";

    private readonly Dictionary<string, (long Count, string FirstAmount)> _kinds = [];

    /// <summary>A finding for each kind of record that a mapping does not skip.</summary>
    public IEnumerable<Finding> FindAllBut(IReadOnlyList<string> skipped) => _kinds
        .Where(kind => !skipped.Contains(kind.Key, StringComparer.OrdinalIgnoreCase))
        .Select(kind => Finding.OfUnread(Describe(kind.Key, kind.Value.Count, kind.Value.FirstAmount), kind.Key));

    /// <summary>Counts a record, unless its amount is zero.</summary>
    /// <param name="kind">The name of its tag or element.</param>
    /// <param name="amount">Its amount, as the file writes it.</param>
    public void Add(string kind, string amount)
    {
        if (!amount.AsSpan().ContainsAnyInRange('1', '9'))
        {
            return;
        }

        var name = Shorten(kind);
        if (_kinds.Count >= MaxKinds && !_kinds.ContainsKey(name))
        {
            name = OtherKinds;
        }

        _kinds[name] = _kinds.TryGetValue(name, out var known) ? (known.Count + 1, known.FirstAmount) : (1, Shorten(amount));
    }

    private static string Describe(string kind, long count, string firstAmount) => count == 1
        ? $"a record of the kind '{kind}' has the amount {firstAmount}, and only statement lines are read"
        : $"{count.Grouped()} records of the kind '{kind}' have amounts such as {firstAmount}, and only statement lines are read";

    // A finding is one line.
    private static string Shorten(string text) => string.Concat(text.Trim().Take(MaxShownLength).Select(c => char.IsControl(c) ? ' ' : c));
}
