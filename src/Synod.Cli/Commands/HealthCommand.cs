using System.CommandLine;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>The check that all addresses have passed: <c>ready</c> or <c>whole</c>.</summary>
internal sealed record HealthReport(string Status);

/// <summary><c>synod health</c>: a health check that needs no key, for containers and scripts.</summary>
internal static class HealthCommand
{
    private const int MaxWaitSeconds = 7 * 24 * 3600;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static Command Build(CommonOptions options)
    {
        var whole = new Option<bool>("--whole") { Description = "Also require that no silo, acceptor or node's vote is missing." };
        var wait = Parsed.Option<int?>(
            "--wait", "SECONDS", "Retry every second, for up to this long, until all addresses pass together.",
            text => Parsed.Seconds(text) is >= 0 and <= MaxWaitSeconds and var seconds
                ? (int)seconds
                : throw new FormatException($"Use 0 to {MaxWaitSeconds} seconds, or a duration such as 5m."));
        var command = new Command(
            "health", "Check that each server address is ready. No API key is needed.") { options.Server, whole, wait };
        return command.Does(options, async session =>
        {
            using var http = new HttpClient(session.Host.Transport()) { Timeout = Timeouts.HealthCommand };
            var check = session.Get(whole) ? "whole" : "ready";
            await RepeatAsync(
                () => Task.WhenAll(session.Get(options.Server).Select(server => RequireAsync(http, server, check, session.Cancel))),
                TimeSpan.FromSeconds(session.Get(wait) ?? 0), session.Host.Clock, session.Cancel);
            session.Output.Result(new HealthReport(check), CliJson.Default.HealthReport, _ => session.Host.Out.WriteLine(check));
        });
    }

    private static async Task RepeatAsync(Func<Task> require, TimeSpan wait, TimeProvider clock, CancellationToken cancellationToken)
    {
        using var over = new CancellationTokenSource(wait, clock);
        while (true)
        {
            try
            {
                await require();
                return;
            }
            catch (CliException) when (!over.IsCancellationRequested)
            {
                await Task.Delay(Pause, clock, cancellationToken);
            }
        }
    }

    private static async Task RequireAsync(HttpClient http, Uri server, string check, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await http.GetAsync($"{server.AbsoluteUri.TrimEnd('/')}/health/{check}", cancellationToken);
            if (!answer.IsSuccessStatusCode)
            {
                var hint = answer.Headers.Location is { } other ? $"It redirects to {other}." : "Run 'synod status' for the reason.";
                throw new CliException(ExitCode.Unavailable, $"{server} is not {check} (HTTP {(int)answer.StatusCode}). {hint}");
            }
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new CliException(ExitCode.Unavailable, $"{server} does not answer: {e.Message}", e);
        }
    }
}
