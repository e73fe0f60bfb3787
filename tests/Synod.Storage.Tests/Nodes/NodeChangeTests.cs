using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Silo.Tests;

/// <summary>Changes of the acceptors on machines, and a single server that becomes a machine.</summary>
[Trait("Tier", "Thorough")]
public sealed class NodeChangeTests
{
    [FactIf(Has.Linux)]
    public async Task A_machine_that_was_away_finds_the_acceptors_although_all_were_replaced()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.WriteAsync(1, "kept");
        await trio.StopAsync(3);
        await trio.StartAsync(4);

        await ChangeAsync(trio[1], [1, 2, 3], [$"{trio.LocationOf(4).Own}"]);
        await trio[2].Acceptors.RefreshAsync(default);
        await trio.StopAsync(1);
        await trio.StartAsync(3);

        Assert.Equal(("4", "kept"), (AcceptorPlan.NumbersOf(trio[3].Acceptors.Plan.Acceptors), await trio.ReadAsync(3)));
    }

    [FactIf(Has.Linux)]
    public async Task A_reader_in_a_directory_that_has_missed_a_change_reads_the_new_acceptors()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(3);
        await trio.StartAsync(4);
        await ChangeAsync(trio[1], [3], [$"{trio.LocationOf(4).Own}"]);

        await using var reader = NodeReader.Open(trio.PathOf("3"), null)!;
        var acceptors = await reader.OpenAcceptorsAsync(default);

        int[] machines = [1, 2, 4];
        Assert.Equal(machines.Select(number => $"{trio.LocationOf(number).Own}"), acceptors.Select(one => one.Location));
        Assert.Equal(1, reader.Acceptors.Plan.Set);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_retired_machine_is_erased_while_it_runs_and_then_named_until_it_is_forgotten()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.WriteAsync(3, "Lovelace");
        await trio.WriteAsync(3, "erased");
        await trio.StartAsync(4);
        var acceptors = trio[1].Acceptors;
        await ChangeAsync(trio[1], [3], [$"{trio.LocationOf(4).Own}"]);
        Assert.True(Has(trio.PathOf("3"), "Lovelace"));

        await acceptors.TextOf(ReplicatedValue.Silos).EraseEarlierAsync(default);

        Assert.False(Has(trio.PathOf("3"), "Lovelace"));
        await Assert.ThrowsAsync<AcceptorChangeException>(() => acceptors.ForgetAsync([3], default));
        await trio.StopAsync(3);
        Assert.Matches("^Acceptor 3 is retired.*acceptors forget 3", (await acceptors.EraseRetiredAsync(default, []))[3]);
        await acceptors.ForgetAsync([3], default);
        Assert.Empty(await acceptors.EraseRetiredAsync(default, []));

        static bool Has(string directory, string text) => Directory.GetFiles(directory, "acceptor-*")
            .Where(path => !path.EndsWith("-shm", StringComparison.Ordinal)).Any(path =>
            {
                using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
                return reader.ReadToEnd().Contains(text, StringComparison.Ordinal);
            });
    }

    [FactIf(Has.Linux)]
    public async Task The_note_of_an_erasure_that_missed_a_node_survives_a_restart_and_a_change_of_the_acceptors()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.WriteAsync(3, "Lovelace");
        await trio.WriteAsync(3, "erased");
        await trio.StopAsync(3);

        await trio[1].Acceptors.TextOf(ReplicatedValue.Silos).EraseEarlierAsync(default);
        await trio.StopAsync(1, 2);
        await trio.StartAsync(1, 2, 4);
        await ChangeAsync(trio[1], [1, 2, 3], [$"{trio.LocationOf(4).Own}"]);

        var notes = trio[1].Acceptors.VotesOf(4)!.Notes!;
        var note = Assert.Single(await notes.ReadNotesAsync("erasure_", "erasure`", 9, default));
        Assert.Contains("\"Slot\":1,\"Positions\":[],\"Acceptor\":3", note.Text, StringComparison.Ordinal);
        await notes.DeleteNoteAsync(note.Name, default);
        Assert.Null(await notes.ReadNoteAsync(note.Name, default));
    }

    [FactIf(Has.Linux)]
    public async Task A_machine_whose_acceptor_is_replaced_in_place_deletes_the_old_files()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        var acceptors = trio[1].Acceptors;
        await ChangeAsync(trio[1], [2], [$"{trio.LocationOf(2).Own}"]);

        Assert.Empty(await acceptors.EraseRetiredAsync(default, []));

        Assert.Empty(Directory.GetFileSystemEntries(trio.PathOf("2"), "acceptor-2*"));
        Assert.StartsWith("Its node has acceptor 4 now", acceptors.AdviceOn(acceptors.Plan.Retired[0]), StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task Two_of_three_acceptors_are_not_replaced_in_place_at_once()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);

        var refusal = await Assert.ThrowsAsync<AcceptorChangeException>(
            () => trio[3].Acceptors.RequestChangeAsync([1, 2], [null, null], default));

        Assert.Contains("Without the acceptors 1, 2 no majority would be left", refusal.Message, StringComparison.Ordinal);
        await ChangeAsync(trio[3], [2], [$"{trio.LocationOf(2).Own}"]);
    }

    [FactIf(Has.Linux)]
    public async Task A_place_that_cannot_take_an_acceptor_is_refused()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.StopAsync(3);

        await AssertRefusedAsync("would have two acceptors", 3, $"{trio.LocationOf(2).Own}");
        await AssertRefusedAsync("does not answer", 3, $"{trio.LocationOf(4).Own}");
        await AssertRefusedAsync("HOST or HOST:PORT", 3, "/disk2/synod");
        await AssertRefusedAsync("no majority would be left", 2, null);
        var alone = await Assert.ThrowsAsync<AcceptorChangeException>(() => trio[1].Acceptors.RequestChangeAsync([1, 2], [], default));
        Assert.Contains("would have the acceptors 3, and no majority", alone.Message, StringComparison.Ordinal);

        async Task AssertRefusedAsync(string words, int removed, string? at)
        {
            var refusal = await Assert.ThrowsAsync<AcceptorChangeException>(
                () => trio[1].Acceptors.RequestChangeAsync([removed], [at], default));
            Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
            Assert.Equal(0, trio[1].Acceptors.Plan.Revision);
        }
    }

    [FactIf(Has.Linux)]
    public async Task A_single_server_becomes_a_machine_with_its_id_and_its_keys_and_only_with_its_signing_key()
    {
        await using var trio = new Trio();
        var alone = Alone(trio);
        var server = SqliteStoreDirectory.OpenOrCreate(alone.Data, null, null, TimeProvider.System);
        await new AccessFile(alone.Data).ReplaceAsync(null, "the keys", default);
        await server.Processes.EnterAsync(default);
        var own = alone with { Key = Path.Combine(alone.Data, "signing.key") };
        var running = await Assert.ThrowsAsync<StoreDirectoryException>(() => trio.OpenAsync(own, default));
        await server.DisposeAsync();
        await server.Processes.DisposeAsync();
        var foreign = await Assert.ThrowsAsync<StoreDirectoryException>(() => trio.OpenAsync(alone, default));

        await using var machine = await trio.OpenAsync(own, default);

        Assert.Contains("Stop it first", running.Message, StringComparison.Ordinal);
        Assert.Contains("Leave --key out", foreign.Message, StringComparison.Ordinal);
        Assert.Equal((server.StoreId, server.Origin), (machine.Id, machine.Origin));
        Assert.Equal("the keys", await new DecidedKeys(machine.Acceptors.TextOf(ReplicatedValue.Keys)).ReadAsync(default));
    }

    [FactIf(Has.Linux)]
    public async Task A_single_server_that_has_lost_its_key_document_starts_as_a_machine_only_once_that_is_back()
    {
        await using var trio = new Trio();
        var alone = Alone(trio);
        await SqliteStoreDirectory.OpenOrCreate(alone.Data, null, null, TimeProvider.System).DisposeAsync();
        var own = alone with { Key = Path.Combine(alone.Data, "signing.key") };
        var keys = new AccessFile(alone.Data);
        await keys.LockAsync(default);

        var refusal = await Assert.ThrowsAsync<CorruptRecordException>(() => trio.OpenAsync(own, default));
        await keys.ReplaceAsync(null, "the keys", default);
        await (await trio.OpenAsync(own, default)).DisposeAsync();

        // The takeover has deleted the document, which is not a loss.
        await using var machine = await trio.OpenAsync(own, default);
        Assert.Contains("access.json' is missing", refusal.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(keys.Path));
        Assert.Equal("the keys", await new DecidedKeys(machine.Acceptors.TextOf(ReplicatedValue.Keys)).ReadAsync(default));
    }

    [FactIf(Has.Linux)]
    public async Task A_single_name_begins_no_store_in_an_empty_directory()
    {
        await using var trio = new Trio();

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => trio.OpenAsync(Alone(trio), default));

        Assert.Contains("its directory has no store", refusal.Message, StringComparison.Ordinal);
    }

    private static NodeLocation Alone(Trio trio) =>
        trio.LocationOf(1) with { Nodes = NodeList.Parse($"{trio.LocationOf(1).Own}") };

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task After_a_change_all_machines_get_new_names_at_once_and_keep_them()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        await trio.WriteAsync(1, "kept");
        await ChangeAsync(trio[1], [2], [$"{trio.LocationOf(2).Own}"]);
        await Task.WhenAll(trio[2].Acceptors.RefreshAsync(default).AsTask(), trio[3].Acceptors.RefreshAsync(default).AsTask());
        await trio.StopAsync(1, 2, 3);
        Array.ForEach([1, 2, 3], trio.Move);
        while (trio.Waits.Reader.TryRead(out _))
        {
            // These are of the first start.
        }

        // Each machine misses two others.
        var starting = trio.StartAsync(1, 2, 3);
        await trio.Waits.Reader.ReadAllAsync().Distinct().Take(3).ToArrayAsync();
        await using var reader = NodeReader.Open(trio.PathOf("3"), null)!;
        AcceptorPlace[] names = [NameOf(trio, 1, 1), NameOf(trio, 3, 3), NameOf(trio, 4, 2)];
        await Assert.ThrowsAsync<AcceptorChangeException>(() => reader.RenameAsync([NameOf(trio, 4, 1)], default));
        await Assert.ThrowsAsync<StoreException>(() => reader.RenameAsync([NameOf(trio, 1, 4)], default));
        await reader.RenameAsync(names, default);
        await starting;
        var revision = reader.Acceptors.Plan.Revision;
        await reader.RenameAsync(names, default);
        await trio.StopAsync(1, 2, 3);
        await trio.StartAsync(1, 2);

        Assert.Equal(names, trio[2].Acceptors.Plan.Acceptors);
        Assert.Equal([NameOf(trio, 2, 2)], trio[2].Acceptors.Plan.Retired);
        Assert.Equal((revision, "kept"), (trio[1].Acceptors.Plan.Revision, await trio.ReadAsync(1)));
    }

    [FactIf(Has.Linux)]
    public async Task Votes_that_are_in_use_follow_a_machine_to_its_new_name()
    {
        await using var trio = new Trio();
        await trio.StartAsync(1, 2, 3);
        var votes = trio[1].Acceptors.VotesOf(3)!;
        await trio.StopAsync(3);
        trio.Move(3);
        await trio.StartAsync(3);
        await Assert.ThrowsAsync<StoreException>(() => votes.ReadAsync(ReplicatedValue.Silos, default, default).AsTask());

        await using var reader = NodeReader.Open(trio.PathOf("3"), null)!;
        await reader.RenameAsync([NameOf(trio, 3, 3)], default);

        Assert.Null(await votes.ReadAsync(ReplicatedValue.Silos, default, default));
        Assert.Equal(NameOf(trio, 3, 3), trio[1].Description.Acceptors.Find(3));
    }

    private static AcceptorPlace NameOf(Trio trio, int acceptor, int machine) => new(acceptor, $"{trio.LocationOf(machine).Own}");

    private static async Task ChangeAsync(NodeStore machine, int[] removed, string[] added)
    {
        using var stop = new CancellationTokenSource();
        await machine.Acceptors.RequestChangeAsync(removed, added, default);
        var change = new AcceptorChange(
            machine.Acceptors, _ => AsyncEnumerable.Empty<IMovingChain>(), Timeouts.Acceptor, new CryptographicEntropy(),
            TimeProvider.System);
        var changing = change.RunAsync(() => true, NullLogger.Instance, stop.Token);
        await Eventually.TrueAsync(() => Task.FromResult(machine.Acceptors.Plan.Stage == ChangeStage.None));
        await stop.CancelAsync();
        await changing;
    }
}
