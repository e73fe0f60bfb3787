using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.ChangeMetadata")]
internal record struct ChangeMetadataSurrogate(TransactionId Id, Metadata Set, string[] Remove, int? Revision);

[GenerateSerializer, Immutable, Alias("synod.MetadataVersion")]
internal record struct MetadataVersionSurrogate(int Revision, EntryPlace Place, Metadata? Metadata, byte[]? MetadataSalt, UInt128 Author);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class MarkConverters :
    IGeneratedConverter<ChangeMetadata, ChangeMetadataSurrogate>,
    IGeneratedConverter<MetadataVersion, MetadataVersionSurrogate>
{
    public partial ChangeMetadata FromSurrogate(ChangeMetadataSurrogate surrogate);
    public partial ChangeMetadataSurrogate ToSurrogate(ChangeMetadata value);

    public partial MetadataVersion FromSurrogate(MetadataVersionSurrogate surrogate);
    public partial MetadataVersionSurrogate ToSurrogate(MetadataVersion value);
}
