namespace Synod.Grains.Surrogates;

// The steps of many transfers between shards travel in columns: an object for each value would cost more than the steps themselves.

/// <param name="Bytes">The steps in the form of <see cref="BulkSteps"/>.</param>
[GenerateSerializer, Immutable, Alias("synod.StepBatch")]
internal record struct StepBatchSurrogate(ReadOnlyMemory<byte> Bytes);

[RegisterConverter]
internal sealed class StepConverters : IConverter<StepBatch, StepBatchSurrogate>
{
    public StepBatch ConvertFromSurrogate(in StepBatchSurrogate surrogate) => BulkSteps.Read(surrogate.Bytes.Span);

    public StepBatchSurrogate ConvertToSurrogate(in StepBatch value) => new(BulkSteps.Encode(value));
}
