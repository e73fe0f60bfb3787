using Synod.Hosting;

namespace Synod.Cli;

/// <summary>A file that a command imports or suggests a mapping for, with scratch space for data that does not fit in memory.</summary>
internal sealed class ImportFile : IDisposable
{
    private const string RoomNeeded =
        "An import needs about 100 bytes of temporary space for each line, plus room for a file that is piped in.";

    private readonly string _path;
    private readonly Stream _input;

    private ImportFile(string path, Stream input, ScratchFiles scratch, StatementFile content)
    {
        _path = path;
        _input = input;
        Scratch = scratch;
        Content = content;
    }

    /// <summary>The file's bytes.</summary>
    public StatementFile Content { get; }

    /// <summary>Temporary files, gone with this one.</summary>
    public ScratchFiles Scratch { get; }

    /// <summary>How many bytes it has; 0 if that is not known.</summary>
    public long Length => _input.CanSeek ? _input.Length : 0;

    /// <summary>How many bytes were read.</summary>
    public long Position => _input.CanSeek ? _input.Position : 0;

    /// <summary>Opens a file. A pipe is read to its end first: the id of an import is made of all its bytes.</summary>
    /// <param name="encoding">The value of <c>--encoding</c>; null for none.</param>
    public static async Task<ImportFile> OpenAsync(string path, string? encoding, CancellationToken cancel)
    {
        var input = InputFile.Open(path);
        var scratch = new ScratchFiles(Path.GetTempPath(), RoomNeeded, cancel);
        try
        {
            var content = input.CanSeek ? input : scratch.Create();

            // The system cannot cancel a read that waits for a pipe or a terminal.
            if (!input.CanSeek)
            {
                await input.CopyToAsync(content, cancel).WaitAsync(cancel);
            }

            return new ImportFile(path, input, scratch, new StatementFile(content, cancel) { NamedEncoding = encoding });
        }
        catch
        {
            scratch.Dispose();
            await input.DisposeAsync();
            throw;
        }
    }

    /// <summary>Finds the table in the file.</summary>
    /// <param name="map">The mapping.</param>
    /// <param name="isBackwards">True to read the newest line first.</param>
    /// <exception cref="CliException">The file does not fit the mapping.</exception>
    public Task<MappedFile> ReadAsync(ImportMap map, bool isBackwards = false) =>
        GuardAsync(() => MappedFile.OpenAsync(map, Content, Scratch, isBackwards));

    /// <summary>Finds the table in the file, for an import.</summary>
    /// <exception cref="CliException">The mapping does not account for the whole file.</exception>
    public Task<MappedFile> ReadWholeAsync(ImportMap map) => GuardAsync(async () =>
    {
        var file = await MappedFile.OpenAsync(map, Content, Scratch);
        file.EnsureAccounted();
        return file;
    });

    /// <summary>Finds a mapping for the file, and tries it on all of it unless a question is open.</summary>
    /// <exception cref="CliException">It is not a table of transactions.</exception>
    public Task<(Suggestion Suggestion, Rehearsal? Rehearsal)> SuggestAsync(
        SuggestAnswers answers, DateTimeOffset today, Choices figures) =>
        GuardAsync(() => Rehearsal.SuggestAsync(Content, answers, today, Scratch, figures));

    public void Dispose()
    {
        Scratch.Dispose();
        _input.Dispose();
    }

    /// <summary>Reports the faults of the file, and of options that do not fit it, as faults of usage.</summary>
    public async Task<T> GuardAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (FormatException exception)
        {
            throw CliException.Usage($"{_path}: {exception.Message}.", exception);
        }
        catch (ChoiceException exception)
        {
            throw CliException.Usage($"--{exception.Option}: {exception.Message}", exception);
        }
        catch (TooManyItemsException exception)
        {
            throw CliException.Usage(exception.Message, exception);
        }
    }
}
