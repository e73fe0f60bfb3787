using System.Numerics;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>
/// Random lives of two wallets. Each ends by undoing all payments. A balance must then be the top-ups and the unexpired grants, computed
/// from the requests alone: no order of holds, refunds, changes, charges and backlogs makes a grant permanent money, or loses any.
/// </summary>
public class GrantWalkTests
{
    [Fact]
    public void Undoing_all_payments_leaves_the_top_ups_and_the_unexpired_grants()
    {
        var met = new SortedSet<string>(StringComparer.Ordinal);
        for (var seed = 0; seed < 25; seed++)
        {
            new Walk(seed, met).Run();
        }

        // Otherwise the walks could pass without testing the rules.
        Assert.Superset(new SortedSet<string> { "Given", "Drawn", "Returned", "Lapsed", "AgainstGrant", "InsufficientFunds" }, met);
        Assert.Superset(new SortedSet<string> { "changed", "charged back" }, met);
    }

    private sealed class Walk(int seed, SortedSet<string> met)
    {
        private static readonly string[] Holders = ["ada", "bob"];

        private readonly Random _random = new(seed);
        private readonly TestShard _shard = Open().Have(Make.Change("bob", overdraft: "15"), Make.Change("sales", overdraft: "unlimited"));
        private readonly List<(string Id, string Holder, long Until)> _credits = [];
        private readonly Dictionary<string, BigInteger> _amounts = [];
        private readonly List<string> _payments = ["none"];
        private readonly List<string> _holds = ["none"];
        private readonly HashSet<string> _chargedBack = [];
        private long _now = 2;

        public void Run()
        {
            for (var step = 0; step < 150; step++)
            {
                // Some lives begin under the rules of format 12, in which a reservation draws when it is made.
                _shard.MaxFormat = seed % 4 == 3 && step < 75 ? 12 : StoreFormats.Newest;
                Step($"t{step}", Pick(Holders), (ulong)_random.Next(1, 30));
                if (seed % 3 > 0 && _credits.Count > 0 && _random.Next(6) == 0)
                {
                    ChangeOrChargeBack($"c{step}", Pick(_credits));
                }
            }

            _holds.ForEach(hold => _shard.Do(Make.VoidIt(hold)));
            _payments.ForEach(payment => _shard.Do(Refund($"undo-{payment}", payment)));
            _shard.Next(++_now).Audit(seed % 2 == 0 ? null : () => new MemoryStream());
            foreach (var holder in Holders)
            {
                var kept = _credits.Where(credit => credit.Holder == holder && credit.Until > _now);
                var expected = kept.Aggregate(BigInteger.Zero, (sum, credit) => sum + _amounts[credit.Id]);
                Assert.Equal((seed, expected), (seed, _shard.Totals(holder).Balance(NormalSide.Credit)));
            }

            met.UnionWith(_shard.Blocks.SelectMany(block => BlockCodec.Decode(block).Entries)
                .SelectMany(entry => entry.Additions?.GrantChanges?.Select(change => change.Kind.ToString()) ?? []));
        }

        private void Step(string id, string holder, ulong amount)
        {
            var (pay, until) = (Pay(id, amount, holder), _now + _random.Next(1, 40));
            PendingTerms[] terms = [new(null), new(until - _now), new() { PostAt = Make.At(until) }];
            switch (_random.Next(12))
            {
                case 0 or 1 when Do(Give(id, amount, until, holder)):
                    Credit(id, holder, amount, until);
                    break;
                case 2 when Do(TopUp(id, amount, holder)):
                    Credit(id, holder, amount, long.MaxValue);
                    break;
                case 3 when _credits.Count > 0 && Pick(_credits).Id is var credit && Do(Refund(id, credit, 1 + (amount / 4))):
                    _amounts[credit] -= 1 + (amount / 4);
                    break;
                case 4 when _shard.Do(Columns(pay), 0) is Outcome.Applied:
                case 5 when Do(new CapturePending(pay.Id, Make.Id(Pick(_holds)), [new(1 + (amount / 4))])):
                    _payments.Add(id);
                    break;
                case 6 when Do(pay with { Pending = Pick(terms) }):
                    _payments.Add(id);
                    _holds.Add(id);
                    break;
                case 7:
                    Do(amount % 3 == 0 ? Make.VoidIt(Pick(_holds)) : Make.PostIt(Pick(_holds), 1 + (amount / 4)));
                    break;
                case 8 or 9:
                    Do(Refund(id, Pick(_payments), 1 + (amount / 4)));
                    break;
                case 10 or 11:
                    _shard.Next(_now += _random.Next(1, 8), expire: amount % 2 == 0);
                    Check();
                    break;
            }
        }

        private void ChangeOrChargeBack(string id, (string Id, string Holder, long Until) credit)
        {
            var until = _now + Math.Max(0, _random.Next(-10, 40));
            if (_random.Next(3) > 0 && Do(Expire(credit.Id, until)))
            {
                _credits[_credits.IndexOf(credit)] = credit with { Until = until };
                met.Add("changed");
            }
            else if (Do(ChargeBack(id, credit.Id)))
            {
                _amounts[credit.Id] = 0;
                _chargedBack.Add(credit.Holder);
                met.Add("charged back");
            }
        }

        private void Check()
        {
            var snapshot = SnapshotCodec.Encode(_shard.State);
            Assert.Equal(snapshot, SnapshotCodec.Encode(SnapshotCodec.Decode(snapshot)));
            foreach (var holder in Holders.Except(_chargedBack).Select(Make.Account))
            {
                Assert.True(_shard.State.TryGetAccount(holder, out var account));
                var permanent = _shard.State.GrantsOf(holder).Aggregate(account.Free(default), (rest, grant) => rest - grant.Left.Value);
                Assert.True(permanent + account.Overdraft.Limit!.Value.Value >= 0, $"Seed {seed}: {holder} has {permanent}.");
            }
        }

        private void Credit(string id, string holder, ulong amount, long until)
        {
            _credits.Add((id, holder, until));
            _amounts.Add(id, amount);
        }

        private bool Do(Command command)
        {
            var outcome = _shard.Do(command);
            met.Add((outcome as Outcome.Refused)?.Why.Code.ToString() ?? "");
            return outcome is Outcome.Applied;
        }

        private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(Math.Max(0, items.Count - 5), items.Count)];
    }
}
