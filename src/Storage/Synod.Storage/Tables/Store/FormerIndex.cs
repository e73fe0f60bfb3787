namespace Synod.Storage.Tables;

/// <summary>
/// Deletes the index that a replaced store has left in the blobs, because erasures no longer reach its hashes of metadata. It works in the
/// background, since a large index must not delay the start after a loss. Several processes may do it at once.
/// </summary>
internal sealed class FormerIndex : IAsyncDisposable
{
    private const int StoreIdLength = 32;
    private const int RequestsAtOnce = 8;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly IIndexBlobs _blobs;
    private readonly IBackupNote _note;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _work;
    private volatile string? _warning;

    /// <summary>Begins the deletion, if the store's restore has noted a replaced store.</summary>
    public FormerIndex(IIndexBlobs blobs, SharedTables store)
    {
        _blobs = blobs;
        _note = store.BackupNote;
        _work = Task.Run(() => RunAsync(store.StoreId, _stop.Token));
    }

    /// <summary>Why the former index still exists; null unless its deletion fails.</summary>
    public string? Warning => _warning;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task RunAsync(string ownId, CancellationToken stop)
    {
        while (!await TryDeleteAsync(ownId, stop))
        {
            await Task.Delay(RetryPause, TimeProvider.System, stop);
        }
    }

    private async Task<bool> TryDeleteAsync(string ownId, CancellationToken stop)
    {
        string? former = null;
        try
        {
            // The id comes from a backup, and any other text could name the folder of a live index.
            former = await _note.ReadRestoreNoteAsync(RestoreNote.ReplacedStore, stop);
            if (former is { Length: StoreIdLength } && former.All(char.IsAsciiHexDigitLower) && former != ownId)
            {
                await DeleteFolderAsync(former + "/", stop);
                await _note.WriteRestoreNoteAsync(RestoreNote.ReplacedStore, null, stop);
            }

            _warning = null;
            return true;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            // An outage of the tables has warnings of its own.
            _warning = former is null
                ? null
                : $"The index of the replaced store, in '{_blobs.Location}/{former}', is not deleted yet: {error.Message}";
            return false;
        }
    }

    private async Task DeleteFolderAsync(string folder, CancellationToken stop)
    {
        var names = (await _blobs.ListAsync(folder, stop)).ToLookup(name => name.EndsWith('/'));
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = stop };
        await Parallel.ForEachAsync(names[false], atOnce, async (blob, token) => await _blobs.DeleteAsync(blob, token));
        foreach (var inner in names[true])
        {
            await DeleteFolderAsync(inner, stop);
        }
    }
}
