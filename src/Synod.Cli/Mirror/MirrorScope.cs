namespace Synod.Cli;

/// <summary>The ledgers of a mirror: one that is named, or all that match a pattern such as <c>tenant-*</c>.</summary>
internal sealed record MirrorScope
{
    private readonly string _text;

    private MirrorScope(string text, LedgerName? ledger)
    {
        _text = text;
        Ledger = ledger;
    }

    /// <summary>The named ledger; null for a pattern.</summary>
    public LedgerName? Ledger { get; }

    public bool IsPattern => Ledger is null;

    /// <summary>The text with which the names of its ledgers begin.</summary>
    public string Prefix => _text.TrimEnd('*');

    /// <summary>Reads a ledger's name, or the beginning of names followed by <c>*</c>.</summary>
    /// <exception cref="FormatException">The text is neither.</exception>
    public static MirrorScope Parse(string text)
    {
        if (!text.Contains('*', StringComparison.Ordinal))
        {
            return new MirrorScope(text, LedgerName.Parse(text));
        }

        // With a letter in place of its star, a valid pattern is a valid name.
        return text.EndsWith('*') && LedgerName.TryParse(text[..^1] + "a", out _)
            ? new MirrorScope(text, ledger: null)
            : throw new FormatException($"A pattern is the beginning of a name and one *, such as 'tenant-*'. {LedgerName.Rule}");
    }

    /// <summary>True if the mirror copies this ledger. No pattern matches the list of ledgers.</summary>
    public bool Covers(LedgerName name) => IsPattern
        ? name != LedgerName.Directory && name.Value.StartsWith(Prefix, StringComparison.Ordinal)
        : name == Ledger;

    /// <summary>
    /// The columns of a key or an index within one ledger. The ledger comes first only where there are several. So the queries of a
    /// single ledger use the indexes without naming it.
    /// </summary>
    public string KeyOf(string columns) => IsPattern ? $"{MirrorSchema.Ledger}, {columns}" : columns;

    public override string ToString() => _text;
}
