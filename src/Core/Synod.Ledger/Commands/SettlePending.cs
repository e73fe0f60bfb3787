namespace Synod.Ledger;

/// <summary>Ends a pending transaction at its real price, which may be lower or higher than the estimate that it reserved.</summary>
/// <param name="Id">The pending transaction, or one that has replaced it.</param>
/// <param name="Price">
/// The whole price, with earlier captures: the amount of each transfer of a chain, or the total of a transaction that has one. Zero voids.
/// Null if <see cref="Amounts"/> are given.
/// </param>
public sealed record SettlePending(TransactionId Id, Amount? Price)
{
    /// <summary>Instead of a price: the whole amount of each transfer, with earlier captures.</summary>
    public IReadOnlyList<Amount>? Amounts { get; init; }

    /// <summary>True to charge more than is reserved regardless of funds, debit limits and freezes. Limits still count it.</summary>
    public bool WorkIsDone { get; init; }

    /// <summary>The effective date of the charge, not in the future; null for now. A retry does not compare it.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// The reference of the charge; empty for that of the pending transaction. With one, even a lower price is charged by a new
    /// transaction, which replaces the pending one.
    /// </summary>
    public Reference Reference { get; init; }

    /// <summary>The metadata of the charge, which is then a new transaction too. A retry does not compare it.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>An error message if the request is malformed; otherwise null.</summary>
    public string? Problem()
    {
        if (Price is null == Amounts is null)
        {
            return "Give either a price or amounts.";
        }

        if (Amounts is { Count: 0 or > Transfer.MaxPerTransaction })
        {
            return $"Give 1 to {Transfer.MaxPerTransaction} amounts, not {Amounts.Count}.";
        }

        return CommandSyntax.Problem(new PostPending(Id, null) { EffectiveAt = EffectiveAt }) ?? CommandSyntax.ProblemOf(Metadata);
    }
}
