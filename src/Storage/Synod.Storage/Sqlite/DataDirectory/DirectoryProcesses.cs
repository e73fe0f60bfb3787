using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The processes that serve a data directory. Each holds a lock on its own file, <c>server-N.lock</c>, which the system releases when the
/// process ends, however it ends.
/// </summary>
internal sealed class DirectoryProcesses(StoreFiles files) : IStoreProcesses
{
    private const string Prefix = "server-";
    private const string Suffix = ".lock";

    private FileStream? _held;
    private long _number;

    public ValueTask<long> EnterAsync(CancellationToken cancellationToken) =>
        _held is null ? UseAsync(Enter, cancellationToken) : new(_number);

    public ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken) => UseAsync(Others, cancellationToken);

    public ValueTask DisposeAsync() => _held?.DisposeAsync() ?? default;

    private static async ValueTask<T> UseAsync<T>(Func<T> use, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(use, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreDirectoryException)
        {
            throw new StoreException($"Other processes on the data directory cannot be seen: {error.Message}", error);
        }
    }

    private long Enter()
    {
        using var starting = DirectoryLock.Take(files.Lock);
        var others = Others();
        _number = others.Select(other => other.Number).DefaultIfEmpty().Max() + 1;
        _held = DirectoryLock.Take(PathOf(_number));
        foreach (var ended in others.Where(other => !other.IsAlive))
        {
            File.Delete(PathOf(ended.Number));
        }

        return _number;
    }

    private IReadOnlyList<StoreProcess> Others()
    {
        // On some network shares locks do not work, and a process does not even see its own. Then no process counts as ended.
        var seesLocks = _held is null || DirectoryLock.IsHeld(PathOf(_number));
        return
        [
            .. Directory.EnumerateFiles(files.Root, Prefix + "*" + Suffix)
                .Select(NumberOf)
                .Where(number => number > 0 && number != _number)
                .Select(number => new StoreProcess(number, !seesLocks || DirectoryLock.IsHeld(PathOf(number)))),
        ];
    }

    // 0 if the name has no number.
    private static long NumberOf(string path) => long.TryParse(
        Path.GetFileName(path)[Prefix.Length..^Suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : 0;

    private string PathOf(long number) =>
        Path.Combine(files.Root, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}{Suffix}"));
}
