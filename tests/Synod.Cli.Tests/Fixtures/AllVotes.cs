namespace Synod.Cli.Tests;

/// <summary>Waits for the votes of slow acceptors. A block needs only a majority, and a server that stops drops the late votes.</summary>
internal static class AllVotes
{
    /// <summary>Asserts that each acceptor in a running server's directory has a row for each block so far.</summary>
    public static async Task InFilesAsync(RunningServer server, int acceptors)
    {
        await server.WhenIdleAsync();
        var shards = (await server.RunAsync("status --json")).Json.GetProperty("shards");
        foreach (var acceptor in Enumerable.Range(1, acceptors))
        {
            using var connection = DamagedStore.Connect(server.Data, acceptor);
            foreach (var shard in shards.EnumerateArray())
            {
                using var command = connection.CreateCommand();
                command.CommandText = "SELECT count(*) FROM slot WHERE ledger = $ledger AND shard = $shard AND number <= $height";
                var height = shard.GetProperty("height").GetInt64();
                command.Parameters.AddWithValue("$ledger", shard.GetProperty("ledger").GetString());
                command.Parameters.AddWithValue("$shard", shard.GetProperty("shard").GetInt32());
                command.Parameters.AddWithValue("$height", height);
                Assert.Equal(height, (long)command.ExecuteScalar()!);
            }
        }
    }

    /// <summary>Asserts that each of three acceptors in tables has a row for a slot of bank/0.</summary>
    public static async Task InTablesAsync(RunningServer server, TableServer tables, int slot)
    {
        await server.WhenIdleAsync();
        foreach (var acceptor in Enumerable.Range(1, 3))
        {
            Assert.NotNull(await tables.ReadVoteAsync(new("bank/0", slot, acceptor)));
        }
    }
}
