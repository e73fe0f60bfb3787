using System.Text.Json;
using Synod.Cli;
using Synod.Client;

namespace Synod.TestKit;

/// <summary>The output and exit code of one command line, run in this process.</summary>
internal sealed record CliRun(ExitCode Code, string Out, string Error)
{
    /// <summary>The one JSON document on standard output.</summary>
    public JsonElement Json => JsonDocument.Parse(Out).RootElement;

    /// <summary>The code and the output. A record's own text would read <see cref="Json"/>, which throws for other output.</summary>
    public override string ToString() => $"{Code}: {Out}{Error}";

    /// <summary>
    /// Runs a command line without this process's environment, over the network or a given transport, and interrupts it when it has
    /// printed a given word.
    /// </summary>
    public static async Task<CliRun> Of(
        IReadOnlyList<string> args, Func<HttpMessageHandler>? transport = null, IReadOnlyDictionary<string, string>? environment = null,
        RetryPolicy? retry = null, string? until = null)
    {
        using var interrupt = new CancellationTokenSource();
        using var output = new WatchedWriter(until, interrupt.Cancel) { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var host = new CliHost
        {
            Out = output,
            Error = error,
            Clock = new StandingClock(),
            Environment = name => environment?.GetValueOrDefault(name),
        };
        host = host with { Transport = transport ?? host.Transport, Retry = retry ?? Patient.Retry };
        var code = await SynodCli.RunAsync([.. args], host, interrupt.Token);
        return new CliRun((ExitCode)code, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command line of words without spaces.</summary>
    public static Task<CliRun> Of(string line) => Of(Split(line));

    /// <summary>Splits a command line at its spaces, except those in the paths of the temporary folder and of the checkout.</summary>
    public static string[] Split(string line)
    {
        foreach (var folder in new[] { Path.GetTempPath(), Checkout.Root })
        {
            line = line.Replace(folder, folder.Replace(' ', '\0'), StringComparison.Ordinal);
        }

        return [.. line.Split(' ').Select(word => word.Replace('\0', ' '))];
    }

    /// <summary>Does something when a word has been printed.</summary>
    private sealed class WatchedWriter(string? word, Action seen) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (word is not null && value?.Contains(word, StringComparison.Ordinal) == true)
            {
                seen();
            }
        }
    }

    /// <summary>Audits a server, a data directory or an export, which must be sound.</summary>
    public static async Task AssertAuditAsync(string target)
    {
        var audit = await Of(["audit", target]);
        Assert.True(audit.Code == ExitCode.Ok, audit.Out + audit.Error);
    }

    /// <summary>A transport for command lines that must not send anything.</summary>
    public static HttpMessageHandler NoNetwork() => new ClosedTransport();

    private sealed class ClosedTransport : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException($"{request.RequestUri} was asked.");
    }

    /// <summary>A clock whose stopwatch stands still, so that a command prints the same at every run.</summary>
    private sealed class StandingClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
