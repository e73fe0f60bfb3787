namespace Synod.Runtime;

/// <summary>
/// The heads whose blocks are from the last <see cref="Window"/>, for readers that poll. Their lists overlap widely, and all change rows
/// are in one partition. So each poll reads only the rows since the one before. Any thread may use it.
/// </summary>
internal sealed class NewHeads
{
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    /// <summary>A change row has the time of its leader's clock, which may be a little behind the time of its block.</summary>
    public static readonly TimeSpan BlockAheadOfRow = TimeSpan.FromSeconds(5);

    // For the leaders' clocks. A slow write needs none: its leader reports the head until the row is stored, and that head is kept here.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(2);

    private volatile Copy? _last;

    /// <summary>The heads after a time, of awake and sleeping ledgers; null if the change rows do not reach back so far.</summary>
    /// <param name="recent">The awake shards. Readers that share this list also share the read.</param>
    /// <param name="since">A time in the window. Earlier heads may be in the result.</param>
    /// <param name="readAsync">Reads the heads in the change rows from a time on; null as above.</param>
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
