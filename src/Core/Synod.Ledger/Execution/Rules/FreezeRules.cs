namespace Synod.Ledger;

/// <summary>
/// A freeze holds back scheduled payments. The leader does not post them, and clients may end them although they are due. A replay still
/// accepts their posting, since stored blocks have such entries.
/// </summary>
internal readonly struct FreezeRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private AccountOverlay Accounts => block.Accounts;

    private PendingOverlay Pendings => block.Pendings;

    /// <summary>True if a reservation is due, and no freeze holds it back.</summary>
    public bool MustEnd(Reservation reservation) => reservation.IsDue(Time) && !reservation.IsHeldBack(IsFrozen);

    /// <summary>True if a freeze forbids amounts on a side of an account, which may be on another shard.</summary>
    private bool IsFrozen(AccountSide side) =>
        Accounts.TryGet(side.Account, out var account) ? side.IsFrozenIn(account) : FreezeNote.Freezes(block.Settings.FreezeNotes, side);

    /// <summary>Notes that an account's freeze begins or ends.</summary>
    public void Toggle(AccountId id)
    {
        // A transaction with pastFreeze opens an account and freezes it again, which must not cost a pass over its reservations.
        block.FreezesChanged ??= [];
        if (!block.FreezesChanged.Add(id))
        {
            block.FreezesChanged.Remove(id);
        }

        Pendings.RestartSearches();
    }

    /// <summary>Commits a setting, which may be the note that an account of another shard is frozen or open again.</summary>
    public void CommitSetting(Setting setting)
    {
        var sides = FreezeNote.AccountOf(setting) is { } id ? AccountSide.BothOf(id) : [];
        var wasFrozen = Array.Exists(sides, IsFrozen);
        block.Set(setting);
        if (wasFrozen != Array.Exists(sides, IsFrozen))
        {
            Toggle(sides[0].Account);
        }
    }

    /// <summary>
    /// Tells the state which reservations are held back. Call it after the accounts, the reservations and the settings are merged.
    /// </summary>
    public void MergeInto(ShardState target)
    {
        foreach (var draft in Pendings.Touched)
        {
            if (draft.IsOpen)
            {
                target.ApplyFreezesTo(draft.Reservation);
            }
        }

        if (block.FreezesChanged is null)
        {
            return;
        }

        foreach (var reservation in block.FreezesChanged.SelectMany(AccountSide.BothOf).SelectMany(target.PendingBook.Of))
        {
            target.ApplyFreezesTo(reservation);
        }
    }
}
