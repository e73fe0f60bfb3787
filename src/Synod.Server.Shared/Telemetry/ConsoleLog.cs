using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Synod.Server.Shared;

/// <summary>How a log is written.</summary>
public enum LogFormat
{
    /// <summary>Lines of text.</summary>
    Text,

    /// <summary>An object of JSON in each line.</summary>
    Json,
}

/// <summary>Sets up a host's console log: one line for each message, with its time.</summary>
public static class ConsoleLog
{
    /// <summary>Logs on the console, and nowhere else.</summary>
    /// <param name="builder">The host.</param>
    /// <param name="format">How lines are written.</param>
    /// <param name="levels">The least level of categories, unless the environment says otherwise (<c>Logging__LogLevel__...</c>).</param>
    public static void LogToConsole(
        this IHostApplicationBuilder builder, LogFormat format, IReadOnlyDictionary<string, LogLevel> levels)
    {
        var logging = builder.Logging;
        if (format == LogFormat.Json)
        {
            logging.AddJsonConsole(console => Stamp(console, JsonLines.TimeFormat));
        }
        else
        {
            logging.AddSimpleConsole(console =>
            {
                Stamp(console, JsonLines.TimeFormat + " ");
                console.SingleLine = true;
            });
        }

        logging.Services.Configure<ConsoleLoggerOptions>(console => console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite);
        logging.ClearProviders().Services.AddSingleton<ConsoleLoggerProvider>().AddSingleton<ILoggerProvider>(
            services => new SampledLog(services.GetRequiredService<ConsoleLoggerProvider>(), TimeProvider.System));
        foreach (var (category, least) in levels)
        {
            logging.AddFilter(category, least);
        }

        // After the filters, since of two rules for a category the last one counts. Not every host reads the environment by itself.
        logging.AddConfiguration(new ConfigurationBuilder().AddEnvironmentVariables().Build().GetSection("Logging"));
    }

    /// <summary>A writer for a host's other messages to its operator, in the same format as the log.</summary>
    /// <param name="output">The console.</param>
    /// <param name="format">How lines are written.</param>
    /// <param name="host">The host's name.</param>
    public static TextWriter LinesOf(TextWriter output, LogFormat format, string host) =>
        format == LogFormat.Json ? TextWriter.Synchronized(new JsonLines(output, host, TimeProvider.System)) : output;

    private static void Stamp(ConsoleFormatterOptions console, string format)
    {
        console.UseUtcTimestamp = true;
        console.TimestampFormat = format;
    }
}

/// <summary>Writes a host's messages to its operator as JSON: each line becomes an object like those of the logger.</summary>
/// <param name="output">Where the objects go.</param>
/// <param name="category">The category of every line.</param>
/// <param name="clock">The source of each line's time.</param>
internal sealed class JsonLines(TextWriter output, string category, TimeProvider clock) : TextWriter(CultureInfo.InvariantCulture)
{
    internal const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    private readonly StringBuilder _line = new();

    /// <inheritdoc/>
    public override Encoding Encoding => output.Encoding;

    /// <inheritdoc/>
    public override void Write(char value)
    {
        if (value != '\n')
        {
            _line.Append(value);
            return;
        }

        var time = clock.GetUtcNow().ToString(TimeFormat, CultureInfo.InvariantCulture);
        var message = _line.ToString().TrimEnd('\r');
        _line.Clear();
        output.WriteLine(JsonSerializer.Serialize(
            new Line(time, message.StartsWith("Warning: ", StringComparison.Ordinal) ? "Warning" : "Information", category, message)));
    }

    private sealed record Line(string Timestamp, string LogLevel, string Category, string Message);
}
