using System.Collections.Immutable;

namespace Synod.Scenarios.Year;

/// <summary>A model of one tenant's ledger, written from docs/reference/api/grants.md. It uses no code of the product.</summary>
/// <remarks>Every unit of a user's money is a <see cref="Coin"/>, so the model needs no arithmetic for draws and returns.</remarks>
internal sealed record Books
{
    public static readonly string[] Users = ["users:ada", "users:bob"];

    private const string Wallet = "wallet";

    // The place of the coins that expired grants keep for reservations.
    private const string Kept = "kept";

    private static readonly DateTimeOffset Never = DateTimeOffset.MaxValue;

    /// <summary>The state of a grant's chargeback.</summary>
    private enum Dispute
    {
        None,

        /// <summary>The giver has the coins in the wallet. Each other coin is a charge on the user's permanent money.</summary>
        Open,
        Won,

        /// <summary>A post has overdrawn the wallet by the coins of this lot. They count as in an open dispute.</summary>
        Overdrawn,
    }

    /// <summary>The open reservations.</summary>
    public ImmutableSortedDictionary<string, Estimate> Reservations { get; private init; } =
        ImmutableSortedDictionary<string, Estimate>.Empty;

    /// <summary>The sum of all lapses.</summary>
    public int Lapsed { get; private init; }

    /// <summary>The reservations that have expired.</summary>
    public ImmutableList<string> Expired { get; private init; } = [];

    /// <summary>The payments that are not refunded in full.</summary>
    public string[] Refundable => [.. Coins.Where(IsSpent).Select(coin => coin.Place).Distinct()];

    /// <summary>The transactions that gave a grant which has not expired.</summary>
    public string[] Changeable => TransactionsOf(IsUnexpiredGrant);

    /// <summary>Those of them that were never charged back.</summary>
    public string[] Disputable => TransactionsOf(lot => IsUnexpiredGrant(lot) && lot.Dispute == Dispute.None);

    /// <summary>The transactions whose chargeback is not reversed.</summary>
    public string[] Disputed => TransactionsOf(lot => lot.Dispute == Dispute.Open);

    /// <summary>True if a user's permanent money is negative.</summary>
    public bool HasDebt => Users.Any(user => AvailableOf(user) < SpareOf(user).Count());

    /// <summary>The time of the first timed work.</summary>
    public DateTimeOffset NextExpiry =>
        Users.SelectMany(WalletOf).Select(coin => Lots[coin.Lot].Expiry).Concat(Reservations.Values.Select(one => one.Expiry)).Min();

    /// <summary>The balance and the available amount of <c>cash</c>, <c>sales</c> and the users, with each user's unused grants.</summary>
    public string Balances
    {
        get
        {
            var cash = -Coins.Count(coin => !IsDisputed(coin));
            var sales = Coins.Count(IsSpent);
            return $"cash {cash} {cash}; sales {sales} {sales}; " + string.Join("; ", Users.Select(Describe));
        }
    }

    // Oldest first.
    private ImmutableArray<Lot> Lots { get; init; } = [];

    // The coins of a payment are in the order in which it drew them.
    private ImmutableArray<Coin> Coins { get; init; } = [];

    // The lots that have expired, in that order, each with the reservations of its user that were open then.
    private ImmutableArray<(int Lot, string[] Reservations)> Keeps { get; init; } = [];

    private DateTimeOffset Now { get; init; }

    /// <summary>The most that a user can pay. A debt withholds nothing from a grant.</summary>
    public int SpendableBy(string user) => Math.Max(SpareOf(user).Count(), AvailableOf(user));

    public int ReservedBy(string user) => Reservations.Values.Where(one => one.User == user).Sum(one => one.Amount);

    /// <summary>The amount that a reservation holds, or that a payment can still refund.</summary>
    public int AmountOf(string id) => Reservations.GetValueOrDefault(id)?.Amount ?? In(id).Count();

    public Books TopUp(string id, string user, int amount) => Grant(id, user, amount, Never);

    public Books Grant(string id, string user, int amount, DateTimeOffset expiry) => this with
    {
        Lots = Lots.Add(new Lot(id, user, expiry, Dispute.None)),
        Coins = Coins.AddRange(Enumerable.Range(0, amount).Select(_ => new Coin(Lots.Length, Wallet))),
    };

    /// <summary>Moves the expiry of a transaction's unexpired grants.</summary>
    public Books Change(string id, DateTimeOffset expiry) => Edit(id, IsUnexpiredGrant, lot => lot with { Expiry = expiry });

    public Books End(string id) => Change(id, Now);

    /// <summary>Reverses a transaction's unexpired grants in full, even if they are used.</summary>
    public Books ChargeBack(string id) => Edit(id, IsUnexpiredGrant, lot => lot with { Dispute = Dispute.Open });

    /// <summary>Reverses a transaction's chargeback.</summary>
    public Books Win(string id) => Edit(id, lot => lot.Dispute == Dispute.Open, lot => lot with { Dispute = Dispute.Won });

    public Books Pay(string id, string user, int amount) => Move(WalletOf(user).Take(amount), id);

    public Books Reserve(string id, string user, int amount, DateTimeOffset expiry) =>
        this with { Reservations = Reservations.Add(id, new Estimate(user, amount, expiry)) };

    /// <summary>Posts some of a reservation, or none, and releases the rest.</summary>
    public Books Resolve(string id, int posted)
    {
        var user = Reservations[id].User;
        var kept = Keeps.Where(keep => keep.Reservations.Contains(id)).SelectMany(keep => KeptOf(keep.Lot));
        Coin[] drawn = [.. kept.Concat(WalletOf(user)).Take(posted)];
        var books = (this with { Reservations = Reservations.Remove(id) }).Move(drawn, id);
        return drawn.Length == posted ? books : books with
        {
            Lots = books.Lots.Add(new Lot(id, user, Never, Dispute.Overdrawn)),
            Coins = books.Coins.AddRange(Enumerable.Range(0, posted - drawn.Length).Select(_ => new Coin(books.Lots.Length, id))),
        };
    }

    public Books Refund(string id, int amount) => Move(In(id).TakeLast(amount), Wallet);

    /// <summary>The books after the expiries and lapses up to a time.</summary>
    public Books At(DateTimeOffset time) => Reservations.Where(one => one.Value.Expiry <= time)
        .Aggregate(this with { Now = time }, (books, due) => books.Resolve(due.Key, 0) with { Expired = books.Expired.Add(due.Key) })
        .Lapse();

    private bool IsUnexpiredGrant(Lot lot) => lot.Expiry > Now && lot.Expiry != Never;

    private bool IsDisputed(Coin coin) => Lots[coin.Lot].Dispute is Dispute.Open or Dispute.Overdrawn;

    private bool IsSpent(Coin coin) => coin.Place is not (Wallet or Kept);

    private string[] TransactionsOf(Func<Lot, bool> selects) => [.. Lots.Where(selects).Select(lot => lot.Transaction).Distinct()];

    private IEnumerable<Coin> In(string place) => Coins.Where(coin => coin.Place == place);

    private IEnumerable<Coin> CoinsOf(string user) => Coins.Where(coin => Lots[coin.Lot].User == user);

    // In the order in which debits draw them.
    private IEnumerable<Coin> WalletOf(string user) => CoinsOf(user).Where(coin => coin.Place == Wallet && !IsDisputed(coin))
        .OrderBy(coin => Lots[coin.Lot].Expiry).ThenBy(coin => Lots[coin.Lot].Transaction, StringComparer.Ordinal).ThenBy(coin => coin.Lot);

    private IEnumerable<Coin> GrantedTo(string user) => WalletOf(user).Where(coin => Lots[coin.Lot].Expiry != Never);

    private IEnumerable<Coin> KeptOf(int lot) => In(Kept).Where(coin => coin.Lot == lot);

    private int KeptBy(string user) => CoinsOf(user).Count(coin => coin.Place == Kept);

    // The granted coins that the user's reservations would not draw.
    private IEnumerable<Coin> SpareOf(string user) => GrantedTo(user).Skip(ReservedBy(user) - KeptBy(user));

    private int AvailableOf(string user) => GrantedTo(user).Count() + KeptBy(user) + PermanentOf(user) - ReservedBy(user);

    private int PermanentOf(string user) => WalletOf(user).Count(coin => Lots[coin.Lot].Expiry == Never)
        - CoinsOf(user).Count(coin => IsDisputed(coin) && coin.Place != Wallet);

    private string Describe(string user)
    {
        var available = AvailableOf(user);
        var reserved = ReservedBy(user);
        var grants = SpareOf(user).GroupBy(coin => coin.Lot)
            .Select(left => $" {Lots[left.Key].Transaction}={left.Count()} until {Lots[left.Key].Expiry:s}");
        return $"{user} {available + reserved} {available}" + string.Concat(grants);
    }

    private Books Edit(string id, Func<Lot, bool> selects, Func<Lot, Lot> edit) =>
        (this with { Lots = [.. Lots.Select(lot => lot.Transaction == id && selects(lot) ? edit(lot) : lot)] }).Lapse();

    private Books Move(IEnumerable<Coin> coins, string place)
    {
        Coin[] moved = [.. coins];
        var others = Coins.Except<Coin>(moved, ReferenceEqualityComparer.Instance);
        return (this with { Coins = [.. others, .. moved.Select(coin => coin with { Place = place })] }).Lapse();
    }

    private Books Lapse()
    {
        var expired = Enumerable.Range(0, Lots.Length).Except(Keeps.Select(keep => keep.Lot)).Where(lot => Lots[lot].Expiry <= Now)
            .OrderBy(lot => Lots[lot].Expiry).ThenBy(lot => Lots[lot].Transaction, StringComparer.Ordinal);
        return expired.Aggregate(this, (books, lot) => books.KeepAll(lot)).RemoveUnneeded();
    }

    private Books KeepAll(int lot) => this with
    {
        Keeps = Keeps.Add((lot, [.. Reservations.Where(one => one.Value.User == Lots[lot].User).Select(one => one.Key)])),
        Coins = [.. Coins.Select(coin => coin == new Coin(lot, Wallet) && !IsDisputed(coin) ? coin with { Place = Kept } : coin)],
    };

    private Books RemoveUnneeded()
    {
        var needed = new List<Coin>();
        foreach (var (lot, reservations) in Keeps)
        {
            var covered = needed.Count(coin => Lots[coin.Lot].User == Lots[lot].User);
            needed.AddRange(KeptOf(lot).Take(reservations.Where(Reservations.ContainsKey).Sum(AmountOf) - covered));
        }

        var left = Coins.RemoveAll(coin => !IsSpent(coin) && !IsDisputed(coin) && Lots[coin.Lot].Expiry <= Now).AddRange(needed);
        return this with { Coins = left, Lapsed = Lapsed + Coins.Length - left.Length };
    }

    /// <summary>A reservation, which holds an amount and no coins.</summary>
    public sealed record Estimate(string User, int Amount, DateTimeOffset Expiry);

    /// <summary>The money of one transfer to a user: a grant, or permanent money.</summary>
    private sealed record Lot(string Transaction, string User, DateTimeOffset Expiry, Dispute Dispute);

    /// <summary>One unit of the lot with this index. Its place is the wallet, the kept coins, or the id of a payment.</summary>
    private sealed record Coin(int Lot, string Place);
}
