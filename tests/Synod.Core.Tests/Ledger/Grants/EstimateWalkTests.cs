using System.Numerics;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Random lives of a wallet whose jobs overlap, beside a twin that reserves nothing and pays each posted amount at once.</summary>
public class EstimateWalkTests
{
    [Fact]
    public void Estimates_that_outlast_no_grant_end_as_if_only_the_posted_amounts_had_been_paid()
    {
        var met = Play(endsBeforeExpiries: true);

        // Otherwise the walks could pass without testing the rules.
        Assert.Superset(new HashSet<string> { "overlap", "post", "capture", "replace", "Drawn", "Returned", "Lapsed" }, met);
        Assert.DoesNotContain("kept", met);
    }

    [Fact]
    public void Estimates_that_outlast_grants_never_overdraw_and_leave_no_expired_money_available() =>
        Assert.Superset(new HashSet<string> { "kept", "kept twice", "post", "capture", "replace" }, Play(endsBeforeExpiries: false));

    private static HashSet<string> Play(bool endsBeforeExpiries)
    {
        var met = new HashSet<string>();
        for (var seed = 0; seed < 25; seed++)
        {
            new Walk(seed, endsBeforeExpiries, met).Run();
        }

        return met;
    }

    private sealed class Walk(int seed, bool endsBeforeExpiries, HashSet<string> met)
    {
        private static readonly AccountId Ada = Make.Account("ada");

        private readonly Random _random = new(seed);
        private readonly TestShard _shard = Open();

        // It gets only the commands that the shard has accepted, and is compared only if no estimate outlasts a grant.
        private readonly TestShard _twin = Open();

        // The remaining amount of each open estimate.
        private readonly SortedDictionary<string, ulong> _open = new(StringComparer.Ordinal);
        private readonly List<string> _payments = [];
        private readonly List<long> _expiries = [];
        private long _now = 2;

        public void Run()
        {
            for (var step = 0; step < 150; step++)
            {
                Step($"t{step}", (ulong)_random.Next(1, 20));
            }

            EndAll();
            PassTime(100);
            _shard.Audit();
            Assert.Empty(_shard.State.GrantsOf(Ada));
            met.UnionWith(_shard.Blocks.SelectMany(block => BlockCodec.Decode(block).Entries)
                .SelectMany(entry => entry.Additions?.GrantChanges?.Select(change => change.Kind.ToString()) ?? []));
        }

        private void Step(string id, ulong amount)
        {
            switch (_random.Next(14))
            {
                case 0:
                    DoOnBoth(TopUp(id, amount));
                    break;
                case 1 or 2:
                    _expiries.Add(_now + _random.Next(2, 30));
                    DoOnBoth(Give(id, amount, _expiries[^1]));
                    break;
                case 3 when DoOnBoth(Pay(id, amount)):
                    _payments.Add(id);
                    break;
                case 4 or 5 or 6 when _shard.Do(Hold(id, amount)) is Outcome.Applied:
                    met.Add(_open.Count > 0 ? "overlap" : "alone");
                    _open.Add(id, amount);
                    break;
                case 7 when _open.Count > 0:
                    Post(PickOpen());
                    break;
                case 8 when _open.Count > 0:
                    Capture(id, PickOpen());
                    break;
                case 9 when _open.Count > 0:
                    Replace(id, PickOpen(), amount);
                    break;
                case 10 when _payments.Count > 0:
                    DoOnBoth(Refund(id, _payments[_random.Next(_payments.Count)], 1 + (amount / 4)));
                    break;
                case 11 or 12 or 13:
                    PassTime(_random.Next(1, 5));
                    break;
            }
        }

        private string PickOpen() => _open.Keys.ElementAt(_random.Next(_open.Count));

        private void Post(string estimate)
        {
            _open.Remove(estimate, out var remaining);
            var price = (ulong)_random.Next((int)remaining + 1);
            _shard.Have(price == 0 ? Make.VoidIt(estimate) : Make.PostIt(estimate, price));
            NotePaid("post", estimate, price);
        }

        private void Capture(string id, string estimate)
        {
            var part = (ulong)_random.Next(1, (int)_open[estimate] + 1);
            _shard.Have(new CapturePending(Make.Id(id), Make.Id(estimate), [Make.Units(part)]));
            _open[estimate] -= part;
            if (_open[estimate] == 0)
            {
                _open.Remove(estimate);
            }

            NotePaid("capture", id, part);
        }

        // The successor is another estimate, or the price. Either may be more than remained.
        private void Replace(string id, string estimate, ulong amount)
        {
            var isPrice = _random.Next(2) == 0;
            var successor = isPrice ? Pay(id, amount) : Hold(id, amount);
            if (_shard.Do(successor with { Replaces = Make.Id(estimate), IfRemaining = [Make.Units(_open[estimate])] }) is Outcome.Refused)
            {
                Assert.True(amount > _open[estimate], $"Seed {seed}: {id} is covered, and was refused.");
                return;
            }

            _open.Remove(estimate);
            if (isPrice)
            {
                NotePaid("replace", id, amount);
            }
            else
            {
                _open.Add(id, amount);
            }
        }

        /// <summary>Lets the twin pay an amount that the shard has posted under an id.</summary>
        private void NotePaid(string way, string id, ulong amount)
        {
            if (amount > 0)
            {
                met.Add(way);
                _payments.Add(id);
                Mirror(Pay(id, amount));
            }
        }

        private bool DoOnBoth(Command command)
        {
            var isApplied = _shard.Do(command) is Outcome.Applied;
            if (isApplied)
            {
                Mirror(command);
            }

            return isApplied;
        }

        private void Mirror(Command command)
        {
            if (endsBeforeExpiries)
            {
                _twin.Have(command);
            }
        }

        private void EndAll()
        {
            while (_open.Count > 0)
            {
                Post(PickOpen());
            }
        }

        private void PassTime(long seconds)
        {
            _now += seconds;
            if (_expiries.RemoveAll(expiry => expiry <= _now) > 0 && endsBeforeExpiries)
            {
                EndAll();
            }

            _shard.Next(_now).Commit();
            _twin.Next(_now).Commit();
            Check();
        }

        private void Check()
        {
            var grants = _shard.State.GrantsOf(Ada);
            var expired = grants.Where(grant => grant.ExpiresAt <= Make.At(_now)).ToArray();
            met.UnionWith(expired.Take(2).Select((_, i) => i == 0 ? "kept" : "kept twice"));
            Assert.True(_shard.State.TryGetAccount(Ada, out var account));
            Assert.True(account.Free(default) >= SumOf(grants.Select(grant => grant.Left)), $"Seed {seed}: permanent money is overdrawn.");
            Assert.All(expired, grant => Assert.True(grant.Left.IsZero));
            Assert.True(SumOf(grants.Select(grant => grant.Reserved)) <= account.Totals.DebitsPending.Value, $"Seed {seed} keeps more.");
            if (endsBeforeExpiries)
            {
                Assert.Equal((seed, MoneyOf(_twin)), (seed, MoneyOf(_shard)));
            }
        }

        private static BigInteger SumOf(IEnumerable<Amount> amounts) => amounts.Aggregate(BigInteger.Zero, (sum, one) => sum + one.Value);

        private static string MoneyOf(TestShard shard) => string.Join(", ", shard.State.GrantsOf(Ada)
            .Select(grant => $"{grant.Transaction} {grant.Left.Value + grant.Reserved.Value}")
            .Append($"= {shard.Totals("ada").Balance(NormalSide.Credit)}"));
    }
}
