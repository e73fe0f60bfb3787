using System.CommandLine;

namespace Synod.Cli;

/// <summary>The check that all addresses have passed: <c>ready</c> or <c>whole</c>.</summary>
internal sealed record HealthReport(string Status);

/// <summary><c>synod health</c>: a health check that needs no key, for containers and scripts.</summary>
internal static class HealthCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static Command Build(CommonOptions options)
    {
        var whole = new Option<bool>("--whole") { Description = "Also require that no silo, acceptor or vote is missing." };
        var command = new Command("health", "Ask each address once whether it is ready. It needs no key.") { options.Server, whole };
        return command.Does(options, async session =>
        {
            using var http = new HttpClient(session.Host.Transport()) { Timeout = Timeout };
            var check = session.Get(whole) ? "whole" : "ready";
            await Task.WhenAll(session.Get(options.Server).Select(server => RequireAsync(http, server, check, session.Cancel)));
            session.Output.Result(new HealthReport(check), CliJson.Default.HealthReport, _ => session.Host.Out.WriteLine(check));
        });
    }

    private static async Task RequireAsync(HttpClient http, Uri server, string check, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await http.GetAsync($"{server.AbsoluteUri.TrimEnd('/')}/health/{check}", cancellationToken);
            if (!answer.IsSuccessStatusCode)
            {
                var hint = answer.Headers.Location is { } other ? $"It redirects to {other}." : "'synod status' says why.";
                throw new CliException(ExitCode.Unavailable, $"{server} is not {check}: it answers {(int)answer.StatusCode}. {hint}");
            }
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new CliException(ExitCode.Unavailable, $"{server} does not answer: {e.Message}", e);
        }
    }
}
