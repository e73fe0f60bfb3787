using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The place of one silo among those that serve a data directory together. It holds the lock <c>silo-N.lock</c> with the lowest free
/// number, which the system releases when the process ends.
/// </summary>
public sealed class SiloLock : IDisposable
{
    private const string Prefix = "silo-";
    private const string Suffix = ".lock";

    private readonly FileStream _held;

    private SiloLock(FileStream held, string? index, string group)
    {
        _held = held;
        Index = index;
        Group = group;
    }

    /// <summary>The directory of this silo's index; null for the first silo, which uses the index of the store.</summary>
    public string? Index { get; }

    /// <summary>
    /// The same text for all silos that have the directory open at once. A new one is drawn when no silo has it open, so silos on two
    /// copies of a directory have different ones, although their store ids are equal.
    /// </summary>
    public string Group { get; }

    /// <summary>Takes the first free lock.</summary>
    /// <param name="directory">The data directory of a store.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be written.</exception>
    public static SiloLock Take(string directory)
    {
        var files = StoreFiles.In(directory);
        try
        {
            using var starting = DirectoryLock.Take(files.Lock);
            var taken = Directory.EnumerateFiles(files.Root, Prefix + "*" + Suffix).Where(DirectoryLock.IsHeld).ToHashSet();
            if (taken.Count == 0)
            {
                DurableFile.WriteAllText(files.SiloGroup, Guid.NewGuid().ToString("N")[..12]);
            }

            var group = SharedFile.ReadAllText(files.SiloGroup);
            var number = Enumerable.Range(1, taken.Count + 1).First(number => !taken.Contains(PathOf(number) + Suffix));
            return new SiloLock(DirectoryLock.Take(PathOf(number) + Suffix), number == 1 ? null : PathOf(number), group);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreDirectoryException($"The other silos on '{files.Root}' cannot be seen: {error.Message}", error);
        }

        string PathOf(int number) => Path.Combine(files.Root, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}"));
    }

    /// <summary>Releases the lock.</summary>
    public void Dispose() => _held.Dispose();
}
