namespace Synod.Gateway;

/// <summary>Counts places by caller: a pool that any caller may fill, and then a reserve for callers who hold only a few.</summary>
internal sealed class PermitPool(int pool, int reserve)
{
    /// <summary>The places that a caller can get beside a full pool.</summary>
    public const int Few = 8;

    /// <summary>The same for a caller who may read all ledgers, such as a read replica.</summary>
    public const int FewOfAllLedgers = 64;

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly Dictionary<string, int> _held = [];
    private int _taken;

    public bool IsPoolFull => Volatile.Read(ref _taken) >= pool;

    public int FewFor(bool readsAllLedgers) => Math.Min(readsAllLedgers ? FewOfAllLedgers : Few, reserve);

    /// <summary>Takes a place, which must be released; false if there is none for this caller.</summary>
    public bool TryTake(string caller, bool readsAllLedgers)
    {
        lock (_lock)
        {
            var held = _held.GetValueOrDefault(caller);
            if (_taken - pool >= (held < FewFor(readsAllLedgers) ? reserve : 0))
            {
                return false;
            }

            _held[caller] = held + 1;
            _taken++;
            return true;
        }
    }

    public void Release(string caller)
    {
        lock (_lock)
        {
            _taken--;
            if (--_held[caller] == 0)
            {
                _held.Remove(caller);
            }
        }
    }
}
