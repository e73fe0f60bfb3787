using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.MetadataOwner")]
internal record struct MetadataOwnerSurrogate(AccountId? Account, TransactionId? Transaction);

[GenerateSerializer, Immutable, Alias("synod.MetadataErasure")]
internal record struct MetadataErasureSurrogate(int Entries, int[] MissingAcceptors, string[]? RetiredAcceptors);

[RegisterConverter, Mapper]
internal sealed partial class ErasureConverters :
    IGeneratedConverter<MetadataOwner, MetadataOwnerSurrogate>,
    IGeneratedConverter<MetadataErasure, MetadataErasureSurrogate>
{
    public MetadataOwner FromSurrogate(MetadataOwnerSurrogate surrogate) =>
        surrogate.Account is { } account ? new MetadataOwner(account)
        : surrogate.Transaction is { } transaction ? new MetadataOwner(transaction)
        : default;

    public partial MetadataOwnerSurrogate ToSurrogate(MetadataOwner value);

    public partial MetadataErasure FromSurrogate(MetadataErasureSurrogate surrogate);
    public partial MetadataErasureSurrogate ToSurrogate(MetadataErasure value);
}
