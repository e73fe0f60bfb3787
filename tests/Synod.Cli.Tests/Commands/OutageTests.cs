using System.Net;
using Synod.Client;

namespace Synod.Cli.Tests;

/// <summary>Commands that run until Ctrl-C go on after an outage that is longer than their retries.</summary>
public sealed class OutageTests : IDisposable
{
    private static readonly RetryPolicy Impatient = Patient.Retry with { MaxAttempts = 2, MaxDelay = TimeSpan.Zero };

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("watch", "&wait=8", "during", false)]
    [InlineData("watch", "&wait=8", "during", true)]
    [InlineData("mirror --to FILE", "/blocks", "is up to date", false)]
    public async Task A_command_that_follows_a_ledger_outlasts_an_outage(string command, string request, string word, bool hasProxy)
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        var line = $"{command.Replace("FILE", _directory["mirror.db"], StringComparison.Ordinal)} --ledger bank --server {server.Url}";

        var run = await CliRun.Of(
            CliRun.Split(line),
            () => new Outage(request, hasProxy, PayAsync),
            retry: Impatient,
            until: word);

        Assert.True(run.Code == ExitCode.Interrupted && run.Out.Contains(word, StringComparison.Ordinal), run.ToString());
        Assert.Contains(hasProxy ? "unavailable (HTTP 502)" : "Cannot connect", run.Error, StringComparison.Ordinal);

        Task PayAsync() => server.RunAsync("transfer --debit cash --credit customers:42 --amount 1.00 --id during");
    }

    /// <summary>Refuses the first connections for requests with a given part, and does something during the first refusal.</summary>
    private sealed class Outage(string part, bool hasProxy, Func<Task> meanwhile) : DelegatingHandler(new SocketsHttpHandler())
    {
        private const int Refusals = 20;

        private int _requests;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var isAffected = request.RequestUri!.PathAndQuery.Contains(part, StringComparison.Ordinal);
            var number = isAffected ? Interlocked.Increment(ref _requests) : int.MaxValue;
            if (number == 1)
            {
                await meanwhile();
            }

            if (number > Refusals)
            {
                return await base.SendAsync(request, cancellationToken);
            }

            return hasProxy
                ? new HttpResponseMessage(HttpStatusCode.BadGateway)
                : throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
        }
    }
}
