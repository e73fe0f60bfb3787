using System.Net;
using System.Net.Sockets;
using Orleans.Configuration;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Memory;

namespace Synod.Silo.Tests;

/// <summary>The list of silos keeps the contract that Orleans states at <see cref="IMembershipTable"/>.</summary>
public sealed class DecidedMembershipTests
{
    private static readonly DateTime Noon = new(2026, 1, 31, 12, 0, 0, DateTimeKind.Utc);

    private readonly ISlotStore?[] _votes = [new MemorySlotStore(), new MemorySlotStore(), new MemorySlotStore()];
    private readonly Dictionary<string, TimeSpan> _ages = [];
    private readonly ClusterMembershipOptions _orleans = new();

    [Fact]
    public async Task A_row_is_read_by_another_silo_as_it_was_written_and_each_write_is_one_version()
    {
        var (table, entry) = (NewTable(), Entry(1));
        var empty = await table.ReadAll();
        Assert.True(await table.InsertRow(entry, empty.Version.Next()));
        entry.AddSuspector(Entry(2).SiloAddress, Noon.AddSeconds(5));
        entry.Status = SiloStatus.Dead;
        var inserted = await table.ReadRow(entry.SiloAddress);
        Assert.True(await table.UpdateRow(entry, inserted.Members[0].Item2, inserted.Version.Next()));

        var read = await NewTable().ReadAll();

        Assert.Equal((0, 1, 2), (empty.Version.Version, inserted.Version.Version, read.Version.Version));
        Assert.Equal(entry.ToFullString(), Assert.Single(read.Members).Item1.ToFullString());
        Assert.Empty((await table.ReadRow(Entry(2).SiloAddress)).Members);
    }

    [Fact]
    public async Task A_stale_version_a_second_insert_and_an_update_of_nothing_change_nothing()
    {
        var table = NewTable();
        var stale = (await table.ReadAll()).Version.Next();
        await table.InsertRow(Entry(1), stale);
        var current = (await table.ReadAll()).Version;

        Assert.False(await table.InsertRow(Entry(2), stale));
        Assert.False(await table.UpdateRow(Entry(1), current.VersionEtag, stale));
        Assert.False(await table.InsertRow(Entry(1), current.Next()));
        Assert.False(await table.UpdateRow(Entry(2), current.VersionEtag, current.Next()));
        Assert.Equal(current, (await table.ReadAll()).Version);
    }

    [Fact]
    public async Task Of_silos_that_insert_with_one_version_one_succeeds()
    {
        var version = (await NewTable().ReadAll()).Version.Next();

        var inserted = await Task.WhenAll(Enumerable.Range(1, 8).Select(n => Task.Run(() => NewTable().InsertRow(Entry(n), version))));

        Assert.Single(inserted, isInserted => isInserted);
        Assert.Single((await NewTable().ReadAll()).Members);
    }

    [Fact]
    public async Task A_sign_of_life_is_read_by_its_age_and_changes_no_version()
    {
        var table = NewTable();
        await table.InsertRow(Entry(1), (await table.ReadAll()).Version.Next());
        var before = DateTime.UtcNow;

        await table.UpdateIAmAlive(Entry(1));

        var read = await table.ReadAll();
        Assert.Equal(1, read.Version.Version);
        Assert.InRange(read.Members[0].Item1.IAmAliveTime, before, DateTime.UtcNow);
    }

    [Fact]
    public async Task Only_silos_that_died_long_ago_are_forgotten()
    {
        var table = NewTable();
        MembershipEntry[] entries = [Entry(1), Entry(2), Entry(3)];
        (entries[1].Status, entries[2].Status) = (SiloStatus.Dead, SiloStatus.Dead);
        entries[2].AddSuspector(entries[0].SiloAddress, Noon.AddHours(2));
        foreach (var entry in entries)
        {
            await table.InsertRow(entry, (await table.ReadAll()).Version.Next());
        }

        await table.CleanupDefunctSiloEntries(Noon.AddHours(1));

        var left = (await table.ReadAll()).Members.Select(row => row.Item1.SiloAddress);
        Assert.Equal([entries[0].SiloAddress, entries[2].SiloAddress], left);
    }

    [Fact]
    public async Task A_silo_reads_only_the_newest_suspicion_of_another_living_silo()
    {
        var table = NewTable();
        MembershipEntry[] entries = [.. Enumerable.Range(1, 5).Select(Entry)];
        entries[3].Status = SiloStatus.Dead;
        Array.ForEach([1, 2, 3, 0], by => entries[4].AddSuspector(entries[by].SiloAddress, Noon));
        foreach (var entry in entries)
        {
            await table.InsertRow(entry, (await table.ReadAll()).Version.Next());
        }

        var suspected = (await table.ReadRow(entries[4].SiloAddress)).Members[0].Item1;

        Assert.Equal(entries[2].SiloAddress, Assert.Single(suspected.SuspectTimes!).Item1);
    }

    [Fact]
    public async Task Without_a_majority_a_call_waits_until_its_silo_leaves_and_then_nothing_is_gossiped()
    {
        (_votes[0], _votes[1]) = (null, null);
        using var leaving = new CancellationTokenSource();
        var insert = NewTable(leaving.Token).InsertRow(Entry(1), new TableVersion(1, "0"));
        Assert.False(insert.IsCompleted);

        await leaving.CancelAsync();

        Assert.True(await insert);
        Assert.False(_orleans.UseLivenessGossip);
    }

    [Fact]
    public async Task A_silo_of_the_same_directory_at_another_address_is_dead_at_once()
    {
        var (table, moved) = (NewTable(), Entry(3));
        moved.SiloName = Entry(1).SiloName;
        foreach (var entry in new[] { Entry(1), Entry(2), moved })
        {
            Assert.True(await table.InsertRow(entry, (await table.ReadAll()).Version.Next()));
        }

        await table.InitializeMembershipTable(true);
        await table.InitializeMembershipTable(true);

        var read = await table.ReadAll();
        Assert.Equal(moved.SiloAddress, Assert.Single(read.Members, row => row.Item1.Status == SiloStatus.Dead).Item1.SiloAddress);
        Assert.Equal(4, read.Version.Version);
    }

    [Fact]
    public async Task A_cold_start_declares_only_a_silo_dead_that_is_overdue_and_refuses_connections()
    {
        var (table, ended, listening, alive) = (NewTable(), Entry(2), Entry(3), Entry(4));
        alive.IAmAliveTime = Noon.AddMinutes(1);
        foreach (var entry in new[] { ended, listening, alive })
        {
            await table.InsertRow(entry, (await table.ReadAll()).Version.Next());
        }

        await EndedSilos.DeclareDeadAsync(table, RefusesAsync, alive.IAmAliveTime, default);

        var silos = (await table.ReadAll()).Members.Select(row => row.Item1);
        Assert.Equal(ended.SiloAddress, Assert.Single(silos, silo => silo.Status == SiloStatus.Dead).SiloAddress);

        // Another silo joins meanwhile, so the first write conflicts.
        async Task<bool> RefusesAsync(IPEndPoint address)
        {
            await table.InsertRow(Entry(5), (await table.ReadAll()).Version.Next());
            return !address.Equals(listening.SiloAddress.Endpoint);
        }
    }

    [Fact]
    public async Task The_port_of_a_frozen_silo_does_not_count_as_refusing()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();

        Assert.False(await EndedSilos.RefusesAsync((IPEndPoint)frozen.LocalEndpoint));
    }

    private static MembershipEntry Entry(int number) => new()
    {
        SiloAddress = SiloAddress.New(IPAddress.Loopback, 11110 + number, 7),
        Status = SiloStatus.Active,
        ProxyPort = 30000,
        HostName = "a.lan",
        SiloName = $"silo-{number}",
        StartTime = Noon,
        IAmAliveTime = Noon,
        SuspectTimes = [],
    };

    private DecidedMembership NewTable(CancellationToken leaving = default) => new(
        new ReplicatedValue(ReplicatedValue.Silos, StoreAcceptors.Fixed(_votes), new CryptographicEntropy(), TimeProvider.System),
        silo =>
        {
            if (silo is not null)
            {
                _ages[silo] = TimeSpan.Zero;
            }

            return Task.FromResult<IReadOnlyDictionary<string, TimeSpan>>(_ages);
        },
        Entry(1).SiloAddress, "-1", _orleans, TimeProvider.System, leaving);
}
