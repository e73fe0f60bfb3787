namespace Synod.Ledger;

/// <summary>
/// The fields of an entry of version 2 that version 1 lacks (docs/reference/formats.md, "Additions"). Few entries have any.
/// </summary>
public sealed record Additions
{
    /// <summary>When it takes effect; null for the entry's own time.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>The formulas of its computed amounts; null for none.</summary>
    public ValueList<Formula>? Formulas { get; init; }

    /// <summary>The running totals of the original, if this is one of its partial refunds; otherwise null.</summary>
    public Refund? Refund { get; init; }

    /// <summary>Set for a reservation that is posted in parts; otherwise null.</summary>
    public Capture? Capture { get; init; }

    /// <summary>True if it was posted regardless of overdrafts.</summary>
    public bool IsPastOverdraft { get; init; }

    /// <summary>The time zone of a new ledger; null for UTC, and in all other entries.</summary>
    public string? TimeZone { get; init; }

    /// <summary>The <see cref="ShardLayout.Together"/> of a new ledger or shard; null without it, and in all other entries.</summary>
    public int? Together { get; init; }

    /// <summary>The transaction that a reservation refunds; null in all other entries. A posted refund names it in its body.</summary>
    public TransactionId? Reverses { get; init; }

    /// <summary>
    /// The earlier refunds of a refund's original that are still reserved, the oldest first; null for none. They count in full in
    /// <see cref="Refund.Before"/>, so the next refund looks up how they have ended.
    /// </summary>
    public ValueList<TransactionId>? PendingRefunds { get; init; }

    /// <summary>The hash of the member list of a new consortium ledger; null in all other entries.</summary>
    public Hash256? Members { get; init; }

    /// <summary>True if the ids of a new ledger's events end with a mark of its creation; false in all other entries.</summary>
    public bool MarksEventIds { get; init; }

    /// <summary>The ranges in which a transaction left some of its accounts; null for none.</summary>
    public ValueList<Bound>? Bounds { get; init; }

    /// <summary>The sum that a transaction's amounts were computed from; null for none.</summary>
    public Amount? Total { get; init; }

    /// <summary>When a reservation is posted by itself; null for never, and in all other entries.</summary>
    public Timestamp? PostAt { get; init; }

    /// <summary>The effects of its transfers on grants, by transfer and then in the order of drawing; null for none.</summary>
    public ValueList<GrantChange>? GrantChanges { get; init; }

    /// <summary>The additions of an entry that creates a ledger or opens a shard; null for none.</summary>
    internal static Additions? OfLedger(
        int? together, string timeZone = LedgerCalendar.Utc, Hash256? members = null, bool marksEventIds = false) =>
        together is null && members is null && timeZone == LedgerCalendar.Utc && !marksEventIds
            ? null
            : new Additions
            {
                TimeZone = timeZone == LedgerCalendar.Utc ? null : timeZone,
                Together = together,
                Members = members,
                MarksEventIds = marksEventIds,
            };

    /// <summary>The additions of an entry that posts a reservation, or ends it; null for none.</summary>
    internal static Additions? Of(Timestamp? effectiveAt, Capture? capture) =>
        effectiveAt is null && capture is null ? null : new Additions { EffectiveAt = effectiveAt, Capture = capture };

    /// <summary>The additions of a new transaction; null for none.</summary>
    internal static Additions? Of(
        Timestamp? effectiveAt, bool isPastOverdraft, Refund? refund = null, ValueList<Formula>? formulas = null) =>
        effectiveAt is null && !isPastOverdraft && refund is null && formulas is null
            ? null
            : new Additions { EffectiveAt = effectiveAt, Formulas = formulas, Refund = refund, IsPastOverdraft = isPastOverdraft };
}

/// <summary>Flags for the additions that follow, in this order.</summary>
[Flags]
internal enum AdditionBits
{
    None = 0,
    Date = 1,
    Formulas = 2,
    Refund = 4,
    Capture = 8,
    PastOverdraft = 16,
    TimeZone = 32,
    Together = 64,

    // Bit 128 marks that a second byte follows. That byte has the flags from here on.
    Reverses = 256,
    PendingRefunds = 512,
    Members = 1024,
    Bounds = 2048,
    Total = 4096,
    PostAt = 8192,
    GrantChanges = 16384,
    MarkedEventIds = 32768,
}
