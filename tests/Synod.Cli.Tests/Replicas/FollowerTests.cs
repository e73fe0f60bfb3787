using System.Net;
using System.Text;
using System.Text.Json;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Server;
using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary><c>synod serve --follow</c> and <c>synod promote</c> (docs/operate/followers.md).</summary>
[Trait("Tier", "Thorough")]
public sealed class FollowerTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Copy => _scratch["copy"];

    private string Trust => _scratch["service.keys"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_checkpoint_file_with_invalid_bytes_counts_as_damaged()
    {
        await using var replica = await ReplicaDirectory.OpenOrCreateAsync(Copy, TimeProvider.System);
        await File.WriteAllBytesAsync(Path.Combine(Copy, "synod.follower", "synod-0.checkpoints"), [(byte)'s', 0xff]);

        var error = await Assert.ThrowsAsync<CorruptRecordException>(async () => await replica.ReadCheckpointsAsync(ShardKey.Directory));

        Assert.Contains("Delete it", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_of_many_shards_needs_no_place_among_the_readers_of_its_source()
    {
        await using var source = await RunningServer.StartAsync(new ServerOptions(_scratch.Data, "http://127.0.0.1:0")
        {
            MaxReaders = 1,
        });
        await RunAsync(source.Url, "ledger create wide --shards 63");
        await OpenBankAsync(source.Url, shards: 1, Trust);
        await using var follower = await RunningServer.StartFollowerAsync(Copy, Trust, new FollowedService(new Uri(source.Url)));
        await CaughtUpAsync(follower.Url, source.Url);

        await PayAsync(source.Url, "later", 1);
        await CaughtUpAsync(follower.Url, source.Url);

        Assert.DoesNotContain("429:", (await RunAsync(follower.Url, "status --json")).Out, StringComparison.Ordinal);
        Assert.Equal(65, (await RunAsync(follower.Url, "ledger heads --json")).Json.GetProperty("heads").GetArrayLength());
        Assert.DoesNotMatch("bank", (await RunAsync(source.Url, "ledger heads --since 2200-01-01T00:00:00Z")).Out);
        await AssertRefusedAsync("ledger heads --since yesterday", "Use a time such as");
        await AssertRefusedAsync($"serve --data {_scratch["other"]} --max-readers 0", "--max-readers must be at least 1.");
        await AssertRefusedAsync($"serve --data {_scratch["other"]} --transaction-rate 0", "--transaction-rate must be at least 1.");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_ends_equal_to_the_byte_after_kills_of_either_side_an_absence_and_a_forked_source()
    {
        var (url, fork) = ("http://127.0.0.1:" + Ports.Free(), _scratch["fork"]);
        string[] follow = ["--follow", url, "--trust", Trust];
        await using (var source = await ServerProcess.StartAsync(_scratch.Data, "--urls", url))
        {
            await OpenBankAsync(url, shards: 3, Trust);
            await ForkAsync(_scratch.Data, fork);
            await using (var follower = await ServerProcess.StartAsync(Copy, follow))
            {
                await KillDuringPaymentsAsync(follower, follower.Url, url, "first");
            }

            await using (var follower = await ServerProcess.StartAsync(Copy, follow))
            {
                await KillDuringPaymentsAsync(source, follower.Url, url, "second");
                await using var again = await ServerProcess.StartAsync(_scratch.Data, "--urls", url);
                await PayAsync(url, "third", 10);
                await CaughtUpAsync(follower.Url, url);
                await follower.KillAsync();

                // More than a page of blocks, more than a page of bytes, and what a follower has to repeat.
                await PayAsync(url, "away", 300);
                await PayAsync(url, "bulk", 16_000, batch: 8_000);
                await RunAsync(url, "erase account a3");
                await RunAsync(url, "ledger close bank --before 2020-01-01");
                await NoHoldsAsync(url);
            }
        }

        await using var forked = await RunningServer.StartCopyAsync(fork);
        await PayAsync(forked.Url, "forged", 10);
        await using var original = await RunningServer.StartCopyAsync(_scratch.Data);
        await using var last = await FollowAsync(forked.Url, original.Url);

        await CaughtUpAsync(last.Url, original.Url);

        await AssertSameBlocksAsync(_scratch.Data, Copy);
        await StatusWithAsync(last.Url, $"{forked.Url} is not followed any more. It has another history of bank/");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_auditor_shows_both_checkpoints_when_the_service_shows_a_second_person_another_history()
    {
        await using var service = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(service.Url, shards: 1, Trust);
        await ForkAsync(_scratch.Data, _scratch["fork"]);
        await using var otherFace = await RunningServer.StartCopyAsync(_scratch["fork"]);
        await PayAsync(service.Url, "true", 3);
        await PayAsync(otherFace.Url, "false", 5);
        var reader = await CreateKeyAsync(service.Url, _scratch.Data);
        await using var person = await RunningServer.StartFollowerAsync(_scratch["person"], Trust, new FollowedService(new(otherFace.Url)));
        await CaughtUpAsync(person.Url, otherFace.Url);
        FollowedService[] sources = [new(new(service.Url), Key: reader), new(new(person.Url))];
        await using (var auditor = await RunningServer.StartFollowerAsync(Copy, Trust, sources[0]))
        {
            await CaughtUpAsync(auditor.Url, service.Url, reader);
        }

        await using (var auditor = await RunningServer.StartFollowerAsync(Copy, Trust, sources))
        {
            await StatusWithAsync(auditor.Url, "The service's key has signed both.", reader);
        }

        // The evidence outlasts the process, and verifies without it.
        await using var restarted = await RunningServer.StartFollowerAsync(Copy, Trust, sources);
        var status = (await RunAsync(restarted.Url, "status", reader)).Out;
        using var file = JsonDocument.Parse(await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(Path.Combine(Copy, "evidence")))));
        var keys = TrustedKeys.Parse((await RunAsync(service.Url, "signing-key history", reader)).Out);
        var (ours, theirs) = (Verified("ours"), Verified("theirs"));
        Assert.Equal(person.Url, file.RootElement.GetProperty("source").GetString());
        Assert.Equal(ours.Height, theirs.Height);
        Assert.NotEqual(ours.Root, theirs.Root);

        Checkpoint Verified(string name)
        {
            var note = file.RootElement.GetProperty(name).GetString()!;
            Assert.All(note.Split(' ', '\n'), word => Assert.Contains(word, status, StringComparison.Ordinal));
            return new CheckpointProof(0, [], SignedNote.Parse(note)).Verify(keys);
        }
    }

    [Fact]
    public async Task A_new_replica_is_unready_until_it_has_caught_up_and_then_stays_ready_without_its_source()
    {
        using var away = new ClosedPort();
        await using (var source = await RunningServer.StartAsync(_scratch.Data))
        {
            await OpenBankAsync(source.Url, shards: 2, Trust);
            await PayAsync(source.Url, "old", 20);
            for (var start = 0; start < 2; start++)
            {
                await using var empty = await FollowAsync(away.Url);
                var status = await TryAsync(empty.Url, "status");
                Assert.Equal(ExitCode.Unavailable, (await TryAsync(empty.Url, "health")).Code);
                Assert.Contains("has not caught up", status.Out, StringComparison.Ordinal);
            }

            await using var follower = await FollowAsync(source.Url);
            await Eventually.TrueAsync(async () => (await TryAsync(follower.Url, "health")).Code == ExitCode.Ok);
            await RunAsync(follower.Url, "transaction show old-19");
        }

        // The directory now has only the files of version 1.9.
        Assert.False(File.Exists(Path.Combine(Copy, "synod.follower", "catching-up")));
        await using var restarted = await FollowAsync(away.Url);
        await RunAsync(restarted.Url, "health");
    }

    [Fact]
    public async Task A_source_that_is_behind_the_copy_is_not_followed()
    {
        await using var service = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(service.Url, shards: 2, Trust);
        await ForkAsync(_scratch.Data, _scratch["fork"]);
        await PayAsync(service.Url, "t", 8);
        await using (var first = await FollowAsync(service.Url))
        {
            await CaughtUpAsync(first.Url, service.Url);
        }

        await using var older = await RunningServer.StartCopyAsync(_scratch["fork"]);
        await using var follower = await FollowAsync(older.Url);

        await StatusWithAsync(follower.Url, "It lacks blocks of the ledger bank that this copy has.");
    }

    [Fact]
    public async Task A_follower_answers_reads_with_the_receipts_of_the_source_and_refuses_the_rest()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(source.Url, shards: 2, Trust);
        await using var follower = await FollowAsync(source.Url);
        await PayAsync(source.Url, "t", 8);
        await RunAsync(source.Url, "balances");
        await CaughtUpAsync(follower.Url, source.Url);

        foreach (var read in (string[])["account show a1 --json", "balances --json", "transaction show t-3 --json", "receipt get t-3"])
        {
            Assert.Equal((await RunAsync(source.Url, read)).Out, (await RunAsync(follower.Url, read)).Out);
        }

        await CliRun.AssertAuditAsync(follower.Url);
        foreach (var write in (string[])[
            "transfer --debit a1 --credit a2 --amount 1 --minor-units --id x", "account open x --asset USD/2", "ledger create other",
            "erase account a1", "ledger close bank --before 2020-01-01"])
        {
            var run = await TryAsync(follower.Url, write);
            Assert.Contains("This is a read replica,", run.Error, StringComparison.Ordinal);
            Assert.Equal(ExitCode.Unavailable, run.Code);
        }

        using var strong = await GetAsync(follower.Url + "/v1/ledgers/bank/accounts/a1?consistency=strong");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, strong.StatusCode);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_finds_a_rotten_record_that_nobody_reads_and_is_mended_from_its_source()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(source.Url, shards: 1, Trust);
        await PayAsync(source.Url, "t", 8);
        await using (var first = await FollowAsync(source.Url))
        {
            await CaughtUpAsync(first.Url, source.Url);
            await first.StopAsync();
        }

        // Without its notes, a process checks at once.
        File.Delete(Path.Combine(Copy, "checked.json"));
        await Rot.RowAsync(Copy, acceptor: 1, slot: 5);
        await using var follower = await FollowAsync(source.Url);
        await Rot.UntilStatusSaysAsync(follower.Url, "acceptor 1: 1 vote damaged, 1 not mended", "'synod mend'");

        await RunAsync("", $"mend --data {Copy} --from {source.Url}");

        await Rot.UntilStatusSaysAsync(follower.Url, "acceptor 1: 1 vote damaged, mended");
        await PayAsync(source.Url, "after", 1);
        await CaughtUpAsync(follower.Url, source.Url);
        await AssertSameBlocksAsync(_scratch.Data, Copy);
    }

    [Fact]
    public async Task A_follower_serves_the_tiles_of_its_source()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(source.Url, shards: 1, Trust);
        await PayAsync(source.Url, "t", 300, batch: 100);
        await using var follower = await FollowAsync(source.Url);
        await CaughtUpAsync(follower.Url, source.Url);

        foreach (var path in (string[])["checkpoint", "tile/0/000", "tile/0/001.p/44", "tile/1/000.p/1", "tile/entries/000"])
        {
            Assert.Equal(await ReadAsync(source), await ReadAsync(follower));

            async Task<byte[]> ReadAsync(RunningServer server)
            {
                using var answer = await GetAsync($"{server.Url}/v1/ledgers/bank/shards/0/log/{path}");
                return await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
            }
        }
    }

    [Fact]
    public async Task An_erasure_names_the_follower_and_leaves_no_byte_in_its_copy()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(source.Url, shards: 1, Trust);
        await using var follower = await FollowAsync(source.Url);
        await CaughtUpAsync(follower.Url, source.Url);
        Assert.True(CopyHas("Lovelace-3"));

        var erasure = await RunAsync(source.Url, "erase account a3");
        await CaughtUpAsync(follower.Url, source.Url);

        Assert.Contains($"the read replica {follower.Url}", erasure.Out, StringComparison.Ordinal);
        Assert.Equal((false, true), (CopyHas("Lovelace-3"), CopyHas("Lovelace-4")));
        Assert.DoesNotContain("Lovelace", (await RunAsync(follower.Url, "account show a3")).Out, StringComparison.Ordinal);

        bool CopyHas(string word) => ErasureTests.FilesIn(Copy).Any(file => file.AsSpan().IndexOf(Encoding.UTF8.GetBytes(word)) >= 0);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_goes_through_changes_of_the_key_and_blocks_whose_key_is_gone()
    {
        await using (var first = await RunningServer.StartAsync(_scratch.Data))
        {
            await OpenBankAsync(first.Url, shards: 1, Trust);
            await first.StopAsync();
        }

        var old = TrustedKeys.Parse(await File.ReadAllTextAsync(Trust))[0].KeyId;
        await RunAsync("", "signing-key change --data " + _scratch.Data);
        await using (var second = await RunningServer.StartAsync(_scratch.Data))
        {
            await RunAsync(second.Url, "ledger create later");
            await using var early = await RunningServer.StartFollowerAsync(_scratch["early"], Trust, new FollowedService(new(second.Url)));
            await CaughtUpAsync(early.Url, second.Url);
            await RunAsync(second.Url, $"signing-key forget {old:x8} --data {_scratch.Data}");
            await RunAsync(second.Url, "signing-key history --ledger later -o " + Trust);
            await second.StopAsync();
        }

        // A new index has no checkpoints of the old key, and the file of trusted keys has only the new one.
        await ForkAsync(_scratch.Data, _scratch["restored"]);
        await using var source = await RunningServer.StartCopyAsync(_scratch["restored"]);
        await using var follower = await FollowAsync(source.Url);

        await CaughtUpAsync(follower.Url, source.Url);

        await AssertSameBlocksAsync(_scratch["restored"], Copy);
    }

    [Fact]
    public async Task A_follower_copies_nothing_that_no_trusted_key_signs_and_says_why()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await using var stranger = await RunningServer.StartAsync(_scratch["stranger"]);
        await RunAsync(stranger.Url, "signing-key history --ledger synod -o " + Trust);
        await CreateKeyAsync(stranger.Url, stranger.Data);

        await using var follower = await FollowAsync(source.Url, stranger.Url);

        await StatusWithAsync(follower.Url, "which the file of trusted keys does not allow");
        await StatusWithAsync(follower.Url, "Put a key that may read all ledgers into SYNOD_API_KEY.");
        Assert.Equal(0, (await TryAsync(follower.Url, "status --json")).Json.GetProperty("shards")[0].GetProperty("height").GetInt32());
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task After_a_promotion_receipts_of_the_old_machine_are_refused_and_it_does_not_start()
    {
        var (url, key) = ("http://127.0.0.1:" + Ports.Free(), Path.Combine(_scratch.Data, "signing.key"));
        await using (var source = await RunningServer.StartAsync(_scratch.Data))
        {
            await OpenBankAsync(source.Url, shards: 1, Trust);
            await PayAsync(source.Url, "kept", 2);
            await using (var follower = await ServerProcess.StartAsync(Copy, "--follow", source.Url, "--trust", Trust, "--urls", url))
            {
                await CaughtUpAsync(url, source.Url);
                await AssertRefusedAsync($"promote --data {Copy} --nothing-lost --key {key}", "A read replica is running on");
            }

            await PayAsync(source.Url, "lost", 1);
            await RunAsync(source.Url, "receipt get kept-1 -o " + _scratch["kept"]);
            await RunAsync(source.Url, "receipt get lost-0 -o " + _scratch["lost"]);
            await source.StopAsync();
        }

        await AssertRefusedAsync($"serve --data {Copy} --urls http://127.0.0.1:0", "is a read replica's directory");
        await AssertRefusedAsync(
            $"promote --data {Copy} --nothing-lost --key {Path.Combine(Copy, "signing.key")}", "does not have the key");
        Assert.Matches(@"bank/0 +5 +20", (await RunAsync("", $"promote --data {Copy} --nothing-lost --key {key}")).Out);
        await using (var promoted = await ServerProcess.StartAsync(Copy, "--urls", url))
        {
            await PayAsync(url, "new", 1);
            await RunAsync(url, "receipt get new-0 -o " + _scratch["new"]);
            await RunAsync(url, "signing-key history -o " + _scratch["bank.keys"]);
            await CreateKeyAsync(url, Copy);

            await AssertRefusedAsync($"serve --data {_scratch.Data} --urls http://127.0.0.1:0", $"The read replica {url} was promoted");
        }

        Assert.Equal(
            [ExitCode.Ok, ExitCode.Ok, ExitCode.VerificationFailed],
            await Task.WhenAll(((string[])["kept", "new", "lost"])
                .Select(async name => (await TryAsync("", $"receipt verify {_scratch[name]} --key {_scratch["bank.keys"]}")).Code)));
        await CliRun.AssertAuditAsync(Copy);

        // The old machine reaches no follower now, and has saved the note.
        await AssertRefusedAsync($"serve --data {_scratch.Data} --urls http://127.0.0.1:0", "This store was replaced");
        using var old = new ClosedPort();
        await AssertRefusedAsync($"serve --follow {old.Url} --trust {Trust} --data {Copy} --urls http://127.0.0.1:0", "a server's");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_lines_for_a_site_that_is_gone_work_as_they_are_written()
    {
        await using (var source = await RunningServer.StartAsync(_scratch.Data))
        {
            await OpenBankAsync(source.Url, shards: 2, Trust);
            await RunAsync(source.Url, "ledger create former");
            await RunAsync(source.Url, "ledger delete former");
            await RunAsync(source.Url, "transfer --debit a1 --credit a2 --amount 1 --minor-units --id last");
            await RunAsync(source.Url, "receipt get last -o " + _scratch["receipt"]);
            await using var follower = await FollowAsync(source.Url);
            await CaughtUpAsync(follower.Url, source.Url);
        }

        File.Move(Path.Combine(_scratch.Data, "signing.key"), _scratch["signing.key"]);
        Directory.Delete(_scratch.Data, recursive: true);
        var page = await File.ReadAllTextAsync(Checkout.PathOf("docs/operate/runbooks.md"));
        var section = page.Split("### A whole site is gone")[1].Split("\n#")[0];
        var lines = new Queue<string>(section.Split('\n').Where(line => line.StartsWith("synod ", StringComparison.Ordinal)));

        await RunAsync("", Next());
        var key = (await RunAsync("", Next() + " --json")).Json.GetProperty("secret").GetString()!;
        await using var server = await ServerProcess.StartProgramAsync(
            "synod.dll", "Listening on ", [.. CliRun.Split(Next()), "--urls", "http://127.0.0.1:0"]);
        await RunAsync(server.Url, Next(), key);
        await RunAsync(server.Url, Next(), key);

        Assert.Empty(lines);
        await RunAsync("", $"receipt verify {_scratch["receipt"]} --key {_scratch["bank.keys"]}");
        await RunAsync(server.Url, "transfer --debit a1 --credit a2 --amount 1 --minor-units --id last", key);
        await RunAsync(server.Url, "transfer --debit a1 --credit a2 --amount 1 --minor-units --id next", key);
        Assert.Equal("2", (await RunAsync(server.Url, "account show a2 --json", key)).Json.GetProperty("balance").GetString());

        // The documented command line, with only its paths replaced.
        string Next() => lines.Dequeue()["synod ".Length..].Replace("./copy", Copy, StringComparison.Ordinal)
            .Replace("/safe", _scratch.Root, StringComparison.Ordinal)
            .Replace("bank.keys", _scratch["bank.keys"], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_promoted_follower_sends_the_events_that_the_old_machine_owed()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await receiver.StopAsync();
        string secret;
        await using (var source = await ServerProcess.StartAsync(_scratch.Data, "--private-webhooks"))
        {
            await OpenBankAsync(source.Url, shards: 2, Trust);
            var created = await RunAsync(source.Url, $"webhook create shop --url {receiver.Url} --json");
            secret = created.Json.GetProperty("secret").GetString()!;
            await PayAsync(source.Url, "owed", 1);
            await using var follower = await FollowAsync(source.Url);
            await CaughtUpAsync(follower.Url, source.Url);
        }

        await receiver.ListenAgainAsync();
        await RunAsync("", $"promote --data {Copy} --nothing-lost --key {Path.Combine(_scratch.Data, "signing.key")}");
        await using var promoted = await ServerProcess.StartAsync(Copy, "--private-webhooks");

        var delivery = await receiver.NextAsync();
        Assert.Contains("owed-0", delivery.Body, StringComparison.Ordinal);
        Assert.Contains(delivery.Signature.Split(' '), signature => (delivery with { Signature = signature }).IsSignedWith(secret));
    }

    [Fact]
    public async Task Without_the_old_key_a_follower_is_promoted_to_one_that_verifiers_have_to_be_given()
    {
        await using (var source = await RunningServer.StartAsync(_scratch.Data))
        {
            await OpenBankAsync(source.Url, shards: 2, Trust);
            await RunAsync(source.Url, "signing-key history -o " + _scratch["old.keys"]);
            await using var follower = await FollowAsync(source.Url);
            await CaughtUpAsync(follower.Url, source.Url);
        }

        await RunAsync("", $"promote --data {Copy} --nothing-lost --lost");
        await using var promoted = await RunningServer.StartCopyAsync(Copy);
        await PayAsync(promoted.Url, "new", 1);
        await RunAsync(promoted.Url, "signing-key history -o " + _scratch["new.keys"]);
        await RunAsync(promoted.Url, "receipt get new-0 -o " + _scratch["receipt"]);

        await RunAsync("", $"receipt verify {_scratch["receipt"]} --key {_scratch["new.keys"]}");
        Assert.Equal(
            ExitCode.VerificationFailed, (await TryAsync("", $"receipt verify {_scratch["receipt"]} --key {_scratch["old.keys"]}")).Code);
    }

    [Theory]
    [InlineData("serve --follow ledger.example.com --trust TRUST", "--follow takes a URL")]
    [InlineData("serve --follow SOURCE", "--follow needs --trust FILE")]
    [InlineData("serve --follow SOURCE --trust TRUST", "cannot be used as a file of trusted keys")]
    [InlineData("serve --follow SOURCE --trust TRUST --acceptors 3", "--acceptors cannot be combined with --follow")]
    [InlineData("serve --trust TRUST", "--trust needs --follow")]
    [InlineData("serve --follow SOURCE --trust TRUST --sleep-after 1m", "--sleep-after cannot be combined with --follow")]
    [InlineData("serve --member-port 7447 --sleep-after 1m", "--sleep-after cannot be combined with --member-port")]
    [InlineData("serve --sleep-after 0s", "--sleep-after")]
    [InlineData("promote", "Give either --key")]
    [InlineData("promote --lost", "is not the data directory of a read replica")]
    public async Task A_command_line_that_cannot_be_meant_is_refused(string line, string message)
    {
        using var source = new ClosedPort();
        _scratch.Write("service.keys", "no key\n");
        line = line.Replace("TRUST", Trust, StringComparison.Ordinal).Replace("SOURCE", source.Url, StringComparison.Ordinal);

        await AssertRefusedAsync($"{line} --data {Copy}{(line[0] == 's' ? " --urls http://127.0.0.1:0" : "")}", message);

        Assert.False(File.Exists(Path.Combine(Copy, "synod.json")));
    }

    private Task<RunningServer> FollowAsync(params string[] sources) =>
        RunningServer.StartFollowerAsync(Copy, Trust, [.. sources.Select(url => new FollowedService(new Uri(url)))]);

    // The kill comes when the follower has copied some of the payments, while more are made.
    private static async Task KillDuringPaymentsAsync(ServerProcess victim, string follower, string source, string prefix)
    {
        var paying = PayUntilAsync();
        await Eventually.TrueAsync(
            async () => (await TryAsync(follower, $"transaction show {prefix}3-0")).Code == ExitCode.Ok || paying.IsCompleted);
        Assert.False(paying.IsCompleted);
        await victim.KillAsync();
        await paying;

        async Task PayUntilAsync()
        {
            try
            {
                for (var round = 0; !victim.HasEnded; round++)
                {
                    await PayAsync(source, prefix + round, 8);
                }
            }
            catch (HttpRequestException e) when (e.StatusCode is null && victim.Url == source)
            {
                // The source was killed.
            }
        }
    }

    // A kill may leave a transaction undecided. The source aborts it later, in new blocks that would come during the comparison.
    private static Task NoHoldsAsync(string url) => Eventually.TrueAsync(async () =>
        (await RunAsync(url, "account list --json")).Json.EnumerateArray()
            .All(account => account.GetProperty("held").EnumerateObject().All(side => side.Value.GetString() == "0")));

    /// <summary>Locks a running server, and returns a key that may only read.</summary>
    private static async Task<string> CreateKeyAsync(string url, string data)
    {
        await RunAsync("", $"key create ops --may administer --data {data}");
        var key = (await RunAsync("", $"key create auditor --may read --data {data} --json")).Json.GetProperty("secret").GetString()!;
        await Eventually.TrueAsync(async () => (await TryAsync(url, "whoami", key)).Out.Contains("auditor", StringComparison.Ordinal));
        return key;
    }
}
