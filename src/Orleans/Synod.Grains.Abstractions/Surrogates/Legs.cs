namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Held")]
internal record struct HeldSurrogate(UInt128 Debits, UInt128 Credits, UInt128 NetDebits, UInt128 NetCredits);

[GenerateSerializer, Immutable, Alias("synod.LegSummary")]
internal record struct LegSummarySurrogate(
    Held Unlisted, Held Marked, int MarkedCount, ulong Newest, bool HasMore, HomeCursor[]? Cursors, Held Unposted);

[GenerateSerializer, Immutable, Alias("synod.HomeCursor")]
internal record struct HomeCursorSurrogate(int Home, ulong Position);

[GenerateSerializer, Immutable, Alias("synod.NewestLeg")]
internal record struct NewestLegSurrogate(AccountId Account, ulong Position);

[GenerateSerializer, Immutable, Alias("synod.OpenLegs")]
internal record struct OpenLegsSurrogate(Hold[] Holds, HomeCursor[] Cursors, bool HasMore, ulong? Newest);

[GenerateSerializer, Immutable, Alias("synod.ReservationChanges")]
internal record struct ReservationChangesSurrogate(TransactionId[] Ids, ulong Through, bool HasMore, bool AffectsRead);

[RegisterConverter]
internal sealed class LegConverters :
    IConverter<Held, HeldSurrogate>,
    IConverter<LegSummary, LegSummarySurrogate>,
    IConverter<HomeCursor, HomeCursorSurrogate>,
    IConverter<NewestLeg, NewestLegSurrogate>,
    IConverter<OpenLegs, OpenLegsSurrogate>,
    IConverter<ReservationChanges, ReservationChangesSurrogate>
{
    public Held ConvertFromSurrogate(in HeldSurrogate surrogate) =>
        new(surrogate.Debits, surrogate.Credits, surrogate.NetDebits, surrogate.NetCredits);

    public HeldSurrogate ConvertToSurrogate(in Held value) => new(value.Debits, value.Credits, value.NetDebits, value.NetCredits);

    public LegSummary ConvertFromSurrogate(in LegSummarySurrogate surrogate) => new(surrogate.Unlisted)
    {
        Marked = surrogate.Marked,
        MarkedCount = surrogate.MarkedCount,
        Newest = surrogate.Newest,
        HasMore = surrogate.HasMore,
        Cursors = surrogate.Cursors is { } cursors ? new ValueList<HomeCursor>(cursors) : null,
        Unposted = surrogate.Unposted,
    };

    public LegSummarySurrogate ConvertToSurrogate(in LegSummary value) =>
        new(value.Unlisted, value.Marked, value.MarkedCount, value.Newest, value.HasMore, value.Cursors?.ToArray(), value.Unposted);

    public HomeCursor ConvertFromSurrogate(in HomeCursorSurrogate surrogate) => new(surrogate.Home, surrogate.Position);

    public HomeCursorSurrogate ConvertToSurrogate(in HomeCursor value) => new(value.Home, value.Position);

    public NewestLeg ConvertFromSurrogate(in NewestLegSurrogate surrogate) => new(surrogate.Account, surrogate.Position);

    public NewestLegSurrogate ConvertToSurrogate(in NewestLeg value) => new(value.Account, value.Position);

    public OpenLegs ConvertFromSurrogate(in OpenLegsSurrogate surrogate) =>
        new(surrogate.Holds, surrogate.Cursors, surrogate.HasMore, surrogate.Newest);

    public OpenLegsSurrogate ConvertToSurrogate(in OpenLegs value) =>
        new([.. value.Holds], [.. value.Cursors], value.HasMore, value.Newest);

    public ReservationChanges ConvertFromSurrogate(in ReservationChangesSurrogate surrogate) =>
        new(surrogate.Ids, surrogate.Through, surrogate.HasMore, surrogate.AffectsRead);

    public ReservationChangesSurrogate ConvertToSurrogate(in ReservationChanges value) =>
        new([.. value.Ids], value.Through, value.HasMore, value.AffectsRead);
}
