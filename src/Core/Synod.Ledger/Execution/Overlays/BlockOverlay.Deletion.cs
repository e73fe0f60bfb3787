using System.Collections.Immutable;

namespace Synod.Ledger;

/// <content>The rules of a ledger's deletion (docs/internals/deletion.md).</content>
internal sealed partial class BlockOverlay
{
    /// <summary>The shard's stage after the block's entries.</summary>
    public ShardStage ShardStage { get; private set; } = state.Stage;

    /// <summary>True if the shard is sealed, or has ended.</summary>
    public bool IsSealed => ShardStage.State != LedgerState.Open;

    // Only those that the block changes.
    private ImmutableDictionary<LedgerName, LedgerDeletion> Deletions { get; set; } = ImmutableDictionary<LedgerName, LedgerDeletion>.Empty;

    /// <summary>In the ledger list: a ledger's deletion after the block's entries.</summary>
    public LedgerDeletion DeletionOf(LedgerName name) => Deletions.GetValueOrDefault(name) ?? state.DeletionOf(name);

    // Work that has begun is completed. So the first step of a closing passes, and a chart that shard 0 has taken.
    private bool PassesSeal(Entry entry) => entry switch
    {
        AuthorsNamed => true,
        _ when ShardStage.HasEnded => false,
        ResolutionEntry end => Pendings.TryGetOpen(end.Id, out var reservation) && reservation.IsDue(time)
            && (MustEnd(reservation) || end == EndOfDue(reservation)),
        ChartSet => Key.Number > 0,
        _ => entry is HoldEnded or TransactionAborted or BooksClosed or TimePassed or BalanceStated or ClosedBalanceStated
            or SettingChanged or SignerChanged or AcceptorsChanged or ShardStateChanged,
    };

    private Refusal? RefusalOfStep(LedgerStateChanged entry)
    {
        var name = entry.Name;
        var before = DeletionOf(name);
        if (FindLedger(name)?.Entry is not { } ledger || ledger.Additions?.Members is not null)
        {
            return new(RefusalCode.LedgerConflict, $"The ledger '{name}' does not exist, or belongs to a consortium.");
        }

        if (entry.Step - 1 != before.Step)
        {
            return Refusals.Overtaken(name, before.Step);
        }

        return (before.State, entry.State) switch
        {
            (LedgerState.Sealed, LedgerState.Ending) when time < before.PurgeAfter =>
                new(RefusalCode.GracePeriod, $"The ledger '{name}' cannot be purged before {before.PurgeAfter}."),
            (LedgerState.Ending, LedgerState.Deleted) when entry.Ends.Count != ledger.Shards =>
                new(RefusalCode.LedgerConflict, $"The ledger '{name}' has {ledger.Layout}."),
            (LedgerState.Sealed, LedgerState.Open) => null,
            var (old, next) when next == old + 1 => null,
            var (old, next) => new(RefusalCode.LedgerConflict, $"The ledger '{name}' cannot go from {old} to {next}."),
        };
    }
}
