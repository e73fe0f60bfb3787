using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Wraps a local shard that may fall asleep. A call first wakes the shard if it is asleep, and is counted so that the shard stays awake
/// until the call ends.
/// </summary>
/// <param name="first">The shard as it was opened.</param>
/// <param name="wakeAsync">Opens the shard again after it has fallen asleep.</param>
/// <param name="timeout">How long a call waits for the shard to recover.</param>
/// <param name="time">The clock for the timeout.</param>
internal sealed class WakingShard(Shard first, Func<CancellationToken, Task<Shard>> wakeAsync, TimeSpan timeout, TimeProvider time) : IShard
{
    private volatile Shard _shard = first;

    public ShardKey Key => _shard.Key;

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.SubmitAsync(commands, validity, cancellationToken), cancellationToken);

    public ValueTask ConfirmAsync(CancellationToken cancellationToken) =>
        RunAsync(shard => shard.ConfirmAsync(cancellationToken), cancellationToken);

    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) =>
        RunAsync(shard => shard.ReachAsync(time, cancellationToken), cancellationToken);

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AcceptClockAsync(cancellationToken), cancellationToken);

    public ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AskAsync(question, cancellationToken), cancellationToken, question.IsUse);

    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.HeadAsync(cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.LedgersAsync(cancellationToken), cancellationToken);

    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.FindTransactionAsync(id, consistency, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.SettingsAsync(cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.KnownAmongAsync(ids, height, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AssetsAsync(accounts, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.ReadAccountsAsync(accounts, cancellationToken), cancellationToken);

    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.FindHoldAsync(id, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.DecisionsAsync(participant, holds, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<int>> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.LastAbortsAsync(ids, cancellationToken), cancellationToken);

    public ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.EraseMetadataAsync(owner, cancellationToken), cancellationToken);

    private async ValueTask RunAsync(Func<Shard, ValueTask> step, CancellationToken cancellationToken) => await CallAsync(
        async shard =>
        {
            await step(shard);
            return true;
        },
        cancellationToken);

    private async ValueTask<T> CallAsync<T>(Func<Shard, ValueTask<T>> call, CancellationToken cancellationToken, bool isUse = true)
    {
        var shard = _shard;
        while (!shard.Sleep!.TryBeginCall())
        {
            shard = await wakeAsync(cancellationToken);
            _shard = shard;
        }

        try
        {
            // Wait for the shard to recover, unless its acceptors are failing, such as on a full disk. The call is then refused at once.
            if (!shard.IsRecovered && shard.Unavailable?.Reason != UnavailableReason.NoQuorum)
            {
                await AwaitRecoveryAsync(shard, cancellationToken);
            }

            return await call(shard);
        }
        finally
        {
            shard.Sleep.EndCall(isUse);
        }
    }

    private async Task AwaitRecoveryAsync(Shard shard, CancellationToken cancellationToken)
    {
        try
        {
            await shard.Started.WaitAsync(timeout, time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or UnavailableException)
        {
            // Go on with the call, which fails with the shard's own reason for being unavailable.
        }
    }
}
