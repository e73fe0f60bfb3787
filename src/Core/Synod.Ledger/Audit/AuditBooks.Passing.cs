using System.Numerics;

namespace Synod.Ledger;

/// <content>Reservations that pass through an account with a debit limit, beyond its overdraft.</content>
internal sealed partial class AuditBooks
{
    // For each such open reservation and account: the amount that its captures have brought in, and not taken out.
    private readonly Dictionary<TransactionId, Dictionary<AccountId, BigInteger>> _passedOn = [];

    /// <summary>True if an entry reserves as much for a limited account as from it, and that account has no debt.</summary>
    private bool PassesThrough(Entry entry, AccountId id) => entry is TransactionReserved { Transfers.Count: > 1 } reserved
        && _limits.GetValueOrDefault(id) is [_, ..]
        && _accounts[id] is { NormalSide: NormalSide.Credit } account
        && account.Allows(account.Sums.CreditsPosted - account.Sums.DebitsPosted)
        && GainOf(id, reserved.Transfers).IsZero
        && !GiftsOf(reserved).Any(gift => reserved.Transfers[gift.Transfer].Credit == id);

    /// <summary>Checks an entry after it is booked.</summary>
    private string? PassingProblem(Entry entry)
    {
        switch (entry)
        {
            case TransactionReserved reserved when !_isCovered && reserved.Additions?.IsPastOverdraft != true:
                NotePassing(reserved);
                return null;
            case TransactionPosted { Additions.Capture: { } capture } part:
                return PassOn(capture.Reservation, part.Transfers, capture.IsLast);
            case ResolutionEntry end:
                return PassOn(end.Id, (end as PendingPosted)?.Transfers, isLast: true);
            default:
                return null;
        }
    }

    private void NotePassing(TransactionReserved reserved)
    {
        var overdrawn = reserved.Transfers.Select(transfer => transfer.Debit).Distinct()
            .Where(id => PassesThrough(reserved, id) && IsOverdrawn(id) && !PaysWithGrants(id))
            .ToDictionary(id => id, _ => BigInteger.Zero);
        if (overdrawn.Count > 0)
        {
            _passedOn[reserved.Id] = overdrawn;
        }
    }

    private string? PassOn(TransactionId reservation, TransferList? posted, bool isLast)
    {
        if (!_passedOn.TryGetValue(reservation, out var gains))
        {
            return null;
        }

        if (isLast)
        {
            _passedOn.Remove(reservation);
        }

        if (posted is null)
        {
            return null;
        }

        foreach (var id in gains.Keys.ToArray())
        {
            var gain = GainOf(id, posted);
            gains[id] += gain;
            if (gain < 0 && gains[id] < 0 && IsOverdrawn(id))
            {
                return $"It takes more from '{id}' than '{reservation}' has brought, past the overdraft.";
            }
        }

        return null;
    }

    private bool IsOverdrawn(AccountId id) => !_accounts[id].Allows(_accounts[id].Range.Lowest);

    private static BigInteger GainOf(AccountId id, TransferList transfers) =>
        SumOf(transfers.Where(transfer => transfer.Credit == id)) - SumOf(transfers.Where(transfer => transfer.Debit == id));
}
