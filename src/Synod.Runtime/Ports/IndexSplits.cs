namespace Synod.Runtime;

/// <summary>
/// Tracks whether an index may split the sorted runs of its large shards (docs/internals/storage.md, "Large ledgers"). Older versions
/// cannot read a split index, so the store format must first be raised to that of <see cref="StoreFeature.SplitIndex"/>.
/// </summary>
public sealed class IndexSplits
{
    private readonly TaskCompletionSource _due = new();
    private volatile bool _areAllowed;
    private volatile string? _advice;

    /// <summary>True once the store is known to have the format that <see cref="StoreFeature.SplitIndex"/> needs.</summary>
    public bool AreAllowed => _areAllowed;

    /// <summary>Completes as soon as any shard has grown so large that its index should split its sorted files.</summary>
    public Task Due => _due.Task;

    /// <summary>
    /// Advice for the operator while a large shard's index needs to split its sorted files and the store format does not allow that;
    /// otherwise null.
    /// </summary>
    public string? Advice { get => _areAllowed ? null : _advice; set => _advice = value; }

    /// <summary>
    /// Takes note of the store's format, and from now on lets large indexes split their sorted files if that format supports it.
    /// </summary>
    public void NoteFormat(int? format)
    {
        if (format >= StoreFeature.SplitIndex.Format)
        {
            _areAllowed = true;
        }
    }

    /// <summary>
    /// Signals that a shard has grown so large that its index should split its sorted files. Returns whether the store format allows that.
    /// </summary>
    public bool Request()
    {
        _due.TrySetResult();
        return _areAllowed;
    }
}
