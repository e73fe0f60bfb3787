namespace Synod.Grains.Surrogates;

// An entry is sent as its canonical bytes (docs/reference/formats.md, "Entry").

/// <param name="Bytes">The canonical bytes.</param>
[GenerateSerializer, Immutable, Alias("synod.Entry")]
internal record struct EntrySurrogate(byte[] Bytes);

internal abstract class EntryConverter<TEntry> : IConverter<TEntry, EntrySurrogate>
    where TEntry : Entry
{
    public TEntry ConvertFromSurrogate(in EntrySurrogate surrogate) => (TEntry)EntryCodec.DecodeAnswered(surrogate.Bytes);

    public EntrySurrogate ConvertToSurrogate(in TEntry value) => new(EntryCodec.Encode(value));
}

[RegisterConverter]
internal sealed class ShardOpenedConverter : EntryConverter<ShardOpened>;

[RegisterConverter]
internal sealed class LedgerCreatedConverter : EntryConverter<LedgerCreated>;

[RegisterConverter]
internal sealed class AccountOpenedConverter : EntryConverter<AccountOpened>;

[RegisterConverter]
internal sealed class TransactionPostedConverter : EntryConverter<TransactionPosted>;

[RegisterConverter]
internal sealed class TransactionReservedConverter : EntryConverter<TransactionReserved>;

[RegisterConverter]
internal sealed class PendingPostedConverter : EntryConverter<PendingPosted>;

[RegisterConverter]
internal sealed class PendingVoidedConverter : EntryConverter<PendingVoided>;

[RegisterConverter]
internal sealed class PendingExpiredConverter : EntryConverter<PendingExpired>;

[RegisterConverter]
internal sealed class TransactionPreparedConverter : EntryConverter<TransactionPrepared>;

[RegisterConverter]
internal sealed class HoldCommittedConverter : EntryConverter<HoldCommitted>;

[RegisterConverter]
internal sealed class HoldReleasedConverter : EntryConverter<HoldReleased>;

[RegisterConverter]
internal sealed class AccountChangedConverter : EntryConverter<AccountChanged>;

[RegisterConverter]
internal sealed class MetadataChangedConverter : EntryConverter<MetadataChanged>;

[RegisterConverter]
internal sealed class GrantExpiryChangedConverter : EntryConverter<GrantExpiryChanged>;

[RegisterConverter]
internal sealed class GrantKeptConverter : EntryConverter<GrantKept>;

[RegisterConverter]
internal sealed class BooksClosedConverter : EntryConverter<BooksClosed>;

[RegisterConverter]
internal sealed class TransactionAbortedConverter : EntryConverter<TransactionAborted>;

[RegisterConverter]
internal sealed class TimePassedConverter : EntryConverter<TimePassed>;

[RegisterConverter]
internal sealed class DayBegunConverter : EntryConverter<DayBegun>;

[RegisterConverter]
internal sealed class LimitPeriodSetConverter : EntryConverter<LimitPeriodSet>;

[RegisterConverter]
internal sealed class LimitsPassedConverter : EntryConverter<LimitsPassed>;

[RegisterConverter]
internal sealed class LimitWarnedConverter : EntryConverter<LimitWarned>;

[RegisterConverter]
internal sealed class AuthorsNamedConverter : EntryConverter<AuthorsNamed>;

[RegisterConverter]
internal sealed class OrderTakenConverter : EntryConverter<OrderTaken>;

[RegisterConverter]
internal sealed class SignerChangedConverter : EntryConverter<SignerChanged>;

[RegisterConverter]
internal sealed class AcceptorsChangedConverter : EntryConverter<AcceptorsChanged>;

[RegisterConverter]
internal sealed class SettingChangedConverter : EntryConverter<SettingChanged>;

[RegisterConverter]
internal sealed class BalanceStatedConverter : EntryConverter<BalanceStated>;

[RegisterConverter]
internal sealed class ClosedBalanceStatedConverter : EntryConverter<ClosedBalanceStated>;

[RegisterConverter]
internal sealed class ChartSetConverter : EntryConverter<ChartSet>;

[RegisterConverter]
internal sealed class LedgerStateChangedConverter : EntryConverter<LedgerStateChanged>;

[RegisterConverter]
internal sealed class ShardStateChangedConverter : EntryConverter<ShardStateChanged>;
