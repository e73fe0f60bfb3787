namespace Synod.Engine.Shards;

/// <summary>
/// Asks a coordinator shard which of its pending transactions with a participant were captured in part or have ended. The pages together
/// include every change before the query. The result is null if the shard's <see cref="ReservationLog"/> does not reach back that far.
/// </summary>
/// <param name="Participant">The number of the participant.</param>
/// <param name="From">The participant's cursor.</param>
/// <param name="Accounts">The participant's accounts that the caller reads; null for all.</param>
[WireName("list-reservation-changes")]
internal sealed record ListReservationChanges(
    [Field(1)] int Participant, [Field(2)] ulong From, [Field(3)] IReadOnlyList<AccountId>? Accounts)
    : ShardOperation<ReservationChanges?>
{
    /// <summary>The changes after which a page ends with its block, and the most expiries in one call.</summary>
    public const int PerPage = 1_000;

    internal override async ValueTask<ReservationChanges?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        var layout = shard.Read(state => state.Layout);
        var accounts = Accounts?.ToHashSet();
        await shard.ExpireDueAsync(IsRead, cancellationToken);
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (isKnown, size, (changed, next)) = shard.Read(state => (
            state.ReservationLog.Start <= From && From <= state.TreeSize, state.TreeSize,
            state.ReservationLog.From(From, PerPage)));
        if (!isKnown)
        {
            return null;
        }

        // Without a change the cursor stays, which saves a message to the participant.
        var through = changed.Count == 0 ? From : next ?? size;
        var ids = changed.Where(IsShared).Select(reservation => reservation.Id).Distinct().ToArray();
        return new ReservationChanges(ids, through, HasMore: next is not null, AffectsRead: changed.Any(IsRead));

        bool IsShared(Reservation reservation) =>
            reservation.Transfers.Any(one => layout.ShardOf(one.Debit) == Participant || layout.ShardOf(one.Credit) == Participant);

        bool IsRead(Reservation reservation) => accounts is null
            ? IsShared(reservation)
            : reservation.Transfers.Any(one => accounts.Contains(one.Debit) || accounts.Contains(one.Credit));
    }
}
