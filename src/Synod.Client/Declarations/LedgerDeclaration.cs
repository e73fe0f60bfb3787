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

    /// <summary>The rules of its chart, which are set if the ledger has never had a chart; null to leave the chart alone.</summary>
    public IReadOnlyList<ChartRule>? Chart { get; init; }

    /// <summary>The charts that earlier versions of the application declared. <see cref="Chart"/> replaces these too.</summary>
    public IReadOnlyList<IReadOnlyList<ChartRule>> EarlierCharts { get; init; } = [];

    internal CreateLedger Creation => new(Name, Shards) { TimeZone = TimeZone, Together = Together };

    /// <summary>A creation with the declared values in place of its defaults.</summary>
    internal CreateLedger FillIn(CreateLedger given) => given with
    {
        Shards = given.Shards == 1 ? Shards : given.Shards,
        TimeZone = given.TimeZone == LedgerCalendar.Utc ? TimeZone : given.TimeZone,
        Together = given.Together ?? Together,
    };
}
