namespace Synod.Engine.Ledgers;

/// <summary>A client's query to a ledger. The record has the query's arguments, and the logic for answering it from the shards.</summary>
/// <typeparam name="T">The type of the query's result.</typeparam>
public interface ILedgerQuestion<T>
{
    /// <summary>The query's name in logs, traces and metrics: one word from a small, fixed set.</summary>
    string Kind { get; }

    /// <summary>Runs the query against the ledger's shards.</summary>
    internal ValueTask<T> AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken);
}
