using Riok.Mapperly.Abstractions;
using Synod.Client;
using TransactionStatus = Synod.Client.TransactionStatus;

namespace Synod.Gateway;

/// <content>Transactions and the journal.</content>
internal static partial class ResponseMapper
{
    public static TransactionDetails Of(TransactionView view)
    {
        var reserved = view.Creation as TransactionReserved;
        var resolution = view is { Resolution: { } entry, ResolvedIn: { } end } ? Of(entry, end, view.DroppedAccounts) : null;
        return Map(
            view,
            resolution,
            status: resolution?.Kind ?? (reserved is null ? TransactionStatus.Posted : TransactionStatus.Pending),
            expiresAt: reserved?.Expiry,
            effectiveAt: EffectiveDates.Find(view),
            pastOverdraft: view.Creation.Additions?.IsPastOverdraft ?? false,
            grantChanges: GrantChangesOf(view.Creation));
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

    [UserMapping]
    public static AccountBalance BalanceOf(ListedAccount listed) =>
        new(listed.Account.Id, listed.Account.Asset, listed.Account.Totals.Balance(listed.Account.NormalSide), listed.Available);

    public static GrantChangeDetails[]? GrantChangesOf(CommandResult.Previewed preview) =>
        GrantChangesOf(preview.GrantChanges, preview.Reserves);

    public static LapseDetails[]? LapsesOf(CommandResult.Previewed preview) => preview.Lapses
        ?.Select(due => new LapseDetails(due.Account, due.Grant.Giver, due.Asset, due.Grant.Transaction, due.Grant.Left)).ToArray();

    [MapNestedProperties(nameof(TransactionView.CreatedIn)), MapNestedProperties(nameof(TransactionView.Creation))]
    [MapNestedProperties(nameof(@TransactionView.Creation.Additions))]
    [MapProperty(nameof(@TransactionView.Creation.Original), nameof(TransactionDetails.Reverses))]
    [MapProperty(nameof(@TransactionView.Creation.Additions.Capture.Reservation), nameof(TransactionDetails.PartOf))]
    [MapProperty(nameof(TransactionView.Accounts), nameof(TransactionDetails.Balances))]
    [MapperIgnoreSource(nameof(TransactionView.Resolution)), MapperIgnoreSource(nameof(TransactionView.ResolvedIn))]
    [MapperIgnoreSource(nameof(TransactionView.Status)), MapperIgnoreSource(nameof(TransactionView.DroppedAccounts))]
    [MapperIgnoreSource(nameof(TransactionView.Refunded)), MapperIgnoreSource(nameof(TransactionView.RefundedAmounts))]
    private static partial TransactionDetails Map(
        TransactionView view, ResolutionDetails? resolution, TransactionStatus status, Timestamp? expiresAt, Timestamp? effectiveAt,
        bool pastOverdraft, IReadOnlyList<GrantChangeDetails>? grantChanges);

    [UserMapping]
    private static string TextOf(Reference reference) => reference.Value;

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

    private static GrantChangeDetails[]? GrantChangesOf(IReadOnlyList<GrantChange>? changes, bool isPending) =>
        changes?.Select(change => Map(change, pending: isPending ? true : null)).ToArray();

    [MapperIgnoreSource(nameof(GrantChange.Giver))]
    private static partial GrantChangeDetails Map(GrantChange change, bool? pending);
}
