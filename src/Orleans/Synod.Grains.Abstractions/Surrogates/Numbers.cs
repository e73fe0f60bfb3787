using Riok.Mapperly.Abstractions;
using Synod.Proofs;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Amount")]
internal record struct AmountSurrogate(UInt128 Value);

/// <param name="Limit">Null for no limit.</param>
[GenerateSerializer, Immutable, Alias("synod.Overdraft")]
internal record struct OverdraftSurrogate(Amount? Limit);

/// <param name="Microseconds">Since 1970, UTC.</param>
[GenerateSerializer, Immutable, Alias("synod.Timestamp")]
internal record struct TimestampSurrogate(long Microseconds);

/// <param name="Bytes">32 bytes.</param>
[GenerateSerializer, Immutable, Alias("synod.Hash256")]
internal record struct Hash256Surrogate(byte[] Bytes);

[GenerateSerializer, Immutable, Alias("synod.Totals")]
internal record struct TotalsSurrogate(Amount DebitsPosted, Amount CreditsPosted, Amount DebitsPending, Amount CreditsPending);

[GenerateSerializer, Immutable, Alias("synod.Transfer")]
internal record struct TransferSurrogate(AccountId Debit, AccountId Credit, Amount Amount);

[GenerateSerializer, Immutable, Alias("synod.PendingTerms")]
internal record struct PendingTermsSurrogate(long? TimeoutSeconds, Timestamp? PostAt);

[RegisterConverter, Mapper]
internal sealed partial class NumberConverters :
    IConverter<Amount, AmountSurrogate>,
    IConverter<Overdraft, OverdraftSurrogate>,
    IConverter<Timestamp, TimestampSurrogate>,
    IConverter<Hash256, Hash256Surrogate>,
    IGeneratedConverter<Totals, TotalsSurrogate>,
    IGeneratedConverter<Transfer, TransferSurrogate>,
    IGeneratedConverter<PendingTerms, PendingTermsSurrogate>
{
    public Amount ConvertFromSurrogate(in AmountSurrogate surrogate) => new(surrogate.Value);

    public AmountSurrogate ConvertToSurrogate(in Amount value) => new(value.Value);

    public Overdraft ConvertFromSurrogate(in OverdraftSurrogate surrogate) => new(surrogate.Limit);

    public OverdraftSurrogate ConvertToSurrogate(in Overdraft value) => new(value.Limit);

    public Timestamp ConvertFromSurrogate(in TimestampSurrogate surrogate) => new(surrogate.Microseconds);

    public TimestampSurrogate ConvertToSurrogate(in Timestamp value) => new(value.Microseconds);

    public Hash256 ConvertFromSurrogate(in Hash256Surrogate surrogate) => new(surrogate.Bytes);

    public Hash256Surrogate ConvertToSurrogate(in Hash256 value) => new(value.ToArray());

    public partial Totals FromSurrogate(TotalsSurrogate surrogate);
    public partial TotalsSurrogate ToSurrogate(Totals value);

    public partial Transfer FromSurrogate(TransferSurrogate surrogate);
    public partial TransferSurrogate ToSurrogate(Transfer value);

    public partial PendingTerms FromSurrogate(PendingTermsSurrogate surrogate);
    public partial PendingTermsSurrogate ToSurrogate(PendingTerms value);
}
