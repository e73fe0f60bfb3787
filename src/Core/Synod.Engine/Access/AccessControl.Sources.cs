namespace Synod.Engine.Access;

/// <content>The keys that a read replica sends to its sources. They may read the replica too, and are never stored.</content>
public sealed partial class AccessControl
{
    private volatile AccessKeys _sourceKeys = AccessKeys.None;

    /// <summary>The key whose secret a caller sends; null if there is none. It may have expired.</summary>
    public AccessKey? Find(string secret) => WithHash(AccessKey.HashOf(secret));

    /// <summary>Lets these secrets read all ledgers, in place of those of the last call. Calls must not overlap.</summary>
    /// <param name="keys">Each secret, with a name for messages.</param>
    internal void AdmitSourceKeys(IEnumerable<(string Name, string Secret)> keys)
    {
        Permission[] may = [new(Right.Read, null, null)];
        var admitted = keys.Select(key => AccessKey.Create(key.Name, AccessKey.HashOf(key.Secret), may, Entropy, time));
        _sourceKeys = new AccessKeys(admitted, []);
        EndWatches();
    }

    private AccessKey? WithHash(string hash) => _keys?.WithHash(hash) ?? _sourceKeys.WithHash(hash);
}
