using System.Text.Json;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>checked.json</c> beside an index: the progress of the weekly check (docs/reference/formats.md, "Progress of the weekly check").
/// </summary>
/// <param name="directory">The directory of the index.</param>
public sealed class CheckNotesFile(string directory) : ICheckNotes
{
    private readonly string _path = Path.Combine(directory, "checked.json");

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync()
    {
        try
        {
            var text = await SharedFile.ReadAllTextAsync(_path);
            var notes = JsonSerializer.Deserialize<Dictionary<ShardKey, CheckNote?>>(text, NodeJson.Options);
            return (notes ?? []).Where(note => note.Value is not null).ToDictionary(note => note.Key, note => note.Value!);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return new Dictionary<ShardKey, CheckNote>();
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes) =>
        NoteFile.WriteAsync(_path, JsonSerializer.Serialize(notes, NodeJson.Options) + "\n");
}
