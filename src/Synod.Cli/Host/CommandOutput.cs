using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Spectre.Console;
using Synod.Client;
using Synod.Engine.Shards;
using Synod.Storage.Postgres;

namespace Synod.Cli;

/// <summary>
/// A command's output. The result goes to standard output, as text or as one JSON document; everything else goes to standard error.
/// </summary>
internal sealed class CommandOutput(CliHost host, bool json)
{
    // The output is for a terminal or a program, not for a web page: no need to escape quotes and plus signs.
    private static readonly JsonWriterOptions WriterOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Queue<string> _footnotes = new();

    public bool IsJson => json;

    /// <summary>Prints the result.</summary>
    public void Result<T>(T value, JsonTypeInfo<T> type, Action<IAnsiConsole> asText)
    {
        if (json)
        {
            host.Out.WriteLine(ToJson(value, type));
        }
        else
        {
            asText(ConsoleOn(host.Out, host.Width));
        }

        while (_footnotes.TryDequeue(out var note))
        {
            Note(note);
        }
    }

    /// <summary>Keeps a note until the result is printed, so that a long result does not scroll it away.</summary>
    public void NoteAfterResult(string message) => _footnotes.Enqueue(message);

    /// <summary>Prints a message that is not part of the result.</summary>
    public void Note(string message) => host.Error.WriteLine(message);

    /// <summary>Says why the command failed.</summary>
    public ExitCode Fail(ExitCode code, string message, Problem? problem = null)
    {
        message = PostgresUrl.HidePasswords(message);
        host.Error.WriteLine(message);
        if (json)
        {
            host.Out.WriteLine(ToJson(new FailureReport(new Failure((int)code, message, problem)), FailureJson.Default.FailureReport));
        }

        return code;
    }

    /// <summary>Runs work with a progress bar and the time left, on a terminal.</summary>
    /// <param name="title">A name for the work.</param>
    /// <param name="total">The value of progress at which it is done; 0 if that is not known.</param>
    /// <param name="work">The work; it reports its progress from 0 to <paramref name="total"/>.</param>
    /// <param name="items">What the progress counts. If it is given, long work writes lines where there is no terminal.</param>
    public async Task<T> WithProgressAsync<T>(string title, double total, Func<ProgressBar, Task<T>> work, string? items = null)
    {
        if (!host.IsInteractive)
        {
            var lines = new ProgressBar { Lines = items is null ? null : new ProgressLog(title, 0, host.Clock, items, Note) };
            lines.Expect(total);
            return await work(lines);
        }

        var display = ConsoleOn(host.Error, host.Width).Progress().AutoClear(true)
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn());
        return await display.StartAsync(async context =>
        {
            var bar = new ProgressBar(context.AddTask(Markup.Escape(title)));
            bar.Expect(total);
            return await work(bar);
        });
    }

    public static string ToJson<T>(T value, JsonTypeInfo<T> type)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream, WriterOptions))
        {
            JsonSerializer.Serialize(writer, value, type);
        }

        return Encoding.UTF8.GetString(stream.GetBuffer(), 0, (int)stream.Length);
    }

    private IAnsiConsole ConsoleOn(TextWriter writer, int width)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = host.IsInteractive ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = host.IsInteractive ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
        });
        console.Profile.Width = width;
        return console;
    }
}

/// <summary>Tables and field lists, plain enough to be read by eye and by <c>awk</c>.</summary>
internal static class Tables
{
    /// <summary>A table; the columns named with a leading <c>&gt;</c> are numbers and are aligned right.</summary>
    public static void WriteTable(this IAnsiConsole console, string[] columns, IEnumerable<string[]> rows)
    {
        var table = new Table().Border(TableBorder.Simple);
        foreach (var column in columns)
        {
            var right = column[0] == '>';
            var header = new TableColumn(new Text(right ? column[1..] : column)).NoWrap();
            table.AddColumn(right ? header.RightAligned() : header);
        }

        foreach (var row in rows)
        {
            table.AddRow(row.Select(cell => new Text(cell)));
        }

        console.Write(table);
    }

    /// <summary>Name and value, a line each; values that are null are left out.</summary>
    public static void WriteFields(this IAnsiConsole console, params (string Name, string? Value)[] fields)
    {
        var shown = fields.Where(f => f.Value is not null).ToArray();
        var width = shown.Select(f => f.Name.Length).DefaultIfEmpty().Max() + 2;
        foreach (var (name, value) in shown)
        {
            // Not wrapped, since a value may have a command to be copied.
            console.Profile.Out.Writer.WriteLine(name.PadRight(width) + value);
        }
    }
}
