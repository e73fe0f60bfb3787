namespace Synod.Ledger;

/// <content>
/// The rules, and the facts about the staged entry that they share. Each rule is a struct around the overlay, so using one allocates
/// nothing.
/// </content>
internal sealed partial class BlockOverlay
{
    public AccountRules AccountRules => new(this);

    public ChartRules ChartRules => new(this);

    public DateRules DateRules => new(this);

    public DebitRules DebitRules => new(this);

    public DeletionRules DeletionRules => new(this);

    public EstimateRules EstimateRules => new(this);

    public FreezeRules FreezeRules => new(this);

    public FundsRules FundsRules => new(this);

    public GrantRules GrantRules => new(this);

    public HoldRules HoldRules => new(this);

    public KeepRules KeepRules => new(this);

    public LimitRules LimitRules => new(this);

    public PassingRules PassingRules => new(this);

    public ReplacementRules ReplacementRules => new(this);

    public ReservationRules ReservationRules => new(this);

    public ScheduledGrantRules ScheduledGrantRules => new(this);

    public TransactionRules TransactionRules => new(this);

    public TransferRules TransferRules => new(this);

    public WarningRules WarningRules => new(this);

    /// <summary>
    /// The account side whose reservations caused the refusal of the last staged entry; null if it was not refused for that reason.
    /// </summary>
    public AccountSide? Lacking { get; set; }

    /// <summary>The reservation that the staged entry ends or captures.</summary>
    public Reservation? Ending { get; set; }

    /// <summary>The hold that the staged entry ends or reduces.</summary>
    public PlacedHold EndingHold { get; set; }

    /// <summary>The rest of the reservation that the previous entry replaced; null after any other entry.</summary>
    public Reservation? Replaced { get; private set; }

    /// <summary>
    /// True if the staged entry is a successor that moves no more than remained. Like a capture, it ignores funds and freezes.
    /// </summary>
    public bool IsCovered { get; set; }

    /// <summary>True if the next entry must be the successor of a reservation.</summary>
    public bool AwaitsSuccessor => Replaced is not null;

    /// <summary>Makes an account part of the staged entry; null if this shard has no such account.</summary>
    public StagedAccount? StageAccount(AccountId id)
    {
        var place = Accounts.FindNumber(id);
        return place >= 0 ? Accounts.Stage(place, Holds.HeldOf(place)) : Accounts.StageSupposed(id);
    }

    /// <summary>Releases the pending amount and posts the given one. Accounts of other shards are skipped.</summary>
    public void Apply(Transfer transfer, Amount pending, Amount posted)
    {
        StageAccount(transfer.Debit)?.ApplyDebit(pending, posted);
        StageAccount(transfer.Credit)?.ApplyCredit(pending, posted);
    }

    /// <summary>The refusal of an account that this shard does not have.</summary>
    public Refusal Missing(AccountId id) =>
        Elsewhere(id) is { } other ? Refusals.CrossShard(id, other, state.Key) : Refusals.AccountNotFound(id);
}
