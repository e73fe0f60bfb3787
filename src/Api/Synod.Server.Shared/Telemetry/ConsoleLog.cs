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
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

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
            AddJson(logging);
        }
        else
        {
            logging.AddSimpleConsole(console =>
            {
                Stamp(console, TimeFormat + " ");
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

    /// <summary>Adds the console with one JSON object in each line.</summary>
    internal static void AddJson(ILoggingBuilder logging) => logging.AddJsonConsole(console => Stamp(console, TimeFormat));

    private static void Stamp(ConsoleFormatterOptions console, string format)
    {
        console.UseUtcTimestamp = true;
        console.TimestampFormat = format;
    }
}
