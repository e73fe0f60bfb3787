using System.Collections.Immutable;

namespace Synod.Scenarios.Year;

/// <summary>A model of one tenant's ledger, written from docs/reference/api/grants.md. It uses no code of the product.</summary>
/// <remarks>Every unit of a user's money is a <see cref="Coin"/>, so the model needs no arithmetic for draws and returns.</remarks>
internal sealed record Books
{
    public static readonly string[] Users = ["users:ada", "users:bob"];

    private const string Wallet = "wallet";

    /// <summary>The open reservations, and when each expires.</summary>
    public ImmutableSortedDictionary<string, DateTimeOffset> Reservations { get; private init; } =
        ImmutableSortedDictionary<string, DateTimeOffset>.Empty;

    /// <summary>The sum of all lapses.</summary>
    public int Lapsed { get; private init; }

    /// <summary>The reservations that have expired.</summary>
    public ImmutableList<string> Expired { get; private init; } = [];

    /// <summary>The payments that are not refunded in full.</summary>
    public string[] Refundable => [.. Coins.Where(IsSpent).Select(coin => coin.Place).Distinct()];

    /// <summary>The balance and the available amount of <c>cash</c>, <c>sales</c> and the users, with each user's unused grants.</summary>
    public string Balances => string.Join("; ", [
        $"cash {-Coins.Length} {-Coins.Length}", $"sales {Coins.Count(IsSpent)} {Coins.Count(IsSpent)}",
        .. Users.Select(user => $"{user} {Coins.Count(coin => coin.User == user && !IsSpent(coin))} {Available(user)}"
            + string.Concat(WalletOf(user).Select(coin => coin.Grant).OfType<string>().CountBy(grant => grant)
                .Select(grant => $" {grant.Key}={grant.Value}")))]);

    // In the order in which debits draw them.
    private ImmutableArray<Coin> Coins { get; init; } = [];

    private DateTimeOffset Now { get; init; }

    public int Available(string user) => WalletOf(user).Count();

    /// <summary>The amount that a reservation holds, or that a payment can still refund.</summary>
    public int AmountOf(string id) => In(id).Count();

    public Books TopUp(string user, int amount) => Grant(null, user, amount, DateTimeOffset.MaxValue);

    public Books Grant(string? id, string user, int amount, DateTimeOffset expiry) => this with
    {
        Coins = [.. Coins.Concat(Enumerable.Range(0, amount).Select(_ => new Coin(user, id, expiry, Wallet))).OrderBy(coin => coin.Expiry)],
    };

    public Books Pay(string id, string user, int amount) => Move(WalletOf(user).Take(amount), id);

    public Books Reserve(string id, string user, int amount, DateTimeOffset expiry) =>
        Pay(id, user, amount) with { Reservations = Reservations.Add(id, expiry) };

    /// <summary>Posts some of a reservation, or none, and releases the rest.</summary>
    public Books Resolve(string id, int posted) => Move(In(id).Skip(posted), Wallet) with { Reservations = Reservations.Remove(id) };

    public Books Refund(string id, int amount) => Move(In(id).TakeLast(amount), Wallet);

    /// <summary>The books after the expiries and lapses up to a time.</summary>
    public Books At(DateTimeOffset time) => Reservations.Where(one => one.Value <= time)
        .Aggregate(this with { Now = time }, (books, due) => books.Resolve(due.Key, 0) with { Expired = books.Expired.Add(due.Key) })
        .Lapse();

    private bool IsSpent(Coin coin) => coin.Place != Wallet && !Reservations.ContainsKey(coin.Place);

    private IEnumerable<Coin> In(string place) => Coins.Where(coin => coin.Place == place);

    private IEnumerable<Coin> WalletOf(string user) => In(Wallet).Where(coin => coin.User == user);

    private Books Move(IEnumerable<Coin> coins, string place)
    {
        var moved = coins.ToHashSet<Coin>(ReferenceEqualityComparer.Instance);
        return (this with { Coins = [.. Coins.Select(coin => moved.Contains(coin) ? coin with { Place = place } : coin)] }).Lapse();
    }

    private Books Lapse()
    {
        var left = Coins.RemoveAll(coin => coin.Place == Wallet && coin.Expiry <= Now);
        return this with { Coins = left, Lapsed = Lapsed + Coins.Length - left.Length };
    }

    /// <summary>One unit. Its grant is null for permanent money. Its place is the wallet, or the id of a reservation or payment.</summary>
    private sealed record Coin(string User, string? Grant, DateTimeOffset Expiry, string Place);
}
