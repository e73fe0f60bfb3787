using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Synod.Proofs;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Followers as witnesses (docs/operate/witnesses.md).</summary>
[Trait("Tier", "Thorough")]
public sealed class CosignTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Go)]
    [Trait("Tier", "Long")]
    public async Task A_client_in_Go_gets_every_status_of_the_protocol_and_a_restart_forgets_nothing()
    {
        await using var service = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(service.Url, 1, _scratch["trust"]);
        var options = new ServerOptions(_scratch["copy"], "http://127.0.0.1:" + Ports.Free())
        {
            Follows = [new FollowedService(new Uri(service.Url))],
            Trust = _scratch["trust"],
            Cosign = "audit.example",
        };
        using var printed = new StringWriter();
        await using (await SynodServer.StartAsync(options, printed, default))
        {
            await CaughtUpAsync(options.Urls, service.Url);
            var line = Regex.Match(printed.ToString(), @"witness audit\.example (\S+) (\S+)").Groups;
            string[] arguments =
            [
                "run", Checkout.PathOf("tests/Synod.Cli.Tests/Witnesses/client.go"), service.Url + "/v1/ledgers/bank",
                Path.Combine(_scratch.Data, "signing.key"), line[1].Value, line[2].Value,
            ];
            var said = await Tool.RunAsync(
                new ProcessStartInfo("go", arguments) { Environment = { ["GO111MODULE"] = "off", ["GOPATH"] = "/usr/share/gocode" } });

            Assert.EndsWith("503 not copied\n", said, StringComparison.Ordinal);
            await StatusWithAsync(options.Urls, "has signed another history of bank/0");
        }

        // The witness's routes need no key, even if all others do.
        await RunAsync("", "key create first --may administer --data " + options.Data);
        await using var restarted = await RunningServer.StartAsync(options);
        var monitor = $"{options.Urls}/witness/{Hash256.Of(Encoding.UTF8.GetBytes("synod/test/bank/0"))}/checkpoint";
        using var kept = await GetAsync(monitor);
        await File.WriteAllTextAsync(Path.Combine(options.Data!, "synod.follower", "bank-0.cosigned"), "damaged");
        using var damaged = await GetAsync(monitor);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable), (kept.StatusCode, damaged.StatusCode));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task In_the_sample_both_receipts_verify_with_the_key_and_one_with_the_policy()
    {
        var said = await Tool.RunAsync(new ProcessStartInfo("bash", [Checkout.PathOf("samples/witnesses/run.sh")])
        {
            Environment = { ["SYNOD"] = Path.Combine(AppContext.BaseDirectory, "synod") },
        });

        Assert.Equal(
            ["ada accepts", "bob accepts", "ada accepts", "bob refuses"],
            Regex.Matches(said, "(ada|bob) (accepts|refuses)").Select(verdict => verdict.Value));
        Assert.Matches(@"(?s)has\s+another\s+tree.*has\s+signed\s+another\s+history", said);
    }

    [Theory]
    [InlineData("--cosign audit.example", "--cosign needs --follow")]
    [InlineData("--follow URL --cosign a+b", "--cosign takes a name")]
    [InlineData("--follow URL --witnesses POLICY", "--witnesses cannot be combined with --follow")]
    [InlineData("--witnesses POLICY.missing", "cannot be used as a policy of witnesses")]
    public async Task A_wrong_option_is_refused_before_a_store_is_made(string options, string message)
    {
        var typed = options.Replace("URL", "http://127.0.0.1:" + Ports.Free(), StringComparison.Ordinal)
            .Replace("POLICY", TestWitness.WriteEmptyPolicy(_scratch["policy"]), StringComparison.Ordinal);

        await AssertRefusedAsync($"serve --data {_scratch.Data} --urls http://127.0.0.1:0 {typed}", message);

        Assert.False(Directory.Exists(_scratch.Data));
    }
}
