using System.Diagnostics.CodeAnalysis;

namespace Synod.Server;

/// <summary>
/// Keeps a read replica from showing its copy to callers whom its sources would refuse. The replica is locked permanently if it has a key
/// for a source, or once all sources have asked for one. Its key for a source may read it, unless that source refuses the key.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class InheritedLock(AccessControl access, ReplicaDirectory directory, IReadOnlyList<FollowedService> sources)
{
    private readonly SemaphoreSlim _changing = new(1);

    // Guarded by _changing: whether each source has admitted the replica's last request.
    private readonly Dictionary<FollowedService, bool> _admits = [];

    private bool HasKey => sources.Any(source => source.Key is not null);

    /// <summary>Locks a replica that has a key for a source. Call it before the replica's own keys are read.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public async Task OpenAsync()
    {
        if (HasKey)
        {
            await LockAsync();
            AdmitKeys();
        }
    }

    /// <summary>Takes note that a source has served a ledger, or has asked for a valid key.</summary>
    /// <exception cref="StoreException">The directory cannot be written. The next call tries again.</exception>
    public async Task NoteAnswerAsync(FollowedService source, bool isAdmitted)
    {
        await _changing.WaitAsync();
        try
        {
            if (!_admits.TryGetValue(source, out var before) || before != isAdmitted)
            {
                await RecordAsync(source, isAdmitted);
                _admits[source] = isAdmitted;
                AdmitKeys();
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task RecordAsync(FollowedService source, bool isAdmitted)
    {
        if (HasKey)
        {
            return;
        }

        if (isAdmitted)
        {
            await directory.NoteOpenSourceAsync();
        }
        else if (sources.All(other => other == source || Refuses(other)))
        {
            await LockAsync();
            await access.RefreshAsync(CancellationToken.None);
        }
    }

    private bool Refuses(FollowedService source) => !_admits.GetValueOrDefault(source, true);

    private void AdmitKeys() => access.AdmitSourceKeys(
        sources.Where(source => source.Key is not null && !Refuses(source)).Select(source => (source.KeyVariable, source.Key!)));

    private Task LockAsync() =>
        AccessLock.SetAsync(new AccessFile(directory.Store.Root), AccessKeys.AwaitingFirstKey, CancellationToken.None);
}
