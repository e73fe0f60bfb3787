using System.Text.Json;

namespace Synod.Storage.Sqlite;

/// <summary>A JSON file beside an index, which a process leaves for its next start. A failure of the disk is only a warning.</summary>
public sealed class MemoryFile<T>
    where T : class
{
    private const string Danger = "so a lost store may go unnoticed at a start.";

    private readonly Lock _lock = new();
    private readonly string? _readProblem;
    private volatile string? _writeProblem;
    private string? _text;

    /// <summary>Reads the file, if it exists.</summary>
    public MemoryFile(string directory, string name)
    {
        FullName = Path.GetFullPath(Path.Combine(directory, name));
        try
        {
            _text = SharedFile.ReadAllText(FullName);
            AtStart = JsonSerializer.Deserialize<T>(_text, NodeJson.Options);
        }
        catch (Exception error) when (error is JsonException || NoteFile.IsOfTheDisk(error))
        {
            _readProblem = File.Exists(FullName) ? $"'{FullName}' could not be read, {Danger} {error.Message}" : null;
        }
    }

    /// <summary>The file's path.</summary>
    public string FullName { get; }

    /// <summary>The content that was read; null if the file was missing or damaged.</summary>
    public T? AtStart { get; }

    /// <summary>True if the file existed, and could not be read.</summary>
    public bool WasDamaged => _readProblem is not null;

    /// <summary>A failure, for an operator; null for none.</summary>
    public string? Warning => _writeProblem ?? _readProblem;

    /// <summary>Durably replaces the content, if it differs. It blocks its thread.</summary>
    public void Save(T content)
    {
        var text = JsonSerializer.Serialize(content, NodeJson.Indented) + "\n";
        lock (_lock)
        {
            if (text == _text)
            {
                return;
            }

            try
            {
                DurableFile.CreateDirectory(Path.GetDirectoryName(FullName)!, secret: true);

                // Two servers may share the directory.
                using var held = DirectoryLock.Take(Path.ChangeExtension(FullName, "lock"));
                DurableFile.WriteAllText(FullName, text);
                _text = text;
                _writeProblem = null;
            }
            catch (Exception error) when (error is StoreDirectoryException || NoteFile.IsOfTheDisk(error))
            {
                _writeProblem = $"'{FullName}' cannot be written, {Danger} {error.Message}";
            }
        }
    }
}
