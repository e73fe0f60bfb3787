using Synod.Engine.Ports;

namespace Synod.Storage.Memory;

/// <summary>The text of a store's API keys, in memory. Safe for many threads.</summary>
/// <param name="acceptors">The acceptors that keep the key log.</param>
internal sealed class MemoryAccessStore(IStoreAcceptors acceptors) : IAccessStore
{
    private readonly Lock _lock = new();
    private string? _text;

    public TimeSpan Patience => TimeSpan.FromSeconds(1);

    public IStoreAcceptors? Acceptors => acceptors;

    public ValueTask<string?> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return new ValueTask<string?>(_text);
        }
    }

    public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_text != read)
            {
                return new ValueTask<bool>(false);
            }

            _text = text;
            return new ValueTask<bool>(true);
        }
    }
}
