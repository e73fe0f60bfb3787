using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// A step of a transaction across shards (docs/internals/cross-shard.md). Ledgers send it to their shards; clients do not.
/// </summary>
public abstract record CrossShardCommand : Command
{
    /// <summary>
    /// The earliest time for the command's block, regardless of the shard's clock. Another clock has already reached it.
    /// </summary>
    public virtual Timestamp NotBefore => default;
}

/// <summary>Asks a participant to hold its leg. The same command is a repeat while the leg is held.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Home">The number of the shard that will decide.</param>
/// <param name="Attempt">Which attempt, from 1.</param>
/// <param name="IsPending">True if the transaction only reserves.</param>
/// <param name="Transfers">Those of its transfers that touch the participant, in order.</param>
/// <param name="Assets">The asset of each transfer.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PrepareTransaction(
    TransactionId Id, int Home, int Attempt, bool IsPending, TransferList Transfers, ValueList<Asset> Assets) : CrossShardCommand
{
    /// <summary>True to post regardless of overdrafts.</summary>
    public bool PastOverdraft { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastFreeze"/>
    public bool PastFreeze { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastLimits"/>
    public bool PastLimits { get; init; }

    /// <summary>True for the leg of a total, in which an account that gives nothing may be closed or frozen.</summary>
    public bool SkipsEmptySource { get; init; }

    /// <summary>True for the leg of a reservation that replaces none. A shard whose memory is full refuses only such a leg.</summary>
    public bool AddsReservation { get; init; }

    /// <summary>True for the leg of a reversal. It takes only permanent money, so it may debit an account that has grants.</summary>
    public bool IsReversal { get; init; }
}

/// <summary>Asks the home to commit a transaction, after all participants have agreed.</summary>
/// <param name="Transaction">The client's command: a <see cref="SubmitTransaction"/> or a <see cref="ReverseTransaction"/>.</param>
/// <param name="Agreement">The others' votes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DecideTransaction(Command Transaction, Agreement Agreement) : CrossShardCommand
{
    /// <summary>
    /// If amounts are computed: the estimates that the other shards hold, one for each transfer. The decided amounts may be lower.
    /// Otherwise null.
    /// </summary>
    public ValueList<Amount>? Estimates { get; init; }
}

/// <summary>Asks the home to abort an attempt. It is a repeat if the attempt, or the transaction itself, is already decided.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Attempt">Which attempt, from 1.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AbortTransaction(TransactionId Id, int Attempt) : CrossShardCommand;

/// <summary>Tells a participant that the home has posted its held leg, in full or in part.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Position">The position in the participant's tree of the <see cref="TransactionPrepared"/>.</param>
/// <param name="Decision">The home's entry with the decision.</param>
/// <param name="Transfers">The posted transfers: those of the hold, each with at most its held amount.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CommitHold(
    TransactionId Id, ulong Position, EntryReference Decision, TransferList Transfers) : CrossShardCommand
{
    /// <summary>The decision's effective date. A transaction has the same one on all shards.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>The part of the reservation that it posts; null if the reservation is not posted in parts.</summary>
    public CapturedPart? Part { get; init; }
}

/// <summary>Tells a participant that its held leg will not be posted.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Position">The position in the participant's tree of the <see cref="TransactionPrepared"/>.</param>
/// <param name="Decision">The home's entry with the decision.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReleaseHold(TransactionId Id, ulong Position, EntryReference Decision) : CrossShardCommand;

/// <summary>
/// Closes a shard's books in two steps. In the first, the shard stops deciding transactions effective before a date. The second records
/// that all shards have done so, and that their earlier decisions are recorded.
/// </summary>
/// <param name="Before">The date, not in the future. The same date again is a repeat.</param>
/// <param name="IsSettled">False for the first of the two steps, true for the second.</param>
public sealed record CloseBooks(Timestamp Before, bool IsSettled) : CrossShardCommand
{
    /// <inheritdoc/>
    public override Timestamp NotBefore => Before;
}
