using System.Diagnostics.CodeAnalysis;
using Npgsql;

namespace Synod.EndToEnd;

/// <summary>The template's queries for Orleans on PostgreSQL, in the conflicts that a healthy cluster does not have.</summary>
[Trait("Tier", "Long")]
[SuppressMessage("Security", "CA2100", Justification = "The queries are the subject of the test.")]
public sealed class TemplateTablesTests
{
    [FactIf(Has.Postgres)]
    public async Task Of_writers_with_one_version_only_one_succeeds()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        await using var database = NpgsqlDataSource.Create(postgres.Connection);
        var script = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "templates", "synod", "Shop.Silo", "OrleansTables.sql"));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RunAsync(database, script, version: null, port: 0)));

        Assert.Equal([true], await RaceAsync("InsertMembershipVersionKey", version: null));
        Assert.Equal([true], await RaceAsync("InsertMembershipKey", version: 0));
        Assert.Empty(await RaceAsync("InsertMembershipKey", version: 0, port: 2));
        Assert.Empty(await RaceAsync("InsertMembershipKey", version: 1));
        Assert.Empty(await RaceAsync("UpdateMembershipKey", version: 1, port: 2));
        Assert.Equal([true], await RaceAsync("UpdateMembershipKey", version: 1));

        Assert.Equal([1], await RaceAsync("WriteToStorageKey", version: null));
        Assert.Equal([2], await RaceAsync("WriteToStorageKey", version: 1));
        Assert.Empty(await RaceAsync("ClearStorageKey", version: 1));
        Assert.Equal([3], await RaceAsync("ClearStorageKey", version: 2));
        Assert.IsType<DBNull>(await RunAsync(database, await QueryAsync("ReadFromStorageKey"), version: null, port: 0));

        async Task<string> QueryAsync(string key) =>
            (string)(await RunAsync(database, $"select QueryText from OrleansQuery where QueryKey = '{key}'", version: null, port: 0))!;

        // The results of those of four writers that have succeeded.
        async Task<object?[]> RaceAsync(string key, int? version, int port = 1)
        {
            var query = await QueryAsync(key);
            var results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RunAsync(database, query, version, port)));
            return [.. results.Where(result => result is not (false or DBNull))];
        }
    }

    private static async Task<object?> RunAsync(NpgsqlDataSource database, string query, int? version, int port)
    {
        (string Names, object Value)[] values =
        [
            ("DeploymentId Address SiloName HostName SuspectTimes ServiceId GrainTypeString GrainIdExtensionString", "a"),
            ("Generation Status ProxyPort GrainIdN0 GrainIdN1", 1), ("Port", port), ("StartTime IAmAliveTime", DateTime.UtcNow),
            ("PayloadBinary", "state"u8.ToArray()),
        ];
        await using var command = database.CreateCommand(query);
        foreach (var (name, value) in values.SelectMany(one => one.Names.Split(' '), (one, name) => (name, one.Value)))
        {
            command.Parameters.AddWithValue(name, value);
        }

        command.Parameters.Add(new NpgsqlParameter<int?>("Version", version));
        command.Parameters.Add(new NpgsqlParameter<int?>("GrainStateVersion", version));
        return await command.ExecuteScalarAsync();
    }
}
