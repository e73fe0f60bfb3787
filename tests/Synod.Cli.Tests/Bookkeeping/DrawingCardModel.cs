using System.Collections.Immutable;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The rule of format 12: a reservation takes its coins when it is made.</summary>
internal sealed record DrawingCardModel : CardModel
{
    // A coin of permanent money.
    private const int Own = -1;

    public override int Available => Permanent + Granted.Count;

    public override int Left => Granted.Count;

    public override int Unspent => Granted.Count;

    private ImmutableDictionary<TransactionId, int[]> Coins { get; init; } = ImmutableDictionary<TransactionId, int[]>.Empty;

    public override int? FirstGrantOf(Reservation open) => Coins[open.Id] is [not Own and var grant, ..] ? grant : null;

    public override CardModel Lapse() => this with { Granted = Granted.RemoveAll(EndedGrants.Contains) };

    public override CardModel Capture(Reservation open, int amount) =>
        this with { Open = OpenAfterCapture(open, amount), Coins = Coins.SetItem(open.Id, Coins[open.Id][amount..]) };

    public override CardModel Release(Reservation open, string how, TransactionId? by = null) => base.Release(open, how, by) with
    {
        Permanent = Permanent + Coins[open.Id].Count(coin => coin == Own),
        Granted = Granted.AddRange(Coins[open.Id].Where(coin => coin != Own)),
    };

    protected override (CardModel Next, bool Overdraws) Pay(int amount, Reservation? replaced) => Take(amount);

    protected override (CardModel Next, bool Overdraws) Reserve(Reservation made, Reservation? replaced)
    {
        var (next, overdraws) = Take(made.Amount);
        return (next with { Open = Open.Add(made), Coins = Coins.Add(made.Id, [.. InOrder(made.Amount).Take(made.Amount)]) }, overdraws);
    }

    private (DrawingCardModel Next, bool Overdraws) Take(int amount)
    {
        var own = OwnPartOf(amount);
        return (this with { Permanent = Permanent - own, Granted = [.. InOrder(amount).Skip(amount)] }, own > 0 && own > Permanent);
    }

    /// <summary>The coins of all grants in the order of drawing, and then those that an amount needs beyond them.</summary>
    private int[] InOrder(int amount) =>
        [.. Granted.OrderByDescending(EndedGrants.Contains).ThenBy(coin => coin), .. Enumerable.Repeat(Own, OwnPartOf(amount))];

    private int OwnPartOf(int amount) => Math.Max(0, amount - Granted.Count);
}
