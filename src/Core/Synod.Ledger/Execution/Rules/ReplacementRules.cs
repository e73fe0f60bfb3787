namespace Synod.Ledger;

/// <summary>
/// A transaction may replace a reservation. The ledger then writes two entries: the reservation's release, and its successor.
/// </summary>
internal readonly struct ReplacementRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private GrantOverlay Grants => block.Grants;

    /// <summary>True if a successor moves, between each pair of accounts, no more than remained of its reservation.</summary>
    public static bool Covers(TransferList remained, TransferList successor)
    {
        var left = new Dictionary<(AccountId, AccountId), UInt128>();
        foreach (var (debit, credit, amount) in remained)
        {
            left[(debit, credit)] = left.GetValueOrDefault((debit, credit)) + amount.Value;
        }

        foreach (var (debit, credit, amount) in successor)
        {
            var rest = left.GetValueOrDefault((debit, credit));
            if (amount.Value > rest)
            {
                return false;
            }

            left[(debit, credit)] = rest - amount.Value;
        }

        return true;
    }

    /// <summary>Stages the release of a reservation whose successor is the next entry.</summary>
    public Refusal? Stage(PendingVoided release)
    {
        if (block.ReservationRules.StageEnd(release, null) is { } refusal)
        {
            return refusal;
        }

        // The successor draws on expired grants, and must find only the released amounts there.
        foreach (var (holder, _, _) in block.Ending!.Transfers)
        {
            if (Grants.FirstDueOf(holder, Time) is { } due)
            {
                return GrantRefusals.Due(holder, due);
            }
        }

        return block.RefusalInConsortium("replacements");
    }
}
