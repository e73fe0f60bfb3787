using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Gateway.Tests;

/// <summary>The route that followers read.</summary>
public sealed class BlockPageTests
{
    private const string Bank = "/v1/ledgers/bank";
    private const string Path = Bank + "/shards/0/blocks";

    [Fact]
    public async Task A_page_has_the_blocks_from_a_height_on_with_their_checkpoints_and_waits_for_the_first()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards: 1);
        await using var disposed = ledgers;
        await using var stopped = host;
        var all = await PageAsync("wait=0");
        Assert.Equal(await host.Client.GetStringAsync(Bank + "/shards/0/checkpoint"), all[^1].Checkpoint);
        Assert.Empty(await PageAsync($"from={all.Count + 1}&wait=0"));

        var waiting = PageAsync($"from={all.Count + 1}&wait=60");
        (await host.PostAsync(Bank + "/accounts", """{"id":"new","asset":"USD/2"}""")).EnsureSuccessStatusCode();

        Assert.All(all.Concat(await waiting).Index(), one =>
        {
            var (header, signed) = (BlockCodec.Decode(one.Item.Bytes).Header, Checkpoint.Parse(SignedNote.Parse(one.Item.Checkpoint).Text));
            Assert.Equal(((ulong)one.Index + 1, header.Hash()), (header.Height, signed.BlockHash));
        });
        Assert.Single(await waiting);

        async Task<IReadOnlyList<SignedBlock>> PageAsync(string query) =>
            BlockPage.Decode(await host.Client.GetByteArrayAsync($"{Path}?{query}"));
    }

    [Fact]
    public async Task Erased_metadata_is_in_no_later_page()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards: 1);
        await using var disposed = ledgers;
        await using var stopped = host;

        // After this request the shard keeps its new blocks in memory.
        Assert.False(await HasNameAsync());
        (await host.PostAsync(Bank + "/accounts", """{"id":"ada","asset":"USD/2","metadata":{"name":"Lovelace"}}"""))
            .EnsureSuccessStatusCode();
        Assert.True(await HasNameAsync());

        (await host.Client.DeleteAsync(Bank + "/accounts/ada/metadata")).EnsureSuccessStatusCode();

        Assert.False(await HasNameAsync());

        async Task<bool> HasNameAsync() => (await host.Client.GetByteArrayAsync(Path)).AsSpan().IndexOf("Lovelace"u8) >= 0;
    }

    [Fact]
    public async Task A_request_that_cannot_be_meant_is_refused()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards: 1);
        await using var disposed = ledgers;
        await using var stopped = host;

        await (await host.Client.GetAsync(Path + "?from=0")).MalformedAsync();
        await (await host.Client.GetAsync(Path + "?wait=61")).MalformedAsync();
        await (await host.Client.GetAsync(Bank + "/shards/1/blocks")).ProblemAsync(404, "shard-not-found");
        host.Client.DefaultRequestHeaders.Add(ReplicaEndpoints.AddressHeader, "file:///copy");
        await (await host.Client.GetAsync(Path)).MalformedAsync();
    }
}
