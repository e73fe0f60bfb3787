using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The estimated bytes of heap that state takes, with a snapshot's copy and the spare room of its tables. All estimates are in this file.
/// They decide no outcome of a replay, so a release may change them.
/// </summary>
/// <param name="Accounts">Accounts, with their changed terms and debit limits.</param>
/// <param name="Pending">Open reservations, their legs on other shards, and their part of their accounts' totals and limits.</param>
/// <param name="Grants">Grants and their notes.</param>
/// <param name="Ledgers">Open shards, the list of ledgers, and API keys.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct StateSize(long Accounts, long Pending, long Grants, long Ledgers)
{
    // An account's row, its slots in hash tables, the head of its statement, and its place in the order of a search.
    private const int PerAccount = 160;
    private const int PerChangedAccount = 192;
    private const int PerDistinctTerms = 160;
    private const int PerLimit = 272;

    // An account with anything pending has wide totals, and lists of its reservations.
    private const int PerWideTotals = 384;
    private const int PerReservation = 288;
    private const int PerTransfer = 160;
    private const int PerDraw = 160;
    private const int PerCountedDebit = 128;
    private const int PerGrant = 416;
    private const int PerHolder = 224;
    private const int PerGrantNote = 512;
    private const int PerShard = 64 << 10;
    private const int PerListedLedger = 512;
    private const int PerKeyRecord = 1 << 10;

    /// <summary>The sum of the parts.</summary>
    public long Bytes => Accounts + Pending + Grants + Ledgers;

    /// <summary>Names the largest part, for messages.</summary>
    public string LargestPart => new[]
    {
        (Bytes: Accounts, Name: "accounts"), (Bytes: Pending, Name: "pending transactions"), (Bytes: Grants, Name: "grants"),
        (Bytes: Ledgers, Name: "shards, ledgers and API keys"),
    }.MaxBy(part => part.Bytes).Name;

    /// <summary>The size of API keys that have had so many changes.</summary>
    public static StateSize OfKeys(int records) => new(0, 0, 0, (long)records * PerKeyRecord);

    /// <summary>This size after a part of it has changed.</summary>
    public StateSize Replace(StateSize before, StateSize after) => new(
        Accounts - before.Accounts + after.Accounts, Pending - before.Pending + after.Pending, Grants - before.Grants + after.Grants,
        Ledgers - before.Ledgers + after.Ledgers);

    /// <summary>Takes constant time.</summary>
    internal static StateSize Of(ShardState state)
    {
        var accounts = state.AccountBook;
        var grants = state.GrantBook;
        var limits = state.LimitBook.Size;
        return new(
            ((long)accounts.Count * PerAccount) + accounts.NameBytes + ((long)accounts.ChangedCount * PerChangedAccount)
                + ((long)accounts.TermCount * PerDistinctTerms) + limits.Accounts,
            state.PendingBook.Bytes + state.HoldBook.PendingBytes + ((long)accounts.WideTotals.Count * PerWideTotals) + limits.Pending,
            (grants.Count * PerGrant) + ((long)grants.ByHolder.Count * PerHolder) + ((long)grants.Notes.Count * PerGrantNote),
            PerShard + ((long)state.Ledgers.Count * PerListedLedger));
    }

    /// <summary>The size of one account's debit limits.</summary>
    internal static StateSize Of(LimitCounter[] counters) =>
        new(counters.Length * PerLimit, counters.Sum(counter => (long)counter.Open.Count) * PerCountedDebit, 0, 0);

    internal static long BytesOf(Reservation reservation) =>
        BytesOfReservation(reservation.Id, reservation.Transfers) + (PerDraw * ((reservation.Draws ?? reservation.Gifts)?.Count ?? 0));

    /// <summary>The legs of a payment are held only for a moment, and do not count.</summary>
    internal static long BytesOf(Hold hold) => hold.IsPending ? BytesOfReservation(hold.Id, hold.Transfers) : 0;

    /// <summary>The bytes for which an accepted command needs room; 0 for one that must go on when memory is full.</summary>
    /// <param name="command">The command.</param>
    /// <param name="entry">Its entry, with its changes of grants.</param>
    /// <param name="opened">The accounts that the chart opens for it.</param>
    /// <param name="inLimits">The bytes that it adds to debit limits.</param>
    /// <param name="chart">The chart, which may give limits to new accounts.</param>
    internal static long BytesAddedBy(Command command, Entry entry, Account[] opened, long inLimits, Chart chart)
    {
        var bytes = 0L;
        foreach (var account in opened)
        {
            bytes += BytesOfAccount(account.Id, chart.DebitLimitsOf(account.Id));
        }

        // A scheduled grant has found its room when it was reserved.
        var given = (entry as TransactionEntry)?.Additions?.GrantChanges?.Count(change => change.Kind == GrantChangeKind.Given) ?? 0;
        return bytes + (given * PerGrant) + entry switch
        {
            AccountOpened when command is OpenAccount open => BytesOfAccount(open.Id, chart.DebitLimitsOf(open.Id, open.DebitLimits)),
            AccountChanged => inLimits,
            TransactionReserved reserved => BytesOfReservation(reserved.Id, reserved.Transfers) + inLimits,
            TransactionPrepared leg when command is PrepareTransaction { AddsReservation: true } =>
                BytesOfReservation(leg.Id, leg.Transfers) + inLimits,
            LedgerCreated ledger => PerListedLedger + ((long)ledger.Shards * PerShard),
            _ => 0,
        };
    }

    private static long BytesOfAccount(AccountId id, ValueList<DebitLimit>? limits) => PerAccount + id.AsSpan().Length
        + (limits is null ? 0 : PerChangedAccount + (limits.Count * PerLimit));

    // Each id is in memory twice while a snapshot for a shared index is written.
    private static long BytesOfReservation(TransactionId id, TransferList transfers)
    {
        long bytes = PerReservation + (2 * id.AsSpan().Length);
        foreach (ref readonly var transfer in transfers.AsSpan())
        {
            bytes += PerTransfer + (2 * (transfer.Debit.AsSpan().Length + transfer.Credit.AsSpan().Length));
        }

        return bytes;
    }
}

/// <summary>A leader's limit on the state of a shard. A replay has none, since processes differ in memory.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IStateLimit
{
    /// <summary>The bytes that the shard may add now, as <see cref="StateSize"/> counts them; 0 or less for none.</summary>
    long FindRoom();

    /// <summary>The refusal of a command that needs more.</summary>
    Refusal Refuse();
}
