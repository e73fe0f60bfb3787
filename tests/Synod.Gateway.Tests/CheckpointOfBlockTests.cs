using Synod.Proofs;

namespace Synod.Gateway.Tests;

/// <summary>The proof between two trees that are both older than the newest.</summary>
public sealed class CheckpointOfBlockTests
{
    private const string Bank = "/v1/ledgers/bank";
    private const string Path = Bank + "/shards/0/checkpoint";

    [Fact]
    public async Task An_earlier_checkpoint_is_proved_to_continue_the_one_before_it()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards: 1);
        await using var disposed = ledgers;
        await using var stopped = host;
        VerifierKey[] keys = [VerifierKey.Parse((await host.Client.GetStringAsync(Bank + "/key")).Trim())];
        var seen = new List<Checkpoint>();
        for (var i = 0; i < 3; i++)
        {
            (await host.PostAsync(Bank + "/accounts", $$"""{"id":"a:{{i}}","asset":"USD/2"}""")).EnsureSuccessStatusCode();
            seen.Add((await ProofAsync("old=0")).Verify(keys));
        }

        Assert.Equal(seen[1], (await ProofAsync($"old={seen[0].TreeSize}&height={seen[1].Height}")).Verify(keys, seen[0]));
        foreach (var query in (string[])["height=1", "old=1&height=0", "old=1&height=99", $"old={seen[2].TreeSize}&height=1"])
        {
            await (await host.Client.GetAsync($"{Path}?{query}")).MalformedAsync();
        }

        async Task<CheckpointProof> ProofAsync(string query) =>
            CheckpointProof.Parse(await host.Client.GetByteArrayAsync($"{Path}?{query}"));
    }
}
