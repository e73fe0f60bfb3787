namespace Synod.Ledger;

/// <content>
/// A freeze holds back scheduled payments. The leader does not post them, and clients may end them although they are due. A replay still
/// accepts their posting, since stored blocks have such entries.
/// </content>
internal sealed partial class BlockOverlay
{
    // The accounts, also of other shards, whose freeze the block begins or ends; null for none.
    private HashSet<AccountId>? _freezesChanged;

    private Func<Reservation, bool> MustEndRule => field ??= MustEnd;

    /// <summary>True if a reservation is due, and no freeze holds it back.</summary>
    public bool MustEnd(Reservation reservation) => reservation.IsDue(time) && !reservation.IsHeldBack(IsFrozen);

    /// <summary>The first open reservation of earlier blocks on a side of an account that <see cref="MustEnd"/>; null for none.</summary>
    public Reservation? FirstDueOf(AccountSide side, bool onlyScheduled = false) => Pendings.FirstDueOf(side, MustEndRule, onlyScheduled);

    private bool IsFrozen(AccountSide side) =>
        Accounts.TryGet(side.Account, out var account) ? side.IsFrozenIn(account) : FreezeNote.Freezes(Settings.FreezeNotes, side);

    private void ToggleFreeze(AccountId id)
    {
        // A transaction with pastFreeze opens an account and freezes it again, which must not cost a pass over its reservations.
        _freezesChanged ??= [];
        if (!_freezesChanged.Add(id))
        {
            _freezesChanged.Remove(id);
        }

        Pendings.RestartSearches();
    }

    private void CommitSetting(Setting setting)
    {
        var sides = FreezeNote.AccountOf(setting) is { } id ? AccountSide.BothOf(id) : [];
        var wasFrozen = Array.Exists(sides, IsFrozen);
        Set(setting);
        if (wasFrozen != Array.Exists(sides, IsFrozen))
        {
            ToggleFreeze(sides[0].Account);
        }
    }

    /// <summary>Call it after the accounts, the reservations and the settings are merged.</summary>
    private void MergeFreezesInto(ShardState target)
    {
        foreach (var draft in Pendings.Touched)
        {
            if (draft.IsOpen)
            {
                target.ApplyFreezesTo(draft.Reservation);
            }
        }

        if (_freezesChanged is null)
        {
            return;
        }

        foreach (var reservation in _freezesChanged.SelectMany(AccountSide.BothOf).SelectMany(target.PendingBook.Of))
        {
            target.ApplyFreezesTo(reservation);
        }
    }
}
