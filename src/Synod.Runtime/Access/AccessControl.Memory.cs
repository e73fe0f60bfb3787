namespace Synod.Runtime;

/// <content>The keys' part in the <see cref="StateMemory"/> of their process. They count with the list of ledgers.</content>
public sealed partial class AccessControl
{
    private readonly Lock _counting = new();

    // Written under _counting.
    private volatile CountedState? _counted;

    /// <summary>Counts the keys from now on. While the memory is full, only keys that may administer are made.</summary>
    internal void CountIn(StateMemory memory)
    {
        lock (_counting)
        {
            _counted = new CountedState(memory, ShardKey.Directory);
            _counted.Count(_keys?.Size ?? default);
            _counted.IsLoading = false;
        }
    }

    private void CountKeys()
    {
        lock (_counting)
        {
            _counted?.Count(_keys?.Size ?? default);
        }
    }

    private void RequireRoomFor(IReadOnlyList<Permission> may)
    {
        if (_counted is { } counted && !may.Any(permission => permission.Right == Right.Administer) && counted.FindRoom() <= 0)
        {
            throw new KeyRefusedException(counted.Refuse().Detail);
        }
    }
}
