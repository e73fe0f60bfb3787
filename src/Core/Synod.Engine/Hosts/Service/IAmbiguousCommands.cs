namespace Synod.Engine.Hosts;

/// <summary>
/// A list of commands, some of which were written ambiguously in a way that the commands themselves do not show, such as with a null in
/// JSON. The service refuses those commands, unless they repeat a recorded request.
/// </summary>
public interface IAmbiguousCommands
{
    /// <summary>The details of the refusals, by the index of the command.</summary>
    IReadOnlyDictionary<int, string> Ambiguities { get; }
}
