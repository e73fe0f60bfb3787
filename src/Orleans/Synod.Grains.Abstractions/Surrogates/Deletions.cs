using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

/// <param name="Change">All but the grace period, as the bytes of a <see cref="LedgerDeletion"/>.</param>
/// <param name="Grace">The grace period.</param>
[GenerateSerializer, Immutable, Alias("synod.ChangeLedgerState")]
internal record struct ChangeLedgerStateSurrogate(byte[] Change, TimeSpan Grace);

[GenerateSerializer, Immutable, Alias("synod.ChangeShardState")]
internal record struct ChangeShardStateSurrogate(LedgerState State, int Step);

[RegisterConverter, Mapper]
internal sealed partial class DeletionConverters :
    IGeneratedConverter<ChangeLedgerState, ChangeLedgerStateSurrogate>,
    IGeneratedConverter<ChangeShardState, ChangeShardStateSurrogate>
{
    public ChangeLedgerState FromSurrogate(ChangeLedgerStateSurrogate surrogate) =>
        Map(LedgerDeletion.Decode(surrogate.Change), surrogate.Grace);

    // The ledger sets the other members of a deletion. So in both directions, only the command's members must be mapped.
    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial ChangeLedgerState Map(LedgerDeletion change, TimeSpan grace);

    public ChangeLedgerStateSurrogate ToSurrogate(ChangeLedgerState value) => new(Map(value).Encode(), value.Grace);

    [MapperRequiredMapping(RequiredMappingStrategy.Source)]
    [MapperIgnoreSource(nameof(ChangeLedgerState.Grace))]
    private partial LedgerDeletion Map(ChangeLedgerState value);

    public partial ChangeShardState FromSurrogate(ChangeShardStateSurrogate surrogate);

    [MapperIgnoreSource(nameof(ChangeShardState.NotBefore))]
    public partial ChangeShardStateSurrogate ToSurrogate(ChangeShardState value);
}
