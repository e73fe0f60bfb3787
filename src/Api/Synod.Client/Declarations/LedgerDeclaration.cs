namespace Synod.Client;

/// <summary>A ledger that an application needs, with its chart of accounts.</summary>
/// <param name="Name">Its name.</param>
public sealed record LedgerDeclaration(LedgerName Name)
{
    /// <summary>Creates a declaration without a name, for all ledgers with a prefix.</summary>
    public LedgerDeclaration()
        : this(default(LedgerName))
    {
    }

    /// <summary>How many shards it has, which cannot be changed.</summary>
    public int Shards { get; init; } = 1;

    /// <inheritdoc cref="CreateLedger.TimeZone"/>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <inheritdoc cref="CreateLedger.Together"/>
    public int? Together { get; init; }

    /// <summary>The rules of its chart; null to leave the chart alone. When you change them, raise <see cref="Version"/>.</summary>
    public IReadOnlyList<ChartRule>? Chart { get; init; }

    /// <summary>
    /// Orders the declarations of a chart, from 0. The ledger records it, so an older instance of the application does not set the chart
    /// back.
    /// </summary>
    public int Version { get; init; }

    /// <summary>True if administrators may change the chart, as with <c>synod chart set</c>. Otherwise the ledger refuses that.</summary>
    public bool AllowsEdits { get; init; }

    /// <summary>
    /// Charts that <see cref="Chart"/> replaces, even with the same <see cref="Version"/>. If a ledger has an edited copy of one of them,
    /// the edits are kept. If you allow edits, list each chart that you have declared before.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<ChartRule>> EarlierCharts { get; init; } = [];

    /// <summary>The key of the client whose service has the ledger, as in <c>AddKeyedSynodClient</c>; null for no key.</summary>
    public string? ClientKey { get; init; }

    internal CreateLedger Creation => new(Name, Shards) { TimeZone = TimeZone, Together = Together };

    /// <summary>A creation with the declared values in place of its defaults.</summary>
    internal CreateLedger FillIn(CreateLedger given) => given with
    {
        Shards = given.Shards == 1 ? Shards : given.Shards,
        TimeZone = given.TimeZone == LedgerCalendar.Utc ? TimeZone : given.TimeZone,
        Together = given.Together ?? Together,
    };
}
