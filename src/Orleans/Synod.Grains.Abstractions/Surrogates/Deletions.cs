namespace Synod.Grains.Surrogates;

/// <param name="Change">All but the grace period, as the bytes of a <see cref="LedgerDeletion"/>.</param>
/// <param name="Grace">The grace period.</param>
[GenerateSerializer, Immutable, Alias("synod.ChangeLedgerState")]
internal record struct ChangeLedgerStateSurrogate(byte[] Change, TimeSpan Grace);

[GenerateSerializer, Immutable, Alias("synod.ChangeShardState")]
internal record struct ChangeShardStateSurrogate(LedgerState State, int Step);

[RegisterConverter]
internal sealed class DeletionConverters :
    IConverter<ChangeLedgerState, ChangeLedgerStateSurrogate>,
    IConverter<ChangeShardState, ChangeShardStateSurrogate>
{
    public ChangeLedgerState ConvertFromSurrogate(in ChangeLedgerStateSurrogate surrogate)
    {
        var change = LedgerDeletion.Decode(surrogate.Change);
        return new(change.Name, change.State, change.Step) { By = change.By, Ends = change.Ends, Grace = surrogate.Grace };
    }

    public ChangeLedgerStateSurrogate ConvertToSurrogate(in ChangeLedgerState value) =>
        new(new LedgerDeletion(value.Name, value.State, value.Step) { By = value.By, Ends = value.Ends }.Encode(), value.Grace);

    public ChangeShardState ConvertFromSurrogate(in ChangeShardStateSurrogate surrogate) => new(surrogate.State, surrogate.Step);

    public ChangeShardStateSurrogate ConvertToSurrogate(in ChangeShardState value) => new(value.State, value.Step);
}
