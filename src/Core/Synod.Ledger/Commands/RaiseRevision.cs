namespace Synod.Ledger;

/// <summary>
/// Raises an account's revision, and changes none of its terms. A shard submits it to itself after an erasure, so it never travels.
/// </summary>
/// <param name="Id">An account of that shard.</param>
internal sealed record RaiseRevision(AccountId Id) : Command;
