using Synod.Ledger;
using static Synod.Engine.Tests.Orders;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>
/// Random lives of a wallet with grants, whose jobs overlap, and are captured, settled, refunded and corrected. A twin reserves nothing,
/// and pays or gets back each amount at once. No estimate outlasts a grant, so both must always have the same money.
/// </summary>
public class BillingWalkTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task It_ends_as_if_only_the_real_prices_had_been_paid(int payeesShard)
    {
        var met = new HashSet<string>();
        for (var seed = 0; seed < 5; seed++)
        {
            await using var bank = await StartAsync();
            await new Walk(bank, On(payeesShard, 2), seed, met).RunAsync();
        }

        // Otherwise the walks could pass without testing the rules.
        Assert.Superset(new HashSet<string> { "capture", "less", "more", "late", "lowered", "raised", "refund" }, met);
    }

    private sealed class Walk(ShardedBank bank, AccountId payee, int seed, HashSet<string> met)
    {
        private const int Estimate = 10;
        private const int Timeout = 20;

        private static readonly AccountId Twin = On(0, 3);

        private readonly Random _random = new(seed);
        private readonly List<Purchase> _open = [];
        private readonly List<Purchase> _ended = [];
        private readonly List<int> _expiries = [];
        private int _now;
        private int _ids;

        public async Task RunAsync()
        {
            await bank.DoAsync(Pay("top-up", null, (World, Wallet, 10_000), (World, Twin, 10_000)));
            for (var step = 0; step < 120; step++)
            {
                await StepAsync(_random.Next(1, 2 * Estimate));
                Assert.Equal((seed, step, await MoneyOfAsync(Twin)), (seed, step, await MoneyOfAsync(Wallet)));
            }
        }

        private Task StepAsync(int amount) => _random.Next(12) switch
        {
            0 or 1 => GrantAsync(amount, life: _random.Next(10, 90)),
            2 or 3 or 4 => ReserveAsync(),
            5 when _open.Find(job => job.Charges is [] && _now < job.Began + Timeout) is { } job => CaptureAsync(job),
            6 or 7 when _open.Count > 0 => SettleAsync(_open[_random.Next(_open.Count)], amount),
            8 or 9 when _ended.Count > 0 => CorrectAsync(_ended[_random.Next(_ended.Count)], amount),
            10 when _ended.Count > 0 => RefundAsync(_ended[_random.Next(_ended.Count)]),
            _ => PassAsync(_random.Next(1, 12)),
        };

        private async Task GrantAsync(int amount, int life)
        {
            // One transaction gives both grants, so that they have the same place among the others.
            var expiry = Timestamp.From(bank.Time.GetUtcNow().AddSeconds(life - 0.5));
            var grants = Pay(NextId(), null, (World, Wallet, (ulong)amount), (World, Twin, (ulong)amount));
            await bank.DoAsync(grants with { Expiries = [new(0, expiry), new(1, expiry)] });
            _expiries.Add(_now + life);
        }

        private async Task ReserveAsync()
        {
            var reservation = Pay(NextId(), new PendingTerms(Timeout), (Wallet, payee, Estimate));
            await bank.DoAsync(reservation);
            _open.Add(new Purchase(reservation.Id, _now));
        }

        private async Task CaptureAsync(Purchase job)
        {
            var id = NextId();
            await bank.CaptureAsync(id, 2, of: job.Id.Value);
            await ChargeTwinAsync(job, TransactionId.Parse(id), 2, "capture");
        }

        private async Task SettleAsync(Purchase job, int due)
        {
            var price = job.Price + due;
            var step = await new OrderBilling(bank.Ledger).SettleAsync(new SettlePending(job.Id, new Amount((ulong)price)), default);
            Assert.Equal("new", Say(step.Result));
            await ChargeTwinAsync(job, step.Id, due, _now > job.Began + Timeout ? "late" : price > Estimate ? "more" : "less");
            _open.Remove(job);
            _ended.Add(job);
        }

        private async Task CorrectAsync(Purchase job, int price)
        {
            var correction = new CorrectTransaction(job.Id, [new Transfer(Wallet, payee, new Amount((ulong)price))]);
            var steps = await new OrderBilling(bank.Ledger).CorrectAsync(correction, preview: false, default);
            var refundable = job.Charges.Select(charge => charge.Left).Where(left => left > 0).ToArray();
            var excess = job.Price - price;
            var refusal = excess > refundable.Sum() ? "AmountExceedsOriginal"
                : excess > refundable.LastOrDefault() && payee != On(0, 2) ? "BatchApart"
                : null;
            Assert.Equal(refusal, steps is [{ Result: CommandResult.Refused refused }] ? Say(refused) : null);
            if (refusal is not null)
            {
                return;
            }

            if (excess < 0)
            {
                await ChargeTwinAsync(job, steps.Single().Id, -excess, "raised");
            }

            foreach (var charge in Enumerable.Reverse(job.Charges))
            {
                var part = Math.Clamp(job.Price - price, 0, charge.Left);
                await RefundTwinAsync(charge, part, "lowered");
                job.Price -= part;
            }
        }

        private async Task RefundAsync(Purchase job)
        {
            if (job.Charges.Find(charge => charge.Left > 0) is { } charge)
            {
                await bank.DoAsync(new ReverseTransaction(TransactionId.Parse(NextId()), charge.Id) { Amounts = [new Amount(1)] });
                await RefundTwinAsync(charge, 1, "refund");
            }
        }

        private async Task PassAsync(int seconds)
        {
            if (_expiries.RemoveAll(expiry => expiry <= _now + seconds) > 0)
            {
                foreach (var job in _open.ToArray())
                {
                    await SettleAsync(job, _random.Next(1, 2 * Estimate));
                }
            }

            _now += seconds;
            await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(seconds));
        }

        private async Task ChargeTwinAsync(Purchase job, TransactionId charged, int amount, string way)
        {
            var payment = Pay(NextId(), null, (Twin, payee, (ulong)amount));
            await bank.DoAsync(payment);
            job.Charges.Add(new Charge(charged, payment.Id) { Left = amount });
            job.Price += amount;
            met.Add(way);
        }

        private async Task RefundTwinAsync(Charge charge, int amount, string way)
        {
            if (amount > 0)
            {
                await bank.DoAsync(new ReverseTransaction(TransactionId.Parse(NextId()), charge.OfTwin) { Amounts = [new((ulong)amount)] });
                charge.Left -= amount;
                met.Add(way);
            }
        }

        private async Task<string> MoneyOfAsync(AccountId id)
        {
            var view = (await bank.Ledger.RunAsync(new FindAccount(id), default))!;
            var grants = view.Grants.Select(grant => $"{grant.Transaction} {grant.Left.Value + grant.Reserved.Value}");
            return $"{string.Join(", ", grants)} = {view.Account.Totals.Balance(NormalSide.Credit)}";
        }

        private string NextId() => $"t{_ids++}";
    }

    /// <summary>A job of the wallet, with the second in which it was reserved.</summary>
    private sealed record Purchase(TransactionId Id, int Began)
    {
        public List<Charge> Charges { get; } = [];

        public int Price { get; set; }
    }

    /// <summary>A transaction that has charged the wallet, and the twin's payment of the same amount.</summary>
    private sealed record Charge(TransactionId Id, TransactionId OfTwin)
    {
        /// <summary>The amount that was not given back.</summary>
        public int Left { get; set; }
    }
}
