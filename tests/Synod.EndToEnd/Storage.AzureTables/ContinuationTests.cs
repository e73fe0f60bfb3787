using System.Globalization;
using System.Text.Json;
using System.Web;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;
using Synod.Storage.Tables;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The service may end a page of a query anywhere. This one sends an empty page before each row, and after the last.</summary>
public sealed class ContinuationTests
{
    private const string Continuation = "x-ms-continuation-NextPartitionKey";

    [Fact]
    public async Task The_rows_of_all_acceptors_are_read()
    {
        var table = Tables.Over(Paging([.. Enumerable.Range(1, 3).Select(number =>
            new StoreRow(new string('a', 32), number, 3, "example.org/ledgers", "synod", "", "", Complete: true, Format: 1).ToRow())]));

        Assert.Equal([1, 2, 3], (await StoreRow.ReadAllAsync(table, default)).Select(row => row.Acceptor));
    }

    [Fact]
    public async Task All_processes_are_seen()
    {
        await using var processes = new TableProcesses(Tables.Over(Paging([new("servers", "1"), new("servers", "2")])));

        Assert.Equal([1L, 2L], (await processes.OthersAsync(default)).Select(process => process.Number));
    }

    [Fact]
    public async Task An_empty_page_is_not_the_end_of_a_chain()
    {
        var key = new AzureTablesSlotStore(Tables.Over(Paging([])), "synod", 1).PartitionKey(Sample.Shard, new Slot(1));
        var votes = new AzureTablesSlotStore(Tables.Over(Paging([new(key, "")])), "synod", 1);

        Assert.Equal(1, await votes.CountAsync(Sample.Shard, new Slot(1), 10, default));
    }

    [Fact]
    public async Task A_page_that_fails_fails_the_query()
    {
        var service = Paging([new("servers", "1"), new("servers", "2")]);
        var pages = service.Answers;
        service.Answers = (number, request) => number < 2 ? pages(number, request) : FakeResponse.Error(403, "AuthorizationFailure");

        await Assert.ThrowsAsync<StoreException>(() => Tables.Over(service).ReadPartitionAsync("servers", default).AsTask());
    }

    private static FakeService Paging(TableRow[] rows) => new()
    {
        Answers = (_, request) =>
        {
            var page = int.Parse(HttpUtility.ParseQueryString(request.Uri.Query)["NextPartitionKey"] ?? "0", CultureInfo.InvariantCulture);
            var body = JsonSerializer.Serialize(new { value = rows.Skip(page / 2).Take(page % 2).Select(AsSent) });
            var next = (page + 1).ToString(CultureInfo.InvariantCulture);
            return page < 2 * rows.Length ? new FakeResponse(200, body, (Continuation, next)) : new FakeResponse(200, body);
        },
    };

    // A 64-bit number travels as a text with its type.
    private static Dictionary<string, string> AsSent(TableRow row)
    {
        var sent = new Dictionary<string, string> { ["odata.etag"] = "W/\"1\"" };
        (sent["PartitionKey"], sent["RowKey"]) = (row.PartitionKey, row.RowKey);
        foreach (var (name, value) in row.Values)
        {
            sent[name] = Convert.ToString(value, CultureInfo.InvariantCulture)!;
            if (value is long)
            {
                sent[name + "@odata.type"] = "Edm.Int64";
            }
        }

        return sent;
    }
}
