using Riok.Mapperly.Abstractions;
using Synod.Client;

namespace Synod.Gateway;

/// <content>Access keys.</content>
internal static partial class ResponseMapper
{
    public static KeyDetails Of(AccessKey key, AccessKeys? keys) => Map(key, createdByName: keys?.NameOf(key.CreatedBy ?? AuthorId.None));

    /// <summary>A change without its hash.</summary>
    public static KeyLogChange Of(KeyRecord record, AccessKeys? keys) => Map(record, byName: keys?.NameOf(record.By ?? AuthorId.None));

    [MapperIgnoreSource(nameof(AccessKey.Hash)), MapperIgnoreTarget(nameof(KeyDetails.Secret))]
    private static partial KeyDetails Map(AccessKey key, string? createdByName);

    [MapperIgnoreSource(nameof(KeyRecord.Hash)), MapperIgnoreTarget(nameof(KeyLogChange.Hash))]
    [MapperIgnoreSource(nameof(KeyRecord.Step))]
    private static partial KeyLogChange Map(KeyRecord record, string? byName);

    [UserMapping]
    private static string TextOf(Permission permission) => permission.ToString();

    [UserMapping]
    private static string TextOf(AuthorId author) => author.ToString();

    [UserMapping]
    private static string? TextOf(AuthorId? author) => KeyRecord.TextOf(author);
}
