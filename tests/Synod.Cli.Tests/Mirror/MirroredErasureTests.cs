using Microsoft.Data.Sqlite;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>What was erased from the ledger goes from its mirror.</summary>
[Trait("Tier", "Thorough")]
public sealed class MirroredErasureTests : IDisposable
{
    private const string Metadata = """
        select id, metadata from accounts where metadata is not null union all
        select id, metadata from transactions where metadata is not null order by id
        """;

    private readonly Scratch _directory = new();

    private string File => _directory["bank.db"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Rows_lose_what_was_erased_and_keep_what_came_after()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(
            server,
            "account open bob --asset USD/2 --metadata name=Bob",
            "transfer --debit cash --credit bob --amount 1 --minor-units --id gift --metadata note=flowers",
            "transfer --debit cash --credit bob --amount 1 --minor-units --id other --metadata note=books",
            $"mirror --once --to {File}");
        Assert.Equal(4, (await MirroredTables.ReadAsync(File, Metadata)).Count);

        // In one batch: customers:42 is erased from the file, and bob is erased and gets new metadata.
        await RunAsync(
            server,
            "erase account customers:42", "erase account bob", "erase transaction gift",
            "account change bob --metadata name=Robert", $"mirror --once --to {File}");

        string[] left = ["bob|{\"name\":\"Robert\"}", "other|{\"note\":\"books\"}"];
        Assert.Equal(left, await MirroredTables.ReadAsync(File, Metadata));
        var bytes = await System.IO.File.ReadAllBytesAsync(File);
        Assert.Equal([false, false, false, true], new[] { "Ada"u8.ToArray(), "Bob"u8.ToArray(), "flowers"u8.ToArray(), "books"u8.ToArray() }
            .Select(word => bytes.AsSpan().IndexOf(word) >= 0));

        // A new mirror comes to the same, in one batch.
        System.IO.File.Delete(File);
        await RunAsync(server, $"mirror --once --to {File}");
        Assert.Equal(left, await MirroredTables.ReadAsync(File, Metadata));
    }

    [Fact]
    public async Task Open_files_lose_it_as_soon_as_no_reader_needs_it()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(
            server, "account open ada --asset USD/2 --metadata name=Lovelace", "account open bob --asset USD/2 --metadata name=Babbage",
            $"mirror --once --to {File}");
        await using var reader = new SqliteConnection($"Data Source={File};Pooling=False");
        await reader.OpenAsync();
        await MirroredTables.ReadAsync(reader, "begin; " + Metadata);
        await RunAsync(server, "erase account ada", $"mirror --once --to {File}");
        await MirroredTables.ReadAsync(reader, "commit");
        Assert.True(Holds([.. "Lovelace"u8]));

        await RunAsync(server, $"mirror --once --to {File}");
        Assert.False(Holds([.. "Lovelace"u8]));

        using var stop = new CancellationTokenSource();
        var mirror = SynodCli.RunAsync(
            CliRun.Split($"mirror --to {File} --ledger bank --server {server.Url}"),
            new CliHost { Out = TextWriter.Null, Error = TextWriter.Null }, stop.Token);
        try
        {
            await MirrorAsync("account open eve --asset USD/2 --metadata name=Eve", rows: 3);
            await MirrorAsync("account open joe --asset USD/2 --metadata name=Joe", rows: 4);
            await MirroredTables.ReadAsync(reader, "begin; " + Metadata);
            await MirrorAsync("erase account bob", rows: 3);
            await MirroredTables.ReadAsync(reader, "commit");
            await Eventually.TrueAsync(() => !Holds([.. "Babbage"u8]));
        }
        finally
        {
            await stop.CancelAsync();
        }

        Assert.Equal((int)ExitCode.Interrupted, await mirror);

        bool Holds(byte[] word) => LiveFile.Read(File).AsSpan().IndexOf(word) >= 0
            || LiveFile.Read(File + "-wal").AsSpan().IndexOf(word) >= 0;

        async Task MirrorAsync(string line, int rows)
        {
            await RunAsync(server, line);
            await Eventually.TrueAsync(async () => (await MirroredTables.ReadAsync(File, Metadata)).Count == rows);
        }
    }

    [FactIf(Has.Postgres)]
    public async Task PostgreSQL_loses_it_too()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(
            server, "account open bob --asset USD/2 --metadata name=Bob",
            "transfer --debit cash --credit bob --amount 1 --minor-units --id gift --metadata note=flowers",
            "transfer --debit cash --credit bob --amount 1 --minor-units --id end --metadata year-end=true");
        string[] mirror = ["mirror", "--once", "--to", postgres.Url];
        Assert.Equal(ExitCode.Ok, (await server.RunAsync(mirror)).Code);

        await RunAsync(server, "erase account bob", "erase transaction gift", "transaction mark end --metadata by=Ada");
        await RunAsync(server, "erase transaction end");
        Assert.Equal(ExitCode.Ok, (await server.RunAsync(mirror)).Code);

        Assert.Equal(["customers:42"], await postgres.ReadAsync("select id from bank.accounts where metadata is not null"));
        Assert.Equal(
            ["""{"year-end": "true"}"""],
            await postgres.ReadAsync("select metadata::text from bank.transactions where metadata is not null"));
    }

    // The mirror may read a block before its metadata is erased, and write it in the same batch as the erasure.
    [Fact]
    public void Rows_of_the_same_batch_lose_it_too()
    {
        var (now, ada, gift) = (new Timestamp(1), AccountId.Parse("ada"), TransactionId.Parse("gift"));
        var opened = new AccountOpened(now, ada, Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, null);
        var changed = new AccountChanged(now, ada, 1, 0, Overdraft.None, AccountStatus.Open, default(NewMetadata));
        var transfers = new TransferList([new(ada, AccountId.Parse("b"), new Amount(1))]);
        var posted = new TransactionPosted(now, gift, transfers, default, null, null);
        var batch = new MirrorBatch();
        batch.Accounts.Add(new MirroredAccount(opened, 3, "1"));
        batch.Changes[ada] = new MirroredChange(changed, 4, "2");
        batch.Transactions.AddRange([new(0, 7, posted, "3", AuthorId.None), new(1, 7, posted, "4", AuthorId.None)]);
        batch.Marks[(0, gift)] = new MirroredMark(0, 7, "5");

        new MirroredErasure(0, new MetadataErased(new MetadataOwner(ada), [3, 4])).EraseIn(batch);
        new MirroredErasure(0, new MetadataErased(new MetadataOwner(gift), [7])).EraseIn(batch);

        Assert.Null(batch.Accounts[0].Metadata);
        Assert.Equal(new MirroredChange(changed, 4, null), batch.Changes[ada]);
        Assert.Null(batch.Marks[(0, gift)].Metadata);
        Assert.Equal([null, "4"], batch.Transactions.Select(row => row.Metadata));
    }

    private static async Task RunAsync(RunningServer server, params string[] lines)
    {
        foreach (var line in lines)
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Error);
        }
    }
}
