using System.Net;
using Orleans.Configuration;
using Synod.Storage.Tables;
using Synod.Storage.Tables.Tests;

namespace Synod.Silo.Tests;

/// <summary>The list of silos in a store on tables without a home.</summary>
public sealed class CopiedMembershipTests : IDisposable
{
    private readonly SixAccounts _accounts = new();

    private DateTime Now => _accounts.Clock.GetUtcNow().UtcDateTime;

    public void Dispose() => _accounts.Dispose();

    [Fact]
    public async Task Signs_of_life_travel_through_any_majority()
    {
        var (table, silo) = await JoinAsync(1);
        var (other, _) = await JoinAsync(2);
        _accounts['a'].Refuses = true;
        silo.IAmAliveTime = Now.AddSeconds(5);
        await table.UpdateIAmAlive(silo);
        (_accounts['a'].Refuses, _accounts['b'].Hangs) = (false, true);

        Assert.Equal(silo.IAmAliveTime, Assert.Single((await other.ReadRow(silo.SiloAddress)).Members).Item1.IAmAliveTime);
    }

    [Fact]
    public async Task Accounts_that_missed_a_death_get_it_and_the_dead_silo_does_not_undo_it()
    {
        var (table, silo) = await JoinAsync(1);
        var (other, _) = await JoinAsync(2);
        (_accounts['c'].Refuses, _accounts['f'].Refuses) = (true, true);
        silo.Status = SiloStatus.Dead;
        Assert.True(await other.UpdateRow(silo, "", (await other.ReadAll()).Version.Next()));
        (_accounts['c'].Refuses, _accounts['f'].Refuses) = (false, false);
        Assert.Equal("Active Active", await StatusesAsync('c'));

        await table.ReadAll();
        await Eventually.TrueAsync(async () => await StatusesAsync('c') == "Dead Active" && await StatusesAsync('f') == "Dead Active");
        await table.UpdateIAmAlive(silo);

        Assert.Equal("Dead Active", await StatusesAsync('a'));
    }

    [Fact]
    public async Task Another_cluster_id_is_refused_while_listed_silos_live()
    {
        await JoinAsync(1);

        var refusal = await Assert.ThrowsAsync<SiloStartException>(() => JoinAsync(2, "other"));

        Assert.Contains("--cluster-id synod", refusal.Message, StringComparison.Ordinal);
        _accounts.Clock.Advance(TimeSpan.FromSeconds(16));
        await JoinAsync(2, "other");
    }

    private async Task<string> StatusesAsync(char account) => string.Join(
        ' ', await _accounts[account].Table(MemberRow.TableName).QueryAsync(KeyRange.All, 9, row => row["Status"] as string, default));

    private async Task<(CopiedMembership Table, MembershipEntry Silo)> JoinAsync(int port, string cluster = "synod")
    {
        var members = (await _accounts.OpenAsync()).Members!;
        members.AlsoCopyTo("f");
        var here = SiloAddress.New(IPAddress.Loopback, port, 1);
        var decided = new DecidedMembership(
            members.List, _ => Task.FromResult<IReadOnlyDictionary<string, TimeSpan>>(new Dictionary<string, TimeSpan>()), here, null,
            new ClusterMembershipOptions(), _accounts.Clock, default);
        var table = new CopiedMembership(decided, members, cluster, here, _accounts.Clock);
        var silo = new MembershipEntry { SiloAddress = here, Status = SiloStatus.Active, StartTime = Now, IAmAliveTime = Now };
        await table.InitializeMembershipTable(tryInitTableVersion: true);
        Assert.True(await table.InsertRow(silo, (await table.ReadAll()).Version.Next()));
        return (table, silo);
    }
}
