using System.Net;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/transactions.md.</summary>
public class TransactionTests(QuietHost quiet) : IClassFixture<QuietHost>
{
    private const string Transactions = "/v1/ledgers/bank/transactions";

    private const string Opening = """
        {"id": "t-1",
         "transfers": [{"debit": "cash", "credit": "customers:42", "amount": "2500"}],
         "metadata": {"memo": "opening"},
         "reference": "2026/0001"}
        """;

    [Fact]
    public async Task A_transaction_is_posted_once()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();

        var created = await host.PostAsync(Transactions, Opening);
        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        Assert.Equal(Transactions + "/t-1", created.Headers.Location?.OriginalString);
        Assert.Equal(
            $$$$"""
            {"id":"t-1","status":"posted","transfers":[{"debit":"cash","credit":"customers:42","amount":"2500"}],
            "reference":"2026/0001","metadata":{"memo":"opening"},"metadataSalt":"{{{{WatchedLedgers.Salt}}}}",
            "revision":0,"shard":0,"height":5,"index":4,"timestamp":"2026-01-31T12:00:00.000005Z",
            "effectiveAt":"2026-01-31T12:00:00.000005Z","expiresAt":null,"reverses":null,"reversedBy":null,
            "reversals":[],"pastOverdraft":false,"partOf":null,"resolution":null,
            "seen":{"shard":0,"height":5,"hash":"{{{{await host.Ledgers.HashAsync(5)}}}}"},"assets":["USD/2"],
            "balances":[{"account":"cash","asset":"USD/2","balance":"2500","available":"2500"},
            {"account":"customers:42","asset":"USD/2","balance":"2500","available":"2500"}]}
            """.ReplaceLineEndings(""),
            await created.TextAsync());

        var again = await host.PostAsync(Transactions, Opening);
        Assert.Equal(HttpStatusCode.OK, again.StatusCode);
        Assert.Equal(await created.TextAsync(), await again.TextAsync());

        var read = await host.Client.GetAsync(Transactions + "/t-1");
        Assert.Equal(await created.TextAsync(), await read.TextAsync());
        Assert.Equal($"\"0.5.{await host.Ledgers.HashAsync(5)}\"", read.Headers.ETag?.ToString());
        Assert.Equal(ReadConsistency.Strong, host.Ledgers.LastConsistency);

        var other = Opening.Replace("2500", "2501", StringComparison.Ordinal);
        await (await host.PostAsync(Transactions, other)).ProblemAsync(409, "transaction-conflict");
    }

    [Fact]
    public async Task A_reservation_is_pending()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        var body = Opening.Replace("\"metadata\"", "\"pending\": {\"timeout\": 3600}, \"metadata\"", StringComparison.Ordinal);
        var transaction = await (await host.PostAsync(Transactions, body)).JsonAsync();
        Assert.Equal("pending", transaction.GetProperty("status").GetString());
        Assert.Equal("2026-01-31T13:00:00.000005Z", transaction.GetProperty("expiresAt").GetString());
        Assert.Equal(new PendingTerms(3600), Assert.IsType<SubmitTransaction>(host.Ledgers.Commands[^1]).Pending);
    }

    [Fact]
    public async Task The_id_may_stand_in_the_header()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        var withoutId = Opening.Replace("\"id\": \"t-1\",", "", StringComparison.Ordinal);

        var created = await host.PostAsync(Transactions, withoutId, key: "t-9");
        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        Assert.Equal("t-9", (await created.JsonAsync()).GetProperty("id").GetString());
        Assert.Equal(HttpStatusCode.OK, (await host.PostAsync(Transactions, withoutId, key: "t-9")).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync(Transactions, Opening, key: "t-1")).StatusCode);

        Assert.Equal(["$.id"], await (await host.PostAsync(Transactions, withoutId)).MalformedAsync());
        Assert.Equal(["$.id"], await (await host.PostAsync(Transactions, Opening, key: "t-2")).MalformedAsync());
        Assert.Equal(
            ["header.Idempotency-Key"], await (await host.PostAsync(Transactions, Opening, key: "t 1")).MalformedAsync());
        Assert.Equal(
            ["header.Idempotency-Key"],
            await (await host.PostAsync(Transactions, Opening, key: new string('x', 129))).MalformedAsync());
        Assert.Equal(
            ["header.Idempotency-Key"], await (await host.PostAsync(Transactions, $"[{Opening}]", key: "t-1")).MalformedAsync());
    }

    [Theory]
    [InlineData("8e03", true)]
    [InlineData("\"8e03\"", true)]
    [InlineData("\"8e03\";a; b=1;*c=\"x;\\\"y\"", true)]
    [InlineData("\"8e03", false)]
    [InlineData("8e03\"", false)]
    [InlineData("\"", false)]
    [InlineData("\"\"", false)]
    [InlineData("\"8\\\"e03\"", false)]
    [InlineData("\"8e0\\3\"", false)]
    [InlineData("\"8e03\", \"8e04\"", false)]
    [InlineData("\"8e03\";", false)]
    [InlineData("\"8e03\";A=1", false)]
    [InlineData("8e03;a=1", false)]
    public async Task The_header_may_be_a_string_of_the_standard(string key, bool isRead)
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        var response = await host.PostAsync(Transactions, Opening.Replace("\"id\": \"t-1\",", "", StringComparison.Ordinal), key);
        if (isRead)
        {
            Assert.Equal(HttpStatusCode.Created, response.StatusCode);
            Assert.Equal("8e03", (await response.JsonAsync()).GetProperty("id").GetString());
        }
        else
        {
            Assert.Equal(["header.Idempotency-Key"], await response.MalformedAsync());
        }
    }

    [Fact]
    public async Task Half_of_a_surrogate_pair_in_the_expiry_of_a_grant_is_malformed()
    {
        var response = await quiet.Host.PatchAsync("/v1/ledgers/bank/grants/t-1", """{"expiresAt": "\ud800"}""");

        var problem = await response.ProblemAsync(400, "malformed-request");
        Assert.Equal("$.expiresAt", Assert.Single(problem.GetProperty("errors").EnumerateArray()).GetProperty("path").GetString());
    }

    [Theory]
    [InlineData("2500", "not a number")]
    [InlineData("2.5", "not a number")]
    [InlineData("true", "not a boolean")]
    [InlineData("[\"1\"]", "not an array")]
    [InlineData("\"\"", "a string of minor units")]
    [InlineData("\"-1\"", "a string of minor units")]
    [InlineData("\"+1\"", "a string of minor units")]
    [InlineData("\"1.5\"", "a string of minor units")]
    [InlineData("\"01\"", "a string of minor units")]
    [InlineData("\" 1\"", "a string of minor units")]
    [InlineData("\"1e3\"", "a string of minor units")]
    [InlineData("\"1\\u0000\"", "a string of minor units")]
    [InlineData("\"\\uff11\"", "a string of minor units")]
    [InlineData("\"340282366920938463463374607431768211456\"", "below 2^128")]
    [InlineData("\"0\"", "at least 1")]
    [InlineData("\"\\ud800\"", "surrogate")]
    [InlineData("null", "is required")]
    public async Task An_amount_is_a_string_of_digits(string amount, string message)
    {
        var host = quiet.Host;
        var response = await host.PostAsync(Transactions, Opening.Replace("\"2500\"", amount, StringComparison.Ordinal));
        var problem = await response.ProblemAsync(400, "malformed-request");
        var error = Assert.Single(problem.GetProperty("errors").EnumerateArray());
        Assert.Equal("$.transfers[0].amount", error.GetProperty("path").GetString());
        Assert.Contains(message, error.GetProperty("message").GetString()!, StringComparison.Ordinal);
        if (message.StartsWith("not a", StringComparison.Ordinal))
        {
            Assert.Contains("a string of minor units", error.GetProperty("message").GetString()!, StringComparison.Ordinal);
        }

        Assert.Equal(0, host.Ledgers.Calls);
    }

    [Theory]
    [InlineData("""{"id":"t"}""", "$.transfers")]
    [InlineData("""{"id":"t","transfers":[]}""", "$.transfers")]
    [InlineData("""{"id":"t","transfers":{}}""", "$.transfers")]
    [InlineData("""{"id":"t","transfers":[1]}""", "$.transfers[0]")]
    [InlineData("""{"id":"t","transfers":[{"debit":"a","credit":"a","amount":"1"}]}""", "$.transfers[0].credit")]
    [InlineData(
        """{"id":"t","transfers":[{"debit":"a","credit":"b","amount":"1"},{"debit":"","credit":"b","amount":"1"}]}""",
        "$.transfers[1].debit")]
    [InlineData("""{"id":"t","transfers":[{"debit":"a","credit":"b","amount":"1","asset":"USD/2"}]}""", "$.transfers[0].asset")]
    [InlineData("""{"id":5,"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.id")]
    [InlineData("""{"id":"t","pending":true,"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.pending")]
    [InlineData("""{"id":"t","pending":{"timeout":0},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.pending.timeout")]
    [InlineData("""{"id":"t","pending":{"timeout":1e2},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.pending.timeout")]
    [InlineData("""{"id":"t","pending":{"timeout":"60"},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.pending.timeout")]
    [InlineData(
        """{"id":"t","pending":{"timeout":316224001},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""",
        "$.pending.timeout")]
    [InlineData("""{"id":"t","reference":"a\u0000b","transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.reference")]
    [InlineData("""{"id":"t","metadata":{"a b'c":1},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.metadata['a b\\'c']")]
    [InlineData("""{"id":"t","metadata":{"":"x"},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.metadata")]
    [InlineData("""{"id":"t","metadata":{"x":"1","x":"2"},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$.metadata")]
    [InlineData("""{"id":"t","\ud800":1,"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""", "$")]
    [InlineData("7", "$")]
    [InlineData("null", "$")]
    public async Task Malformed_transactions_are_refused(string body, string path)
    {
        var host = quiet.Host;
        Assert.Equal([path], await (await host.PostAsync(Transactions, body)).MalformedAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }

    [Fact]
    public async Task Few_of_many_errors_are_told()
    {
        var host = quiet.Host;
        var fields = string.Join(',', Enumerable.Range(0, 10_000).Select(i => $"\"f{i}\":0"));
        var paths = await (await host.PostAsync(Transactions, "{" + fields + "}")).MalformedAsync();
        Assert.Equal(InputErrors.Max + 1, paths.Length);
    }

    [Fact]
    public async Task Receipts_are_text()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PostAsync(Transactions, Opening);
        var response = await host.Client.GetAsync(Transactions + "/t-1/receipt");
        Assert.Equal("text/plain; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        var latest = new FindReceipt(TransactionId.Parse("t-1"));
        Assert.Equal(latest, host.Ledgers.Last<FindReceipt>());
        Assert.Equal(await host.Ledgers.PeekAsync(latest), await response.TextAsync());
        var creation = await host.Client.GetAsync(Transactions + "/t-1/receipt?of=creation");
        Assert.Equal((HttpStatusCode.OK, ReceiptOf.Creation), (creation.StatusCode, host.Ledgers.Last<FindReceipt>().Of));
        Assert.Equal(["query.of"], await (await host.Client.GetAsync(Transactions + "/t-1/receipt?of=all")).MalformedAsync());
        await (await host.Client.GetAsync(Transactions + "/t-2/receipt")).ProblemAsync(404, "transaction-not-found");
    }

    [Fact]
    public async Task A_process_that_is_behind_asks_the_leader_what_was_written()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PostAsync(Transactions, Opening);
        host.Ledgers.LocalReadsAreBehind = true;

        // A new transaction comes from its block. Only a repeat is read.
        var repeated = await host.PostAsync(Transactions, Opening);
        Assert.Equal(HttpStatusCode.OK, repeated.StatusCode);
        Assert.Equal(ReadConsistency.Strong, host.Ledgers.LastConsistency);
    }

    [Fact]
    public async Task A_read_of_an_author_is_unavailable_while_the_shard_lacks_the_block()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PostAsync(Transactions, Opening);
        host.Ledgers.LocalReadsAreBehind = true;

        await (await host.Client.GetAsync(Transactions + "/t-1/author")).ProblemAsync(503, "starting");
    }

    [Fact]
    public async Task A_write_whose_result_cannot_be_read_has_an_unknown_outcome()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        await host.PostAsync(Transactions, Opening);
        host.Ledgers.ReadFault = new UnavailableException(UnavailableReason.NoQuorum, "No majority.");
        await (await host.PostAsync(Transactions, Opening)).ProblemAsync(504, "outcome-unknown");
        Assert.IsType<SubmitTransaction>(host.Ledgers.Commands[^1]);
    }
}
