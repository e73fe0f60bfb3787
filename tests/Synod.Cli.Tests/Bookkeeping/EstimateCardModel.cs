using System.Collections.Immutable;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>A reservation holds an amount, and takes coins when it is posted. A grant that ends keeps those that it still needs.</summary>
internal sealed record EstimateCardModel : CardModel
{
    public override int Available => Permanent + Unspent - Reserved;

    public override int Left => Math.Max(0, Granted.Count - Claim);

    public override int Unspent => Granted.Count + Kept.Count;

    /// <summary>For each coin of an ended grant, the oldest first: the reservations that may take it.</summary>
    private ImmutableList<ImmutableHashSet<TransactionId>> Kept { get; init; } = [];

    /// <summary>The reserved amount for which no coin is kept.</summary>
    private int Claim => Math.Max(0, Reserved - Kept.Count);

    /// <summary>The reserved amount that permanent money must cover.</summary>
    private int Uncovered => Math.Max(0, Claim - Granted.Count);

    public override int? FirstGrantOf(Reservation open) => open.Amount > 0 && Granted is [var grant, ..] ? grant : null;

    public override CardModel Lapse()
    {
        var needed = WithoutSurplus();
        var count = Math.Min(Granted.Count(EndedGrants.Contains), needed.Claim);
        return this with
        {
            Granted = Granted.RemoveAll(EndedGrants.Contains),
            Kept = needed.Kept.AddRange(Enumerable.Repeat(Open.Select(one => one.Id).ToImmutableHashSet(), count)),
        };
    }

    public override CardModel Capture(Reservation open, int amount) => Take(amount, open) with { Open = OpenAfterCapture(open, amount) };

    protected override (CardModel Next, bool Overdraws) Pay(int amount, Reservation? replaced) => Judge(Take(amount, replaced));

    protected override (CardModel Next, bool Overdraws) Reserve(Reservation made, Reservation? replaced) => Judge(this with
    {
        Open = Open.Add(made),
        Kept = Kept.ConvertAll(coin => MayTake(replaced, coin) ? coin.Add(made.Id) : coin),
    });

    private static bool MayTake(Reservation? open, ImmutableHashSet<TransactionId> coin) =>
        open is { Amount: > 0 } && coin.Contains(open.Id);

    private (CardModel Next, bool Overdraws) Judge(EstimateCardModel changed)
    {
        var next = changed.WithoutSurplus();
        var takesPermanentMoney = next.Permanent < Permanent || next.Uncovered > Uncovered;
        return (next, takesPermanentMoney && next.Permanent < next.Uncovered);
    }

    /// <summary>Takes the coins that are kept for a reservation, then those of the other grants, and then permanent money.</summary>
    private EstimateCardModel Take(int amount, Reservation? open)
    {
        var taken = Enumerable.Range(0, Kept.Count).Where(place => MayTake(open, Kept[place])).Take(amount).ToHashSet();
        var granted = Math.Min(amount - taken.Count, Granted.Count);
        return this with
        {
            Kept = [.. Kept.Where((_, place) => !taken.Contains(place))],
            Granted = Granted.RemoveRange(0, granted),
            Permanent = Permanent - (amount - taken.Count - granted),
        };
    }

    /// <summary>A coin stays only if its reservations need more than the older coins.</summary>
    private EstimateCardModel WithoutSurplus()
    {
        var needed = new List<ImmutableHashSet<TransactionId>>();
        foreach (var coin in Kept)
        {
            if (needed.Count < Open.Where(one => coin.Contains(one.Id)).Sum(one => one.Amount))
            {
                needed.Add(coin);
            }
        }

        return this with { Kept = [.. needed] };
    }
}
