namespace Synod.Engine.Consortium;

/// <summary>
/// The incoming messages that wait for a consortium member's loop. Each sender has its own bounded queue, so a faulty member that floods
/// this one causes only its own messages to be dropped.
/// </summary>
/// <param name="members">How many members there are.</param>
/// <param name="maxBytes">The limit of each queue. Beyond it the oldest messages are dropped.</param>
internal sealed class MemberInbox(int members, int maxBytes)
{
    // Added to each message's size, so that the byte limit also bounds the number of tiny messages.
    private const int Overhead = 1_024;

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Queue<byte[]>[] _queues = [.. Enumerable.Range(0, members).Select(_ => new Queue<byte[]>())];
    private readonly int[] _bytes = new int[members];
    private int _lastSender;

    public void Add(int sender, byte[] message)
    {
        lock (_lock)
        {
            _queues[sender].Enqueue(message);
            _bytes[sender] += Overhead + message.Length;
            while (_bytes[sender] > maxBytes)
            {
                Dequeue(sender);
            }
        }
    }

    /// <summary>Dequeues a message, serving the senders round-robin; returns null if all queues are empty.</summary>
    public (int Sender, byte[] Message)? Take()
    {
        lock (_lock)
        {
            for (var i = 0; i < members; i++)
            {
                _lastSender = (_lastSender + 1) % members;
                if (_queues[_lastSender].Count > 0)
                {
                    return (_lastSender, Dequeue(_lastSender));
                }
            }

            return null;
        }
    }

    private byte[] Dequeue(int sender)
    {
        var message = _queues[sender].Dequeue();
        _bytes[sender] -= Overhead + message.Length;
        return message;
    }
}
