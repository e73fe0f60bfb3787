using System.Collections.ObjectModel;

namespace Synod.Gateway;

/// <summary>Commands, with the ambiguities that the gateway has found in their request (docs/reference/api/strict.md).</summary>
internal sealed class AmbiguousCommands<T>(IEnumerable<T> commands, IReadOnlyDictionary<int, string> ambiguities)
    : ReadOnlyCollection<T>([.. commands]), IAmbiguousCommands
    where T : Command
{
    public IReadOnlyDictionary<int, string> Ambiguities => ambiguities;
}
