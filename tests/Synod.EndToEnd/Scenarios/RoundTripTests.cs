using System.Text.RegularExpressions;

namespace Synod.Scenarios;

/// <summary>The requests to the tables that a read of history takes, if each payment is a block.</summary>
[Trait("Tier", "Long")]
public sealed class RoundTripTests(DistantTables setting) : IClassFixture<DistantTables>
{
    private const int Payments = 300;

    // With keys a block has a second entry, which names its author. So a list that reads 128 entries ahead reads 64 blocks.
    private static readonly (string Path, int Most)[] Reads =
    [
        ("transactions?limit=100", 2), ("transactions?order=effective&limit=100", 3), ("transactions?account=my:ada&limit=100", 2),
        ("transactions?search=nobody", 5), ("accounts/my:ada/entries?limit=100", 2), ("accounts/my:ada/entries?order=asc&limit=100", 2),
        ("accounts/my:ada/statement", 5), ("journal?limit=100", 4), ("events?after=start&limit=100", 4), ("shards/0/blocks?from=1", 5),
        ("shards/0/log/tile/entries/000", 2), ("transactions/t7/receipt", 1),
    ];

    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);

    [Fact]
    public async Task No_read_of_consecutive_payments_takes_a_request_for_each()
    {
        var bank = new Bank(setting, "history", refusal: null);
        await bank.OpenAsync("");
        await bank.PayAsync("t0", 1, """ "metadata": {"memo": "to erase"} """).Is(201);
        for (var i = 1; i < Payments; i++)
        {
            await bank.PayAsync($"t{i}", 1).Is(201);
        }

        // From here on the standby reads only slots after the payments, as do the leader's confirmations.
        await Eventually.ReadAsync(
            () => setting.SendAsync(new Request("GET", "/v1/status")),
            status => status.At("shards.*.followers.*.height").Any(height => int.Parse(height, null) > Payments));
        foreach (var (path, most) in Reads)
        {
            // An erasure empties the shard's cache. That of an account would also add a block to the history.
            await bank.DeleteAsync("transactions/t0/metadata").Is(200);
            setting.Proxy.Reads.Clear();

            await bank.GetAsync(path).Is(200);

            var requests = setting.Proxy.Reads.Select(read => Regex.Match(read, @"_slot_history_0_(\d+)_(\d{20})"))
                .Where(key => key.Success && int.Parse(key.Groups[2].Value, null) <= Payments)
                .GroupBy(key => key.Groups[1].Value).Max(acceptor => acceptor.Count());
            Assert.True(requests <= most, $"{path} took {requests} requests to an acceptor, and may take {most}.");
        }
    }
}
