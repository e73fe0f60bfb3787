namespace Synod.Ledger.Tests;

/// <summary>The running values of an account's grants, against a plain list.</summary>
public class AccountGrantsTests
{
    [Fact]
    public void The_next_grant_and_the_sums_follow_random_changes()
    {
        var random = new Random(1);
        var grants = AccountGrants.None;
        var plain = new SortedDictionary<int, Grant>();
        for (var step = 0; step < 5_000; step++)
        {
            var number = random.Next(12);
            var grant = new Grant(Make.Id($"g{number % 3}"), Make.At(number / 3), Make.Account("promo"), Some(), Some())
            {
                OriginalExpiresAt = number % 2 == 0 ? Make.At(100 + number) : null,
            };

            grants = grants.With(grant, out var before);
            Assert.Equal(plain.GetValueOrDefault(number) is { IsSpent: false } kept ? kept : null, before);
            plain[number] = grant;

            Grant[] expected = [.. plain.Values.Where(one => !one.IsSpent)];
            Assert.Equal(expected, grants);
            Assert.Equal(expected.FirstOrDefault(one => !one.Left.IsZero), grants.Next);
            Assert.Equal(expected.Sum(one => (int)one.Left.Value), (int)grants.Left);
            Assert.Equal(expected.Count(one => one.OriginalExpiresAt is not null), grants.ChangedCount);
            Assert.Equal(expected.Where(one => one.ExpiresAt == grant.ExpiresAt && !one.Left.IsZero), grants.LeftAt(grant.ExpiresAt));
        }

        Amount Some() => new((uint)random.Next(3) / 2 * (uint)random.Next(1, 9));
    }

    [Fact]
    public void Estimates_reserve_the_usable_amounts_in_order_whichever_expiry_is_read()
    {
        var random = new Random(1);
        var grants = AccountGrants.None;
        for (var step = 0; step < 2_000; step++)
        {
            var changed = Numbered(random.Next(12), left: (uint)random.Next(4)) with { ReturnedAt = step % 5 == 0 ? Make.At(9) : default };
            grants = grants.With(changed, out _);
            foreach (var estimated in new[] { (uint)random.Next(20), (uint)random.Next(20) })
            {
                var claimed = grants.Where(one => one.IsUsable).SelectMany(one => Enumerable.Repeat(one, (int)one.Left.Value))
                    .Take((int)estimated).GroupBy(one => one, (key, same) => KeyValuePair.Create(key, same.Count())).ToDictionary();
                var expected = grants.Select(one => (one.ExpiresAt, Left: (int)one.Left.Value - claimed.GetValueOrDefault(one))).ToArray();

                Assert.Equal(expected, grants.ShownBeside(estimated).Select(one => (one.ExpiresAt, (int)one.Left.Value)));
                Assert.Equal(
                    grants.ShownBeside(estimated).Where((_, place) => !grants.ElementAt(place).Left.IsZero),
                    Enumerable.Range(0, 4).SelectMany(second => grants.ShownLeftAt(Make.At(second), estimated)));
            }
        }
    }

    [Fact]
    public void Reading_one_expiry_does_not_copy_the_other_grants()
    {
        var shard = Wallets.Open().Have([.. Enumerable.Range(0, 500).Select(i => Wallets.Give($"g{i}", 1, until: 100 + i))]);
        shard.Have(Wallets.Hold("job", 499)).Commit();
        var ada = Make.Account("ada");
        Assert.True(Assert.Single(shard.State.GrantsLeftAt(ada, Make.At(598))).Left.IsZero);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var count = shard.State.GrantsLeftAt(ada, Make.At(599)).Count();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2_000);
        Assert.Equal(1, count);
    }

    private static Grant Numbered(int number, uint left) =>
        new(Make.Id($"g{number % 3}"), Make.At(number / 3), Make.Account("promo"), new Amount(left), Amount.Zero);
}
