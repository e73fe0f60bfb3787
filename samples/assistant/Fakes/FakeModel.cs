using Microsoft.Extensions.AI;

namespace Assistant.Fakes;

/// <summary>A model that streams the same answer to each prompt, and reports 500 output tokens.</summary>
public sealed class FakeModel : IChatClient
{
    public Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        ChatResponseUpdate[] updates =
        [
            new(ChatRole.Assistant, "That is "),
            new(ChatRole.Assistant, "a good question."),
            new() { Contents = [new UsageContent(new UsageDetails { InputTokenCount = 10, OutputTokenCount = 500 })] },
        ];
        return updates.ToAsyncEnumerable();
    }

    public object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata(defaultModelId: "fake") : null;

    public void Dispose()
    {
    }
}
