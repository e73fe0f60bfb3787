using Synod.Client;
using TransactionStatus = Synod.Client.TransactionStatus;

namespace Synod.Gateway;

/// <content>Transactions and the journal.</content>
internal static partial class ResponseMapper
{
    public static TransactionDetails Of(TransactionView view)
    {
        var creation = view.Creation;
        var place = view.CreatedIn;
        var reserved = creation as TransactionReserved;
        var resolution = view is { Resolution: { } entry, ResolvedIn: { } end } ? Of(entry, end, view.DroppedAccounts) : null;
        return new TransactionDetails(
            creation.Id, resolution?.Kind ?? (reserved is null ? TransactionStatus.Posted : TransactionStatus.Pending), creation.Transfers,
            creation.Reference.Value, view.Metadata, SaltOf(view.MetadataSalt), place.Shard, place.Height, place.Index, place.Timestamp,
            reserved?.Expiry, creation.Original, view.ReversedBy, resolution, Of(view.Seen))
        {
            EffectiveAt = EffectiveDates.Find(view),
            Balances = view.Accounts?.Select(BalanceOf).ToArray(),
            Assets = view.Assets,
            Revision = view.Revision,
            Reversals = view.Reversals,
            OriginalReference = view.OriginalReference?.Value,
            PastOverdraft = creation.Additions?.IsPastOverdraft ?? false,
            PartOf = creation.Additions?.Capture?.Reservation,
            Total = creation.Additions?.Total,
            Bounds = creation.Additions?.Bounds,
            PostAt = creation.Additions?.PostAt,
            GrantChanges = GrantChangesOf(creation),
            Remaining = view.Remaining,
        };
    }

    public static MetadataHistory Of(IReadOnlyList<MetadataVersion> versions, AccessKeys? keys) => new(
    [
        .. versions.Select(version => new MetadataVersionDetails(
            version.Revision, version.Metadata, SaltOf(version.MetadataSalt), version.Place.Height, version.Place.Index,
            version.Place.Timestamp, Of(version.Author, keys))),
    ]);

    public static IEnumerable<JournalLine> LinesOf(JournalPage page, LedgerCalendar calendar) => JournalRow.Of(page).Select(row =>
        new JournalLine(
            calendar.DayOf(row.Entry.Place.Time), row.Entry.Place.Time, row.Entry.Id, row.Account, row.Debit, row.Credit, row.Currency,
            row.Asset, row.Entry.Reference.Value, row.Text));

    public static AccountBalance BalanceOf(ListedAccount listed) =>
        new(listed.Account.Id, listed.Account.Asset, listed.Account.Totals.Balance(listed.Account.NormalSide), listed.Available);

    public static GrantChangeDetails[]? GrantChangesOf(CommandResult.Previewed preview) =>
        GrantChangesOf(preview.GrantChanges, preview.Reserves);

    public static LapseDetails[]? LapsesOf(CommandResult.Previewed preview) => preview.Lapses
        ?.Select(due => new LapseDetails(due.Account, due.Grant.Giver, due.Asset, due.Grant.Transaction, due.Grant.Left)).ToArray();

    private static ResolutionDetails Of(ResolutionEntry entry, EntryPlace place, IReadOnlyList<AccountId>? dropped)
    {
        (TransactionStatus Kind, IReadOnlyList<Transfer> Transfers) end = entry switch
        {
            PendingPosted posted => (TransactionStatus.Posted, posted.Transfers),
            PendingVoided => (TransactionStatus.Voided, []),
            PendingExpired => (TransactionStatus.Expired, []),
            _ => throw new InvalidOperationException($"An entry {entry.GetType().Name} ends no reservation."),
        };
        return new ResolutionDetails(end.Kind, end.Transfers, place.Height, place.Index, place.Timestamp)
        {
            GrantChanges = GrantChangesOf(entry),
            ReplacedBy = (entry as PendingVoided)?.ReplacedBy,
            DroppedAccounts = dropped,
        };
    }

    private static GrantChangeDetails[]? GrantChangesOf(Entry entry) =>
        GrantChangesOf(entry.Additions?.GrantChanges, isPending: entry is TransactionReserved);

    private static GrantChangeDetails[]? GrantChangesOf(IReadOnlyList<GrantChange>? changes, bool isPending) => changes is null
        ? null
        : [.. changes.Select(change => Of(change) with { Pending = isPending ? true : null })];

    private static GrantChangeDetails Of(GrantChange change) =>
        new(change.Transfer, change.Kind, change.Transaction, change.ExpiresAt, change.Amount);
}
