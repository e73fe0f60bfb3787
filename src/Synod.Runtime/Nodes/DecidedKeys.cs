namespace Synod.Runtime;

/// <summary>The keys of callers as a <see cref="ReplicatedValue"/>.</summary>
/// <param name="keys">The text.</param>
public sealed class DecidedKeys(ReplicatedValue keys) : IAccessStore
{
    /// <inheritdoc/>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public IStoreAcceptors Acceptors => keys.Store;

    /// <inheritdoc/>
    public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) =>
        UseAsync(async () => (await keys.ReadAsync(cancellationToken)).Text);

    /// <inheritdoc/>
    public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) => UseAsync(async () =>
        await keys.ReadAsync(cancellationToken) is var newest && newest.Text == read
        && await keys.TryReplaceAsync(newest, text, cancellationToken));

    /// <inheritdoc/>
    public async ValueTask EraseEarlierAsync(CancellationToken cancellationToken) => await UseAsync(async () =>
    {
        await keys.EraseEarlierAsync(cancellationToken);
        return true;
    });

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
