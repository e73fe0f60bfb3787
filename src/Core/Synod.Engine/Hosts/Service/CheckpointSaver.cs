using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// Saves a shard's newest signed checkpoint in the store, next to the acceptors' votes. It checks for a new checkpoint once a minute.
/// </summary>
/// <param name="log">Stores the checkpoints.</param>
internal sealed class CheckpointSaver(Shard shard, ICheckpointLog log, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private ulong _kept;

    /// <summary>
    /// Saves the shard's newest checkpoint periodically, until it is cancelled. It also keeps the shard from falling asleep before that
    /// checkpoint is saved.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        shard.Sleep?.KeepCheckpointAsync = async () =>
        {
            await KeepAsync();
            return _kept >= shard.Status.Height;
        };
        while (true)
        {
            await KeepAsync();

            // Await the delay directly, without attaching a continuation. After a cancellation, a continuation would run on the thread
            // pool, and not on the caller's scheduler.
            await Task.Delay(Period, time, cancellationToken);
        }
    }

    /// <summary>Saves the shard's checkpoint now, if it is newer than the last one saved. It never throws.</summary>
    public async Task KeepAsync()
    {
        try
        {
            var note = await shard.CheckpointAsync(CancellationToken.None);
            var height = Checkpoint.Parse(SignedNote.Parse(note).Text).Height;
            if (height > _kept)
            {
                await log.KeepAsync(shard.Key, height, note, CancellationToken.None);
                _kept = height;
                shard.NoteRound(BackgroundWork.Checkpoints, null);
            }
        }
        catch (Exception e) when (e is UnavailableException or NoQuorumException)
        {
            // The shard's own status reports the reason.
        }
        catch (Exception e)
        {
            shard.NoteRound(
                BackgroundWork.Checkpoints, $"The newest checkpoint of {shard.Key} cannot be saved with the votes. {e.Message}", e);
        }
    }
}
