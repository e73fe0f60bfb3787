using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The list of grants, against sorting the requests.</summary>
public class ListGrantsTests
{
    private static readonly Timestamp Day = Timestamp.From(new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    [InlineData(3, 1_000)]
    public async Task Pages_have_each_matching_grant_once_by_expiry_and_then_by_account(int shards, int limit)
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(new CreateLedger(Bank, shards) { Together = shards > 1 ? 1 : null }, default);
        var given = new List<(Timestamp Expiry, string Holder, string Id)>();
        foreach (var owner in new[] { "ada", "bob", "bobby", "cy", "dan" })
        {
            await server.SubmitAsync(Bank, [Open(owner + ":promo", Overdraft.Unlimited), Open(owner + ":credit", Overdraft.None)], default);
            foreach (var i in Enumerable.Range(0, 5))
            {
                given.Add((At((i + owner.Length) % 3), owner + ":credit", $"{owner}:{i}"));
                var grant = Pay(given[^1].Id, owner + ":promo", given[^1].Holder, 1) with { Expiries = [new(0, given[^1].Expiry)] };
                Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(grant));
            }
        }

        GrantFilter[] filters = [new(), new("bob"), new("bob:", ExpiresFrom: At(1)), new(ExpiresBefore: At(2)), new("c"), new("z")];
        foreach (var filter in filters)
        {
            var expected = given
                .Where(one => one.Holder.StartsWith(filter.Prefix, StringComparison.Ordinal))
                .Where(one => !(one.Expiry < filter.ExpiresFrom || one.Expiry >= filter.ExpiresBefore))
                .OrderBy(one => one.Expiry).ThenBy(one => one.Id, StringComparer.Ordinal);
            Assert.Equal(expected.Select(one => one.Id), (await ListAsync(server, filter, limit)).Select(one => one.Transaction.Value));
        }

        Assert.Empty(await ListAsync(server, new(Asset: Asset.Parse("EUR/2")), limit));
    }

    [Fact]
    public async Task A_cursor_tells_apart_the_grants_of_one_transaction_and_the_list_survives_a_restart()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var three = new SubmitTransaction(TransactionId.Parse("t"), [.. Enumerable.Repeat(Pay("t", "world", "a", 1).Transfers[0], 3)]);
        await server.SubmitOneAsync(three with { Expiries = [new(0, At(0)), new(1, At(1)), new(2, At(2))] });
        await server.SubmitOneAsync(new ChangeGrant(three.Id, At(9)));
        await server.SubmitOneAsync(Pay("job", "a", "b", 1, new PendingTerms(null)));
        await machine.CrashAsync();

        var grants = await ListAsync(await machine.StartAsync(), new(ExpiresFrom: At(9)), limit: 1);

        Assert.Equal([At(0), At(1), At(2)], grants.Select(grant => grant.OriginalExpiresAt!.Value).Order());
        Assert.Equal(At(0), Assert.Single(grants, grant => grant.Left.IsZero).OriginalExpiresAt);
    }

    private static Timestamp At(int microseconds) => new(Day.Microseconds + microseconds);

    private static async Task<List<Grant>> ListAsync(LocalLedgers server, GrantFilter filter, int limit)
    {
        var grants = new List<Grant>();
        GrantPlace? after = null;
        do
        {
            var page = await server.RunAsync(Bank, new ListGrants(filter, after, limit), default);
            Assert.InRange(page.Grants.Count, 0, limit);
            grants.AddRange(page.Grants.Select(listed => listed.Grant));
            after = page.Next;
        }
        while (after is not null);

        return grants;
    }
}
