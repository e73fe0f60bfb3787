namespace Synod.Engine.Shards;

/// <summary>Packs the outgoing frames of a <see cref="ShardLink"/> into messages, and sends those. Any thread may use it.</summary>
/// <remarks>
/// Most messages are one-way. A few are acknowledged, which reveals a refused connection and shows that the earlier ones have left the
/// transport's queue. No message waits for an acknowledgement.
/// </remarks>
/// <param name="onLost">Invoked with the cause if frames were lost, and it is not known which.</param>
internal sealed class LinkOutbox(ILinkHost host, LinkLimits limits, TimeProvider time, Action<Exception> onLost)
{
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Queue<LinkFrame> _queue = [];
    private bool _isFlushing;

    // Numbers start at the clock, so that a second link to the same silo repeats none.
    private long _lastNumber = time.GetTimestamp();
    private long _acknowledgedNumber;

    // Positions in the stream of all frames. Settled bytes precede a message that was acknowledged or has failed.
    private long _addedBytes;
    private long _sentBytes;
    private long _askedBytes;
    private long _settledBytes;

    // When an acknowledgement was last asked for; null if the next call must ask for one.
    private long? _askedAt;
    private bool _hasPostedCalls;

    /// <summary>True if the outbox should get no further calls for now.</summary>
    public bool IsFull => Volatile.Read(ref _addedBytes) - Volatile.Read(ref _settledBytes) >= limits.MaxQueuedBytes;

    /// <summary>Queues a frame. It leaves once the scheduler has run the work that is queued now, which may add further frames.</summary>
    public void Add(LinkFrame frame)
    {
        lock (_lock)
        {
            _queue.Enqueue(frame);
            _addedBytes += frame.Size;
        }

        BeginFlush();
    }

    /// <summary>Asks for an acknowledgement if calls have left one-way since the last request for one.</summary>
    public void Probe()
    {
        lock (_lock)
        {
            if (!_hasPostedCalls)
            {
                return;
            }

            _askedAt = null;
        }

        BeginFlush();
    }

    private void BeginFlush()
    {
        lock (_lock)
        {
            if (_isFlushing)
            {
                return;
            }

            _isFlushing = true;
        }

        try
        {
            // A message serves many callers, so it must not inherit the first caller's identity, trace or request context.
            using var flow = ExecutionContext.SuppressFlow();
            _ = FlushAsync();
        }
        catch (OutOfMemoryException e)
        {
            Drop(e);
        }
    }

    private async Task FlushAsync()
    {
        try
        {
            do
            {
                await Task.Yield();
                SendNext();
            }
            while (!TryEndFlush());
        }
        catch (Exception e)
        {
            Drop(e);
        }
    }

    private void SendNext()
    {
        LinkMessage message;
        bool asks;
        long position;
        lock (_lock)
        {
            var frames = TakeFrames();
            var hasCalls = _hasPostedCalls || frames.Exists(frame => frame.Kind == LinkFrameKind.Call);
            asks = (hasCalls && IsAskingDue()) || _sentBytes - _askedBytes >= limits.MaxQueuedBytes / 4;
            if (frames.Count == 0 && !asks)
            {
                return;
            }

            message = new LinkMessage(++_lastNumber, frames);
            position = _sentBytes;
            _hasPostedCalls = hasCalls && !asks;
            if (asks)
            {
                _askedAt = time.GetTimestamp();
                _askedBytes = position;
            }
        }

        if (asks)
        {
            _ = DeliverAsync(message, position);
        }
        else
        {
            host.Post(message.Encode());
        }
    }

    private bool IsAskingDue() => _askedAt is not { } since || time.GetElapsedTime(since) >= limits.Tick;

    private List<LinkFrame> TakeFrames()
    {
        var frames = new List<LinkFrame>();
        var size = LinkMessage.HeaderSize;
        while (_queue.TryPeek(out var next) && (frames.Count == 0 || size + next.Size <= limits.MaxMessageBytes))
        {
            frames.Add(next);
            _queue.Dequeue();
            size += next.Size;
            _sentBytes += next.Size;
        }

        return frames;
    }

    private bool TryEndFlush()
    {
        lock (_lock)
        {
            _isFlushing = _queue.Count > 0 || (_hasPostedCalls && _askedAt is null);
            return !_isFlushing;
        }
    }

    private async Task DeliverAsync(LinkMessage message, long position)
    {
        Exception? failure = null;
        try
        {
            await host.DeliverAsync(message.Encode());
        }
        catch (Exception e)
        {
            failure = e;
        }

        lock (_lock)
        {
            _settledBytes = Math.Max(_settledBytes, position);

            // A later message has arrived, so the connection works. The calls of this message are left to their timeout.
            if (failure is null || message.Number < _acknowledgedNumber)
            {
                _acknowledgedNumber = Math.Max(_acknowledgedNumber, message.Number);
                return;
            }

            _askedAt = null;
        }

        onLost(failure);
    }

    // Allocates nothing before it has reset the outbox, so that the next frame is sent even if the heap was full.
    private void Drop(Exception cause)
    {
        lock (_lock)
        {
            _queue.Clear();
            _isFlushing = false;
            _askedAt = null;
            _sentBytes = _askedBytes = _settledBytes = _addedBytes;
        }

        onLost(cause);
    }
}
