using System.Collections.Concurrent;
using System.Collections.Immutable;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Simulation;

/// <summary>A container of blobs in memory. It never fails and never waits: faults are added around it.</summary>
internal sealed class MemoryBlobs : IIndexBlobs
{
    private readonly Lock _lock = new();
    private int _writes;

    public string Location => "memory";

    /// <summary>All blobs. Setting it imitates the restore or the loss of an account.</summary>
    public ImmutableSortedDictionary<string, StoredBlob> All { get; set; } =
        ImmutableSortedDictionary.Create<string, StoredBlob>(StringComparer.Ordinal);

    public Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken)
    {
        var blob = All.GetValueOrDefault(name);
        return Task.FromResult(blob is { Bytes: var bytes } && range is var (offset, length)
            ? blob with { Bytes = bytes[Math.Min(offset, bytes.Length)..Math.Min(offset + length, bytes.Length)] }
            : blob);
    }

    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        Task.FromResult(Put(name, bytes));

    public Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return Task.FromResult(All.GetValueOrDefault(name)?.Version == version ? Put(name, bytes) : null);
        }
    }

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([.. All.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))
            .Select(name => name.IndexOf('/', folder.Length) is >= 0 and var slash ? name[..(slash + 1)] : name).Distinct()]);

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            All = All.Remove(name);
            return Task.CompletedTask;
        }
    }

    /// <summary>Writes a blob, and returns its version.</summary>
    public string Put(string name, ReadOnlyMemory<byte> bytes)
    {
        lock (_lock)
        {
            All = All.SetItem(name, new StoredBlob(bytes, $"{++_writes}"));
            return All[name].Version;
        }
    }
}

/// <summary>The disk of a cache, in memory.</summary>
/// <param name="isFull">Says for each write whether it fails.</param>
internal sealed class MemoryPages(Func<bool>? isFull = null) : IPageDisk
{
    public ConcurrentDictionary<long, byte[]> Pages { get; } = new();

    public DiskSpace? Space => null;

    /// <summary>The size of the pages.</summary>
    public long Bytes { get; private set; }

    /// <summary>The highest value that <see cref="Bytes"/> has had.</summary>
    public long MostBytes { get; private set; }

    public void Write(long number, ReadOnlySpan<byte> page)
    {
        Pages[number] = isFull?.Invoke() == true ? throw new StoreException("The disk is full.") : page.ToArray();
        MostBytes = Math.Max(MostBytes, Bytes += page.Length);
    }

    public void Read(long number, Span<byte> bytes, int offset) =>
        (Pages.GetValueOrDefault(number) ?? throw new StoreException("The page is gone.")).AsSpan(offset, bytes.Length).CopyTo(bytes);

    public void Delete(long number) => Bytes -= Pages.TryRemove(number, out var page) ? page.Length : 0;

    public void Dispose()
    {
    }
}
