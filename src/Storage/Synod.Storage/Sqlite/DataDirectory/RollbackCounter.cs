using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Notices a data directory that was set back without becoming a copy, as by a disk snapshot. A counter rises in <c>synod.count</c>, and
/// then in the <see cref="KeyMemory"/>. So it is lower in the directory only if the directory has lost writes.
/// </summary>
/// <remarks>
/// It rises when the votes are opened and closed, and each minute in between. The <see cref="VoteStamps"/> are renewed with it, also for a
/// store that no key remembers.
/// </remarks>
internal sealed class RollbackCounter : IAsyncDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly StoreFiles _files;
    private readonly string? _remembered;
    private readonly string? _acceptor;
    private readonly ITimer _timer;
    private volatile string? _warning;

    /// <param name="memory">The memory of the signing key; null for none. The counter rises once its folder exists.</param>
    /// <param name="votes">Names the directory's votes among all that the key serves.</param>
    /// <param name="acceptor">The file of a node's acceptor; null for all acceptors in the directory.</param>
    public RollbackCounter(StoreFiles files, KeyMemory? memory, string votes, TimeProvider time, string? acceptor = null)
    {
        _files = files;
        _acceptor = acceptor;
        _remembered = memory is null ? null : PathIn(memory, votes);

        // The opening has stamped the votes.
        Count();
        _timer = time.CreateTimer(_ => Advance(), null, Period, Period);
    }

    /// <summary>Why the counter does not rise; null if it does.</summary>
    public string? Warning => _warning;

    /// <summary>True if the key remembers a later state of the directory. One without votes has nothing to forget.</summary>
    public static bool IsSetBack(StoreFiles files, KeyMemory memory, string votes) => IsSetBack(files, PathIn(memory, votes));

    /// <summary>The counter that the key remembers; 0 for none.</summary>
    public static long ReadRemembered(KeyMemory memory, string votes) => Read(PathIn(memory, votes));

    /// <summary>Puts a directory ahead of all its other copies, without knowing their counters.</summary>
    /// <remarks>The milliseconds since 1970 rise much faster than any counter.</remarks>
    public static void Overtake(StoreFiles files, TimeProvider time) =>
        Write(files.Count, Math.Max(Read(files.Count) + 1, time.GetUtcNow().ToUnixTimeMilliseconds()));

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        Advance();
    }

    private static string PathIn(KeyMemory memory, string votes) => Path.Combine(memory.Folder, votes + ".count");

    // The reads are in the opposite order of the writes, since another process may be counting.
    private static bool IsSetBack(StoreFiles files, string remembered) => Read(remembered) > Read(files.Count) && files.OwnVotes.Length > 0;

    private static long Read(string path)
    {
        try
        {
            return long.TryParse(SharedFile.ReadAllText(path), CultureInfo.InvariantCulture, out var count) ? count : 0;
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            return 0;
        }
    }

    private static void Write(string path, long count) =>
        DurableFile.WriteAllText(path, string.Create(CultureInfo.InvariantCulture, $"{count}\n"));

    private void Advance()
    {
        Stamp();
        Count();
    }

    private void Stamp()
    {
        try
        {
            var votes = Array.FindAll(_files.OwnVotes, path => _acceptor is null || path == _acceptor);
            if (votes.Length > 0)
            {
                using var held = DirectoryLock.Take(_files.Lock);
                CopyCheck.Record(_files, votes);
            }
        }
        catch (Exception error) when (error is StoreDirectoryException || NoteFile.IsOfTheDisk(error))
        {
            // The former stamp stays valid. The votes report a failing disk themselves.
        }
    }

    private void Count()
    {
        // The key's memory reports a folder that cannot be made.
        if (_remembered is null || !Directory.Exists(Path.GetDirectoryName(_remembered)))
        {
            return;
        }

        try
        {
            // Counting at the empty mount point of a detached volume would make that volume look set back at its return.
            // A directory without votes does count: it replaces a lost disk, and is about to get an acceptor.
            if (!File.Exists(_files.Manifest))
            {
                return;
            }

            using var held = DirectoryLock.Take(_files.Lock);
            StoreDirectoryException.ThrowIf(IsSetBack(_files, _remembered) ? "Its files were replaced while it was open." : null);
            var next = Math.Max(Read(_files.Count), Read(_remembered)) + 1;
            Write(_files.Count, next);
            Write(_remembered, next);
            _warning = null;
        }
        catch (Exception error) when (error is StoreDirectoryException || NoteFile.IsOfTheDisk(error))
        {
            _warning = $"'{_remembered}' is not renewed, so a snapshot of '{_files.Root}' may go unnoticed at a start. {error.Message}";
        }
    }
}
