using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Synod.Silo;

/// <summary>
/// Orleans' list of silos as a <see cref="ReplicatedValue"/>: all rows are one text, whose version is that of the table. So a silo that
/// reaches no majority of the acceptors can declare no other silo dead.
/// </summary>
/// <remarks>
/// Without a majority a call waits instead of failing. Orleans backs off for up to a minute after failures, and would be slow to notice
/// that a majority is back.
/// </remarks>
/// <param name="exchangeSignsOfLife">Reports the given silo, if any, as alive. Returns the age of each silo's last sign of life.</param>
/// <param name="here">This silo.</param>
/// <param name="directory">The id of this node's directory, with which the names of its silos end; null on tables.</param>
/// <param name="orleans">The options that Orleans uses.</param>
/// <param name="clock">The clock that Orleans compares the rows' times with.</param>
/// <param name="leaving">Cancelled when this silo leaves. From then on no call waits: the others notice by their probes.</param>
internal sealed class DecidedMembership(
    ReplicatedValue text, Func<string?, Task<IReadOnlyDictionary<string, TimeSpan>>> exchangeSignsOfLife, SiloAddress here,
    string? directory, ClusterMembershipOptions orleans, TimeProvider clock, CancellationToken leaving)
    : IMembershipTable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static DecidedMembership Create(
        IServiceProvider silo, ReplicatedValue text, Func<string?, Task<IReadOnlyDictionary<string, TimeSpan>>> exchangeSignsOfLife,
        string? directory, TimeProvider clock) => new(
        text, exchangeSignsOfLife, silo.GetRequiredService<ILocalSiloDetails>().SiloAddress, directory,
        silo.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value, clock,
        silo.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    public static void Configure(ISiloBuilder silo, TimeSpan probeTimeout) =>
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            // A silo repeats its suspicion with each failed probe. One that outlived a cut link would count against a sound silo.
            membership.DeathVoteExpirationTimeout = 3 * probeTimeout;

            // Every change writes all rows.
            membership.DefunctSiloExpiration = TimeSpan.FromHours(1);
        });

    public static MembershipTableData RowIn(MembershipTableData all, SiloAddress key) =>
        all.TryGet(key) is { } row ? new MembershipTableData(row, all.Version) : new MembershipTableData(all.Version);

    // One process at a time has a directory, so its earlier silos have ended. Orleans sees that only at the same address. At another one,
    // it would wait for their signs of life to age, and then probe them.
    public Task InitializeMembershipTable(bool tryInitTableVersion) => ChangeAsync(rows => rows.Select(row =>
        directory is not null && row.Name?.EndsWith(directory, StringComparison.Ordinal) == true
        && !SiloAddress.FromParsableString(row.Silo).Endpoint.Equals(here.Endpoint)
            ? row with { Status = SiloStatus.Dead }
            : row));

    public Task DeleteMembershipTableEntries(string clusterId) => RemoveAsync(_ => true);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) =>
        RemoveAsync(row => row.Status == SiloStatus.Dead && row.NewestTime() < beforeDate.UtcDateTime);

    public async Task<MembershipTableData> ReadAll()
    {
        var signs = exchangeSignsOfLife(null);
        var table = await ReadAsync();
        var ages = await signs;
        var now = clock.GetUtcNow().UtcDateTime;
        var tag = TagOf(table);
        var rows = RowsOf(table);
        var entries = rows.Select(row => row.WithOneSuspicion(rows, here.ToParsableString())
            .ToEntry(ages.TryGetValue(row.Silo, out var age) ? now - age : null));
        return new MembershipTableData(
            [.. entries.Select(entry => Tuple.Create(entry, tag))], new TableVersion(checked((int)table.Number), tag));
    }

    public async Task<MembershipTableData> ReadRow(SiloAddress key) => RowIn(await ReadAll(), key);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => WriteAsync(Row.Of(entry), tableVersion, isNew: true);

    // The table's version protects the row too.
    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        WriteAsync(Row.Of(entry), tableVersion, isNew: false);

    // A sign of life does not change the table's version, so it needs no consensus: the nodes keep it in memory.
    public Task UpdateIAmAlive(MembershipEntry entry) => exchangeSignsOfLife(entry.SiloAddress.ToParsableString());

    private static string TagOf(TextVersion table) => table.Number.ToString(CultureInfo.InvariantCulture);

    private static Row[] RowsOf(TextVersion table) =>
        table.Text is null ? [] : JsonSerializer.Deserialize<Row[]>(table.Text, NodeJson.Options)!;

    private async Task<bool> WriteAsync(Row row, TableVersion expected, bool isNew)
    {
        var table = await ReadAsync();
        var rows = RowsOf(table);
        return expected.VersionEtag == TagOf(table) && rows.Any(other => other.Silo == row.Silo) != isNew
            && await ReplaceAsync(table, [.. rows.Where(other => other.Silo != row.Silo), row]);
    }

    private Task RemoveAsync(Func<Row, bool> isGone) => ChangeAsync(rows => rows.Where(row => !isGone(row)));

    private async Task ChangeAsync(Func<Row[], IEnumerable<Row>> change)
    {
        var table = await ReadAsync();
        while (RowsOf(table) is var rows && !change(rows).SequenceEqual(rows) && !await ReplaceAsync(table, [.. change(rows)]))
        {
            table = await ReadAsync();
        }
    }

    private Task<TextVersion> ReadAsync() => WithMajorityAsync(() => text.ReadAsync(CancellationToken.None), () => text.Known);

    private Task<bool> ReplaceAsync(TextVersion table, Row[] rows) => WithMajorityAsync(
        () => text.TryReplaceAsync(table, JsonSerializer.Serialize(rows, NodeJson.Options), CancellationToken.None), Pretend);

    // Orleans would retry a failed write for minutes. It must not gossip this one: the others would take a version that was never decided.
    private bool Pretend()
    {
        orleans.UseLivenessGossip = false;
        return true;
    }

    private async Task<T> WithMajorityAsync<T>(Func<Task<T>> ask, Func<T> whenLeaving)
    {
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (NoQuorumException) when (leaving.IsCancellationRequested)
            {
                return whenLeaving();
            }
            catch (NoQuorumException)
            {
                await Task.Delay(Pause, CancellationToken.None);
            }
        }
    }

    private sealed record Suspicion(string By, DateTime At);

    private sealed record Row(
        string Silo, SiloStatus Status, int Gateway, string? Host, string? Name, DateTime Start, DateTime Alive, Suspicion[] Suspicions)
    {
        public static Row Of(MembershipEntry entry) => new(
            entry.SiloAddress.ToParsableString(), entry.Status, entry.ProxyPort, entry.HostName, entry.SiloName, entry.StartTime,
            entry.IAmAliveTime, [.. (entry.SuspectTimes ?? []).Select(vote => new Suspicion(vote.Item1.ToParsableString(), vote.Item2))]);

        public DateTime NewestTime() => Suspicions.Select(suspicion => suspicion.At).Append(Start).Append(Alive).Max();

        // Orleans adds the reader's own suspicion, and two are a verdict. That of a dead silo must not count: it was the one cut off. And
        // Orleans ends a silo that reads two fresh ones without a verdict, which happens when clocks differ.
        public Row WithOneSuspicion(Row[] all, string reader) => Status == SiloStatus.Dead ? this : this with
        {
            Suspicions = [.. Suspicions
                .Where(one => one.By != reader && all.Any(row => row.Silo == one.By && row.Status != SiloStatus.Dead)).TakeLast(1)],
        };

        public MembershipEntry ToEntry(DateTime? heard) => new()
        {
            SiloAddress = SiloAddress.FromParsableString(Silo),
            Status = Status,
            ProxyPort = Gateway,
            HostName = Host!,
            SiloName = Name!,
            StartTime = Start,
            IAmAliveTime = heard ?? Alive,
            SuspectTimes = [.. Suspicions.Select(suspicion => Tuple.Create(SiloAddress.FromParsableString(suspicion.By), suspicion.At))],
        };
    }
}
