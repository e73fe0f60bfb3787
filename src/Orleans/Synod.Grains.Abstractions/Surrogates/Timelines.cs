using Riok.Mapperly.Abstractions;
using Synod.Proofs;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Timeline")]
internal record struct TimelineSurrogate(uint Value);

[GenerateSerializer, Immutable, Alias("synod.Setback")]
internal record struct SetbackSurrogate(Timeline Timeline, Timestamp Began, ulong[] KeptEntries);

[GenerateSerializer, Immutable, Alias("synod.HistoryLost")]
internal record struct HistoryLostSurrogate(string Message, ulong[]? After);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class TimelineConverters :
    IConverter<Timeline, TimelineSurrogate>,
    IGeneratedConverter<Setback, SetbackSurrogate>,
    IConverter<HistoryLostException, HistoryLostSurrogate>
{
    public Timeline ConvertFromSurrogate(in TimelineSurrogate surrogate) => new(surrogate.Value);

    public TimelineSurrogate ConvertToSurrogate(in Timeline value) => new(value.Value);

    public partial Setback FromSurrogate(SetbackSurrogate surrogate);
    public partial SetbackSurrogate ToSurrogate(Setback value);

    public HistoryLostException ConvertFromSurrogate(in HistoryLostSurrogate surrogate) =>
        new(surrogate.Message) { After = surrogate.After };

    public HistoryLostSurrogate ConvertToSurrogate(in HistoryLostException value) => new(value.Message, value.After?.ToArray());
}
