using System.Collections.Concurrent;
using Synod.Engine.Ports;
using Synod.Index;

namespace Synod.Simulation;

/// <summary>The disk of a cache, in memory.</summary>
/// <param name="isFull">Says for each write whether it fails.</param>
internal sealed class MemoryPages(Func<bool>? isFull = null) : IPageDisk
{
    public ConcurrentDictionary<long, byte[]> Pages { get; } = new();

    public DiskSpace? Space => null;

    /// <summary>The size of the pages.</summary>
    public long Bytes { get; private set; }

    /// <summary>The highest value that <see cref="Bytes"/> has had.</summary>
    public long MaxBytes { get; private set; }

    public void Write(long number, ReadOnlySpan<byte> page)
    {
        Pages[number] = isFull?.Invoke() == true ? throw new StoreException("The disk is full.") : page.ToArray();
        MaxBytes = Math.Max(MaxBytes, Bytes += page.Length);
    }

    public void Read(long number, Span<byte> bytes, int offset) =>
        (Pages.GetValueOrDefault(number) ?? throw new StoreException("The page is gone.")).AsSpan(offset, bytes.Length).CopyTo(bytes);

    public void Delete(long number) => Bytes -= Pages.TryRemove(number, out var page) ? page.Length : 0;

    public void Dispose()
    {
    }
}
