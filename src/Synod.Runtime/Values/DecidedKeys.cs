namespace Synod.Runtime;

/// <summary>The keys of callers as a <see cref="ReplicatedValue"/>.</summary>
/// <param name="keys">The text.</param>
public sealed class DecidedKeys(ReplicatedValue keys) : IAccessStore
{
    private volatile bool _isWhole;

    /// <inheritdoc/>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public IStoreAcceptors Acceptors => keys.Store;

    // One lost row would then bring back revoked keys, or open the service to all.
    private bool HasOneCopy => Acceptors.Plan.Acceptors.Count == 1;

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

        if (HasOneCopy)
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
        if (HasOneCopy && !_isWhole)
        {
            newest = await keys.ReadWholeAsync(newest, _ => { }, cancellationToken);
            _isWhole = true;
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
