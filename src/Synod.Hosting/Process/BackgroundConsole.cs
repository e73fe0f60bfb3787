using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace Synod.Hosting;

/// <summary>
/// Standard output and standard error of a service. Writes never block. Otherwise a pipe that is not read would fill up, and block every
/// request that logs, and the exit of the process.
/// </summary>
public sealed class BackgroundConsole : IDisposable
{
    // How long the exit waits for the reader: the last lines of a service say why it ended.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private readonly BackgroundWriter _output = new(StandardDescriptor.Writer(1), Console.Out.Encoding);
    private readonly BackgroundWriter _errors = new(StandardDescriptor.Writer(2), Console.Error.Encoding);

    private BackgroundConsole()
    {
    }

    /// <summary>Replaces <see cref="Console.Out"/> and <see cref="Console.Error"/>, before any logger is made.</summary>
    public static BackgroundConsole Begin()
    {
        var console = new BackgroundConsole();
        Console.SetOut(console._output);
        Console.SetError(console._errors);
        return console;
    }

    /// <summary>Waits briefly for the last lines to be read.</summary>
    public void Dispose()
    {
        _output.End(DrainTimeout);
        _errors.End(DrainTimeout);
    }
}

/// <summary>
/// Writes text line by line on its own thread. When the queue is full, lines are dropped, and their count is written in their place.
/// </summary>
internal sealed class BackgroundWriter : TextWriter
{
    // A start writes a line for each shard, faster than a pipe is read. The lines of 50,000 shards fit.
    private const int MaxWaitingChars = 4 << 20;

    private readonly Action<byte[]> _write;
    private readonly int _maxWaitingChars;
    private readonly Thread _thread;

    // All are guarded by _waiting.
    private readonly Queue<string> _waiting = new();
    private readonly StringBuilder _line = new();
    private int _waitingChars;
    private int _dropped;
    private bool _ended;

    public BackgroundWriter(Action<byte[]> write, Encoding encoding, int maxWaitingChars = MaxWaitingChars)
        : base(CultureInfo.InvariantCulture)
    {
        _write = write;
        _maxWaitingChars = maxWaitingChars;
        Encoding = encoding;

        // A background thread: if it blocks on the reader, the process can still exit.
        _thread = new Thread(WriteLines) { IsBackground = true, Name = "Console" };
        _thread.Start();
    }

    public override Encoding Encoding { get; }

    public override void Write(char value) => Write([value]);

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    /// <summary>Takes text; it is written when its line ends.</summary>
    public override void Write(ReadOnlySpan<char> buffer)
    {
        lock (_waiting)
        {
            var end = buffer.LastIndexOf('\n') + 1;
            if (end > 0)
            {
                Add(_line.Append(buffer[..end]).ToString());
                _line.Clear();
            }

            _line.Append(buffer[end..]);
        }
    }

    /// <summary>Writes the queued lines, waiting for the reader at most for the given time. Later text is dropped.</summary>
    public void End(TimeSpan timeout)
    {
        lock (_waiting)
        {
            Add(_line.ToString());
            _line.Clear();
            _ended = true;
            Monitor.Pulse(_waiting);
        }

        _thread.Join(timeout);
    }

    private void Add(string text)
    {
        if (_waiting.Count > 0 && _waitingChars + text.Length > _maxWaitingChars)
        {
            _dropped++;
        }
        else if (!_ended && text.Length > 0)
        {
            SayDropped();
            Enqueue(text);
        }
    }

    private void SayDropped()
    {
        if (_dropped > 0)
        {
            Enqueue(string.Create(
                CultureInfo.InvariantCulture, $"{_dropped} message(s) were dropped here, because the output was not being read.{NewLine}"));
            _dropped = 0;
        }
    }

    private void Enqueue(string text)
    {
        _waiting.Enqueue(text);
        _waitingChars += text.Length;
        Monitor.Pulse(_waiting);
    }

    private void WriteLines()
    {
        while (Next() is { } text)
        {
            try
            {
                _write(Encoding.GetBytes(text));
            }
            catch (IOException)
            {
                // The reader is gone, or the disk of a log file is full. A service goes on without its log.
            }
            catch (OutOfMemoryException)
            {
                // The line is lost. Unhandled on this thread, a heap that is full for a moment would end the process.
            }
        }
    }

    // Null when all lines are written and the writer has ended.
    private string? Next()
    {
        lock (_waiting)
        {
            while (true)
            {
                if (_waiting.TryDequeue(out var text))
                {
                    _waitingChars -= text.Length;
                    return text;
                }

                if (_dropped > 0)
                {
                    SayDropped();
                }
                else if (_ended)
                {
                    return null;
                }
                else
                {
                    Monitor.Wait(_waiting);
                }
            }
        }
    }
}

/// <summary>
/// The raw descriptors of standard output and standard error. The console's own streams hold a lock while they block on their reader, and
/// every write to <see cref="Console.Out"/> needs that lock.
/// </summary>
internal static class StandardDescriptor
{
    // EINTR, and EAGAIN of Linux and of macOS.
    private const int Interrupted = 4;
    private const int LinuxTryAgain = 11;
    private const int MacOSTryAgain = 35;

    // Another process that shares the pipe may have made it non-blocking.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns a function that writes all given bytes, and blocks until the reader takes them.</summary>
    /// <param name="descriptor">1 for output, 2 for errors.</param>
    public static Action<byte[]> Writer(int descriptor)
    {
        if (!OperatingSystem.IsWindows())
        {
            return bytes => Write(descriptor, bytes);
        }

        var stream = descriptor == 1 ? Console.OpenStandardOutput() : Console.OpenStandardError();
        return bytes => stream.Write(bytes);
    }

    private static void Write(int descriptor, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var written = Libc.Write(descriptor, in MemoryMarshal.GetReference(bytes), bytes.Length);
            if (written >= 0)
            {
                bytes = bytes[(int)written..];
                continue;
            }

            switch (Marshal.GetLastPInvokeError())
            {
                case Interrupted:
                    break;
                case LinuxTryAgain or MacOSTryAgain:
                    Thread.Sleep(Pause);
                    break;
                case var error:
                    throw new IOException(Marshal.GetPInvokeErrorMessage(error));
            }
        }
    }
}
