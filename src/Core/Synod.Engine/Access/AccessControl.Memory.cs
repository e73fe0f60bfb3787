using Synod.Engine.Ports;

namespace Synod.Engine.Access;

/// <content>
/// Counts the memory that the API keys use in the process's <see cref="StateMemory"/>, as part of the state of the ledger list.
/// </content>
public sealed partial class AccessControl
{
    private readonly Lock _counting = new();

    // Written under _counting.
    private volatile CountedState? _counted;

    /// <summary>
    /// Starts to count the keys' size towards the memory limit. While that limit is reached, only keys with the right to administer can be
    /// created.
    /// </summary>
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
