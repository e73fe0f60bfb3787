using Synod.Engine.Access;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>The lock that a promoted read replica inherits. It stays open only if its source is known to have required no key.</summary>
internal static class PromotedLock
{
    private const string Create = "'synod key create NAME --may administer --data DIR'";

    /// <summary>Locks a replica's directory, before its promotion.</summary>
    /// <returns>A note that says who may use the promoted store, and how to get a key.</returns>
    public static async Task<string> WriteAsync(string path, CancellationToken cancellationToken)
    {
        var keys = new AccessFile(path);
        if (ReplicaDirectory.MayHaveLockedSource(path))
        {
            await AccessLock.SetAsync(keys, AccessKeys.AwaitingFirstKey, cancellationToken);
        }

        return await keys.ReadAsync(cancellationToken) switch
        {
            AccessKeys.AwaitingFirstKey =>
                $"The promoted store admits nobody until it has an API key. Create one with {Create}, or start it with --first-key.",
            null when !await keys.IsLockedAsync(cancellationToken) =>
                $"The source required no API key, so the promoted store requires none either. To change that, run {Create}.",
            _ => $"The promoted store accepts the replica's own API keys, and none of the source's. Create another with {Create}.",
        };
    }
}
