namespace Synod.Runtime;

/// <summary>One request's part of a <see cref="MemoryBudget"/>. It takes one call at a time.</summary>
public sealed class MemoryLease : IDisposable
{
    private readonly MemoryBudget _budget;

    internal MemoryLease(MemoryBudget budget, LedgerName ledger)
    {
        _budget = budget;
        Ledger = ledger;
    }

    internal LedgerName Ledger { get; }

    /// <summary>The bytes that the request may use.</summary>
    internal long Bytes { get; set; }

    /// <summary>The bytes that count against its ledger's share.</summary>
    internal long Counted { get; set; }

    /// <summary>The bytes of its response, once that has begun.</summary>
    internal long Unread { get; set; }

    /// <summary>Grows to at least this many bytes; false, with no change, if they do not fit now.</summary>
    public bool TryGrowTo(long bytes) => bytes <= Math.Max(Bytes, MemoryBudget.Uncounted) || _budget.TryGrow(this, bytes);

    /// <summary>The same with a larger share, for a modest response that large requests must not crowd out.</summary>
    public bool TryGrowPastShareTo(long bytes) =>
        bytes <= Math.Max(Bytes, MemoryBudget.Uncounted) || _budget.TryGrow(this, bytes, isPastShare: true);

    /// <summary>Grows to at least this many bytes without waiting.</summary>
    /// <exception cref="UnavailableException">They do not fit now.</exception>
    public void GrowTo(long bytes)
    {
        if (!TryGrowTo(bytes))
        {
            throw _budget.Exhausted;
        }
    }

    /// <summary>Grows to at least this many bytes, as soon as they fit.</summary>
    /// <exception cref="UnavailableException">They did not fit within <see cref="MemoryBudget.MaxWait"/>.</exception>
    public Task GrowToAsync(long bytes, CancellationToken cancellationToken) =>
        TryGrowTo(bytes) ? Task.CompletedTask : _budget.GrowAsync(this, bytes, isLoaded: false, cancellationToken);

    /// <summary>The same for a request that is in memory already. Only a limited amount of those may wait.</summary>
    /// <exception cref="UnavailableException">They did not fit in time, or too many such requests wait.</exception>
    public Task GrowLoadedToAsync(long bytes, CancellationToken cancellationToken) =>
        TryGrowTo(bytes) ? Task.CompletedTask : _budget.GrowAsync(this, bytes, isLoaded: true, cancellationToken);

    /// <summary>Grows to at least this many bytes even if they do not fit, for a response that must not be refused.</summary>
    public void ForceTo(long bytes)
    {
        if (!TryGrowTo(bytes))
        {
            _budget.Resize(this, bytes);
        }
    }

    /// <summary>Keeps only the memory of a response that waits for its client.</summary>
    public void ShrinkToResponse(long bytes)
    {
        if (Bytes > 0)
        {
            _budget.Shrink(this, Math.Min(bytes, Bytes));
        }
    }

    /// <summary>Gives the memory back. The lease may grow again.</summary>
    public void Release() => ShrinkToResponse(0);

    /// <inheritdoc/>
    public void Dispose() => Release();
}
