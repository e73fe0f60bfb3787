namespace Synod.Ledger;

/// <content>Deletions: their steps in the ledger list, and the entries of a sealed shard.</content>
internal sealed partial class AuditBooks
{
    private readonly Dictionary<LedgerName, LedgerStateChanged> _steps = [];
    private ShardStateChanged? _stage;

    /// <summary>Checks an entry before it is booked, or notes its step.</summary>
    private string? DeletionProblem(Entry entry)
    {
        var stage = _stage;
        switch (entry)
        {
            case not AuthorsNamed when stage?.State == LedgerState.Ending:
                return "It follows the end of the shard.";
            case ShardStateChanged changed:
                _stage = changed;
                return changed.Step <= stage?.Step ? "The shard has a later step of the deletion." : null;
            case LedgerStateChanged changed:
                _steps.Remove(changed.Name, out var last);
                _steps.Add(changed.Name, changed);
                return changed.Step - 1 == (last?.Step ?? 0) && Follows(changed, last)
                    ? null
                    : $"It is not a next step of the deletion of '{changed.Name}'.";
            default:
                return stage?.State == LedgerState.Sealed && IsOfClient(entry) ? "The ledger is sealed." : null;
        }
    }

    private static bool Follows(LedgerStateChanged entry, LedgerStateChanged? last) => entry.State switch
    {
        LedgerState.Sealed => last is null or { State: LedgerState.Open },
        LedgerState.Open => last?.State == LedgerState.Sealed,
        LedgerState.Ending => last?.State == LedgerState.Sealed && last.PurgeAfter <= entry.Timestamp,
        LedgerState.Deleted => last?.State == LedgerState.Ending,
        _ => last?.State == LedgerState.Deleted,
    };

    private bool IsOfClient(Entry entry) => entry is PendingPosted posted
        ? !(_reserved.GetValueOrDefault(posted.Id)?.Additions?.PostAt <= entry.Timestamp)
        : entry is TransactionEntry or TransactionPrepared or PendingVoided or AccountOpened or AccountChanged or MetadataChanged
            or GrantExpiryChanged or GrantKept or DayBegun or LimitPeriodSet or LimitsPassed or LimitWarned;
}
