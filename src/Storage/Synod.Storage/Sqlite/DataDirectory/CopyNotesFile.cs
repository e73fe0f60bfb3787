using System.Text;
using System.Text.Json;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>copied.note</c> beside an index: a line with a hash, and the settled slots as JSON. The hash covers the origin, the change and the
/// slots, since a wrong number would leave slots uncopied.
/// </summary>
/// <param name="directory">The directory of the index.</param>
/// <param name="origin">The store's origin, with its timeline. A store that was set back may repeat the numbers of a change.</param>
public sealed class CopyNotesFile(string directory, string origin) : ICopyNotes
{
    private readonly string _path = Path.Combine(directory, "copied.note");

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<ShardKey, ulong>> ReadAsync(string change)
    {
        try
        {
            return (await SharedFile.ReadAllTextAsync(_path)).Split('\n', 2) is [var hash, var slots] && hash == HashOf(change, slots)
                ? JsonSerializer.Deserialize<Dictionary<ShardKey, ulong>>(slots, NodeJson.Options)!
                : [];
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            return new Dictionary<ShardKey, ulong>();
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAsync(string change, IReadOnlyDictionary<ShardKey, ulong> settled)
    {
        var slots = JsonSerializer.Serialize(settled, NodeJson.Options) + "\n";
        return NoteFile.WriteAsync(_path, $"{HashOf(change, slots)}\n{slots}");
    }

    /// <inheritdoc/>
    public void Delete()
    {
        try
        {
            File.Delete(_path);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // Other changes ignore the note.
        }
    }

    private string HashOf(string change, string slots) => Hash256.Of(Encoding.UTF8.GetBytes($"{origin}\n{change}\n{slots}")).ToString();
}
