using Synod.Storage.Postgres;
using Synod.Storage.Tables;

namespace Synod.TestKit;

/// <summary>PostgreSQL as a <see cref="TableServer"/>.</summary>
/// <param name="owned">The database's server, if it ends with this object.</param>
internal sealed class TablesOnPostgres(PostgresDatabase database, PostgresServer? owned = null) : TableServer
{
    private readonly PostgresBackend _backend = new();

    public override string ConnectionString { get; } = database.NewUrl();

    public override ITableBackend Backend => _backend;

    private string Schema => PostgresUrl.Parse(ConnectionString).Schema!;

    public override Task<byte[][]> ReadVotesAsync() => ReadRecordsAsync("");

    public override async Task<byte[]?> ReadVoteAsync(VoteKey key) => (await ReadRecordsAsync(Where(key))).SingleOrDefault();

    public override Task WriteVoteAsync(VoteKey key, byte[] record) =>
        ChangeAsync($"update {Schema}.vote set record = decode('{Convert.ToHexString(record)}', 'hex')", key);

    public override Task DeleteVoteAsync(VoteKey key) => ChangeAsync($"delete from {Schema}.vote", key);

    public override Task WipeVoteAsync(VoteKey key) => WriteVoteAsync(key, []);

    // The table 'writer' stays, so the guard notices nothing.
    public override async Task<Func<Task>> SaveAsync()
    {
        await database.SqlAsync($"create table votes as table {Schema}.vote; create table items as table {Schema}.item");
        return () => database.SqlAsync($"""
            delete from {Schema}.vote; insert into {Schema}.vote table votes;
            delete from {Schema}.item; insert into {Schema}.item table items
            """);
    }

    public override async Task<string> DumpAsync() => string.Concat((await ReadVotesAsync()).Select(TextOf))
        + await database.SqlAsync($"select string_agg(item::text, '') from {Schema}.item");

    /// <summary>Runs a command on a connection whose statements the server logs, and returns the parameters of each.</summary>
    public async Task<string[]> RecordAsync(Func<string, Task> command)
    {
        await database.SqlAsync("grant set on parameter log_statement to synod");
        var before = (await database.ReadLogAsync()).Length;
        await command(ConnectionString + "&options=" + Uri.EscapeDataString("-c log_statement=all"));
        var lines = await database.ReadLogAsync();
        return [.. lines.Skip(before).Where(line => line.Contains("parameters: ", StringComparison.OrdinalIgnoreCase))];
    }

    public override async ValueTask DisposeAsync()
    {
        await _backend.DisposeAsync();
        if (owned is not null)
        {
            await owned.DisposeAsync();
        }
    }

    private static string Where(VoteKey key) => $"where (acceptor, chain, slot) = ({key.Acceptor}, '{key.Chain}', {key.Slot})";

    private async Task ChangeAsync(string sql, VoteKey key) =>
        Assert.Equal("1", await database.SqlAsync($"{sql} {Where(key)} returning 1"));

    private async Task<byte[][]> ReadRecordsAsync(string condition)
    {
        var all = await database.SqlAsync($"select string_agg(encode(record, 'base64'), ',') from {Schema}.vote {condition}");
        return [.. all.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Convert.FromBase64String)];
    }
}
