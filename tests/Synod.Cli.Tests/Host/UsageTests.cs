namespace Synod.Cli.Tests;

/// <summary>Tests of the command line itself. No request reaches a service.</summary>
public class UsageTests
{
    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("ledger create BAD")]
    [InlineData("ledger create bank --shards 0")]
    [InlineData("ledger create bank --shards 257")]
    [InlineData("ledger list --server ftp://x")]
    [InlineData("ledger list --timeout 0")]
    [InlineData("ledger list --limit 0")]
    [InlineData("account show x")]
    [InlineData("account open x --ledger bank")]
    [InlineData("account open x --ledger bank --asset usd")]
    [InlineData("account open x --ledger bank --asset USD/2 --overdraft -1")]
    [InlineData("account open x --ledger bank --asset USD/2 --overdraft 1.001")]
    [InlineData("account open x --ledger bank --asset USD/2 --overdraft 10EUR")]
    [InlineData("account open x --ledger bank --asset USD/2 --normal-side left")]
    [InlineData("account open x --ledger bank --asset USD/2 --metadata name")]
    [InlineData("account open x --ledger bank --asset USD/2 --metadata a=1 a=2")]
    [InlineData("account show x --ledger bank --at yesterday")]
    [InlineData("account entries x --ledger bank --limit 0")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 0 --id t")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 0.00 --id t")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 1 --amount 2 --id t")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 340282366920938463463374607431768211456 --id t")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 1")]
    [InlineData("transfer --ledger bank --debit a --credit b --amount 1 --id t --pending soon")]
    [InlineData("transaction post t --ledger bank --amounts 1 x")]
    [InlineData("receipt get t --ledger bank --of everything")]
    [InlineData("receipt verify nowhere")]
    [InlineData("receipt verify nowhere --key nowhere")]
    [InlineData("import nowhere --map nowhere --ledger bank")]
    [InlineData("export --ledger bank")]
    [InlineData("audit nowhere")]
    [InlineData("delete-old-index")]
    [InlineData("store upgrade")]
    [InlineData("delete-old-index --store nonsense")]
    [InlineData("bench --batch 8193")]
    [InlineData("serve --acceptors some")]
    [InlineData("serve --acceptors 2 --urls http://127.0.0.1:0")]
    [InlineData("serve --urls http://127.0.0.1:0 --key key.pem")]
    public async Task A_command_line_that_makes_no_sense_is_exit_code_2_and_says_why(string line)
    {
        var run = await CliRun.Of(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.NotEqual("", run.Error.Trim());
        Assert.Equal("", run.Out);

        var json = await CliRun.Of([.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--json"], CliRun.NoNetwork);
        Assert.Equal(ExitCode.Usage, json.Code);
        Assert.Equal(2, json.Json.GetProperty("error").GetProperty("exitCode").GetInt32());
        Assert.Equal(run.Error.TrimEnd(), json.Json.GetProperty("error").GetProperty("message").GetString());
    }

    [Theory]
    [InlineData("", "\n\nPayments:\n  transfer ")]
    [InlineData("grant extend gift --ledger bank --expires-at 0d", "whole days from 1d")]
    [InlineData("ledger", "undelete")]
    [InlineData("help nonsense", "Unknown command 'synod nonsense'. 'synod --help' lists the commands.")]
    [InlineData("accounts list", "Did you mean 'synod account'?")]
    [InlineData("account get x", "Did you mean 'synod account show'?")]
    [InlineData("void t", "Did you mean 'synod transaction void'?")]
    [InlineData("refnud t", "Did you mean 'synod refund'?")]
    [InlineData("transaction create", "Did you mean 'synod transfer'?")]
    [InlineData("account delete x", "Did you mean 'synod account change --status closed'?")]
    [InlineData("ledger show --ledger bank", "Unknown option --ledger. Give NAME directly after 'show'.")]
    [InlineData("ledger list -l 5", "Unknown option -l. Did you mean --limit?")]
    [InlineData("chart draw", "Unknown command 'synod chart draw'. Use set, show or release.")]
    [InlineData("refund --ledger bank --id r", "Missing REVERSED: The id of the posted transaction")]
    [InlineData("refund t --ledger bank", "Missing --id ID: The id of the new")]
    [InlineData("ledger create bank --shards", "--shards needs a value: The number of shards.")]
    [InlineData("ledger create bank --shards x", "--shards 'x': Use a whole number from 1 to 256.")]
    [InlineData("ledger create my bank", "Unexpected argument 'bank'.")]
    [InlineData("account open x --ledger bank --asset jpy", "--asset 'jpy' has no number of decimal places. Did you mean JPY/0?")]
    [InlineData("serve --acceptors some", "--acceptors must be a whole number, not 'some'.")]
    public async Task The_message_names_the_mistake_and_the_way_out(string line, string message)
    {
        var run = await CliRun.Of(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), CliRun.NoNetwork);

        Assert.Equal((ExitCode.Usage, ""), (run.Code, run.Out));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_help_groups_the_commands_with_payments_first()
    {
        var titles = (await CliRun.Of("--help")).Out.Split('\n').Where(line => line is [not ' ', .., ':']);

        Assert.Equal(
            "Description: Usage: Options: Payments: Ledgers and reports: Integration: Proofs and audits: Running a service: Security: "
            + "Backup and storage: Tools:",
            string.Join(' ', titles));
    }

    [Theory]
    [InlineData("help", "--help")]
    [InlineData("help transfer", "transfer --help")]
    [InlineData("ledger help create", "ledger create --help")]
    [InlineData("help refund", "transaction reverse --help")]
    public async Task Help_is_a_command_too(string line, string same)
    {
        var run = await CliRun.Of(line);

        Assert.Equal((ExitCode.Ok, (await CliRun.Of(same)).Out), (run.Code, run.Out));
    }

    [Theory]
    [InlineData("import", "", "--map", "map.json", "--dry-run")]
    [InlineData("import", "rows.csv", "--map", "", "--dry-run")]
    [InlineData("import", "rows.csv", "--map", "map.json", "--dry-run", "--report", "")]
    [InlineData("export", "--ledger", "bank", "-o", "")]
    [InlineData("receipt", "get", "t", "--ledger", "bank", "-o", "")]
    [InlineData("receipt", "verify", "", "--key", "bank.vkey")]
    public async Task An_empty_name_of_a_file_is_a_mistake_of_the_command_line(params string[] line)
    {
        var run = await CliRun.Of(line, CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("The file name is empty.", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup --data data -o AccountName=a;AccountKey=b")]
    [InlineData("restore backup --data gs://127.0.0.1/b")]
    [InlineData("export --ledger bank -o s3://127.0.0.1/b")]
    [InlineData("key create ops --may read --data s3://127.0.0.1/b")]
    [InlineData("serve --data s3://127.0.0.1/b")]
    [InlineData("serve --key s3://127.0.0.1/b")]
    [InlineData("silo --data s3://127.0.0.1/b")]
    public async Task An_address_is_no_path(string line)
    {
        var run = await CliRun.Of(CliRun.Split(line), CliRun.NoNetwork, until: "Listening on");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("Expected a local path", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("AccountKey=b", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup --data data -o gs://127.0.0.1/b")]
    [InlineData("restore gs://127.0.0.1/b --data data")]
    [InlineData("mend --data data --from gs://127.0.0.1/b")]
    public async Task An_address_of_an_unknown_service_is_no_folder(string line)
    {
        var run = await CliRun.Of(CliRun.Split(line), CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("s3://BUCKET/PREFIX", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Arguments_may_stand_in_a_file_that_does_not_name_itself()
    {
        using var directory = new Scratch();

        var help = await CliRun.Of(["@" + directory.Write("help", "audit --help")]);
        var endless = await CliRun.Of(["@" + directory.Write("endless", $"audit \"@{directory["endless"]}\"")]);

        Assert.Equal(ExitCode.Ok, help.Code);
        Assert.Contains("TARGET", help.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, endless.Code);
        Assert.Contains("name itself", endless.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SYNOD_LEDGER", "NOT A NAME", "account show x")]
    [InlineData("SYNOD_SERVER", "nowhere", "ledger list")]
    public async Task A_wrong_environment_is_named(string variable, string value, string line)
    {
        var run = await CliRun.Of(line.Split(' '), CliRun.NoNetwork, new Dictionary<string, string> { [variable] = value });

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(value, run.Error, StringComparison.Ordinal);
        Assert.Contains("environment", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("ledger --help")]
    [InlineData("ledger create --help")]
    [InlineData("account open --help")]
    [InlineData("transfer --help")]
    [InlineData("transaction reverse --help")]
    [InlineData("receipt verify --help")]
    [InlineData("import --help")]
    [InlineData("export --help")]
    [InlineData("audit --help")]
    [InlineData("bench --help")]
    [InlineData("serve --help")]
    public async Task Help_is_no_failure(string line)
    {
        var run = await CliRun.Of(line);

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Contains("Usage:", run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("Synod.", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_is_JSON_too_when_JSON_is_asked_for()
    {
        var run = await CliRun.Of("audit nowhere --json");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Equal(2, run.Json.GetProperty("error").GetProperty("exitCode").GetInt32());
        Assert.Contains("nowhere", run.Json.GetProperty("error").GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_is_not_there_is_exit_code_4()
    {
        using var closed = new ClosedPort();

        var run = await CliRun.Of(["ledger", "list", "--server", closed.Url], retry: new Client.RetryPolicy { MaxAttempts = 1 });

        Assert.Equal(ExitCode.Unavailable, run.Code);
        Assert.Equal("", run.Out);
    }
}
