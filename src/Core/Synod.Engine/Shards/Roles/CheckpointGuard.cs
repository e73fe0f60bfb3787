using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Detects that the acceptors have lost a shard's newest blocks, by comparing a new leader's recovered chain with the last signed
/// checkpoint in the store. Without this check, the leader would sign a second, different block at the same height, unless its index
/// happened to reveal the loss.
/// </summary>
/// <param name="origin">The log name (origin) that this store currently puts into the shard's checkpoints.</param>
internal sealed partial class CheckpointGuard(ShardKey shard, string origin, ShardPorts ports, ILogger log)
{
    private StoredCheckpoint? _stored;
    private bool _wasRead;
    private bool _isDone;
    private string? _logged;

    /// <summary>
    /// Reads the shard's last signed checkpoint from the store. Call it before the chain is recovered, since another leader may store a
    /// newer checkpoint afterwards.
    /// </summary>
    public async ValueTask ReadAsync(CancellationToken cancellationToken)
    {
        if (_isDone || _stored is not null)
        {
            return;
        }

        await TryAsync(FindAsync, "cannot be read, so a loss of its newest votes may go unnoticed", cancellationToken);

        async Task FindAsync(ICheckpointLog checkpoints, CancellationToken token)
        {
            _stored = await checkpoints.FindAsync(shard, token);
            _wasRead = true;
        }
    }

    /// <summary>
    /// Checks that the recovered chain reaches the stored checkpoint. If that checkpoint is damaged or is not this store's, and is at least
    /// as far as the chain, it is deleted. It would otherwise prevent the chain's own checkpoint from being stored.
    /// </summary>
    /// <exception cref="CorruptRecordException">The store has signed a block that the chain lacks.</exception>
    /// <exception cref="StoreException">The recovery must be repeated.</exception>
    public async ValueTask CheckAsync(ShardState state, CancellationToken cancellationToken)
    {
        // The checkpoint could not be read before the recovery, so try again. If it is ahead of the chain now, another leader may have
        // stored it since. That proves no loss, so the recovery is repeated.
        if (!_wasRead)
        {
            await ReadAsync(cancellationToken);
            if (_stored?.Height > state.Height)
            {
                throw new StoreException($"The stored checkpoint of {shard} was read late, so the recovery is repeated.");
            }
        }

        var stored = _stored;
        _stored = null;
        _isDone = true;
        if (stored is null)
        {
            return;
        }

        var signed = Verify(stored.Note, state.Signers);
        if (signed?.Height > state.Height)
        {
            throw new CorruptRecordException(
                $"The stored checkpoint of {shard} signs block {signed.Height}, and the acceptors have no block after {state.Height}. "
                + "Votes were lost. Put them back, or restore a backup with --replace --after-loss.")
            {
                IsOfOneShard = true,
            };
        }

        if (stored.Height < state.Height || (stored.Height == state.Height && signed?.BlockHash == state.HeadHash))
        {
            return;
        }

        LogReplaced(log, shard, stored.Height);
        await TryAsync(
            (checkpoints, token) => checkpoints.DeleteAsync(shard, stored, token).AsTask(), "cannot be deleted", cancellationToken);
    }

    // Parses a signed checkpoint. Returns null unless it has this store's origin, and is signed with the chain's newest key or with a new
    // key that the chain has not recorded yet.
    private Checkpoint? Verify(string text, SignerHistory signers)
    {
        if (!SignedNote.TryParse(text, out var note) || !Checkpoint.TryParse(note.Text, out var checkpoint) || checkpoint.Origin != origin)
        {
            return null;
        }

        var keys = ports.Signer.Keys.All.Select(key => key.PublicKey)
            .Where(key => !signers.HasNamed(key) || key.Span.SequenceEqual(signers.Newest!.Key.Span));
        return note.Verify(keys.Select(key => VerifierKey.For(origin, key))) ? checkpoint : null;
    }

    // Runs an operation on the stored checkpoints, and only logs a failure. The checkpoints may be kept in a single storage account, and
    // the shard must keep working without that account as long as a majority of acceptors responds.
    private async Task TryAsync(Func<ICheckpointLog, CancellationToken, Task> use, string failure, CancellationToken cancellationToken)
    {
        if (ports.Checkpoints is not { } checkpoints)
        {
            return;
        }

        var timeout = ports.Store.Plan.Acceptors.Count == 1 ? Timeouts.Acceptor : Timeouts.StoredCheckpoint;
        using var limit = new CancellationTokenSource(timeout, ports.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await use(checkpoints, linked.Token);
        }
        catch (Exception e) when (e is (StoreException or OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            // Warn only once: each retry of the recovery gets here, and an outage may last for days.
            var level = failure == _logged ? LogLevel.Debug : LogLevel.Warning;
            LogFailure(log, level, shard, failure, e.Message);
            _logged = failure;
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(
        EventId = 2211, Level = LogLevel.Warning,
        Message = "The stored checkpoint of {Shard} for block {Height} is damaged or left from before a restore, and is replaced.")]
    private static partial void LogReplaced(ILogger log, ShardKey shard, ulong height);

    /// <summary>
    /// Logs that a stored checkpoint cannot be read or deleted: as a warning at first, and at debug level for each failed retry.
    /// </summary>
    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(EventId = 2212, Message = "The stored checkpoint of {Shard} {Failure}: {Reason}")]
    private static partial void LogFailure(ILogger log, LogLevel level, ShardKey shard, string failure, string reason);
}
