namespace Synod.Engine.Ledgers;

/// <summary>A client's query to a ledger. The record has the query's arguments, and combines the shards' parts into its result.</summary>
/// <typeparam name="T">The type of the query's result.</typeparam>
public interface ILedgerQuery<T>
{
    /// <inheritdoc cref="Hosts.ServiceRequest.Kind"/>
    string Kind { get; }

    /// <inheritdoc cref="Hosts.ServiceRequest.IsWrite"/>
    bool IsWrite => false;

    /// <summary>Executes the query in the process that has received it, and calls the ledger's shards from there.</summary>
    internal ValueTask<T> ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken);
}
