using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Tables;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The table of alarms when a tool has changed a row, or the service is slow.</summary>
public sealed class AlarmRowTests
{
    private const string Proposer = "00000000000000000000000000000007";

    [Theory]
    [InlineData($"a_4_1_{Proposer}-copy", "0")]
    [InlineData($"a_04_1_{Proposer}", "0")]
    [InlineData("a", "0")]
    [InlineData($"a_4_1_{Proposer}", "-1")]
    public async Task A_damaged_alarm_is_skipped_and_named(string key, string due)
    {
        var rows = Over(Listing(Row(key, Number("Due", due)), Row($"bank_4_1_{Proposer}", Number("Due", "9"))));

        Assert.Equal("bank", Assert.Single(await rows.ReadDueAsync(Timestamp.Max, default)).Ledger.Value);
        Assert.Contains($"the row '{key}' of the partition 'p'", Assert.Single(rows.TakeDamage()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("00000000000000000009_Bad!", $"4_1_{Proposer}")]
    [InlineData("0000000000000000009_a", $"4_1_{Proposer}")]
    [InlineData("00000000000000000009", $"4_1_{Proposer}")]
    [InlineData("00000000000000000009_a", $"04_1_{Proposer}")]
    public async Task A_damaged_timer_is_skipped_and_named(string partition, string key)
    {
        var rows = Over(Listing(Timer(partition, key), Timer("00000000000000000009_bank", $"4_1_{Proposer}")));

        Assert.Equal("bank", Assert.Single(await rows.ReadDueTimersAsync(default, Timestamp.Max, 1, default)).Ledger.Value);
        Assert.Contains($"the partition 'synod_timer_1_{partition}'", Assert.Single(rows.TakeDamage()), StringComparison.Ordinal);

        static string Timer(string partition, string key) => $$"""{"PartitionKey": "synod_timer_1_{{partition}}", "RowKey": "{{key}}"}""";
    }

    [Fact]
    public async Task A_damaged_head_does_not_shorten_its_page()
    {
        var rows = Over(Listing(Row("a", Number("Time", "5")), Row("bank", $"{Number("Height", "3")}, {Number("Time", "5")}")));

        Assert.Equal([new SleepingHead(LedgerName.Parse("bank"), 3, new Timestamp(5))], await rows.ReadHeadsAsync(null, 1, default));
        Assert.Single(rows.TakeDamage());
    }

    [Fact]
    public async Task A_damaged_head_is_replaced()
    {
        var service = new FakeService
        {
            Answers = (number, _) =>
                number == 0 ? new FakeResponse(200, Row("bank", "\"Height\": \"many\"")) : new FakeResponse(204, "", ("ETag", "\"2\"")),
        };

        await Over(service).RaiseHeadAsync(new SleepingHead(LedgerName.Parse("bank"), 3, new Timestamp(5)), default);

        Assert.StartsWith("PUT", service.Requests[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_note_is_skipped_and_named()
    {
        var rows = Over(Listing(Row("sweep", "\"Text\": 7")));

        Assert.Null(await rows.ReadNoteAsync("sweep", default));
        Assert.Contains("the row 'sweep'", Assert.Single(rows.TakeDamage()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_scan_outlasts_the_five_seconds_of_a_page_and_its_retry_the_thirty_of_a_request()
    {
        var (service, limits) = (new FakeService(), new List<TimeSpan?>());
        service.Answers = (number, _) =>
        {
            limits.Add(service.TryTimeout);
            return number == 0 ? null : new FakeResponse(200, """{"value": []}""");
        };

        Assert.Empty(await Over(service).ReadDueAsync(Timestamp.Max, default));

        Assert.Equal([TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(35)], limits);
    }

    [Fact]
    public async Task A_request_for_one_row_keeps_its_short_try()
    {
        var service = new FakeService { Answers = (_, _) => FakeResponse.Error(404, "ResourceNotFound") };

        Assert.Null(await Tables.Over(service).GetAsync("p", "r", default));

        Assert.Null(service.TryTimeout);
    }

    private static TableAlarmStore Over(FakeService service) => new(Tables.Over(service), "synod", 1);

    private static FakeService Listing(params string[] rows) =>
        new() { Answers = (_, _) => new FakeResponse(200, $$"""{"value": [{{string.Join(", ", rows)}}]}""") };

    private static string Row(string key, string values) =>
        $$"""{"odata.etag": "1", "PartitionKey": "p", "RowKey": "{{key}}", {{values}} }""";

    private static string Number(string name, string value) => $"\"{name}\": \"{value}\", \"{name}@odata.type\": \"Edm.Int64\"";
}
