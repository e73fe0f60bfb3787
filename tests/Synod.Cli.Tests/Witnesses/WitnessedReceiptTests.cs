using System.Diagnostics;
using System.Text;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary><c>--witnessed</c> and <c>--witnesses</c> of receipts and statements.</summary>
[Trait("Tier", "Thorough")]
public sealed class WitnessedReceiptTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private TestWitness _witness = null!;
    private RunningServer _server = null!;
    private string _logs = "";

    private string Proof => _scratch["proof"];

    private string Policy => _scratch["policy"];

    private string Trust => $"--key {_scratch["keys"]} --witnesses {Policy}";

    public async Task InitializeAsync()
    {
        await using (var first = await RunningServer.StartAsync(_scratch.Data))
        {
            await first.OpenBankAsync();
            await RunAsync(first.Url, "ledger close bank --before 2026-02");
            await RunAsync(first.Url, "signing-key history -o " + _scratch["keys"]);
            _logs = (await RunAsync(first.Url, "witness logs")).Out;
        }

        _witness = await TestWitness.StartAsync();
        _witness.WritePolicy(_scratch["served"], _logs);
        _server = await RunningServer.StartAsync(new ServerOptions(_scratch.Data, "http://127.0.0.1:0") { Witnesses = _scratch["served"] });

        // As Windows PowerShell saves it.
        await File.WriteAllTextAsync(
            Policy, (await File.ReadAllTextAsync(_scratch["served"])).ReplaceLineEndings("\r\n"), Encoding.Unicode);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        await _witness.DisposeAsync();
    }

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("receipt", "get t-1")]
    [InlineData("receipt", "balance cash --month 2026-01")]
    [InlineData("statement", "get cash")]
    [InlineData("statement", "get cash --balance-only")]
    public async Task Only_a_witnessed_file_satisfies_a_policy(string kind, string get)
    {
        var verify = $"{kind} verify {Proof} {Trust}";
        await RunAsync(_server.Url, $"{kind} {get} -o {Proof}");
        await AssertRefusedAsync(verify, "Missing: w.example", ExitCode.VerificationFailed);

        await RunAsync(_server.Url, $"{kind} {get} -o {Proof} --witnessed");

        var report = (await RunAsync("", verify + " --json")).Json;
        var withoutPolicy = (await RunAsync("", $"{kind} verify {Proof} --key {_scratch["keys"]} --json")).Json;
        Assert.Matches(@"witnessed by w\.example at [\d-]{10}T[\d:]{8}Z", (await RunAsync("", verify)).Out);
        Assert.Equal("w.example", report.GetProperty("witnesses")[0].GetProperty("name").GetString());
        Assert.False(withoutPolicy.TryGetProperty("witnesses", out _));
    }

    [Fact]
    public async Task The_client_verifies_a_statement_with_the_keys_and_witnesses_of_its_options()
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.Url) };
        var client = new SynodClient(http, new SynodClientOptions
        {
            Retry = Patient.Retry,
            TrustedKeys = TrustedKeys.Parse(await File.ReadAllTextAsync(_scratch["keys"])),
            Witnesses = WitnessPolicy.Parse(await File.ReadAllTextAsync(_scratch["served"])),
        });

        var statement = await client.ReadVerifiedStatementAsync(LedgerName.Parse("bank"), AccountId.Parse("cash"), new(2026, 1, 1));

        // A proof lists only the witnesses that a policy has verified.
        Assert.Single(statement.End.Proof.Witnesses);
    }

    [Fact]
    public async Task A_receipt_that_fails_its_policy_is_not_written()
    {
        var get = $"receipt get t-1 --ledger bank --server {_server.Url} ";
        await RunAsync(_server.Url, get + Trust);
        await AssertRefusedAsync($"{get}--witnesses {Policy}", "also needs --key");
        await AssertRefusedAsync($"{get}{Trust} -o {Policy}", Policy);

        await File.WriteAllTextAsync(Policy, _logs);
        await AssertRefusedAsync(get + Trust, "is not a valid witness policy: The policy has no quorum line.");
        TestWitness.WriteEmptyPolicy(Policy);
        await AssertRefusedAsync($"{get}{Trust} -o {Proof}", "no log line", ExitCode.VerificationFailed);
        Assert.False(File.Exists(Proof));
    }

    [FactIf(Has.Go)]
    [Trait("Tier", "Long")]
    public async Task The_packages_of_Go_verify_the_Ed25519_line_and_the_proof()
    {
        await RunAsync(_server.Url, "receipt get t-1 --witnessed -o " + Proof);
        string[] arguments = ["run", Checkout.PathOf("tests/Synod.Cli.Tests/Fixtures/receipt.go"), Proof, _logs.Split()[1]];

        var said = await Tool.RunAsync(new ProcessStartInfo("go", arguments)
        {
            Environment = { ["GO111MODULE"] = "off", ["GOPATH"] = "/usr/share/gocode", ["GOCACHE"] = _scratch["go"] },
        });

        Assert.Equal("entry 3 of synod/test/bank/0\n", said);
    }
}
