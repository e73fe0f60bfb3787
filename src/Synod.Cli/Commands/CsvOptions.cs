using System.CommandLine;
using System.Text;
using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// <c>--csv</c>, with its file and its byte order mark. Windows PowerShell 5.1 re-encodes output that is redirected with <c>&gt;</c>.
/// </summary>
internal sealed class CsvOptions
{
    public CsvOptions(string description)
    {
        Flag = new("--csv") { Description = description };
        Output.Aliases.Add("-o");
    }

    public Option<bool> Flag { get; }

    public Option<string> Output { get; } = Parsed.Option("--output", "FILE", "Write the CSV to a file. Implies --csv.", Parsed.FileName);

    public Option<bool> Bom { get; } = new("--bom")
    {
        Description = "Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8. Implies --csv.",
    };

    public bool IsGiven(CommandSession session) => session.Get(Flag) || session.Get(Bom) || session.Get(Output) is not null;

    /// <summary>Prints the header and at most <paramref name="most"/> rows, or writes them to the file.</summary>
    public async Task PrintAsync<T>(CommandSession session, ApiList<T> list, int most = int.MaxValue)
    {
        if (session.Output.IsJson)
        {
            throw CliException.Usage("Give either --csv or --json, not both.");
        }

        if (session.Get(Output) is not { } path)
        {
            await CopyAsync(session, list, most, session.Host.Out.Write);
            return;
        }

        using var file = OutputFile.Create(path);
        await CopyAsync(session, list, most, line => file.Stream.Write(Encoding.UTF8.GetBytes(line)));
        file.Complete();
    }

    private async Task CopyAsync<T>(CommandSession session, ApiList<T> list, int most, Action<string> write)
    {
        var lines = -1;
        await foreach (var line in list.ReadCsvAsync(session.Cancel))
        {
            // The first record is the header.
            if (lines++ == most)
            {
                session.Output.Note(ListOptions.MoreThan(most));
                break;
            }

            write(lines == 0 && session.Get(Bom) ? '\uFEFF' + line : line);
        }
    }
}
