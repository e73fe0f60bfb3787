using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A shard as one silo calls it: on whichever silo it takes for the leader, and again while the shard moves.</summary>
internal sealed class RoutedShard(ClusterSilo caller, ShardKey key, ShardOptions options) : IShard
{
    public ShardKey Key => key;

    private CommandSender Sender => field ??= new CommandSender(this, SendAsync, options, caller.Process.Time);

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        Sender.SubmitAsync(commands, validity, cancellationToken);

    public ValueTask ConfirmAsync(CancellationToken cancellationToken) =>
        RunAsync(shard => shard.ConfirmAsync(CancellationToken.None), cancellationToken);

    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) =>
        RunAsync(shard => shard.ReachAsync(time, CancellationToken.None), cancellationToken);

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AcceptClockAsync(CancellationToken.None), cancellationToken);

    public ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AskAsync(question, CancellationToken.None), cancellationToken, question.IsUse);

    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.HeadAsync(CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.LedgersAsync(CancellationToken.None), cancellationToken);

    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.FindTransactionAsync(id, consistency, CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken) =>
        CallAsync(shard => shard.SettingsAsync(CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.KnownAmongAsync(ids, height, CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.AssetsAsync(accounts, CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.ReadAccountsAsync(accounts, CancellationToken.None), cancellationToken);

    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.FindHoldAsync(id, CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.DecisionsAsync(participant, holds, CancellationToken.None), cancellationToken);

    public ValueTask<IReadOnlyList<int>> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.LastAbortsAsync(ids, CancellationToken.None), cancellationToken);

    public ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.EraseMetadataAsync(owner, CancellationToken.None), cancellationToken);

    private async ValueTask RunAsync(Func<Shard, ValueTask> step, CancellationToken cancellationToken) => await CallAsync(
        async shard =>
        {
            await step(shard);
            return true;
        },
        cancellationToken);

    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        try
        {
            return await caller.CallLeaderAsync(
                key, leader => leader.ServeAsync(key, shard => shard.SubmitAsync(commands, validity, CancellationToken.None), isUse: true));
        }
        catch (UnavailableException)
        {
            return null;
        }
    }

    private async ValueTask<T> CallAsync<T>(Func<Shard, ValueTask<T>> call, CancellationToken cancellationToken, bool isUse = true)
    {
        var (time, start) = (caller.Process.Time, caller.Process.Time.GetTimestamp());
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await caller.CallLeaderAsync(key, leader => leader.ServeAsync(key, call, isUse));
            }
            catch (UnavailableException e) when (
                e.Reason == UnavailableReason.Draining && time.GetElapsedTime(start) < options.SubmitTimeout)
            {
                await caller.Process.PassAsync(TimeSpan.FromSeconds(0.5));
            }
        }
    }
}
