using System.Net;
using System.Text;
using Synod.Client;
using Synod.Histories;
using Synod.Ledger;
using LedgerHistory = Synod.Histories.LedgerHistory;

namespace Synod.EndToEnd;

/// <summary>The kill test can fail: it detects a server that loses, doubles or invents a transaction.</summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public class HistoryRecorderTests
{
    private const string AnyProblem = """{"type": "urn:synod:problem:scripted", "title": "Scripted"}""";

    private static readonly Operation.Do OpenWorld = new(
        new OpenAccount(AccountId.Parse("world"), Asset.Parse("P/0"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None));

    private static readonly Operation.Do OpenA = new(
        new OpenAccount(AccountId.Parse("a"), Asset.Parse("P/0"), NormalSide.Credit, Overdraft.None, Metadata.None));

    private static readonly Operation.ReadTransaction ReadT = new(TransactionId.Parse("t"));

    private static readonly Operation.Do SubmitT = new(new SubmitTransaction(
        ReadT.Id, [new Transfer(AccountId.Parse("world"), AccountId.Parse("a"), new Amount(5))], null, Metadata.None, default));

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_disk_that_goes_back_is_seen()
    {
        using var scratch = new Scratch();
        var recorder = new HistoryRecorder();
        await using (var server = await MortalServer.StartAsync(scratch.Data))
        {
            await CallAsync(recorder, server, OpenWorld, OpenA);
            await server.Now.StopAsync();
        }

        var backup = Directory.CreateDirectory(scratch["backup"]);
        foreach (var file in Directory.GetFiles(scratch.Data, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(backup.FullName, Path.GetRelativePath(scratch.Data, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await using (var server = await MortalServer.StartAsync(scratch.Data))
        {
            await CallAsync(recorder, server, SubmitT, ReadT);
            Assert.True(LedgerHistory.Check(recorder.Calls).IsLinearizable);
        }

        Storage.Sqlite.SqliteStoreDirectory.Promote(backup.FullName, Proofs.Timeline.First);
        await using (var server = await MortalServer.StartAsync(backup.FullName))
        {
            await CallAsync(recorder, server, ReadT);
        }

        var result = LedgerHistory.Check(recorder.Calls);
        Assert.Equal(Verdict.Violation, result.Verdict);
        Assert.Contains("First the transaction t exists", result.Text, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_first_call_may_be_a_repeat_only_if_a_silo_had_the_time_to_send_it_twice()
    {
        using var scratch = new Scratch();
        await using var server = await MortalServer.StartAsync(scratch.Data);
        await CallAsync(new HistoryRecorder(), server, OpenWorld);
        HistoryRecorder[] recorders = [new(), new() { ResendsAfter = TimeSpan.MaxValue }, new() { ResendsAfter = TimeSpan.Zero }];

        await Task.WhenAll(recorders.Select(recorder => CallAsync(recorder, server, OpenWorld)));

        Assert.Equal([false, false, true], recorders.Select(recorder => LedgerHistory.Check(recorder.Calls).IsLinearizable));
    }

    [Theory]
    [InlineData(HttpStatusCode.ServiceUnavailable, CallEnd.Nothing)]
    [InlineData(HttpStatusCode.TooManyRequests, CallEnd.Nothing)]
    [InlineData(HttpStatusCode.GatewayTimeout, CallEnd.Unknown)]
    [InlineData(HttpStatusCode.InternalServerError, CallEnd.Unknown)]
    [InlineData(null, CallEnd.Unknown)]
    public async Task A_call_with_an_unknown_outcome_is_recorded_as_unknown(HttpStatusCode? status, CallEnd expected)
    {
        var recorder = new HistoryRecorder();

        var end = await recorder.CallAsync(1, SubmitT, Caller(new Scripted(status, AnyProblem)));

        Assert.Equal(expected, end);
        Assert.Equal(expected == CallEnd.Unknown ? [new Call(1, 1, null, SubmitT, null)] : [], recorder.Calls);
    }

    [Fact]
    public async Task A_conflict_with_a_call_that_did_not_happen_fails_the_check()
    {
        var recorder = new HistoryRecorder();
        await recorder.CallAsync(1, SubmitT, Caller(new Scripted(HttpStatusCode.ServiceUnavailable, AnyProblem)));
        await recorder.CallAsync(1, SubmitT, Caller(new Scripted(
            HttpStatusCode.Conflict, """{"type": "urn:synod:problem:transaction-conflict", "title": "Conflict"}""")));

        Assert.Equal(new Answer.Refused(RefusalCode.TransactionConflict), Assert.Single(recorder.Calls).Answer);
        Assert.Contains("no earlier call can have caused it", LedgerHistory.Check(recorder.Calls).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_that_is_none_of_the_ledgers_is_no_refusal() => await Assert.ThrowsAsync<SynodProblemException>(
        () => new HistoryRecorder().CallAsync(1, SubmitT, Caller(new Scripted(HttpStatusCode.NotFound, AnyProblem))));

    private static async Task CallAsync(HistoryRecorder recorder, MortalServer server, params Operation[] operations)
    {
        foreach (var operation in operations)
        {
            Assert.Equal(CallEnd.Answered, await recorder.CallAsync(1, operation, server.Now.Caller));
        }
    }

    private static LedgerCaller Caller(Scripted script) => new(
        new SynodClient(
            new HttpClient(script) { BaseAddress = new Uri("http://nowhere.example") },
            new SynodClientOptions { Retry = Patient.Retry with { MaxAttempts = 1 } }),
        MortalServer.Ledger);

    /// <summary>A server that says the same to everything; without a status it hangs up.</summary>
    private sealed class Scripted(HttpStatusCode? status, string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            status is { } code
                ? Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(body, Encoding.UTF8, "application/json") })
                : throw new HttpRequestException(HttpRequestError.ResponseEnded);
    }
}
