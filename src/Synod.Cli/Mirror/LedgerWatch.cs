namespace Synod.Cli;

/// <summary>Tells a mirror which of its ledgers to read. The mirror polls it once a second.</summary>
internal interface ILedgerWatch
{
    /// <summary>The first call finds all ledgers that may differ from the tables, and each later one those that have changed.</summary>
    Task<LedgerChanges> PollAsync(CancellationToken cancellationToken);
}

/// <summary>The result of a poll.</summary>
/// <param name="Due">The ledgers to read.</param>
/// <param name="Purged">The ledgers that have a tombstone.</param>
internal sealed record LedgerChanges(IReadOnlyCollection<LedgerName> Due, IReadOnlyCollection<LedgerName> Purged);

/// <summary>Has a named ledger read at every poll. Unlike the list of heads, that needs no permission for other ledgers.</summary>
internal sealed class NamedWatch(LedgerName ledger) : ILedgerWatch
{
    public Task<LedgerChanges> PollAsync(CancellationToken cancellationToken) => Task.FromResult(new LedgerChanges([ledger], []));
}
