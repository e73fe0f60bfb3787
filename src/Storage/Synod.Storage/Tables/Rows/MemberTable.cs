using System.Globalization;
using System.Net;

namespace Synod.Storage.Tables;

/// <summary>A silo's row in the membership table <c>SynodMembers</c>.</summary>
/// <param name="Status">The name of the silo's Orleans status, such as <c>Active</c>.</param>
/// <param name="Gateway">The port on which the silo accepts Orleans clients.</param>
/// <param name="Alive">The time of the silo's latest heartbeat, by the silo's own clock.</param>
public sealed record MemberRow(
    string Cluster, IPEndPoint Endpoint, int Generation, string Status, int Gateway, string Host, string Name, DateTime Start,
    DateTime Alive)
{
    /// <summary>The name of the table.</summary>
    public const string TableName = "SynodMembers";

    /// <summary>The key of a silo's row.</summary>
    public static string KeyOf(IPEndPoint endpoint, int generation) =>
        string.Create(CultureInfo.InvariantCulture, $"{endpoint.Address}-{endpoint.Port}-{generation}");
}

/// <summary>The latest heartbeat of a silo whose membership row is not marked as dead.</summary>
/// <param name="Key">See <see cref="MemberRow.KeyOf"/>.</param>
public sealed record MemberSign(string Cluster, string Key, DateTime Alive);

/// <summary>
/// The membership table <c>SynodMembers</c> of one table service. It has the same columns as Orleans' own table clustering, so that Orleans
/// clients can read it to find the silos.
/// </summary>
internal sealed class MemberTable(IStoreTable table)
{
    private const string Status = "Status";
    private const string Dead = "Dead";
    private const string Alive = "IAmAliveTime";
    private const string Version = "MembershipVersion";
    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.fff 'GMT'";

    private static readonly TimeSpan DeadKeptFor = TimeSpan.FromDays(1);

    public static IEnumerable<MemberSign> SignsIn(IEnumerable<TableRow> rows) =>
        rows.Where(IsLiving).Select(row => new MemberSign(row.PartitionKey, row.RowKey, TimeOf(row[Alive] as string)));

    /// <summary>Reads the rows of one cluster, or of all clusters if <paramref name="cluster"/> is null.</summary>
    public async Task<IReadOnlyList<TableRow>> ReadAsync(string? cluster, CancellationToken cancellationToken) =>
        await table.ReadIfTableExistsAsync(cluster is null ? KeyRange.All : KeyRange.In(cluster), cancellationToken);

    public ValueTask PutAsync(MemberRow silo, CancellationToken cancellationToken)
    {
        var row = new TableRow(silo.Cluster, MemberRow.KeyOf(silo.Endpoint, silo.Generation))
        {
            ["DeploymentId"] = silo.Cluster,
            ["Address"] = silo.Endpoint.Address.ToString(),
            ["Port"] = TextOf(silo.Endpoint.Port),
            ["Generation"] = TextOf(silo.Generation),
            ["ProxyPort"] = TextOf(silo.Gateway),
            ["HostName"] = silo.Host,
            ["SiloName"] = silo.Name,
            ["StartTime"] = silo.Start.ToString(TimeFormat, CultureInfo.InvariantCulture),
            [Alive] = silo.Alive.ToString(TimeFormat, CultureInfo.InvariantCulture),
            [Status] = silo.Status,
        };
        return table.WriteOrCreateAsync(() => table.PutAsync(row, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Sets the status "dead" in the silos' rows whose keys are in <paramref name="dead"/>. Each call also deletes at most one row that has
    /// been marked as dead for over a day.
    /// </summary>
    public async Task SweepAsync(
        string cluster, IReadOnlyList<TableRow> rows, IReadOnlyCollection<string> dead, CancellationToken cancellationToken)
    {
        var newest = rows.Max(row => row.WrittenAt);
        foreach (var old in rows.Where(row => row[Status] is Dead && newest - row.WrittenAt > DeadKeptFor).Take(1))
        {
            await table.DeleteAsync(old, cancellationToken);
        }

        await MarkDeadAsync([.. rows.Where(row => dead.Contains(row.RowKey))], cluster, cancellationToken);
    }

    /// <summary>Marks all silos as dead.</summary>
    public async Task CloseAsync(string? cluster, CancellationToken cancellationToken)
    {
        var rows = await ReadAsync(cluster, cancellationToken);
        await MarkDeadAsync([.. rows.Where(row => row.Has(Status))], cluster, cancellationToken);
    }

    private static bool IsLiving(TableRow row) => row[Status] is string and not Dead;

    private static int VersionOf(TableRow row) => int.TryParse(row[Version] as string, CultureInfo.InvariantCulture, out var one) ? one : 0;

    private static string TextOf(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static DateTime TimeOf(string? text) => DateTime.TryParseExact(
        text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var time)
        ? time
        : default;

    private async Task MarkDeadAsync(TableRow[] silos, string? cluster, CancellationToken cancellationToken)
    {
        if (silos.Length == 0)
        {
            return;
        }

        foreach (var row in silos.Where(IsLiving))
        {
            row[Status] = Dead;
            await table.PutAsync(row, cancellationToken);
        }

        // Increase the membership version, because a silo that still uses this table for Orleans clustering ignores changes until the
        // version rises. Orleans may keep the version in several rows. Read them again here, since a silo may have joined meanwhile.
        var isRaised = false;
        while (!isRaised)
        {
            var counters = (await ReadAsync(cluster, cancellationToken)).Where(row => !row.Has(Status) && row.Has(Version)).ToArray();
            var next = TextOf(counters.Select(VersionOf).DefaultIfEmpty().Max() + 1);
            isRaised = true;
            foreach (var row in counters)
            {
                row[Version] = next;
                isRaised &= await table.WriteAsync(row, row.Version, cancellationToken) is not null;
            }
        }
    }
}
