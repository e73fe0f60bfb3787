using System.Net;
using System.Text;
using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Data.Tables;
using Microsoft.Extensions.Time.Testing;
using Synod.Azurite;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The shortcut must not be noticeable, so most tests compare it with the SDK's own client.</summary>
public sealed class InsertShortcutTests
{
    private const string Table = "SynodVotes";
    private const string WithKey = "AccountName=acme;AccountKey=c3lub2Qg;TableEndpoint=https://acme.invalid";

    private static readonly Uri Address = new("https://acme.invalid");

    private readonly FakeTimeProvider _time = new();
    private readonly CallCounter _sdk = new();

    [Theory]
    [InlineData("204")]
    [InlineData("409")]
    [InlineData("404")]
    [InlineData("403")]
    [InlineData("401")]
    [InlineData("unversioned")]
    [InlineData("503 204")]
    [InlineData("429 500 408 204")]
    [InlineData("503 503 503 503")]
    [InlineData("reset 204")]
    [InlineData("reset 409")]
    [InlineData("reset 503 reset reset")]
    [InlineData("reset reset reset reset")]
    public async Task An_insert_has_the_requests_and_the_outcome_that_it_has_in_the_SDK(string answers)
    {
        foreach (var usesToken in new[] { false, true })
        {
            using var ours = new ScriptedService($"204 {answers}");
            using var theirs = new ScriptedService($"204 {answers}");
            var options = TableServices.Options(Address, policy: null, TableServices.TransportOver(theirs));
            var service = usesToken ? new TableServiceClient(Address, new FixedToken(), options) : new TableServiceClient(WithKey, options);

            var outcome = await SecondOutcomeAsync(Shortcut(ours, usesToken ? null : WithKey));

            Assert.Equal(await SecondOutcomeAsync(service.GetTableClient(Table)), outcome);
            Assert.Equal(theirs.Requests, ours.Requests);
            Assert.Equal(1 + answers.Split(' ').Length, ours.Requests.Count);
        }
    }

    [Fact]
    public async Task The_SDK_authorizes_one_insert_in_each_second()
    {
        using var service = new ScriptedService("204 204 204 204 204");
        var table = Shortcut(service, WithKey);

        await table.AddEntityAsync(Row(1));
        await table.AddEntityAsync(Row(2));
        _time.Advance(TimeSpan.FromMilliseconds(999));
        await table.AddEntityAsync(Row(3));
        Assert.Equal(1, _sdk.Calls);

        _time.Advance(TimeSpan.FromMilliseconds(1));
        await table.AddEntityAsync(Row(4));
        await table.AddEntityAsync(Row(5));
        Assert.Equal(2, _sdk.Calls);
        Assert.Equal(5, service.RequestIds.Distinct().Count());
    }

    [Fact]
    public async Task A_try_that_hangs_ends_at_the_SDKs_limit_and_counts_as_its_first()
    {
        using var service = new ScriptedService("204 hang 503 503 503");
        var table = Shortcut(service, WithKey);
        await table.AddEntityAsync(Row(1));

        var insert = table.AddEntityAsync(Row(2));
        await service.Hangs.Task;
        _time.Advance(TableServices.TryTimeout);

        Assert.Equal(503, (await Assert.ThrowsAsync<RequestFailedException>(() => insert)).Status);
        Assert.Equal(5, service.Requests.Count);
    }

    [Fact]
    public async Task Rows_with_other_properties_are_left_to_the_SDK()
    {
        using var service = new ScriptedService("204 204 204");
        var table = Shortcut(service, WithKey);
        await table.AddEntityAsync(Row(1));

        await table.AddEntityAsync(new TableEntity("slot", "vote") { ["Data"] = new byte[1], ["Data1"] = new byte[1] });
        await table.AddEntityAsync(new TableEntity("slot", "vote") { ["Data"] = "text" });

        Assert.Equal(3, _sdk.Calls);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Thorough")]
    public async Task A_service_that_checks_signatures_stores_the_row_once()
    {
        await using var azurite = await AzuriteServer.StartAsync();
        using var network = new SocketsHttpHandler { UseProxy = false };
        var table = Shortcut(network, azurite.ConnectionString);
        await table.CreateAsync();
        await table.AddEntityAsync(Row(1));
        var calls = _sdk.Calls;

        var inserted = await table.AddEntityAsync(Row(2));

        Assert.Equal(calls, _sdk.Calls);
        var stored = (await table.GetEntityAsync<TableEntity>(Row(2).PartitionKey, "vote")).Value;
        Assert.Equal(Row(2).GetBinary("Data"), stored.GetBinary("Data"));
        Assert.Equal(inserted.Headers.ETag, stored.ETag);
        var again = await Assert.ThrowsAsync<RequestFailedException>(() => table.AddEntityAsync(Row(2)));
        Assert.Equal("EntityAlreadyExists", again.ErrorCode);
    }

    // As Orleans' provider makes it.
    private static TableEntity Row(int slot) => new($"synod_slot_bank+é_0_1_{slot:D20}", "vote")
    {
        ETag = new ETag(null!),
        ["Data"] = Enumerable.Range(slot, 700).Select(value => (byte)value).ToArray(),
    };

    private static async Task<string> SecondOutcomeAsync(TableClient table)
    {
        await table.AddEntityAsync(Row(1));
        try
        {
            var response = await table.AddEntityAsync(Row(2));
            return $"{response.Status} {response.Headers.ETag}";
        }
        catch (RequestFailedException error)
        {
            return $"{error.Status} {error.ErrorCode}";
        }
        catch (AggregateException error)
        {
            return string.Join(", ", error.InnerExceptions.Select(one => $"{one.GetType().Name} {one.Message}"));
        }
    }

    // Without a connection, it uses tokens.
    private ShortcutTableClient Shortcut(HttpMessageHandler network, string? connection)
    {
        var shortcut = new InsertShortcut(network, TableServices.TryTimeout, _time);
        var options = TableServices.Options(Address, _sdk, TableServices.TransportOver(shortcut));
        return connection is null ? new(Address, Table, new FixedToken(), options, shortcut) : new(connection, Table, options, shortcut);
    }

    private sealed class CallCounter : HttpPipelineSynchronousPolicy
    {
        public int Calls { get; private set; }

        public override void OnSendingRequest(HttpMessage message)
        {
            message.NetworkTimeout = PatientRequests.Timeout;
            Calls++;
        }
    }

    private sealed class FixedToken : TokenCredential
    {
        public override AccessToken GetToken(TokenRequestContext requestContext, CancellationToken cancellationToken) =>
            new("made-up", DateTimeOffset.UtcNow.AddDays(1));

        public override ValueTask<AccessToken> GetTokenAsync(TokenRequestContext requestContext, CancellationToken cancellationToken) =>
            new(GetToken(requestContext, cancellationToken));
    }

    /// <summary>Gives the answers of a script in turn, without a network.</summary>
    private sealed class ScriptedService(string script) : HttpMessageHandler
    {
        private readonly Queue<string> _answers = new(script.Split(' '));

        /// <summary>Each request, without the values that depend on its time or its id.</summary>
        public List<string> Requests { get; } = [];

        public List<string> RequestIds { get; } = [];

        public TaskCompletionSource Hangs { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var headers = request.Headers.NonValidated.Concat(request.Content!.Headers.NonValidated)
                .Select(header => $"{header.Key}: {(Varies(header.Key, $"{header.Value}") ? "" : header.Value)}")
                .Order(StringComparer.Ordinal);
            var head = $"{request.Method} {request.RequestUri}\n{string.Join('\n', headers)}";
            Requests.Add($"{head}\n{await request.Content.ReadAsStringAsync(cancellationToken)}");
            RequestIds.Add(request.Headers.GetValues("x-ms-client-request-id").Single());

            var answer = _answers.Dequeue();
            if (answer == "hang")
            {
                Hangs.SetResult();
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            }

            return ResponseOf(answer);
        }

        private static bool Varies(string name, string value) =>
            name is "x-ms-date" or "x-ms-client-request-id" || value.StartsWith("SharedKeyLite acme:", StringComparison.Ordinal);

        private static HttpResponseMessage ResponseOf(string answer) => answer switch
        {
            "reset" => throw new HttpRequestException("The connection was reset."),
            "unversioned" => new(HttpStatusCode.NoContent),
            "204" => new(HttpStatusCode.NoContent) { Headers = { ETag = new("\"datetime'2027-01-01T00%3A00%3A00Z'\"", isWeak: true) } },
            _ => new(Enum.Parse<HttpStatusCode>(answer))
            {
                Content = new StringContent(
                    $$"""{"odata.error":{"code":"Code{{answer}}","message":{"lang":"en-US","value":"No."} } }""",
                    Encoding.UTF8, "application/json"),
            },
        };
    }
}
