using System.ComponentModel;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>
/// The source-generated JSON serialization of the API's responses. It uses no reflection, so it also works in a trimmed or ahead-of-time
/// compiled program.
/// </summary>
/// <remarks>Metadata mode only: the generated fast path would write null bytes as an empty string.</remarks>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LedgerSummary))]
[JsonSerializable(typeof(IReadOnlyList<LedgerSummary>))]
[JsonSerializable(typeof(LedgerDetails))]
[JsonSerializable(typeof(DeletionDetails))]
[JsonSerializable(typeof(ChartDetails))]
[JsonSerializable(typeof(ConsortiumDetails))]
[JsonSerializable(typeof(AccountDetails))]
[JsonSerializable(typeof(AccountList))]
[JsonSerializable(typeof(IReadOnlyList<AccountSummary>))]
[JsonSerializable(typeof(IReadOnlyList<GroupBalance>))]
[JsonSerializable(typeof(IReadOnlyList<PeriodBalance>))]
[JsonSerializable(typeof(IReadOnlyList<HistoryBalance>))]
[JsonSerializable(typeof(IReadOnlyList<FinancialReport>))]
[JsonSerializable(typeof(JournalLine))]
[JsonSerializable(typeof(StatementSlice))]
[JsonSerializable(typeof(IReadOnlyList<StatedBalanceDetails>))]
[JsonSerializable(typeof(TransactionDetails))]
[JsonSerializable(typeof(IReadOnlyList<TransactionDetails>))]
[JsonSerializable(typeof(MetadataHistory))]
[JsonSerializable(typeof(GrantExpiryDetails))]
[JsonSerializable(typeof(IReadOnlyList<GrantSummary>))]
[JsonSerializable(typeof(LedgerEvent))]
[JsonSerializable(typeof(WebhookDetails))]
[JsonSerializable(typeof(KeyDetails))]
[JsonSerializable(typeof(IReadOnlyList<KeyLogChange>))]
[JsonSerializable(typeof(KeyImportDetails))]
[JsonSerializable(typeof(AuthorDetails))]
[JsonSerializable(typeof(CallerDetails))]
[JsonSerializable(typeof(ProviderDetails))]
[JsonSerializable(typeof(ServiceDetails))]
[JsonSerializable(typeof(HeadList))]
[JsonSerializable(typeof(IReadOnlyList<KeyDetails>))]
[JsonSerializable(typeof(IReadOnlyList<WebhookDetails>))]
[JsonSerializable(typeof(IReadOnlyList<FailedEvent>))]
[JsonSerializable(typeof(ErasureDetails))]
[JsonSerializable(typeof(ItemResult))]
[JsonSerializable(typeof(Problem))]

// Parts of the models, which programs may use by themselves.
[JsonSerializable(typeof(IReadOnlyList<KeyValuePair<string, string>>))]
[JsonSerializable(typeof(KeyValuePair<string, string>))]
[JsonSerializable(typeof(Ledger.Amount?))]
[JsonSerializable(typeof(UInt128))]
public sealed partial class SynodJson : JsonSerializerContext;

/// <summary>The JSON of requests, and of answers that the client converts before it returns them.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LedgerRequest))]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(NextMembersRequest))]
[JsonSerializable(typeof(ClosingRequest))]
[JsonSerializable(typeof(ChangeRequest))]
[JsonSerializable(typeof(AcceptedClock))]
[JsonSerializable(typeof(RaisedFormat))]
[JsonSerializable(typeof(LedgerList))]
[JsonSerializable(typeof(AccountPage))]
[JsonSerializable(typeof(TransactionPage))]
[JsonSerializable(typeof(BalanceList))]
[JsonSerializable(typeof(StatedBalancePage))]
[JsonSerializable(typeof(PeriodBalanceList))]
[JsonSerializable(typeof(HistoryPage))]
[JsonSerializable(typeof(JournalSlice))]
[JsonSerializable(typeof(EventSlice))]
[JsonSerializable(typeof(WebhookRequest))]
[JsonSerializable(typeof(WebhookChangeRequest))]
[JsonSerializable(typeof(KeyRequest))]
[JsonSerializable(typeof(KeyList))]
[JsonSerializable(typeof(KeyLogPage))]
[JsonSerializable(typeof(ProtectedResource))]
[JsonSerializable(typeof(ReplayRequest))]
[JsonSerializable(typeof(WebhookList))]
[JsonSerializable(typeof(FailedEventList))]
[JsonSerializable(typeof(SubscriptionList))]
[JsonSerializable(typeof(ResumedSubscriptions))]
[JsonSerializable(typeof(AccountRequest))]
[JsonSerializable(typeof(AccountRequest[]))]
[JsonSerializable(typeof(TransactionRequest))]
[JsonSerializable(typeof(TransactionRequest[]))]
[JsonSerializable(typeof(PostRequest))]
[JsonSerializable(typeof(ReverseRequest))]
[JsonSerializable(typeof(SettleRequest))]
[JsonSerializable(typeof(CorrectRequest))]
[JsonSerializable(typeof(MarkRequest))]
[JsonSerializable(typeof(GrantExpiryRequest))]
[JsonSerializable(typeof(GrantPage))]
[JsonSerializable(typeof(BatchRequest))]
[JsonSerializable(typeof(ChartRequest))]
[JsonSerializable(typeof(ItemResults))]
internal sealed partial class WireJson : JsonSerializerContext;

/// <summary>
/// Converts a signed amount to and from a JSON string of digits, since many parsers lose the precision of large JSON numbers.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SignedAmountConverter : JsonConverter<BigInteger>
{
    /// <inheritdoc/>
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String
        && BigInteger.TryParse(reader.GetString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new JsonException("Expected a string of digits.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        if (value.GetBitLength() >= 64)
        {
            writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
            return;
        }

        // A long is formatted several times faster, and the answer to a payment has four such amounts.
        Span<byte> digits = stackalloc byte["-9223372036854775808".Length];
        ((long)value).TryFormat(digits, out var length, provider: CultureInfo.InvariantCulture);
        writer.WriteStringValue(digits[..length]);
    }
}
