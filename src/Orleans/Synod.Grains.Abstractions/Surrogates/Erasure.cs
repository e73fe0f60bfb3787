namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.MetadataOwner")]
internal record struct MetadataOwnerSurrogate(AccountId? Account, TransactionId? Transaction);

[GenerateSerializer, Immutable, Alias("synod.MetadataErasure")]
internal record struct MetadataErasureSurrogate(int Entries, int[] MissingAcceptors, string[]? RetiredAcceptors);

[RegisterConverter]
internal sealed class ErasureConverters :
    IConverter<MetadataOwner, MetadataOwnerSurrogate>,
    IConverter<MetadataErasure, MetadataErasureSurrogate>
{
    public MetadataOwner ConvertFromSurrogate(in MetadataOwnerSurrogate surrogate) =>
        surrogate.Account is { } account ? new MetadataOwner(account)
        : surrogate.Transaction is { } transaction ? new MetadataOwner(transaction)
        : default;

    public MetadataOwnerSurrogate ConvertToSurrogate(in MetadataOwner value) => new(value.Account, value.Transaction);

    public MetadataErasure ConvertFromSurrogate(in MetadataErasureSurrogate surrogate) =>
        new(surrogate.Entries, surrogate.MissingAcceptors) { RetiredAcceptors = surrogate.RetiredAcceptors };

    public MetadataErasureSurrogate ConvertToSurrogate(in MetadataErasure value) =>
        new(value.Entries, [.. value.MissingAcceptors], value.RetiredAcceptors?.ToArray());
}
