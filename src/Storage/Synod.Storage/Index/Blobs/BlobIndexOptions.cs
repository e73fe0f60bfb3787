namespace Synod.Index;

/// <summary>The identity and the sizes of a <see cref="BlobShardIndex"/>.</summary>
/// <param name="StoreId">The store's id, with which the names of its blobs begin.</param>
/// <param name="Secret">The source of all keys. Two stores whose chains may differ must never have the same one.</param>
public sealed record BlobIndexOptions(string StoreId, ReadOnlyMemory<byte> Secret)
{
    /// <summary>The default size of the cache, in MiB.</summary>
    public const int DefaultCacheMib = 2048;

    /// <summary>The smallest size of the cache, in MiB.</summary>
    public const int MinCacheMib = 16;

    /// <summary>The most bytes on the local disk, give or take a block, while uploads succeed.</summary>
    public long CacheBytes { get; init; } = (long)DefaultCacheMib << 20;

    /// <summary>The unit of reads, of seals and of the cache. It is a part of the format.</summary>
    internal int PageBytes { get; init; } = 64 << 10;

    /// <summary>The size of a blob: a multiple of a page, and of 4 KiB. It is a part of the format.</summary>
    internal int PieceBytes { get; init; } = 1 << 20;

    /// <summary>The lines grow by at least this many bytes between two files of all totals.</summary>
    internal long LinesPerTotals { get; init; } = 64 << 20;

    /// <summary>How many pieces all shards may upload at once. With its copies, each takes 3 MiB of their budget.</summary>
    internal int MaxUploads { get; init; } = (int)Math.Clamp(HeapPlan.OfProcess.Uploads / (3 << 20), 2, 32);

    internal SegmentOptions Segments { get; init; } = new();

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Runs the work that must not run in a grain's turn, or on the thread that polls the sockets.</summary>
    internal TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    internal IEntropy Entropy { get; init; } = new CryptographicEntropy();

    internal int PagesPerPiece => PieceBytes / PageBytes;

    /// <summary>True if the <see cref="Scheduler"/> is the thread pool, and the caller runs on it.</summary>
    internal bool IsOnPool =>
        Scheduler == TaskScheduler.Default && TaskScheduler.Current == Scheduler && Thread.CurrentThread.IsThreadPoolThread;

    /// <summary>Runs work on the <see cref="Scheduler"/>.</summary>
    internal Task<T> RunAsync<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, Scheduler).Unwrap();

    /// <inheritdoc cref="RunAsync{T}"/>
    internal Task RunAsync(Func<Task> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, Scheduler).Unwrap();

    /// <summary>A name that is never drawn again.</summary>
    internal string DrawName()
    {
        Span<byte> bytes = stackalloc byte[12];
        Entropy.Fill(bytes);
        return Convert.ToHexStringLower(bytes);
    }
}
