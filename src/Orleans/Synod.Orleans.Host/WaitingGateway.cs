using Synod.Gateway;

namespace Synod.Silo;

/// <summary>
/// Stands in for the HTTP API while a node waits for the others, which may take as long as an operator does. It is live, answers all
/// other requests with 503 <c>starting</c>, and prints each new cause once.
/// </summary>
internal sealed class WaitingGateway(TextWriter output)
{
    private volatile NodeWait _wait = new("The node is opening its store.", "");

    /// <param name="why">Says what the silo waits for. Every caller sees it.</param>
    public static Task<BareServer> ListenAsync(string[] urls, CertificateFile? certificate, Func<string> why) => BareServer.StartAsync(
        host =>
        {
            host.UseUrls(urls);
            if (certificate is not null)
            {
                host.UseSynodCertificate(() => certificate.Current);
            }
        },
        http => StartingAnswers.WriteAsync(http, why()));

    public Task<BareServer> ListenAsync(string[] urls, CertificateFile? certificate) => ListenAsync(urls, certificate, () => _wait.Summary);

    public void Report(NodeWait wait)
    {
        if (wait != _wait)
        {
            _wait = wait;
            output.WriteLine(wait.ToString());
        }
    }
}
