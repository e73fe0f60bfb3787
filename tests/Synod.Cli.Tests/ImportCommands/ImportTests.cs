using System.Net;

namespace Synod.Cli.Tests;

/// <summary>Imports into a real service.</summary>
public sealed class ImportTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    private static string Excerpt => BankFile.ExcerptPath;

    private static string Map => BankImport.Map;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_directory["data"]);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_second_import_changes_nothing_and_says_so()
    {
        var first = await ImportAsync(Excerpt, Map, "--create-ledger");
        var head = (await _server.RunAsync("ledger show bank --json")).Out;
        var second = await ImportAsync(Excerpt, Map);

        Assert.Equal(ExitCode.LinesRefused, first.Code);
        Assert.StartsWith("2,000 new, 0 already there, 1 refused (line 2,002)\n", first.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.LinesRefused, second.Code);
        Assert.StartsWith("0 new, 2,000 already there, 1 refused (line 2,002)\n", second.Out, StringComparison.Ordinal);
        Assert.Equal(head, (await _server.RunAsync("ledger show bank --json")).Out);
    }

    [Fact]
    public async Task A_ledger_that_is_not_there_is_not_made_by_accident()
    {
        var run = await ImportAsync(Excerpt, Map);

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("--create-ledger", run.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await _server.RunAsync("ledger list --json")).Json.GetArrayLength());
    }

    [Theory]
    [InlineData("{id}", "{nr}", 2)]
    [InlineData("\"in\"", "\"IN\"", 5)]
    public async Task A_mapping_that_does_not_fit_the_file_creates_nothing(string old, string changed, int exitCode)
    {
        var map = _directory.Write("map.json", Maps.Small.Replace(old, changed, StringComparison.Ordinal));
        var file = _directory.Write("rows.csv", "id,kind,who,amount,memo\n1,in,ada,5.00,\n");

        var run = await ImportAsync(file, map, "--create-ledger");

        Assert.Equal((ExitCode)exitCode, run.Code);
        Assert.Equal(0, (await _server.RunAsync("ledger list --json")).Json.GetArrayLength());
    }

    [Fact]
    public async Task A_file_without_lines_is_no_mistake()
    {
        var run = await ImportAsync(
            _directory.Write("rows.csv", "id,kind,who,amount,memo\n"), _directory.Write("map.json", Maps.Small), "--create-ledger");

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Equal(1, (await _server.RunAsync("ledger list --json")).Json.GetArrayLength());
    }

    [Fact]
    public async Task Equal_lines_are_never_already_there_at_the_first_import_nor_at_the_second()
    {
        var map = _directory.Write("map.json", Maps.Small);
        var file = _directory.Write("rows.csv", "id,kind,who,amount,memo\n1,in,ada,3.50,\n1,in,ada,3.50,\n2,in,ada,12.00,\n");

        var first = await ImportAsync(file, map, "--create-ledger");
        var second = await ImportAsync(file, map, "--batch", "1");

        Assert.StartsWith("2 new, 0 already there, 1 refused (line 3)\n", first.Out, StringComparison.Ordinal);
        Assert.StartsWith("0 new, 2 already there, 1 refused (line 3)\n", second.Out, StringComparison.Ordinal);
        Assert.Equal((ExitCode.LinesRefused, ExitCode.LinesRefused), (first.Code, second.Code));
    }

    [Fact]
    public async Task Refused_rows_are_reported_by_line_and_the_others_are_imported()
    {
        // Ada has nothing: the ledger refuses what would overdraw her. Line 3 has the id of line 2 and says something else.
        var map = _directory.Write("map.json", Maps.Small.Replace(
            "\"people:*\", \"overdraft\": \"unlimited\"", "\"people:*\", \"overdraft\": \"0\"", StringComparison.Ordinal));
        var file = _directory.Write(
            "rows.csv", "id,kind,who,amount,memo\n1,in,ada,5.00,\n1,in,ada,6.00,\n2,out,ada,5.01,\n3,out,ada,2.00,\n");
        var report = _directory["refused.ndjson"];

        var run = await ImportAsync(file, map, "--create-ledger", "--report", report, "--json");

        Assert.Equal(ExitCode.LinesRefused, run.Code);
        Assert.Equal(2, run.Json.GetProperty("new").GetInt32());
        Assert.Equal(
            [(3, "transaction-conflict"), (4, "insufficient-funds")],
            run.Json.GetProperty("refusedLines").EnumerateArray()
                .Select(l => (l.GetProperty("line").GetInt32(), l.GetProperty("problem").GetString())));
        var written = await File.ReadAllLinesAsync(report);
        Assert.Equal(2, written.Length);
        Assert.Contains("\"text\":\"2,out,ada,5.01,\"", written[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_that_is_there_with_other_settings_stops_the_import()
    {
        await _server.RunAsync("ledger create bank");
        await _server.RunAsync("account open cash --asset EUR/2");

        var run = await ImportAsync(Excerpt, Map);

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("cash", run.Error, StringComparison.Ordinal);
        Assert.Contains("safe", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_service_that_loses_answers_is_asked_again_with_the_same_ids_and_nothing_goes_in_twice()
    {
        await _server.RunAsync("ledger create bank");

        var run = await ImportAsync(
            () => new FlakyTransport(loseEvery: 3), Patient.Retry with { FirstDelay = TimeSpan.Zero }, Excerpt, Map, "--batch", "100");

        Assert.Equal(ExitCode.LinesRefused, run.Code);
        var entries = (await _server.RunAsync("ledger show bank --json")).Json.GetProperty("heads")[0].GetProperty("entries").GetInt32();
        Assert.Equal(1 + 394 + 2_000, entries);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task An_import_that_gives_up_says_how_far_it_got_and_goes_on_where_it_stopped()
    {
        await _server.RunAsync("ledger create bank");

        var cut = await ImportAsync(
            () => new FlakyTransport(loseFrom: 8), Patient.Retry with { MaxAttempts = 2, FirstDelay = TimeSpan.Zero },
            Excerpt, Map, "--batch", "100");
        var whole = await ImportAsync(Excerpt, Map);

        Assert.Equal(ExitCode.Unavailable, cut.Code);
        Assert.Contains("stopped after line ", cut.Error, StringComparison.Ordinal);
        Assert.Contains("Running the same command again is safe", cut.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.LinesRefused, whole.Code);
        Assert.DoesNotContain(" 0 already there", whole.Out, StringComparison.Ordinal);
        var entries = (await _server.RunAsync("ledger show bank --json")).Json.GetProperty("heads")[0].GetProperty("entries").GetInt32();
        Assert.Equal(1 + 394 + 2_000, entries);
    }

    private Task<CliRun> ImportAsync(string file, string map, params string[] more) =>
        _server.RunAsync(["import", file, "--map", map, .. more]);

    private Task<CliRun> ImportAsync(
        Func<HttpMessageHandler> transport, Client.RetryPolicy retry, string file, string map, params string[] more) => CliRun.Of(
            ["import", file, "--map", map, "--ledger", "bank", "--server", _server.Url, .. more], transport, retry: retry);

    /// <summary>Delivers requests and loses answers: the client cannot know what became of them.</summary>
    private sealed class FlakyTransport(int loseEvery = int.MaxValue, int loseFrom = int.MaxValue)
        : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _requests;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            _requests++;
            if (_requests % loseEvery != 0 && _requests < loseFrom)
            {
                return response;
            }

            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "the answer was lost", null, HttpStatusCode.OK);
        }
    }
}
