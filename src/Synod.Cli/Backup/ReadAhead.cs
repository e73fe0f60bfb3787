namespace Synod.Cli;

/// <summary>Overlaps the work that produces blocks with the work that consumes them.</summary>
internal static class ReadAhead
{
    // A hand-over between threads costs as much as some small blocks.
    internal const int MaxBlocks = 256;
    private const int EnoughBytes = 256 << 10;

    /// <summary>The same blocks. While the caller has one batch, a thread of the pool produces the next.</summary>
    public static IEnumerable<T> Of<T>(IEnumerable<T> blocks, Func<T, int> bytesOf)
    {
        using var source = Batches.Of(blocks, bytesOf, MaxBlocks, EnoughBytes).GetEnumerator();
        var next = Task.FromResult(source.MoveNext());
        try
        {
            while (next.GetAwaiter().GetResult())
            {
                var batch = source.Current;
                next = Task.Run(source.MoveNext);
                foreach (var block in batch)
                {
                    yield return block;
                }
            }
        }
        finally
        {
            // The source must not be disposed of while it runs. A caller that stops early does not need the next batch, or its failure.
            ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        }
    }
}
