using Synod.Client;

namespace Synod.Gateway;

/// <content>Access keys.</content>
internal static partial class ResponseMapper
{
    public static KeyDetails Of(AccessKey key, AccessKeys? keys) =>
        new(key.Name, [.. key.May.Select(may => may.ToString())], key.CreatedAt, key.Author.ToString())
        {
            CreatedBy = KeyRecord.TextOf(key.CreatedBy),
            CreatedByName = keys?.NameOf(key.CreatedBy ?? AuthorId.None),
            Rate = key.Rate,
            ExpiresAt = key.ExpiresAt,
        };

    /// <summary>A change without its hash.</summary>
    public static KeyLogChange Of(KeyRecord record, AccessKeys? keys) => new(record.Change, record.Author.ToString())
    {
        Name = record.Name,
        May = record.May?.Select(may => may.ToString()).ToArray(),
        Rate = record.Rate,
        ExpiresAt = record.ExpiresAt,
        At = record.At,
        By = KeyRecord.TextOf(record.By),
        ByName = keys?.NameOf(record.By ?? AuthorId.None),
        ImportedAt = record.ImportedAt,
        ImportedBy = KeyRecord.TextOf(record.ImportedBy),
    };
}
