using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// One end of the link between two silos, which carries the small calls of all ledgers and their responses as frames in shared messages
/// (docs/internals/orleans.md, "The link"). Any thread may use it.
/// </summary>
/// <remarks>
/// A response joins whichever message leaves next, so no call waits for another. The link executes a call at most once, and never sends
/// one again: <see cref="CommandSender"/> has the rules for that.
/// </remarks>
internal sealed class ShardLink
{
    // A message is dropped as a possible repeat once it is overtaken by one that was sent this many messages later.
    private const int RememberedMessages = 1_024;

    private readonly ILinkHost _host;
    private readonly LinkLimits _limits;
    private readonly TimeProvider _time;
    private readonly LinkOutbox _outbox;
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<long, WaitingCall> _waiting = [];
    private readonly long[] _received = new long[RememberedMessages];
    private long _lastId;
    private bool _isWatching;
    private bool _isClosed;

    public ShardLink(ILinkHost host, LinkLimits limits, TimeProvider time)
    {
        _host = host;
        _limits = limits;
        _time = time;
        _outbox = new LinkOutbox(host, limits, time, FailAsLost);

        // Ids start at the clock, so that a second link to the same silo takes no response to the first for its own.
        _lastId = time.GetTimestamp();
    }

    /// <summary>
    /// Sends a call, and returns the body of its response. Returns null if the call had no effect and needs a message of its own: it is too
    /// large, the link is full or closed, or the shard is not active at the other end. After an exception, the outcome is unknown.
    /// </summary>
    /// <param name="shard">The called shard, as "ledger/shard".</param>
    /// <param name="confirmed">The highest height at which that shard has confirmed its leadership to the caller.</param>
    /// <exception cref="TimeoutException">The call or its response was lost.</exception>
    public Task<ReadOnlyMemory<byte>?> CallAsync(string shard, ulong confirmed, ReadOnlyMemory<byte> body)
    {
        var call = new WaitingCall(_time.GetTimestamp());
        if (body.Length > _limits.MaxCallBytes || !TryAdmit() || TryRegister(call) is not { } id)
        {
            call.SetResult(null);
            return call.Task;
        }

        _outbox.Add(new LinkFrame(LinkFrameKind.Call, id, body, shard, confirmed));
        return call.Task;
    }

    /// <summary>Starts the calls of a message from the other end, in their order, and completes the calls that it responds to.</summary>
    /// <exception cref="FormatException">The bytes are not a whole message. None of its frames had an effect.</exception>
    public void Receive(ReadOnlyMemory<byte> bytes)
    {
        var message = LinkMessage.Decode(bytes);
        if (!TryMarkReceived(message.Number))
        {
            return;
        }

        foreach (var frame in message.Frames)
        {
            switch (frame.Kind)
            {
                case LinkFrameKind.Call:
                    _ = RespondAsync(frame);
                    break;
                case LinkFrameKind.Response:
                    Take(frame.Id)?.SetResult(frame.Body);
                    break;
                case LinkFrameKind.Returned:
                    Take(frame.Id)?.SetResult(null);
                    break;
                case LinkFrameKind.Failed:
                    Take(frame.Id)?.SetException(new TimeoutException("The shard's silo could not make its response."));
                    break;
            }
        }
    }

    /// <summary>
    /// Takes no more calls, and waits for the responses to the earlier ones. Those that take longer than <paramref name="patience"/> fail
    /// as lost. The link still responds to the calls of the other end.
    /// </summary>
    public async Task CloseAsync(TimeSpan patience)
    {
        Task[] responses;
        lock (_lock)
        {
            _isClosed = true;
            responses = [.. _waiting.Values.Select(call => call.StayOnScheduler())];
        }

        await Task.WhenAll(responses).WaitAtMostAsync(patience, _time);
        FailWaiting(new TimeoutException("This silo is leaving, and no longer waits for the response."));
    }

    private bool TryAdmit()
    {
        if (!_outbox.IsFull)
        {
            return true;
        }

        ShardMetrics.CountDeclinedByFullLink();
        return false;
    }

    private long? TryRegister(WaitingCall call)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return null;
            }

            if (!_isWatching)
            {
                // The watch serves all callers, so it must not keep the context of this one.
                using var flow = ExecutionContext.SuppressFlow();
                _isWatching = !MemoryShortage.OutlastAsync(WatchAsync, _time).IsCompleted;
            }

            _waiting.Add(++_lastId, call);
            return _lastId;
        }
    }

    // Executing a repeated call could accept a payment whose caller was already told that it was refused.
    private bool TryMarkReceived(long number)
    {
        lock (_lock)
        {
            ref var newest = ref _received[number % RememberedMessages];
            var isNew = number > newest;
            newest = Math.Max(newest, number);
            return isNew;
        }
    }

    private async Task RespondAsync(LinkFrame call)
    {
        LinkFrame reply;
        try
        {
            reply = await _host.ExecuteAsync(call) is { } body
                ? new LinkFrame(LinkFrameKind.Response, call.Id, body)
                : new LinkFrame(LinkFrameKind.Returned, call.Id);
        }
        catch (Exception)
        {
            reply = new LinkFrame(LinkFrameKind.Failed, call.Id);
        }

        _outbox.Add(reply);
    }

    // Returns null for a late response, whose call has already failed.
    private WaitingCall? Take(long id)
    {
        lock (_lock)
        {
            return _waiting.Remove(id, out var call) ? call : null;
        }
    }

    // One timer serves all calls, and runs only while some wait.
    private async Task WatchAsync()
    {
        do
        {
            await Task.Delay(_limits.Tick, _time);
            _outbox.Probe();
        }
        while (FailOverdue());
    }

    // Returns true if calls still wait.
    private bool FailOverdue()
    {
        lock (_lock)
        {
            var now = _time.GetTimestamp();
            foreach (var (id, call) in _waiting)
            {
                if (_time.GetElapsedTime(call.SentAt, now) >= _limits.CallTimeout)
                {
                    call.SetException(new TimeoutException($"No response arrived within {_limits.CallTimeout}."));
                    _waiting.Remove(id);
                }
            }

            _isWatching = _waiting.Count > 0;
            return _isWatching;
        }
    }

    // A shortage in either silo has only lost a message, so its callers resend. It is no inner exception, since a shard that is among
    // them would take the shortage for its own.
    private void FailAsLost(Exception cause) => FailWaiting(
        MemoryShortage.HasCaused(cause) ? new TimeoutException("A message between silos was lost for lack of memory.") : cause);

    private void FailWaiting(Exception cause)
    {
        lock (_lock)
        {
            foreach (var (id, call) in _waiting)
            {
                call.SetException(cause);
                _waiting.Remove(id);
            }
        }
    }

    // A caller resumes on its own work item, so that a slow one does not delay the other frames of a message.
    private sealed class WaitingCall(long sentAt)
        : TaskCompletionSource<ReadOnlyMemory<byte>?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long SentAt => sentAt;
    }
}
