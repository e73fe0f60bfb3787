using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI.Tests;

/// <summary>A model named "small" that plays a script.</summary>
internal sealed class FakeModel : IChatClient
{
    /// <summary>
    /// The steps of a response. A text, a content or an update is sent, a task is awaited, an action is run, and an exception is thrown.
    /// </summary>
    public Func<IReadOnlyList<ChatMessage>, object[]> Script { get; set; } = _ => ["Hi there", Usage(10, 20)];

    /// <summary>The options of each call, as the provider gets them.</summary>
    public ConcurrentQueue<ChatOptions?> Calls { get; } = new();

    public static UsageContent Usage(long? input, long? output, long? cached = null) =>
        new(new UsageDetails { InputTokenCount = input, OutputTokenCount = output, CachedInputTokenCount = cached });

    public void Play(params object[] steps) => Script = _ => steps;

    public Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        Calls.Enqueue(options);
        foreach (var step in Script([.. messages]))
        {
            cancellationToken.ThrowIfCancellationRequested();
            switch (step)
            {
                case string text:
                    yield return new ChatResponseUpdate(ChatRole.Assistant, text);
                    break;
                case AIContent content:
                    yield return new ChatResponseUpdate { Role = ChatRole.Assistant, Contents = [content] };
                    break;
                case ChatResponseUpdate update:
                    yield return update;
                    break;
                case Task pause:
                    await pause.WaitAsync(cancellationToken);
                    break;
                case Action action:
                    action();
                    break;
                default:
                    throw (Exception)step;
            }
        }
    }

    public object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata(defaultModelId: "small") : null;

    public void Dispose()
    {
    }
}
