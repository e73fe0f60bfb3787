namespace Synod.Runtime;

/// <summary>
/// Whether an index may split the runs of its large shards (docs/internals/storage.md, "Large ledgers"). Older programs cannot read it
/// then, so the store must have the format of <see cref="StoreFeature.SplitIndex"/> first.
/// </summary>
public sealed class IndexSplits
{
    private readonly TaskCompletionSource _due = new();
    private volatile bool _areAllowed;
    private volatile string? _advice;

    /// <summary>True once the store is known to have the format.</summary>
    public bool AreAllowed => _areAllowed;

    /// <summary>Completes when a shard has grown large.</summary>
    public Task Due => _due.Task;

    /// <summary>Advice for the operator while splits are due and not allowed; otherwise null.</summary>
    public string? Advice { get => _areAllowed ? null : _advice; set => _advice = value; }

    /// <summary>Allows splits if a format of the store is high enough.</summary>
    public void NoteFormat(int? format)
    {
        if (format >= StoreFeature.SplitIndex.Format)
        {
            _areAllowed = true;
        }
    }

    /// <summary>Notes that a shard has grown large, and returns <see cref="AreAllowed"/>.</summary>
    public bool Request()
    {
        _due.TrySetResult();
        return _areAllowed;
    }
}
