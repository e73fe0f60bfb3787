using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Synod.Server.Shared;

/// <summary>
/// Passes a host's lines for its operator, such as "Listening on", to .NET's console logger. Its queue keeps a console that is not read
/// from blocking the host. Scripts read these lines, so no log level filters them, and as text they have no prefix.
/// </summary>
internal sealed class ConsoleLines : TextWriter
{
    // A start writes a line for each shard, faster than a pipe is read. The line with the address follows them, and must not be dropped.
    private const int MaxWaitingLines = 100_000;

    private readonly StringBuilder _line = new();
    private readonly ILoggerFactory _factory;
    private readonly ILogger _log;

    private ConsoleLines(LogFormat format, string category, bool isForErrors)
        : base(CultureInfo.InvariantCulture)
    {
        _factory = LoggerFactory.Create(logging =>
        {
            logging.AddConsoleFormatter<BareFormatter, ConsoleFormatterOptions>().AddConsole(console =>
            {
                console.FormatterName = nameof(BareFormatter);
                console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
                console.MaxQueueLength = MaxWaitingLines;
                console.LogToStandardErrorThreshold = isForErrors ? LogLevel.Trace : LogLevel.None;
            });
            if (format == LogFormat.Json)
            {
                ConsoleLog.AddJson(logging);
            }
        });
        _log = _factory.CreateLogger(category);
    }

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>
    /// A thread-safe writer in place of <see cref="Console.Out"/> or <see cref="Console.Error"/>; null for any other writer. Disposing of
    /// it waits briefly for the last lines to be read.
    /// </summary>
    /// <param name="category">The category of every line in JSON.</param>
    public static TextWriter? Over(TextWriter output, LogFormat format, string category) =>
        output == Console.Out || output == Console.Error ? Synchronized(new ConsoleLines(format, category, output == Console.Error)) : null;

    /// <summary>Writes why the process ends to standard error, which blocks too while standard output is not read.</summary>
    public static void WriteLastError(string message)
    {
        using var errors = new ConsoleLines(LogFormat.Text, "Synod", isForErrors: true);
        errors.WriteLine(message);
    }

    public override void Write(char value)
    {
        if (value != '\n')
        {
            _line.Append(value);
            return;
        }

        var line = _line.ToString().TrimEnd('\r');
        _line.Clear();
        var level = line.StartsWith("Warning: ", StringComparison.Ordinal) ? LogLevel.Warning : LogLevel.Information;
        _log.Log(level, default, line, exception: null, (text, _) => text);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _factory.Dispose();
        }

        base.Dispose(disposing);
    }

    private sealed class BareFormatter() : ConsoleFormatter(nameof(BareFormatter))
    {
        public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter) =>
            textWriter.WriteLine(logEntry.Formatter(logEntry.State, logEntry.Exception));
    }
}
