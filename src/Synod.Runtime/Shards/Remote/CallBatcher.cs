namespace Synod.Runtime;

/// <summary>The limits of batched calls.</summary>
public static class CallBatcher
{
    /// <summary>The most commands or ids of a call that is batched. A larger one is worth a message of its own.</summary>
    public const int Few = 16;

    /// <summary>The maximum calls in a message. With this limit, a message never has more commands than a block.</summary>
    public const int MaxCalls = Block.MaxEntries / Few;

    /// <summary>A message that takes longer holds up no later one.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
}

/// <summary>
/// Lets calls share messages (docs/internals/orleans.md, "Call batching"). A call is sent at once if no message is under way, and otherwise
/// with the next one. So it is only answered by a message that was sent after it was made.
/// </summary>
/// <param name="send">Sends a message, and returns an answer for each call. Its exception goes to all callers.</param>
/// <param name="maxCalls">The most calls of a message.</param>
public sealed class CallBatcher<TCall, TAnswer>(
    Func<TCall[], Task<TAnswer[]>> send, TimeProvider time, int maxCalls = CallBatcher.MaxCalls)
{
    // An idle shard must not keep the room that a burst of calls needed.
    private const int MaxIdleCapacity = 128;

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly Queue<Waiting> _waiting = [];
    private bool _isSending;

    /// <summary>Sends a call. One that is cancelled before its message leaves is dropped.</summary>
    public async Task<TAnswer> CallAsync(TCall call, CancellationToken cancellationToken)
    {
        var waiting = new Waiting(call, new TaskCompletionSource<TAnswer>(TaskCreationOptions.RunContinuationsAsynchronously));
        using var cancelling = cancellationToken.Register(() => waiting.Answer.TrySetCanceled(cancellationToken));
        bool isFirst;
        lock (_lock)
        {
            _waiting.Enqueue(waiting);
            isFirst = !_isSending;
            _isSending = true;
        }

        if (isFirst)
        {
            BeginSending();
        }

        return await waiting.Answer.Task;
    }

    private void BeginSending()
    {
        try
        {
            // Messages belong to no caller: they have no author, trace or request context.
            using var flow = ExecutionContext.SuppressFlow();
            _ = SendAllAsync();
        }
        catch (OutOfMemoryException e)
        {
            FailWaiting(e);
        }
    }

    private async Task SendAllAsync()
    {
        try
        {
            await Task.Yield();
            while (TakeMessage() is [_, ..] message)
            {
                await SendPatientlyAsync(message);
            }
        }
        catch (OutOfMemoryException e)
        {
            FailWaiting(e);
        }
    }

    private async Task SendPatientlyAsync(List<Waiting> message)
    {
        try
        {
            await SendAsync(message).WaitAsync(CallBatcher.Patience, time);
        }
        catch (TimeoutException)
        {
            // Its callers go on waiting for it.
        }
    }

    // The flag is cleared first, so that the next call begins to send again even if the rest runs out of memory too.
    private void FailWaiting(Exception failure)
    {
        lock (_lock)
        {
            _isSending = false;
            while (_waiting.TryDequeue(out var unsent))
            {
                unsent.Answer.TrySetException(failure);
            }
        }
    }

    private List<Waiting> TakeMessage()
    {
        lock (_lock)
        {
            var message = new List<Waiting>(Math.Min(_waiting.Count, maxCalls));
            while (message.Count < maxCalls && _waiting.TryDequeue(out var next))
            {
                if (!next.Answer.Task.IsCanceled)
                {
                    message.Add(next);
                }
            }

            _isSending = message.Count > 0;
            if (!_isSending && _waiting.EnsureCapacity(0) > MaxIdleCapacity)
            {
                _waiting.TrimExcess();
            }

            return message;
        }
    }

    private async Task SendAsync(List<Waiting> message)
    {
        try
        {
            var answers = await send([.. message.Select(waiting => waiting.Call)]);
            for (var i = 0; i < message.Count; i++)
            {
                message[i].Answer.TrySetResult(answers[i]);
            }
        }
        catch (Exception e)
        {
            message.ForEach(waiting => waiting.Answer.TrySetException(e));
        }
    }

    private readonly record struct Waiting(TCall Call, TaskCompletionSource<TAnswer> Answer);
}
