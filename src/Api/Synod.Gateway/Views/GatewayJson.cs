using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>How the API's bodies are written.</summary>
internal static class GatewayJson
{
    // The API and SynodJson are both released, and write these members in different orders. In the API, each row's members are adjacent.
    private static readonly (Type Model, string[] Members)[] Neighbours =
    [
        (typeof(AccountDetails), ["overdraft", "status", "revision"]),
        (typeof(AccountSummary), ["overdraft", "status"]),
        (typeof(LedgerDetails), ["createdAt", "timeZone", "closedBefore"]),
        (typeof(PeriodBalance), ["balance", "opening"]),
        (typeof(ServiceDetails), ["mending", "copies"]),
        (typeof(StatementItem), ["timestamp", "effectiveAt"]),
        (typeof(StatementItem), ["reference", "otherSide"]),
        (typeof(TransactionDetails), ["metadataSalt", "revision"]),
        (typeof(TransactionDetails), ["timestamp", "effectiveAt"]),
        (typeof(TransactionDetails), ["reversedBy", "reversals", "pastOverdraft", "partOf"]),
        (typeof(TransactionDetails), ["balances", "originalReference"]),
    ];

    /// <summary>The gateway's own bodies and the client's models. In this order, the first health check compiles the least code.</summary>
    public static IJsonTypeInfoResolver Types { get; } =
        JsonTypeInfoResolver.Combine(BodyJson.Default, SynodJson.Default, WireJson.Default);

    /// <summary>
    /// With text as it is, not escaped for HTML: the bodies are <c>application/json</c> and say <c>nosniff</c>, and a
    /// person reads them in a terminal.
    /// </summary>
    public static JsonSerializerOptions Written { get; } = new()
    {
        Converters = { new IdWriter<AccountId>(id => id.AsSpan()), new IdWriter<TransactionId>(id => id.AsSpan()) },
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        TypeInfoResolver = Types.WithAddedModifier(OrderMembers).WithAddedModifier(LeaveOutNullsOfErasure),
    };

    /// <summary>
    /// Loads a body's contract now. Loading can run out of memory while the heap is at its limit, and the serializer would then repeat
    /// that failure for every later request.
    /// </summary>
    public static void Load<T>()
    {
        Written.MakeReadOnly();
        Written.GetTypeInfo(typeof(T));
    }

    private static void OrderMembers(JsonTypeInfo type)
    {
        foreach (var (_, names) in Neighbours.Where(row => row.Model == type.Type))
        {
            var members = Array.ConvertAll(names, name => type.Properties.Single(member => member.Name == name));
            for (var i = 1; i < members.Length; i++)
            {
                type.Properties.Remove(members[i]);
                type.Properties.Insert(type.Properties.IndexOf(members[i - 1]) + 1, members[i]);
            }
        }
    }

    // SynodJson writes them, so the model cannot have the attribute that leaves them out.
    private static void LeaveOutNullsOfErasure(JsonTypeInfo type)
    {
        foreach (var member in type.Type == typeof(ErasureDetails) ? type.Properties.Where(member => member.IsGetNullable) : [])
        {
            member.ShouldSerialize = (_, value) => value is not null;
        }
    }

    // Faster than an id's own converter, which makes a string first.
    private sealed class IdWriter<T>(Func<T, ReadOnlySpan<byte>> bytesOf) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("Answers are only written.");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(bytesOf(value));
    }
}

/// <summary>The bodies that have no model in the client.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(TransactionRequestBody))]
[JsonSerializable(typeof(PendingRefundRequestBody))]
[JsonSerializable(typeof(BlockBody))]
[JsonSerializable(typeof(BlockVotesBody))]
[JsonSerializable(typeof(ResultsBody))]
[JsonSerializable(typeof(BatchResultsBody))]
[JsonSerializable(typeof(ProblemBody))]
[JsonSerializable(typeof(HealthBody))]
[JsonSerializable(typeof(RoleBody))]
[JsonSerializable(typeof(ProtectedResourceBody))]
internal sealed partial class BodyJson : JsonSerializerContext;
