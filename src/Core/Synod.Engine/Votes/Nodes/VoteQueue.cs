namespace Synod.Engine.Votes;

/// <summary>
/// Combines the concurrent votes for one node's acceptor into one network message. A vote is sent at once if no message is in flight, and
/// otherwise with the next message.
/// </summary>
/// <param name="send">Sends a message, and returns an answer for each vote. Its exception goes to all callers.</param>
/// <param name="maxVotes">The maximum number of votes in one message.</param>
public sealed class VoteQueue<TVote, TAnswer>(Func<TVote[], Task<TAnswer[]>> send, TimeProvider time, int maxVotes)
{
    /// <summary>How long the next message waits for the response to the previous one. After this time it is sent anyway.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // An empty queue with a larger capacity is trimmed, so that an idle node does not keep the memory that a burst of votes needed.
    private const int MaxIdleCapacity = 128;

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly Queue<Waiting> _waiting = [];
    private bool _isSending;

    /// <summary>
    /// Sends a vote, and returns its response. A vote that is cancelled before its message is sent is left out of the message.
    /// </summary>
    public async Task<TAnswer> CallAsync(TVote vote, CancellationToken cancellationToken)
    {
        var waiting = new Waiting(vote, new TaskCompletionSource<TAnswer>(TaskCreationOptions.RunContinuationsAsynchronously));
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
            // A message serves many callers, so it must not inherit the first caller's identity, trace or request context.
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
                await SendAndWaitBrieflyAsync(message);
            }
        }
        catch (OutOfMemoryException e)
        {
            FailWaiting(e);
        }
    }

    private async Task SendAndWaitBrieflyAsync(List<Waiting> message)
    {
        try
        {
            await SendAsync(message).WaitAsync(Patience, time);
        }
        catch (TimeoutException)
        {
            // Go on to the next message. The callers of the slow message keep waiting for its response.
        }
    }

    // Clears _isSending first, so that the next call restarts the sending even if this method runs out of memory too.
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
            var message = new List<Waiting>(Math.Min(_waiting.Count, maxVotes));
            while (message.Count < maxVotes && _waiting.TryDequeue(out var next))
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
            var answers = await send([.. message.Select(waiting => waiting.Vote)]);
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

    private readonly record struct Waiting(TVote Vote, TaskCompletionSource<TAnswer> Answer);
}
