namespace Synod.Engine.Ledgers;

/// <summary>The memory that one request has reserved in a <see cref="MemoryBudget"/>. Calls on a lease must not overlap.</summary>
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

    /// <summary>The reserved bytes that count against the ledger's share of the memory budget.</summary>
    internal long Counted { get; set; }

    /// <summary>
    /// The bytes that are reserved for a response that the client has not finished reading; 0 before the response begins.
    /// </summary>
    internal long Unread { get; set; }

    /// <summary>
    /// Raises the reserved memory to at least this many bytes. Returns false, and changes nothing, if they do not fit into the budget now.
    /// </summary>
    public bool TryGrowTo(long bytes) => bytes <= Math.Max(Bytes, MemoryBudget.Uncounted) || _budget.TryGrow(this, bytes);

    /// <summary>
    /// Like <see cref="TryGrowTo"/>, but the ledger may use a larger share of the budget. This is for a medium-sized response that large
    /// requests must not crowd out.
    /// </summary>
    public bool TryGrowPastShareTo(long bytes) =>
        bytes <= Math.Max(Bytes, MemoryBudget.Uncounted) || _budget.TryGrow(this, bytes, isPastShare: true);

    /// <summary>Raises the reserved memory to at least this many bytes without waiting.</summary>
    /// <exception cref="UnavailableException">They do not fit now.</exception>
    public void GrowTo(long bytes)
    {
        if (!TryGrowTo(bytes))
        {
            throw _budget.Exhausted;
        }
    }

    /// <summary>Raises the reserved memory to at least this many bytes, as soon as they fit.</summary>
    /// <exception cref="UnavailableException">They did not fit within <see cref="MemoryBudget.MaxWait"/>.</exception>
    public Task GrowToAsync(long bytes, CancellationToken cancellationToken) =>
        TryGrowTo(bytes) ? Task.CompletedTask : _budget.GrowAsync(this, bytes, isLoaded: false, cancellationToken);

    /// <summary>
    /// Like <see cref="GrowToAsync"/>, for a request whose content is already in memory. Such requests use memory while they wait for the
    /// reservation, so the budget limits how many of them may wait.
    /// </summary>
    /// <exception cref="UnavailableException">They did not fit in time, or too many such requests wait.</exception>
    public Task GrowLoadedToAsync(long bytes, CancellationToken cancellationToken) =>
        TryGrowTo(bytes) ? Task.CompletedTask : _budget.GrowAsync(this, bytes, isLoaded: true, cancellationToken);

    /// <summary>
    /// Raises the reserved memory to at least this many bytes even if they do not fit, for a response that must not be refused.
    /// </summary>
    public void ForceTo(long bytes)
    {
        if (!TryGrowTo(bytes))
        {
            _budget.Resize(this, bytes);
        }
    }

    /// <summary>Shrinks the reserved memory to the size of the response, which stays in memory until the client has read it.</summary>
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
