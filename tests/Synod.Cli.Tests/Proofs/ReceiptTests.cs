using System.Security.Cryptography;
using System.Text;
using Synod.Proofs;

namespace Synod.Cli.Tests;

public sealed class ReceiptTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private string _key = "";
    private string _receipt = "";

    private string KeyFile => _directory.Write("bank.vkey", _key);

    public async Task InitializeAsync()
    {
        await using var server = await RunningServer.StartAsync(_directory["data"]);
        await server.OpenBankAsync();
        using var http = new HttpClient();
        _key = await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key");
        _receipt = _directory["t-1.receipt"];
        var run = await server.RunAsync("receipt", "get", "t-1", "-o", _receipt, "--key", KeyFile);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        Assert.Equal(await File.ReadAllTextAsync(_receipt), (await server.RunAsync("receipt get t-1")).Out);
        await server.StopAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_receipt_is_verified_without_any_service_and_says_what_it_proves()
    {
        var run = await VerifyAsync(_receipt, KeyFile);

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Contains("bank, shard 0", run.Out, StringComparison.Ordinal);
        Assert.Contains("transaction t-1 was posted", run.Out, StringComparison.Ordinal);
        Assert.Contains("debit cash, credit customers:42, 2500", run.Out, StringComparison.Ordinal);
        Assert.Contains("2026/0001", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_may_be_written_out_and_the_answer_be_JSON()
    {
        var run = await VerifyAsync(_receipt, _key.TrimEnd(), "--json");

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.True(run.Json.GetProperty("verified").GetBoolean());
        Assert.Equal("t-1", run.Json.GetProperty("transaction").GetString());
        Assert.Equal("2500", run.Json.GetProperty("transfers")[0].GetProperty("amount").GetString());
    }

    [Fact]
    public async Task A_changed_byte_anywhere_is_exit_code_3_and_named_by_its_line()
    {
        var bytes = await File.ReadAllBytesAsync(_receipt);
        var changed = _directory["changed.receipt"];
        for (var i = 0; i < bytes.Length; i += 7)
        {
            var copy = bytes.ToArray();
            copy[i] ^= 1;
            await File.WriteAllBytesAsync(changed, copy);

            var run = await VerifyAsync(changed, KeyFile);

            Assert.True(run.Code == ExitCode.VerificationFailed, $"byte {i}: {run.Code} {run.Error}");
            Assert.Contains("Line ", run.Error, StringComparison.Ordinal);
            Assert.Equal("", run.Out);
        }
    }

    [Theory]
    [InlineData("", "\n", "")]
    [InlineData("", "\n", "\n\n")]
    [InlineData("\uFEFF", "\r\n", "\r\n")]
    public async Task A_receipt_that_an_editor_has_saved_is_verified(string mark, string lineEnd, string end)
    {
        var text = mark + (await File.ReadAllTextAsync(_receipt)).TrimEnd('\n').ReplaceLineEndings(lineEnd) + end;

        var run = await VerifyAsync(_directory.Write("saved.receipt", text), KeyFile);

        Assert.True(run.Code == ExitCode.Ok, run.Error);
    }

    [Fact]
    public async Task Another_ledgers_key_proves_nothing()
    {
        var other = _key.Replace("/bank/", "/other/", StringComparison.Ordinal);

        var run = await VerifyAsync(_receipt, _directory.Write("other.vkey", other));

        Assert.Equal(ExitCode.VerificationFailed, run.Code);
    }

    [Fact]
    public async Task A_change_in_one_file_applies_to_the_key_of_another()
    {
        // Another key is trusted, and names the ledger's as its successor.
        using var secret = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var next = VerifierKey.Parse(_key.TrimEnd());
        var first = VerifierKey.For(next.Name, secret.ExportSubjectPublicKeyInfo());
        var text = new KeyChange(next.Name, 1, next).ToText();
        var signature = secret.SignData(Encoding.UTF8.GetBytes(text), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        var changes = _directory.Write("changes", SignedNote.Compose(text, first, signature).ToString());

        Assert.Equal(ExitCode.Ok, (await VerifyAsync(_receipt, changes, "--key", $"{first} ")).Code);
        Assert.Equal(ExitCode.Ok, (await VerifyAsync(_receipt, _directory.Write("first", $"{first} \n  \n"), "--key", changes)).Code);
        Assert.Equal(ExitCode.Usage, (await VerifyAsync(_receipt, changes)).Code);
    }

    [Fact]
    public async Task A_file_that_is_no_key_is_a_mistake_of_the_user()
    {
        var run = await VerifyAsync(_receipt, _directory.Write("nonsense", "nonsense\n"));

        Assert.Equal(ExitCode.Usage, run.Code);
    }

    [Theory]
    [InlineData("large")]
    [InlineData("folder")]
    [InlineData("empty")]
    public async Task A_file_that_cannot_be_a_receipt_or_a_key_is_named_and_not_read_whole(string name)
    {
        Directory.CreateDirectory(_directory["folder"]);
        _directory.Write("empty", "");
        using (var large = File.Create(_directory["large"]))
        {
            large.SetLength(300 << 20);
        }

        var key = await VerifyAsync(_receipt, _directory[name]);
        var receipt = await VerifyAsync(_directory[name], KeyFile);

        Assert.Equal(ExitCode.Usage, key.Code);
        Assert.Contains(_directory[name], key.Error, StringComparison.Ordinal);
        Assert.Equal(name == "empty" ? ExitCode.VerificationFailed : ExitCode.Usage, receipt.Code);
        Assert.Contains(_directory[name], receipt.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_receipt_never_replaces_the_key_that_it_is_verified_with()
    {
        var run = await RunOfflineAsync("receipt", "get", "t-1", "--ledger", "bank", "--key", KeyFile, "-o", _directory["bank.vkey"]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Equal(_key, await File.ReadAllTextAsync(_directory["bank.vkey"]));
    }

    private static Task<CliRun> VerifyAsync(string file, string key, params string[] more) =>
        RunOfflineAsync(["receipt", "verify", file, "--key", key, .. more]);

    // A transport that throws: no service is asked.
    private static Task<CliRun> RunOfflineAsync(params string[] line) =>
        CliRun.Of(line, CliRun.NoNetwork);
}
