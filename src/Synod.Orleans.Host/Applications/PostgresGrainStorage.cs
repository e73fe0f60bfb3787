using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Synod.Silo;

/// <summary>A grain storage with one row for each state. Every write is conditional on the ETag that was read.</summary>
/// <remarks>ETags are random. A counter would begin again after a state was cleared, and could match an outdated activation's.</remarks>
/// <param name="table">The quoted name of a table with the <see cref="Columns"/>.</param>
internal sealed class PostgresGrainStorage(
    NpgsqlDataSource database, string table, IOptions<ClusterOptions> cluster, IGrainStorageSerializer serializer,
    IActivatorProvider activators) : IGrainStorage
{
    public const string Columns = """
        service_id text, grain_type text, grain_key text, state_name text, etag text not null, state bytea not null,
        primary key (service_id, grain_type, grain_key, state_name)
        """;

    private const string IsRow = "service_id = $1 and grain_type = $2 and grain_key = $3 and state_name = $4";

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await using var read = CreateCommand($"select etag, state from {table} where {IsRow}", stateName, grainId);
        await using var row = await SendAsync(() => read.ExecuteReaderAsync());
        if (!await row.ReadAsync())
        {
            Reset(grainState);
            return;
        }

        var stored = serializer.Deserialize<T>(new BinaryData(await row.GetFieldValueAsync<byte[]>(1)));
        grainState.State = stored ?? activators.GetActivator<T>().Create();
        grainState.ETag = row.GetString(0);
        grainState.RecordExists = true;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var etag = Guid.NewGuid().ToString("N");
        var state = serializer.Serialize(grainState.State).ToArray();
        await using var write = grainState.ETag is { } read
            ? CreateCommand($"update {table} set etag = $5, state = $6 where {IsRow} and etag = $7", stateName, grainId, etag, state, read)
            : CreateCommand($"insert into {table} values ($1, $2, $3, $4, $5, $6) on conflict do nothing", stateName, grainId, etag, state);
        await ChangeRowAsync(write, stateName, grainId);
        grainState.ETag = etag;
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        if (grainState.ETag is { } read)
        {
            await using var delete = CreateCommand($"delete from {table} where {IsRow} and etag = $5", stateName, grainId, read);
            await ChangeRowAsync(delete, stateName, grainId);
        }

        Reset(grainState);
    }

    private static async Task ChangeRowAsync(NpgsqlCommand change, string stateName, GrainId grainId)
    {
        if (await SendAsync(() => change.ExecuteNonQueryAsync()) == 0)
        {
            throw new InconsistentStateException($"The state '{stateName}' of {grainId} has changed since this activation read it.");
        }
    }

    // The failure reaches the grain's caller, which may be a client app without Npgsql's types.
    private static async Task<T> SendAsync<T>(Func<Task<T>> send)
    {
        try
        {
            return await send();
        }
        catch (Exception e) when (e is NpgsqlException or SocketException)
        {
            throw new OrleansException($"The grain storage has failed: {e.Message}");
        }
    }

    private void Reset<T>(IGrainState<T> grainState)
    {
        grainState.State = activators.GetActivator<T>().Create();
        grainState.ETag = null;
        grainState.RecordExists = false;
    }

    // The first four parameters are the row's key.
    private NpgsqlCommand CreateCommand(string sql, string stateName, GrainId grainId, params object[] values)
    {
        var command = database.CreateCommand(sql);
        object[] key = [cluster.Value.ServiceId, grainId.Type.ToString()!, grainId.Key.ToString(), stateName];
        foreach (var value in key.Concat(values))
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        }

        return command;
    }
}
