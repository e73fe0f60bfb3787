namespace Synod.Ledger;

/// <content>Scheduled grants that are due. Each is given before any debit of its holder, so a backlog never decides what pays.</content>
public sealed partial class BlockDraft
{
    /// <summary>Posts the due scheduled grants to an account. Returns false if the block has no room.</summary>
    private bool TryGiveDue(AccountId holder)
    {
        var income = new AccountSide(holder, IsDebit: false);
        while (Overlay.Pendings.Promised.HasHolder(holder) && Overlay.FirstDueOf(income, DueSearch.Gifts) is { } due)
        {
            if (!TryExpire(due))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Posts the due scheduled grants to the payers of a scheduled payment. One that gives grants draws from none.</summary>
    private bool TryGiveBefore(Reservation due) => Overlay.Pendings.Promised.AreNone || !due.PostsWhenDue || due.Gifts is not null
        || due.Transfers.All(transfer => TryGiveDue(transfer.Debit));
}
