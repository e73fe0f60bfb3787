namespace Synod.Engine.Ports;

/// <summary>The search terms that a transaction still has after an erasure of its metadata.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Creation">The position of the entry that created it, to which all its terms point.</param>
/// <param name="Terms">The terms.</param>
public sealed record KeptTerms(TransactionId Id, ulong Creation, IReadOnlyList<SearchTerm> Terms);
