using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/formats.md, "Webhooks": the chain holds a webhook's URL only encrypted.</summary>
public sealed class WebhookUrlTests : IDisposable
{
    private const string Token = "s3cr3t";
    private const string Url = $"https://shop.example/hooks?code={Token}";
    private const string Hooks = "/v1/ledgers/bank/webhooks";

    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly MemoryStore _store = new();
    private readonly Scratch _scratch = new();
    private int _starts;

    public void Dispose()
    {
        _store.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task No_block_shows_a_token()
    {
        await using var ledgers = await StartAsync();
        await using var host = await GatewayHost.StartAsync(service: ledgers, sendsWebhooks: false);
        var before = await HeightAsync(host);

        await host.PutAsync(Hooks + "/orders", $$"""{"url":"{{Url}}"}""");
        var repeat = await host.PutAsync(Hooks + "/orders", $$"""{"url":"{{Url}}"}""");
        await host.PatchAsync(Hooks + "/orders", $$"""{"url":"https://{{Token}}.example/{{Token}}"}""");
        var renewed = await (await host.PostAsync(Hooks + "/orders/secret")).JsonAsync();

        Assert.Equal(HttpStatusCode.OK, repeat.StatusCode);
        Assert.Equal($"https://{Token}.example/{Token}", renewed.GetProperty("url").GetString());
        Assert.Equal(before + 3, await HeightAsync(host));
        for (var height = before + 1; height <= before + 3; height++)
        {
            var json = await host.Client.GetStringAsync($"/v1/ledgers/bank/shards/0/blocks/{height}");
            Assert.Contains("encryptedUrl", json, StringComparison.Ordinal);
            Assert.DoesNotContain(Token, json, StringComparison.Ordinal);

            using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/ledgers/bank/shards/0/blocks/{height}");
            request.Headers.Add("Accept", "application/octet-stream");
            var block = await (await host.Client.SendAsync(request)).Content.ReadAsByteArrayAsync();
            Assert.DoesNotContain(Token, Encoding.Latin1.GetString(block), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_plain_URL_of_version_1_10_is_read_and_a_new_secret_stores_it_encrypted()
    {
        const string Old = """{"url":"https://old.example","prefix":"","kinds":null,"receipts":false,"from":[0]}""";
        await using var ledgers = await StartAsync();
        await using var host = await GatewayHost.StartAsync(service: ledgers, sendsWebhooks: false);
        var shard = ledgers.Shards.Single(one => one.Key.Ledger == Bank);
        await shard.SubmitAsync([new ChangeSetting("webhooks/old", Old, null)], default, default);

        (await host.PutAsync(Hooks + "/old", """{"url":"https://old.example"}""")).EnsureSuccessStatusCode();
        (await host.PostAsync(Hooks + "/old/secret")).EnsureSuccessStatusCode();

        var changes = (await shard.RunAsync(ListSettings.Instance, default)).Single(one => one.Name == "webhooks/old/changes");
        Assert.DoesNotContain("old.example", changes.Value, StringComparison.Ordinal);
        Assert.Equal("https://old.example", (await ledgers.Webhooks.FindAsync(Bank, "old", default))!.Webhook.Url);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "https://old.example")]
    public async Task A_plain_URL_passes_to_a_replacement_but_not_to_a_copy_even_with_a_new_secret(bool isCopy, string inherited)
    {
        const string Old = """{"url":"https://old.example","prefix":"","kinds":null,"receipts":false,"from":[0]}""";
        await using (var original = await StartAsync())
        {
            var shard = original.Shards.Single(one => one.Key.Ledger == Bank);
            await shard.SubmitAsync([new ChangeSetting("webhooks/old", Old, null)], default, default);
        }

        new SigningKeyEditor(_scratch["new.key"]).ReplaceLost([_store.Signer.PublicKey]);
        using var signer = PemCheckpointSigner.Load(_scratch["new.key"]);
        await using var restored = await StartAsync(signer, isCopy ? "copy.example" : new Proofs.Timeline(7).PrefixOf(_store.Origin));

        Assert.Equal(inherited, (await restored.Webhooks.FindAsync(Bank, "old", default))!.Webhook.Url);
        await restored.Webhooks.ChangeSecretAsync(Bank, "old", default);
        Assert.Equal(inherited, (await restored.Webhooks.ListAsync(Bank, default)).Single().Webhook.Url);
        await restored.Webhooks.ChangeUrlAsync(Bank, "old", Url, default);
        Assert.Equal(Url, (await restored.Webhooks.FindAsync(Bank, "old", default))!.Webhook.Url);
    }

    [Fact]
    public async Task URLs_stay_readable_after_two_rotations_that_forget_the_old_keys_and_in_a_backup_of_the_key()
    {
        var editor = new SigningKeyEditor(_scratch["signing.key"]);
        editor.Create();
        await using var ledgers = await StartAsync();
        foreach (var name in new[] { "first", "second" })
        {
            using var signer = PemCheckpointSigner.Load(_scratch["signing.key"]);
            await new SharedLedgers(ledgers, signer).Webhooks.CreateAsync(Bank, new(name, Url, new("", EventKinds.All), false), default);
            var old = editor.List()[0].Id;
            editor.Use(editor.Add());
            editor.Forget(old);
            editor.Forget(old);
        }

        EncryptedSigningKey.Decrypt(SaveEncrypted("passphrase"), "passphrase", _scratch["restored.key"]);

        using var restored = PemCheckpointSigner.Load(_scratch["restored.key"]);
        var webhooks = await new SharedLedgers(ledgers, restored).Webhooks.ListAsync(Bank, default);
        Assert.Equal([Url, Url], webhooks.Select(state => state.Webhook.Url));
        Assert.Equal([true, false, false], editor.List().Select(key => key.CanSign));
    }

    // The value was computed from the specification by another implementation.
    [Fact]
    public async Task A_stored_URL_is_decrypted_as_the_formats_specify()
    {
        const string Stored = "KfiZktDQcpCEHS+5BPkWVPpzbKXvNaLpSDxBJoLqwQiUOZHPimGud4FseBzpbPW004UdtfjDsOaWS56t/HIfVN+++RPuXQ==";
        await using var ledgers = await StartAsync();
        var definition = $$"""{"encryptedUrl":"{{Stored}}","prefix":"","kinds":null,"receipts":false,"from":[0]}""";
        var shard = ledgers.Shards.Single(one => one.Key.Ledger == Bank);
        await shard.SubmitAsync([new ChangeSetting("webhooks/a", definition, null)], default, default);

        var state = await new SharedLedgers(ledgers, new FixedSecret()).Webhooks.FindAsync(Bank, "a", default);

        Assert.Equal(Url, state!.Webhook.Url);
    }

    private static async Task<int> HeightAsync(GatewayHost host) =>
        (await (await host.Client.GetAsync("/v1/ledgers/bank")).JsonAsync()).GetProperty("heads")[0].GetProperty("height").GetInt32();

    private string SaveEncrypted(string passphrase)
    {
        File.WriteAllText(_scratch["saved.key"], EncryptedSigningKey.Encrypt(_scratch["signing.key"], passphrase));
        return _scratch["saved.key"];
    }

    private Task<LocalLedgers> StartAsync() => StartAsync(_store.Signer, _store.Origin);

    private async Task<LocalLedgers> StartAsync(ICheckpointSigner signer, string origin)
    {
        var ports = new HostPorts(
            [.. _store.Acceptors.Select(StoredAcceptor.Over)], _store.Index, signer, new SeededEntropy(++_starts), TimeProvider.System,
            origin);
        var ledgers = new LocalLedgers(ports, new ShardOptions(), NullLoggerFactory.Instance);
        await ledgers.StartAsync(default);
        await ledgers.CreateLedgerAsync(Bank, 1, default);
        return ledgers;
    }

    private sealed class FixedSecret : ICheckpointSigner
    {
        public ReadOnlyMemory<byte> PublicKey => default;

        public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public byte[] SecretFor(string purpose) => Encoding.ASCII.GetBytes(purpose.PadRight(32));
    }
}
