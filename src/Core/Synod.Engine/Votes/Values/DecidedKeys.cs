using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Stores the document of API keys as a <see cref="ReplicatedValue"/>, so that a majority of acceptors decides each change.
/// </summary>
/// <param name="keys">The replicated value that holds the key document.</param>
public sealed class DecidedKeys(ReplicatedValue keys) : IAccessStore
{
    private volatile bool _isCheckedForLoss;

    /// <inheritdoc/>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public IStoreAcceptors Acceptors => keys.Store;

    // True if the store has only one acceptor. Reads and writes of the API keys then take extra steps to detect a lost row, because losing
    // the row with their newest version would bring back revoked keys, or open the service to everybody.
    private bool HasSingleAcceptor => Acceptors.Plan.Acceptors.Count == 1;

    /// <inheritdoc/>
    public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) =>
        UseAsync(async () => (await ReadNewestAsync(cancellationToken)).Text);

    /// <inheritdoc/>
    public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) => UseAsync(async () =>
    {
        var newest = await ReadNewestAsync(cancellationToken);
        if (newest.Text != read || !await keys.TryReplaceAsync(newest, text, cancellationToken))
        {
            return false;
        }

        if (HasSingleAcceptor)
        {
            await keys.MarkEndAsync(newest with { Number = newest.Number + 1 }, cancellationToken);
        }

        return true;
    });

    /// <inheritdoc/>
    public ValueTask EraseEarlierAsync(CancellationToken cancellationToken) => EraseEarlierAsync(new HashSet<int>(), cancellationToken);

    /// <inheritdoc cref="ReplicatedValue.EraseEarlierAsync(ISet{int}, CancellationToken)"/>
    internal async ValueTask EraseEarlierAsync(ISet<int> missing, CancellationToken cancellationToken) => await UseAsync(async () =>
    {
        await keys.EraseEarlierAsync(missing, cancellationToken);
        return true;
    });

    private async Task<TextVersion> ReadNewestAsync(CancellationToken cancellationToken)
    {
        var newest = await keys.ReadAsync(cancellationToken);
        if (HasSingleAcceptor && !_isCheckedForLoss)
        {
            newest = await keys.ReadWholeAsync(newest, _ => { }, cancellationToken);
            _isCheckedForLoss = true;
        }

        return newest;
    }

    private static async ValueTask<T> UseAsync<T>(Func<Task<T>> use)
    {
        try
        {
            return await use();
        }
        catch (NoQuorumException e)
        {
            throw new StoreException(e.Message, e);
        }
    }
}
