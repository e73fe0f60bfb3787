namespace Synod.Runtime;

/// <content>The loop during the <see cref="ShardPauses"/>.</content>
public sealed partial class Shard
{
    private readonly ShardPauses _pauses;

    /// <summary>Waits until no pause lasts. Meanwhile it confirms leadership for the reads that need no new block.</summary>
    private async ValueTask SitOutPausesAsync(CancellationToken cancellationToken)
    {
        while (_pauses.IsPaused && !_draining)
        {
            if (_mailbox.TakeConfirmationsUpTo(_chain.State.HeadTimestamp) is not [_, ..] confirmations)
            {
                await _pauses.WaitAsync(cancellationToken);
                continue;
            }

            try
            {
                Volatile.Write(ref _turnStart, _ports.Time.GetTimestamp());
                await _proposer.ConfirmAsync(cancellationToken);
                Volatile.Write(ref _turnStart, NoTurn);
            }
            catch
            {
                _mailbox.PutBack(confirmations);
                throw;
            }

            confirmations.ForEach(c => c.Done.TrySetResult());
        }
    }
}
