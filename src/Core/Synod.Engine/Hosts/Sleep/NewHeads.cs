using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Caches the heads (newest blocks) from the last <see cref="Window"/>, for readers that poll for changes. Consecutive polls cover nearly
/// the same period, and all change rows (the records of which ledgers got blocks) are in one storage partition. So each poll reads only the
/// rows that were written since the previous poll. Any thread may use it.
/// </summary>
internal sealed class NewHeads
{
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A change row records that a ledger got a block. This is how much earlier the row's time may be than the block's time. The row's time
    /// comes from the leader's clock, which may be a little behind ledger time.
    /// </summary>
    public static readonly TimeSpan BlockAheadOfRow = TimeSpan.FromSeconds(5);

    // Consecutive reads of the rows that record new blocks overlap by this much, because the leaders' clocks may differ. The overlap need
    // not cover a slow write of a row: until the row is stored, the leader itself reports the block, and that report is cached here.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(2);

    private volatile Copy? _last;

    /// <summary>
    /// Returns the heads (newest blocks) of the awake and sleeping ledgers that got a block after a time; null if the stored records of
    /// changes do not go back that far.
    /// </summary>
    /// <param name="recent">The heads of the awake shards. Callers that pass the same instance share one read.</param>
    /// <param name="since">A time within the last <see cref="Window"/>. The result may also contain earlier heads.</param>
    /// <param name="readAsync">Reads the heads in the change rows from a time on; null if the rows do not go back that far.</param>
    public async Task<LedShard[]?> ReadAsync(ShardHeads recent, Timestamp since, Func<Timestamp, Task<IEnumerable<LedShard>?>> readAsync)
    {
        var start = since < recent.Now ? since : recent.Now;
        var last = _last is { } copy && copy.Start <= start && copy.Recent.Now <= recent.Now ? copy : null;
        if (ReferenceEquals(last?.Recent, recent))
        {
            return last.Heads;
        }

        var from = Before(start, BlockAheadOfRow);
        if (last is not null && last.Recent.Now >= from)
        {
            from = Before(last.Recent.Now, Overlap);
            start = new Timestamp(Math.Max(last.Start.Microseconds, Before(recent.Now, Window).Microseconds));
        }

        if (await readAsync(from) is not { } changed)
        {
            return null;
        }

        LedShard[] heads =
        [
            .. recent.Led.Concat(changed).Concat(last?.Heads ?? []).Where(head => head.Timestamp > start)
                .GroupBy(head => head.Key, (_, all) => all.MaxBy(head => head.Height)!),
        ];
        _last = new Copy(recent, start, heads);
        return heads;
    }

    private static Timestamp Before(Timestamp time, TimeSpan span) => Timestamp.From(time.ToDateTimeOffset() - span);

    private sealed record Copy(ShardHeads Recent, Timestamp Start, LedShard[] Heads);
}
