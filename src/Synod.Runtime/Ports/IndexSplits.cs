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

    /// <summary>Completes when the first shard has grown large enough to need a split.</summary>
    public Task Due => _due.Task;

    /// <summary>Advice for the operator while splits are due and not allowed; otherwise null.</summary>
    public string? Advice { get => _areAllowed ? null : _advice; set => _advice = value; }

    /// <summary>Takes note of the store's format, and allows splits from now on if that format supports them.</summary>
    public void NoteFormat(int? format)
    {
        if (format >= StoreFeature.SplitIndex.Format)
        {
            _areAllowed = true;
        }
    }

    /// <summary>Signals that a shard has grown large enough to need a split, and returns whether splits are allowed.</summary>
    public bool Request()
    {
        _due.TrySetResult();
        return _areAllowed;
    }
}
