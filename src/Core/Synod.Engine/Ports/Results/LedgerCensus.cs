namespace Synod.Engine.Ports;

/// <summary>
/// A summary of the list of ledgers. A process needs it if the service lets idle ledgers sleep (closes them until they are used). It is
/// computed without scanning the list.
/// </summary>
/// <param name="Count">How many ledgers there are, without the deleted ones.</param>
/// <param name="OldestOpen">
/// The oldest ledger, not counting consortium ledgers and those whose purge (the destruction of their blocks) has begun; null for none.
/// </param>
/// <param name="Spread">The ledgers that have several shards or belong to a consortium, without the deleted ones.</param>
/// <param name="Signer">The signing key and log name of the ledger list; null before its first block.</param>
public sealed record LedgerCensus(int Count, LedgerInfo? OldestOpen, IReadOnlyList<LedgerInfo> Spread, ShardSigner? Signer)
{
    /// <summary>
    /// The ledgers that stay open even when idle. These are the ledgers with several shards or a consortium (<see cref="Spread"/>), and the
    /// oldest ledger (<see cref="OldestOpen"/>), which stores the registrations of read replicas.
    /// </summary>
    public IEnumerable<LedgerInfo> AlwaysAwake => OldestOpen is { Shards: 1 } oldest ? Spread.Prepend(oldest) : Spread;

    /// <summary>Computes the summary from the state of the ledger list's shard.</summary>
    internal static LedgerCensus In(ShardState state) => new(
        state.Ledgers.Count - state.DeletedCount,
        OpenByAge(state).FirstOrDefault(),
        [.. state.SpreadLedgers.Select(entry => LedgerInfo.Of(entry, state))],
        state.Signers.Newest);

    /// <summary>
    /// Returns the ledgers that qualify as <see cref="OldestOpen"/>, oldest first. The result is empty unless the state belongs to the
    /// ledger list.
    /// </summary>
    internal static IEnumerable<LedgerInfo> OpenByAge(ShardState state) =>
        state.LastingLedgersByAge.Select(entry => LedgerInfo.Of(entry, state));
}
