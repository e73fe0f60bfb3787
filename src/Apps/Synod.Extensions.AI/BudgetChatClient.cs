using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI;

/// <summary>Bills each call of its inner client, however that call ends.</summary>
/// <remarks>It stays in the caller's context, so that the inner client and the callback run on a calling grain's scheduler.</remarks>
internal sealed class BudgetChatClient(IChatClient inner, BudgetServices services) : DelegatingChatClient(inner)
{
    public BudgetMonitor Monitor => services.Monitor;

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var call = await BeginAsync(messages, options, cancellationToken);
        var end = CallEnd.Failed;
        try
        {
            var response = await base.GetResponseAsync(call.Messages, call.Options, cancellationToken);
            call.Counter.Add(response);
            end = CallEnd.Completed;
            return response;
        }
        finally
        {
            await call.EndAsync(cancellationToken.IsCancellationRequested ? CallEnd.Abandoned : end);
        }
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var call = await BeginAsync(messages, options, cancellationToken);
        var end = CallEnd.Failed;
        try
        {
            await foreach (var update in base.GetStreamingResponseAsync(call.Messages, call.Options, cancellationToken))
            {
                call.Counter.Add(update);

                // A caller who disposes of the enumerator goes from the yield straight to the finally block.
                end = CallEnd.Abandoned;
                yield return update;
                end = CallEnd.Failed;
            }

            end = CallEnd.Completed;
        }
        finally
        {
            await call.EndAsync(cancellationToken.IsCancellationRequested ? CallEnd.Abandoned : end);
        }
    }

    private async Task<BilledCall> BeginAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(messages);
        var call = new BilledCall(services, [.. messages], options, InnerClient.GetService<ChatClientMetadata>()?.DefaultModelId);
        await call.ReserveAsync(cancellationToken);
        return call;
    }
}
