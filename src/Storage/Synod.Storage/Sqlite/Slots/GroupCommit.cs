using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Group commit (DeWitt et al. 1984): the writes that arrive while the file is busy are committed together, and one flush makes all of them
/// durable.
/// </summary>
/// <param name="file">The file, which is flushed at every commit.</param>
/// <param name="commit">Makes changes atomically, and returns the outcome of each.</param>
internal sealed class GroupCommit<TChange, TOutcome>(SqliteFile file, Func<SqliteSession, IReadOnlyList<TChange>, TOutcome[]> commit)
{
    private readonly Lock _lock = new();

    // Guarded by _lock: the writes of the next commit. The first waiting writer commits for all.
    private List<Waiting> _next = [];

    /// <summary>Makes a change; it is durable when this returns. Once the write has begun, cancellation does not stop it.</summary>
    /// <exception cref="StoreException">The disk or SQLite failed; the outcome of the write is unknown.</exception>
    public async ValueTask<TOutcome> WriteAsync(TChange change, CancellationToken cancellationToken)
    {
        var waiting = new Waiting(change, cancellationToken);
        bool isFirst;
        lock (_lock)
        {
            isFirst = _next.Count == 0;
            if (_next.Count == _next.Capacity)
            {
                // While the disk hangs, no commit takes the writes that have timed out.
                _next.RemoveAll(earlier => earlier.IsGivenUp());
            }

            _next.Add(waiting);
        }

        if (isFirst)
        {
            await CommitAsync(TakeNext);
        }

        return await waiting.Outcome.Task;
    }

    private async ValueTask CommitAsync(Func<List<Waiting>> take)
    {
        List<Waiting>? group = null;
        try
        {
            var outcomes = await file.WriteAsync(
                session =>
                {
                    // Taken only once the file is free, so that writes that arrive meanwhile join this commit.
                    group = take();
                    return commit(session, group.ConvertAll(waiting => waiting.Change));
                },
                CancellationToken.None);
            for (var i = 0; i < outcomes.Length; i++)
            {
                group![i].Outcome.SetResult(outcomes[i]);
            }
        }
        catch (Exception) when (group is { Count: > 1 })
        {
            // Retried one by one, so that one write (too large for the disk, for example) does not fail the others.
            foreach (var waiting in group)
            {
                await CommitAsync(() => [waiting]);
            }
        }
        catch (Exception error)
        {
            (group ?? take()).ForEach(waiting => waiting.Outcome.SetException(error));
        }
    }

    private List<Waiting> TakeNext()
    {
        lock (_lock)
        {
            var taken = _next;
            _next = [];
            taken.RemoveAll(waiting => waiting.IsGivenUp());
            return taken;
        }
    }

    private sealed class Waiting(TChange change, CancellationToken cancellationToken)
    {
        public TChange Change => change;

        /// <summary>True if the caller has cancelled; the write must then not begin.</summary>
        public bool IsGivenUp() => cancellationToken.IsCancellationRequested && Outcome.TrySetCanceled(cancellationToken);

        // Asynchronous continuations: the next commit must not wait for the callers of this one.
        public TaskCompletionSource<TOutcome> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A write to a slot.</summary>
/// <param name="Shard">The slot's shard.</param>
/// <param name="State">The acceptor's promise and vote.</param>
/// <param name="Version">The version that is replaced; null if the slot is new.</param>
internal sealed record SlotChange(ShardKey Shard, long Number, SlotState State, long? Version);
