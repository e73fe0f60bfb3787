namespace Synod.Engine.Shards;

/// <summary>
/// Ends a page that has spent a second reading blocks, so that the caller gets a cursor instead of a timeout. A page may always read 128
/// blocks, however long that takes. So paging advances even on the slowest store, and a page of 100 items from separate blocks is still
/// full.
/// </summary>
internal sealed class PageBudget(TimeProvider time)
{
    private const int MinBlocks = 128;

    /// <summary>How long a page may read.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private readonly long _start = time.GetTimestamp();
    private readonly HashSet<ulong> _heights = [];

    /// <summary>True if the page must end.</summary>
    public bool IsSpent { get; private set; }

    /// <summary>Counts the block of an entry that the page has examined.</summary>
    public void Count(ReadBlock block)
    {
        var isNewBlock = _heights.Add(block.Row.Height);
        if (isNewBlock && _heights.Count >= MinBlocks && time.GetElapsedTime(_start) >= Limit)
        {
            IsSpent = true;
        }
    }
}
