using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <content>The note of the deleted ledgers that were dropped: a position and an origin, in a row of <c>meta</c>.</content>
public sealed partial class SqliteShardIndex : IDropNote
{
    private const string SelectDropped = "SELECT value FROM meta WHERE name = 'dropped'";
    private const string ReplaceDropped = "INSERT OR REPLACE INTO meta (name, value) VALUES ('dropped', ?1)";

    /// <inheritdoc/>
    public ValueTask<ulong> ReadDroppedAsync(string origin, CancellationToken cancellationToken) => ReadAsync(
        session =>
        {
            using var row = session.Query(SelectDropped);
            return row.Read() && row.Text(0).Split(' ', 2) is [var digits, var noted] && noted == origin
                && ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var position) ? position : 0UL;
        },
        cancellationToken);

    /// <inheritdoc/>
    public ValueTask NoteDroppedAsync(string origin, ulong position, CancellationToken cancellationToken) => WriteAsync(
        session => session.Run(ReplaceDropped, string.Create(CultureInfo.InvariantCulture, $"{position} {origin}")), cancellationToken);
}
