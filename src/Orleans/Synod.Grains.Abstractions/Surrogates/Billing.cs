using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.SettlePending")]
internal record struct SettlePendingSurrogate(
    TransactionId Id, Amount? Price, Amount[]? Amounts, bool WorkIsDone, Timestamp? EffectiveAt, Reference Reference, Metadata Metadata);

[GenerateSerializer, Immutable, Alias("synod.CorrectTransaction")]
internal record struct CorrectTransactionSurrogate(
    TransactionId Id, Transfer[] Transfers, int? Revision, Metadata Metadata, Timestamp? EffectiveAt, bool PastOverdraft, bool PastFreeze,
    bool PastLimits);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class BillingConverters :
    IGeneratedConverter<SettlePending, SettlePendingSurrogate>,
    IGeneratedConverter<CorrectTransaction, CorrectTransactionSurrogate>
{
    public partial SettlePending FromSurrogate(SettlePendingSurrogate surrogate);
    public partial SettlePendingSurrogate ToSurrogate(SettlePending value);

    public partial CorrectTransaction FromSurrogate(CorrectTransactionSurrogate surrogate);
    public partial CorrectTransactionSurrogate ToSurrogate(CorrectTransaction value);
}
