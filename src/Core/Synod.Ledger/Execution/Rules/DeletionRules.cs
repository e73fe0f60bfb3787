namespace Synod.Ledger;

/// <summary>
/// A ledger is deleted in steps (docs/internals/deletion.md). The ledger list records each step, and each shard is sealed before it ends.
/// </summary>
internal readonly struct DeletionRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private PendingOverlay Pendings => block.Pendings;

    /// <summary>
    /// True if a sealed shard accepts an entry. It completes work that has begun, such as a due reservation, a prepared leg, the first
    /// step of a closing, or a chart that shard 0 has taken. A shard that has ended completes nothing.
    /// </summary>
    public bool PassesSeal(Entry entry) => entry switch
    {
        AuthorsNamed => true,
        _ when block.ShardStage.HasEnded => false,
        ResolutionEntry end => Pendings.TryGetOpen(end.Id, out var reservation) && reservation.IsDue(Time)
            && (block.FreezeRules.MustEnd(reservation) || block.ReservationRules.IsEndOfDue(reservation, end)),
        ChartSet => block.Key.Number > 0,
        _ => entry is HoldEnded or TransactionAborted or BooksClosed or TimePassed or BalanceStated or ClosedBalanceStated
            or SettingChanged or SignerChanged or AcceptorsChanged or ShardStateChanged,
    };

    /// <summary>In the ledger list: the refusal of a step that may not follow the ledger's last one; null if it may.</summary>
    public Refusal? RefusalOfStep(LedgerStateChanged entry)
    {
        var name = entry.Name;
        var before = block.DeletionOf(name);
        if (block.FindLedger(name)?.Entry is not { } ledger || ledger.Additions?.Members is not null)
        {
            return new(RefusalCode.LedgerConflict, $"The ledger '{name}' does not exist, or belongs to a consortium.");
        }

        if (entry.Step - 1 != before.Step)
        {
            return Refusals.Overtaken(name, before.Step);
        }

        return (before.State, entry.State) switch
        {
            (LedgerState.Sealed, LedgerState.Ending) when Time < before.PurgeAfter =>
                new(RefusalCode.GracePeriod, $"The ledger '{name}' cannot be purged before {before.PurgeAfter}."),
            (LedgerState.Ending, LedgerState.Deleted) when entry.Ends.Count != ledger.Shards =>
                new(RefusalCode.LedgerConflict, $"The ledger '{name}' has {ledger.Layout}."),
            (LedgerState.Sealed, LedgerState.Open) => null,
            var (old, next) when next == old + 1 => null,
            var (old, next) => new(RefusalCode.LedgerConflict, $"The ledger '{name}' cannot go from {old} to {next}."),
        };
    }
}
