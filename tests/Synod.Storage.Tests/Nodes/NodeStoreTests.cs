using System.Text;
using Synod.Consensus;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Contract;
using Synod.Storage.Sqlite;

namespace Synod.Silo.Tests;

/// <summary>First starts, later ones, and disks that are lost or put back.</summary>
public sealed class NodeStoreTests
{
    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_first_start_needs_all_machines_and_a_later_one_two()
    {
        await using var trio = new Trio { MaxFormats = { [1] = StoreFormats.OldestWritten } };
        var wait = await trio.WaitingAsync(trio.LocationOf(1), "does not answer");
        Assert.EndsWith("2, 3.", wait.Summary, StringComparison.Ordinal);

        await trio.StartAsync(1, 2, 3);
        var store = trio[1].Id;
        Assert.Equal([(store, 1), (store, 2), (store, 3)], Enumerable.Range(1, 3).Select(n => (trio[n].Id, trio[n].Description.Place)));
        await trio.WriteAsync(1, "first");
        await trio.StopAsync(1, 2, 3);

        await trio.StartAsync(2, 3);
        Assert.Equal((store, "first"), (trio[3].Id, await trio.ReadAsync(3)));
        var first = trio.List.Split(',')[0];
        await Eventually.TrueAsync(() => Task.FromResult(trio[2].Missing.Any(why => why.Contains(first, StringComparison.Ordinal))));
        Assert.Equal([$"machine {first}"], await trio[2].FindOlderNodesAsync(StoreFormats.Newest, default));
        await trio[2].RaiseAsync(StoreFormats.Newest, default);
        Assert.Equal(StoreFormats.Newest, await trio[3].ReadAsync(default));
    }

    [FactIf(Has.Linux)]
    public async Task The_lowest_limit_of_the_founders_gives_the_format_and_a_machine_that_joins_does_not_raise_it()
    {
        await using var trio = new Trio { MaxFormats = { [2] = 12 } };
        await trio.StartAsync(1, 2, 3);
        await trio.StartAsync(4);

        Assert.Equal([12, 12, 12, 12], Enumerable.Range(1, 4).Select(number => trio[number].Description.Format));
    }

    [TheoryIf(Has.Linux)]
    [InlineData(3)]
    [InlineData(11)]
    public async Task The_machines_of_an_old_store_raise_it_to_format_12_at_their_start(int old)
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(1, 2, 3);
        foreach (var file in Enumerable.Range(1, 3).Select(number => trio.PathOf($"{number}/synod.json")))
        {
            File.WriteAllText(file, File.ReadAllText(file).Replace("\"format\": 13", $"\"format\": {old}", StringComparison.Ordinal));
        }

        await trio.StartAsync(1, 2);

        Assert.All(
            [1, 2], number => Assert.Equal((12, old), (NodeDirectory.Describe(trio[number].Root)!.Format, trio[number].RaisedFrom)));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task With_MustExist_empty_nodes_found_no_store()
    {
        await using var trio = new Trio();
        using var stop = new CancellationTokenSource();
        var starts = Enumerable.Range(1, 3).Select(n => trio.OpenAsync(trio.LocationOf(n) with { MustExist = true }, stop.Token)).ToArray();

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => Task.WhenAny(starts).Unwrap());
        await stop.CancelAsync();
        await Assert.ThrowsAsync<NodeRefusedException>(() => Task.WhenAll(starts));

        Assert.Contains("--must-exist", refusal.Message, StringComparison.Ordinal);
        Assert.All([1, 2, 3], number => Assert.Null(NodeDirectory.Describe(trio.PathOf($"{number}"))!.Store));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task With_MustExist_a_founder_completes_a_first_start_that_the_others_have_completed()
    {
        await using var trio = new Trio();
        var careful = trio.LocationOf(3) with { MustExist = true };
        await trio.WaitingAsync(trio.LocationOf(3), "does not answer");
        var unfinished = await File.ReadAllTextAsync(trio.PathOf("3/synod.json"));
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(3);
        Directory.Delete(careful.Data, recursive: true);
        Directory.CreateDirectory(careful.Data);
        await File.WriteAllTextAsync(trio.PathOf("3/synod.json"), unfinished);

        await using var founder = await trio.OpenAsync(careful, default);

        Assert.Equal((trio[1].Id, 3, true), (founder.Id, founder.Description.Place, founder.Description.HasAcceptor));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task With_MustExist_an_empty_node_joins_a_store()
    {
        await using var trio = new Trio();
        var careful = trio.LocationOf(3) with { MustExist = true };
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(3);
        Directory.Delete(careful.Data, recursive: true);

        await using var joined = await trio.OpenAsync(careful, default);

        Assert.Equal((trio[1].Id, true, false), (joined.Id, trio[1].IsNew, joined.IsNew));
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    [InlineData("", "This directory is new")]
    [InlineData("acceptor-2.db", "is missing")]
    public async Task A_machine_that_lost_its_votes_says_so_and_serves_without_an_acceptor(string file, string why)
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.WriteAsync(2, "kept");
        await trio.StopAsync(2);
        Directory.Move(Path.Combine(trio.PathOf("2"), file), trio.PathOf("gone"));

        for (var start = 0; start < 2; start++)
        {
            await trio.StartAsync(2);
            Assert.Matches($"^Acceptor 2 of 3 is lost.*{why}", Assert.Single(trio[2].Warnings));
            Assert.Equal((null, "kept"), (trio[2].Acceptors.VotesOf(2), await trio.ReadAsync(2)));
            var refusal = await Assert.ThrowsAsync<StoreException>(
                () => trio[1].Acceptors.VotesOf(2)!
                    .WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), SlotVersion.None, default).AsTask());
            Assert.Contains("is lost", refusal.Message, StringComparison.Ordinal);
            await trio.StopAsync(2);
        }
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task An_older_copy_of_a_disk_is_noticed_after_all_have_restarted_and_the_newest_is_taken_back()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(2);
        Directory.CreateDirectory(trio.PathOf("old"));
        Array.ForEach(Directory.GetFiles(trio.PathOf("2")), file => File.Copy(file, trio.PathOf("old/" + Path.GetFileName(file))));
        await trio.StartAsync(2);
        await trio.StopAsync(3);
        await trio.WriteAsync(1, "on 1 and 2 only");
        await trio.StopAsync(1, 2);
        Directory.Move(trio.PathOf("2"), trio.PathOf("newest"));
        Directory.Move(trio.PathOf("old"), trio.PathOf("2"));

        // After this false declaration, only the other nodes can notice.
        NodeDirectory.Promote(trio.PathOf("2"));
        await trio.StartAsync(1, 3);
        await trio.StartAsync(2);
        Assert.Contains("Its file is an older copy", Assert.Single(trio[2].Warnings), StringComparison.Ordinal);
        Assert.Equal("on 1 and 2 only", await trio.ReadAsync(2));

        await trio.StopAsync(2);
        Directory.Delete(trio.PathOf("2"), recursive: true);
        Directory.Move(trio.PathOf("newest"), trio.PathOf("2"));
        NodeDirectory.Promote(trio.PathOf("2"));
        await trio.StartAsync(2);
        Assert.Empty(trio[2].Warnings);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_node_that_was_copied_to_another_disk_votes_after_its_promotion()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(2);
        Directory.Move(trio.PathOf("2"), trio.PathOf("old"));
        await Tool.RunAsync("cp", "-a", trio.PathOf("old"), trio.PathOf("2"));

        await trio.StartAsync(2);
        Assert.Matches("is a copy.*'synod promote --data .* --nothing-lost'", Assert.Single(trio[2].Warnings));
        await trio.StopAsync(2);
        Assert.Equal(Cli.ExitCode.Usage, (await CliRun.Of(["promote", "--data", trio.PathOf("2"), "--after-loss"])).Code);
        Assert.Equal(Cli.ExitCode.Ok, (await CliRun.Of(["promote", "--data", trio.PathOf("2"), "--nothing-lost"])).Code);

        await trio.StartAsync(2);
        Assert.Empty(trio[2].Warnings);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_machine_that_was_away_fetches_its_missing_votes_also_where_it_had_promised_more()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio[3].Acceptors.VotesOf(3)!.WriteAsync(ReplicatedValue.Silos, new Slot(1), Sample.Promise(50), SlotVersion.None, default);
        await trio.StopAsync(3);
        for (var i = 1; i <= 20; i++)
        {
            await trio.WriteAsync(1, $"version {i}");
        }

        await trio.StartAsync(3);

        string[] texts = [.. Enumerable.Range(1, 20).Select(i => $"version {i}")];
        await Eventually.TrueAsync(
            async () => (await TextsOfAsync(trio[3].Acceptors.VotesOf(3)!, ReplicatedValue.Silos)).SequenceEqual(texts));
        await Eventually.TrueAsync(() => Task.FromResult(trio[3].Missing.Count == 0));
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_machine_replaces_its_vote_for_a_block_that_lost(bool hasNextBlock)
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        var chosen = Sample.Voted(round: 2, bytes: 32, proposer: 2);
        await VoteAsync([3], slot: 1, Sample.Voted(round: 1));
        await VoteAsync([1, 2], slot: 1, chosen);
        await VoteAsync(hasNextBlock ? [1, 2, 3] : [], slot: 2, Sample.Voted(round: 0, proposer: 2));

        var own = await Eventually.ReadAsync(
            async () => (await VotesOf(3).ReadAsync(Sample.Shard, new Slot(1), default))!.State.Vote!,
            vote => vote.Ballot == chosen.Promised);

        Assert.Equal(chosen.Vote!.Value.ToArray(), own.Value.ToArray());

        ISlotStore VotesOf(int node) => trio[node].Acceptors.VotesOf(node)!;

        Task VoteAsync(int[] nodes, ulong slot, SlotState state) => Task.WhenAll(
            nodes.Select(node => VotesOf(node).WriteAsync(Sample.Shard, new Slot(slot), state, SlotVersion.None, default).AsTask()));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_machine_outside_the_list_serves_without_an_acceptor_or_a_warning()
    {
        await using var trio = new Trio();
        await trio.StartAsync(4, 1, 2, 3);
        await trio.WriteAsync(4, "by the fourth");

        Assert.Equal((trio[1].Id, 0, "by the fourth"), (trio[4].Id, trio[4].Description.Place, await trio.ReadAsync(2)));
        Assert.Empty(trio[4].Warnings);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task The_first_machine_makes_the_key_and_the_others_need_a_copy()
    {
        await using var trio = new Trio();
        var missing = await Assert.ThrowsAsync<KeyFileException>(
            () => trio.OpenAsync(trio.LocationOf(2) with { Key = trio.PathOf("made.key") }, default));
        Assert.Contains("Start the first node", missing.Message, StringComparison.Ordinal);

        var second = trio.WaitingAsync(trio.LocationOf(2), "has a different signing key");
        using var stop = new CancellationTokenSource();
        var first = NodeStore.OpenAsync(trio.LocationOf(1) with { Key = trio.PathOf("made.key") }, _ => { }, stop.Token);
        await second;
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.True(File.Exists(trio.PathOf("made.key")));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task Machines_that_were_not_started_alike_make_no_store()
    {
        await using var trio = new Trio();
        using var stop = new CancellationTokenSource();
        Task[] starts =
            [.. Enumerable.Range(1, 3).Select(n => trio.OpenAsync(trio.LocationOf(n) with { Origin = n == 3 ? "x" : null }, stop.Token))];

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(async () => await await Task.WhenAny(starts));
        await stop.CancelAsync();
        await Task.WhenAll(starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.StartsWith("The origin of the node", refusal.Message, StringComparison.Ordinal);
        Assert.All(Enumerable.Range(1, 3), n => Assert.Null(NodeDirectory.Describe(trio.PathOf($"{n}"))!.Store));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_directory_is_for_one_process_and_one_kind_of_store()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await SqliteStoreDirectory.OpenOrCreate(trio.PathOf("single"), null, null, TimeProvider.System).DisposeAsync();
        await new AccessFile(trio.PathOf("locked")).ReplaceAsync(null, "keys", default);

        Assert.Contains("Another process", await RefusalAsync("1"), StringComparison.Ordinal);
        Assert.Contains("--machines and only its own address", await RefusalAsync("single"), StringComparison.Ordinal);
        Assert.Contains("--first-key", await RefusalAsync("locked"), StringComparison.Ordinal);
        var served = Assert.Throws<StoreDirectoryException>(
            () => SqliteStoreDirectory.OpenOrCreate(trio.PathOf("1"), null, null, TimeProvider.System));
        Assert.Contains("Serve it with --machines", served.Message, StringComparison.Ordinal);

        async Task<string> RefusalAsync(string data) => (await Assert.ThrowsAsync<StoreDirectoryException>(
            () => trio.OpenAsync(trio.LocationOf(4) with { Data = trio.PathOf(data) }, default))).Message;
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task An_interrupted_restore_is_not_served_and_can_be_repeated()
    {
        await using var trio = new Trio();
        var backup = new RestoredVotes(
            "ab", new Dictionary<ShardKey, ulong> { [Sample.Shard] = 1 },
            async (votes, token) =>
                Assert.True((await votes.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), default, token)).Written));
        var done = new TaskCompletionSource();
        var breaking = backup with { FillAsync = async (votes, token) => { await backup.FillAsync(votes, token); await done.Task; } };
        var third = NodeStore.RestoreAsync(trio.LocationOf(3), breaking, _ => { }, default);
        var others = Task.WhenAll(
            NodeStore.RestoreAsync(trio.LocationOf(1), backup, _ => { }, default),
            NodeStore.RestoreAsync(trio.LocationOf(2), backup, _ => { }, default));
        await Eventually.TrueAsync(() => Task.FromResult(File.Exists(trio.PathOf("3/acceptor-3.db"))
            && NodeDirectory.Describe(trio.PathOf("1"))?.Store is not null
            && NodeDirectory.Describe(trio.PathOf("2"))?.Store is not null));
        done.SetCanceled();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => third);
        await others;

        var refusal = await Assert.ThrowsAsync<StoreDirectoryException>(() => trio.StartAsync(3));
        await trio.StartAsync(1, 2);
        await NodeStore.RestoreAsync(trio.LocationOf(3), backup, _ => { }, default);
        await trio.StartAsync(3);

        Assert.Contains("was interrupted", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(Sample.Voted(1), (await trio[3].Acceptors.VotesOf(3)!.ReadAsync(Sample.Shard, new Slot(1), default))!.State);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task The_name_of_a_forgotten_key_is_in_no_version_of_the_keys()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await using var reader = NodeReader.Open(trio.PathOf("2"), null)!;
        var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
        await access.OpenAsync(reader.Keys, default);
        await access.CreateAsync("stays", [new Permission(Right.Read, null, null)], default);
        await access.CreateAsync("ada-lovelace", [new Permission(Right.Read, null, null)], default);
        await access.RevokeAsync("ada-lovelace", default);

        Assert.True(await access.ForgetAsync("ada-lovelace", default));

        foreach (var votes in Enumerable.Range(1, 3).Select(trio[1].Acceptors.VotesOf))
        {
            Assert.Equal(["", "", ""], (await TextsOfAsync(votes!, ReplicatedValue.Keys)).Take(3));
        }

        Assert.Contains(
            "stays", await new DecidedKeys(trio[3].Acceptors.TextOf(ReplicatedValue.Keys)).ReadAsync(default), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.lan, B.lan:7,[::1]", "a.lan:5081,b.lan:7,[::1]:5081")]
    [InlineData("a:443,b:80,10.0.0.3", "a:443,b:80,10.0.0.3:5081")]
    public void A_list_is_read_with_its_ports(string text, string addresses) =>
        Assert.Equal(addresses.Split(','), NodeList.Parse(text).Addresses);

    [Theory]
    [InlineData("a,b,c,d", "not 4")]
    [InlineData("a,b", "not 2")]
    [InlineData("a,b,A:5081", "twice")]
    [InlineData("a,,c", "HOST or HOST:PORT")]
    [InlineData("a,b,http://c", "HOST or HOST:PORT")]
    [InlineData("a,b,c:0", "HOST or HOST:PORT")]
    [InlineData("a,b,c:70000", "HOST or HOST:PORT")]
    public void A_list_that_cannot_be_meant_is_refused(string text, string why) =>
        Assert.Contains(why, Assert.Throws<FormatException>(() => NodeList.Parse(text)).Message, StringComparison.Ordinal);

    private static async Task<string?[]> TextsOfAsync(ISlotStore votes, ShardKey chain) =>
    [
        .. (await votes.ReadRangeAsync(chain, new Slot(1), 100, default))
            .Select(slot => slot.State.Vote is { } vote ? Encoding.UTF8.GetString(vote.Value.Span[20..]) : null),
    ];
}
