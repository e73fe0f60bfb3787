using Synod.Hosting;

namespace Synod.Cli;

/// <summary>
/// A file that a command writes. It is written under a temporary name and renamed when complete, so an existing file stays intact until
/// then. Devices, pipes and standard output are written directly.
/// </summary>
internal sealed class OutputFile : IDisposable
{
    private const int BufferBytes = 1 << 16;

    private readonly string _target;
    private readonly FileStatus? _old;
    private readonly FileStream? _unfinished;

    private OutputFile(Stream stream)
    {
        Stream = stream;
        _target = "";
    }

    private OutputFile(FileStream unfinished, string target, FileStatus? old)
    {
        Stream = unfinished;
        _unfinished = unfinished;
        _target = target;
        _old = old;
    }

    /// <summary>Where the content goes.</summary>
    public Stream Stream { get; }

    /// <summary>True if there is an older file, which <see cref="Complete"/> replaces.</summary>
    public bool Replaces => _old is not null;

    /// <summary>True if the content goes to standard output, to which nothing else may then be written.</summary>
    public bool IsStandardOutput { get; private init; }

    /// <summary>Begins a file.</summary>
    /// <param name="path">Its name.</param>
    /// <param name="reads">The names of the files that the command reads.</param>
    /// <exception cref="CliException">It cannot be written, or is one of those that the command reads.</exception>
    public static OutputFile Create(string path, params IEnumerable<string> reads)
    {
        var status = FileStatus.Of(path);
        if (status is { IsPlain: true } && reads.FirstOrDefault(read => FileStatus.Of(read)?.Id == status.Id) is { } lost)
        {
            throw CliException.Usage($"Writing '{path}' would overwrite '{lost}', which this command reads. Choose another output file.");
        }

        try
        {
            return Directory.Exists(path) ? throw new IOException("it is a directory.")
                : status is null ? Begin(path, null)
                : IsSame(status, "/dev/stdout") ? new OutputFile(Console.OpenStandardOutput()) { IsStandardOutput = true }
                : IsSame(status, "/dev/stderr") ? new OutputFile(Console.OpenStandardError())
                : status.IsPlain ? Begin(path, status)
                : new OutputFile(new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw CliException.Usage($"'{path}' cannot be written: {exception.Message}", exception);
        }
    }

    /// <summary>Completes the file, and gives it its name.</summary>
    public void Complete()
    {
        Stream.Flush();
        if (_unfinished is null)
        {
            return;
        }

        Disk.Sync(_unfinished);
        _unfinished.Dispose();
        if (!TryRename(_unfinished.Name))
        {
            using var content = SharedFile.OpenRead(_unfinished.Name);
            using var old = new FileStream(_target, FileMode.Truncate, FileAccess.Write);
            content.CopyTo(old);
            Disk.Sync(old);
        }
    }

    /// <summary>Closes the file. An incomplete one is deleted.</summary>
    public void Dispose()
    {
        try
        {
            Stream.Dispose();
        }
        catch (IOException) when (_unfinished is not null)
        {
            // The disk is full. The unwritten rest was going to be discarded anyway.
        }
        finally
        {
            if (_unfinished is not null)
            {
                File.Delete(_unfinished.Name);
            }
        }
    }

    private static bool IsSame(FileStatus status, string path) => FileStatus.Of(path)?.Id == status.Id;

    private static OutputFile Begin(string path, FileStatus? old)
    {
        // A link stays a link: the file that it leads to is the one that is written.
        var target = FileStatus.FullName(path);
        var directory = Path.GetDirectoryName(target)!;
        if (!Directory.Exists(directory))
        {
            throw new IOException($"there is no directory '{directory}'.");
        }

        var name = $"synod-{Path.GetRandomFileName()}.partial";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = BufferBytes };
        if (old is null)
        {
            return new OutputFile(new FileStream(Path.Combine(directory, name), options), target, null);
        }

        // A read-only file is not replaced.
        File.OpenHandle(target, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = File.GetUnixFileMode(target);
        }

        return new OutputFile(CreateBesideOrElsewhere(directory, name, options), target, old);
    }

    // The directory may be closed to this user although the file is not.
    private static FileStream CreateBesideOrElsewhere(string directory, string name, FileStreamOptions options)
    {
        FileStream file;
        try
        {
            file = new FileStream(Path.Combine(directory, name), options);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            file = new FileStream(Path.Combine(Path.GetTempPath(), name), options);
        }

        if (options.UnixCreateMode is { } mode && !OperatingSystem.IsWindows())
        {
            // Restores the permissions that the umask removed.
            File.SetUnixFileMode(file.SafeFileHandle, mode);
        }

        return file;
    }

    // Two kinds of older files are overwritten in place. A file that is mounted by itself into a container cannot be renamed over, and
    // a file of another owner would become this user's.
    private bool TryRename(string unfinished)
    {
        if (_old is not null && FileStatus.Of(unfinished)?.Owner != _old.Owner)
        {
            return false;
        }

        try
        {
            SharedFile.Replace(unfinished, _target);
            return true;
        }
        catch (Exception exception) when (_old is not null && exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
