namespace Synod.Ledger;

/// <summary>Changes what a finished order has charged, by moving only the difference.</summary>
/// <param name="Id">The order's payment or reservation, or one of its captures, replacements, settlements or corrections.</param>
/// <param name="Transfers">What the whole order should have charged. Refunds are not deducted from this, and stay as they are.</param>
public sealed record CorrectTransaction(TransactionId Id, IReadOnlyList<Transfer> Transfers)
{
    /// <summary>The most transactions that may correct one order.</summary>
    public const int MaxPerOrder = 100;

    /// <summary>
    /// How many correcting transactions the caller has seen. If the order has another number, the correction is refused. Null to correct
    /// it unconditionally.
    /// </summary>
    public int? Revision { get; init; }

    /// <summary>The metadata of the new transactions, such as a reason.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>The effective date of the new transactions, not in the future; null for now.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastOverdraft"/>
    public bool PastOverdraft { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastFreeze"/>
    public bool PastFreeze { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastLimits"/>
    public bool PastLimits { get; init; }

    /// <summary>An error message if the request is malformed; otherwise null.</summary>
    public string? Problem() => Revision < 0
        ? "A revision must be 0 or more."
        : CommandSyntax.Problem(new SubmitTransaction(Id, Transfers) { Metadata = Metadata, EffectiveAt = EffectiveAt });
}
