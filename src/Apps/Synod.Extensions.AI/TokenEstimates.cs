using System.Text;
using System.Text.Json;
using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI;

/// <summary>Estimates tokens without a tokenizer, from the size of the content in UTF-8.</summary>
internal static class TokenEstimates
{
    private const long BytesPerToken = 4;

    // For its role and delimiters.
    private const long MessageBytes = 4 * BytesPerToken;

    // The size of an image, a recording or a document says little about its tokens.
    private const long FileBytes = 1_500 * BytesPerToken;

    // The provider bills the earlier messages of a conversation that it stores, but the request does not have them.
    private const long StoredConversationTokens = 8_000;

    public static long OfRequest(IReadOnlyList<ChatMessage> messages, ChatOptions options) => OfBytes(
        messages.Sum(message => MessageBytes + BytesOf(message.Contents))
        + BytesOfValue(options.Instructions)
        + (options.Tools?.Sum(BytesOfTool) ?? 0)
        + BytesOfValue((options.ResponseFormat as ChatResponseFormatJson)?.Schema));

    /// <summary>The input tokens to reserve. A margin costs the payer nothing, and makes it rarer that a call passes a cap.</summary>
    public static long ToReserve(long estimate, ChatOptions options) =>
        estimate + (estimate / 2) + (options.ConversationId is null ? 0 : StoredConversationTokens);

    public static long OfBytes(long bytes) => (bytes + BytesPerToken - 1) / BytesPerToken;

    public static long BytesOf(IEnumerable<AIContent> contents) => contents.Sum(BytesOfContent);

    private static long BytesOfTool(AITool tool) =>
        BytesOfValue(tool.Name) + BytesOfValue(tool.Description) + BytesOfValue((tool as AIFunctionDeclaration)?.JsonSchema);

    private static long BytesOfContent(AIContent content) => content switch
    {
        TextContent text => BytesOfValue(text.Text),
        TextReasoningContent reasoning => BytesOfValue(reasoning.Text),
        FunctionCallContent call => BytesOfValue(call.Name) + BytesOfValue(call.Arguments),
        FunctionResultContent result => BytesOfValue(result.Result),
        DataContent data when data.HasTopLevelMediaType("text") || data.MediaType == "application/json" => data.Data.Length,
        DataContent or UriContent or HostedFileContent => FileBytes,
        _ => 0,
    };

    private static long BytesOfValue(object? value) => value switch
    {
        null => 0,
        string text => Encoding.UTF8.GetByteCount(text),
        JsonElement { ValueKind: not JsonValueKind.Undefined } json => Encoding.UTF8.GetByteCount(json.GetRawText()),
        AIContent content => BytesOfContent(content),
        IEnumerable<AIContent> contents => BytesOf(contents),
        _ => BytesAsJson(value),
    };

    private static long BytesAsJson(object value)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, AIJsonUtilities.DefaultOptions.GetTypeInfo(typeof(object))).Length;
        }
        catch (Exception e) when (e is NotSupportedException or JsonException or InvalidOperationException)
        {
            // The provider's client may have its own way to send this value, so an estimate must not fail the call.
            return 0;
        }
    }
}
