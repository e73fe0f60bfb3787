namespace Synod.Runtime;

/// <summary>
/// Messages that wait for a member's loop, in a queue for each sender. So a faulty member's flood costs only its own messages.
/// </summary>
/// <param name="members">How many members there are.</param>
/// <param name="maxBytes">The limit of each queue. Beyond it the oldest messages are dropped.</param>
internal sealed class MemberInbox(int members, int maxBytes)
{
    // Counted for each message, so that tiny ones are limited too.
    private const int Overhead = 1_024;

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Queue<byte[]>[] _queues = [.. Enumerable.Range(0, members).Select(_ => new Queue<byte[]>())];
    private readonly int[] _bytes = new int[members];
    private int _turn;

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

    /// <summary>Takes the oldest message of the next sender in turn; null if none waits.</summary>
    public (int Sender, byte[] Message)? Take()
    {
        lock (_lock)
        {
            for (var i = 0; i < members; i++)
            {
                _turn = (_turn + 1) % members;
                if (_queues[_turn].Count > 0)
                {
                    return (_turn, Dequeue(_turn));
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
