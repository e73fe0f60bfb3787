using System.Diagnostics.CodeAnalysis;

namespace Synod.Index;

/// <summary>Limits the pieces that the merges and publications of all shards hold in memory together.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class UploadTurns(int count)
{
    private readonly SemaphoreSlim _free = new(count);

    /// <summary>Waits for a turn, and returns the running upload.</summary>
    /// <param name="upload">Reads a piece into memory, and sends it.</param>
    public async Task<Task> BeginAsync(Func<Task> upload)
    {
        await _free.WaitAsync();
        return RunAsync(upload);
    }

    private async Task RunAsync(Func<Task> upload)
    {
        try
        {
            await upload();
        }
        finally
        {
            _free.Release();
        }
    }
}
