namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.ChangeMetadata")]
internal record struct ChangeMetadataSurrogate(TransactionId Id, Metadata Set, string[] Remove, int? Revision);

[GenerateSerializer, Immutable, Alias("synod.MetadataVersion")]
internal record struct MetadataVersionSurrogate(int Revision, EntryPlace Place, Metadata? Metadata, byte[]? MetadataSalt, UInt128 Author);

[RegisterConverter]
internal sealed class MarkConverters :
    IConverter<ChangeMetadata, ChangeMetadataSurrogate>,
    IConverter<MetadataVersion, MetadataVersionSurrogate>
{
    public ChangeMetadata ConvertFromSurrogate(in ChangeMetadataSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Set) { Remove = new(surrogate.Remove), Revision = surrogate.Revision };

    public ChangeMetadataSurrogate ConvertToSurrogate(in ChangeMetadata value) =>
        new(value.Id, value.Set, [.. value.Remove], value.Revision);

    public MetadataVersion ConvertFromSurrogate(in MetadataVersionSurrogate surrogate) => new(
        surrogate.Revision, surrogate.Place, surrogate.Metadata, surrogate.MetadataSalt is { } salt ? salt : default(ReadOnlyMemory<byte>?),
        new AuthorId(surrogate.Author));

    public MetadataVersionSurrogate ConvertToSurrogate(in MetadataVersion value) =>
        new(value.Revision, value.Place, value.Metadata, value.MetadataSalt?.ToArray(), value.Author.Value);
}
