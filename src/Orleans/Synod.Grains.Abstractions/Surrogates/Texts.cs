namespace Synod.Grains.Surrogates;

// Surrogates for the ledger's types, which do not depend on Orleans. A field's id is its position: new fields are added at the end, and
// none is ever removed or moved. Aliases stay when a type moves or is renamed.

[GenerateSerializer, Immutable, Alias("synod.LedgerName")]
internal record struct LedgerNameSurrogate(string Value);

[GenerateSerializer, Immutable, Alias("synod.AccountId")]
internal record struct AccountIdSurrogate(string Value);

[GenerateSerializer, Immutable, Alias("synod.TransactionId")]
internal record struct TransactionIdSurrogate(string Value);

[GenerateSerializer, Immutable, Alias("synod.Asset")]
internal record struct AssetSurrogate(string Value);

[GenerateSerializer, Immutable, Alias("synod.Reference")]
internal record struct ReferenceSurrogate(string Value);

/// <param name="Pairs">The pairs, in any order.</param>
[GenerateSerializer, Immutable, Alias("synod.Metadata")]
internal record struct MetadataSurrogate(KeyValuePair<string, string>[] Pairs);

[RegisterConverter]
internal sealed class TextConverters :
    IConverter<LedgerName, LedgerNameSurrogate>,
    IConverter<AccountId, AccountIdSurrogate>,
    IConverter<TransactionId, TransactionIdSurrogate>,
    IConverter<Asset, AssetSurrogate>,
    IConverter<Reference, ReferenceSurrogate>,
    IConverter<Metadata, MetadataSurrogate>
{
    public LedgerName ConvertFromSurrogate(in LedgerNameSurrogate surrogate) => LedgerName.Parse(surrogate.Value);

    public LedgerNameSurrogate ConvertToSurrogate(in LedgerName value) => new(value.Value);

    public AccountId ConvertFromSurrogate(in AccountIdSurrogate surrogate) => AccountId.Parse(surrogate.Value);

    public AccountIdSurrogate ConvertToSurrogate(in AccountId value) => new(value.Value);

    public TransactionId ConvertFromSurrogate(in TransactionIdSurrogate surrogate) => TransactionId.Parse(surrogate.Value);

    public TransactionIdSurrogate ConvertToSurrogate(in TransactionId value) => new(value.Value);

    public Asset ConvertFromSurrogate(in AssetSurrogate surrogate) => Asset.Parse(surrogate.Value);

    public AssetSurrogate ConvertToSurrogate(in Asset value) => new(value.Value);

    public Reference ConvertFromSurrogate(in ReferenceSurrogate surrogate) => Reference.Parse(surrogate.Value);

    public ReferenceSurrogate ConvertToSurrogate(in Reference value) => new(value.Value);

    public Metadata ConvertFromSurrogate(in MetadataSurrogate surrogate) =>
        Metadata.TryCreate(surrogate.Pairs, out var metadata, out var problem) ? metadata : throw new FormatException(problem);

    public MetadataSurrogate ConvertToSurrogate(in Metadata value) => new([.. value.Pairs]);
}
