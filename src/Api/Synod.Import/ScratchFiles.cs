namespace Synod.Import;

/// <summary>Temporary files for data that a command should not keep in memory.</summary>
/// <param name="directory">Where they are made.</param>
/// <param name="need">A sentence on how much space the command needs there, shown when the disk is full.</param>
/// <param name="cancellationToken">Cancels reads and writes of the files.</param>
internal sealed class ScratchFiles(string directory, string need, CancellationToken cancellationToken) : IDisposable
{
    private readonly List<Stream> _files = [];

    /// <summary>A new, empty file. It is gone with <see cref="Dispose"/>, or when the process ends, however it ends.</summary>
    /// <exception cref="ScratchException">
    /// The file cannot be created. Later, the stream throws this in place of an <see cref="IOException"/>.
    /// </exception>
    public Stream Create()
    {
        var file = Guard(() => new ScratchFile(this, Open(Path.Combine(directory, $"synod-{Guid.NewGuid():N}"))));
        _files.Add(file);
        return file;
    }

    /// <summary>Deletes all files.</summary>
    public void Dispose()
    {
        _files.ForEach(file => file.Dispose());
        _files.Clear();
    }

    private static FileStream Open(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Delete,
            Options = FileOptions.DeleteOnClose,
            BufferSize = 0,
        };
        if (OperatingSystem.IsWindows())
        {
            return new FileStream(path, options);
        }

        // Windows deletes the file when the process is gone. Unix removes the name now, and frees the space when the process ends.
        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }

    private T Guard<T>(Func<T> work)
    {
        CheckCancel();
        try
        {
            return work();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Failure(exception);
        }
    }

    private void CheckCancel() => cancellationToken.ThrowIfCancellationRequested();

    private ScratchException Failure(Exception exception) => new(
        $"Cannot write a temporary file in '{directory}': "
        + $"{exception.Message}\n{need} Set {(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR")} to use another directory.",
        exception);

    private sealed class ScratchFile(ScratchFiles owner, FileStream file) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => true;

        public override long Length => file.Length;

        public override long Position
        {
            get => file.Position;
            set => file.Position = value;
        }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override void Write(byte[] buffer, int offset, int count) => owner.Guard(() =>
        {
            file.Write(buffer, offset, count);
            return count;
        });

        public override int Read(Span<byte> buffer)
        {
            owner.CheckCancel();
            try
            {
                return file.Read(buffer);
            }
            catch (IOException exception)
            {
                throw owner.Failure(exception);
            }
        }

        public override long Seek(long offset, SeekOrigin origin) => file.Seek(offset, origin);

        public override void SetLength(long value) => file.SetLength(value);

        public override void Flush() => file.Flush();

        protected override void Dispose(bool disposing)
        {
            file.Dispose();
            base.Dispose(disposing);
        }
    }
}

/// <summary>A temporary file cannot be made or written. The message says where, and how much room is needed.</summary>
internal sealed class ScratchException(string message, Exception inner) : Exception(message, inner);
