using System.Diagnostics;

namespace Synod.Silo.Tests;

/// <summary>infra/preprovision.sh, with an <c>az</c> and an <c>azd</c> that are scripts.</summary>
[Trait("Tier", "Thorough")]
public sealed class PreprovisionTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private readonly Dictionary<string, string> _variables =
        new() { ["AZURE_SUBSCRIPTION_ID"] = "test", ["AZURE_ENV_NAME"] = "bank", ["SYNOD_CLAIM_GROUP"] = "rg-bank" };

    // What az answers. Settings are in the order of main.parameters.json, and then the size of a share.
    private string _succeededSettings = "";
    private string _failedSettings = "";
    private string? _accounts;
    private string _listSilos = "echo silo-0--r1";

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Linux)]
    [InlineData("", "exit 3", 0, "registered")]
    [InlineData("true", "echo silo-0--r1", 0, "registered")]
    [InlineData("true", "true", 1, "For a new environment")]
    [InlineData("true", "exit 3", 1, "recover its storage accounts first")]
    [InlineData("yes", "echo silo-0--r1", 1, "true or false")]
    public async Task Only_an_environment_whose_silos_have_started_can_be_protected(string protect, string list, int code, string words)
    {
        _variables["SYNOD_PROTECT"] = protect;
        _listSilos = list;

        var run = await RunAsync();

        Assert.Equal(code, run.ExitCode);
        Assert.Contains(words, run.Output, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task An_environment_without_a_subscription_is_refused()
    {
        _variables.Remove("AZURE_SUBSCRIPTION_ID");

        AssertRefused(await RunAsync(), "azd env set AZURE_SUBSCRIPTION_ID");
    }

    [FactIf(Has.Linux)]
    public async Task Deployed_values_are_kept_for_unset_variables_and_never_saved_as_the_operators_own()
    {
        _succeededSettings = "3|2,3,4|false";
        _variables["SYNOD_LOCKS"] = "";
        _variables["SYNOD_DEPLOYED_ACCEPTOR_NUMBERS"] = "1,2,3";

        var run = await RunAsync();

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(
            ["SYNOD_DEPLOYED_ACCEPTOR_ACCOUNTS=3", "SYNOD_DEPLOYED_ACCEPTOR_NUMBERS=2,3,4", "SYNOD_DEPLOYED_LOCKS="],
            run.Saved.Where(saved => !saved.StartsWith("SYNOD_RUN_ID=", StringComparison.Ordinal)));
    }

    [TheoryIf(Has.Linux)]
    [InlineData("3|", "3", "2,3,4")]
    [InlineData("3|2,3,4", "3", "4, 2, 5")]
    [InlineData("3|2,3,4", "3", "4,3,2")]
    [InlineData("1|", "3", "")]
    public async Task Accounts_can_be_added_and_one_can_be_replaced_by_a_higher_number(string deployed, string count, string numbers)
    {
        _succeededSettings = deployed;
        _variables["SYNOD_ACCEPTOR_ACCOUNTS"] = count;
        _variables["SYNOD_ACCEPTOR_NUMBERS"] = numbers;

        Assert.Equal(0, (await RunAsync()).ExitCode);
    }

    [TheoryIf(Has.Linux)]
    [InlineData("1|", "1", "2", "1")]
    [InlineData("1|", "3", "2,3,4", "1")]
    [InlineData("3|", "1", "", "2,3")]
    [InlineData("3|", "3", "3,4,5", "1,2")]
    [InlineData("3|2,3,4", "3", "", "4")]
    [InlineData("3|3,4,5", "3", "2,3,4", "5")]
    public async Task Accounts_are_dropped_only_if_the_operator_names_them(string deployed, string count, string numbers, string dropped)
    {
        _succeededSettings = deployed;
        _variables["SYNOD_ACCEPTOR_ACCOUNTS"] = count;
        _variables["SYNOD_ACCEPTOR_NUMBERS"] = numbers;
        _variables["SYNOD_DROP_ACCOUNTS"] = "9";
        AssertRefused(await RunAsync(), $"'azd env set SYNOD_DROP_ACCOUNTS {dropped}'");

        _variables["SYNOD_DROP_ACCOUNTS"] = dropped;
        var run = await RunAsync();

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("SYNOD_DROP_ACCOUNTS=", run.Saved);
    }

    [FactIf(Has.Linux)]
    public async Task A_deleted_account_is_not_created_again_under_its_name()
    {
        (_succeededSettings, _accounts) = ("3|2,3,14", AccountsOf(2, 14));
        AssertRefused(await RunAsync(), "are no longer in rg-bank: 3.");

        _variables["SYNOD_ACCEPTOR_NUMBERS"] = "2,14,15";
        Assert.Equal(0, (await RunAsync()).ExitCode);

        _accounts = "";
        AssertRefused(await RunAsync(), "are no longer in rg-bank: 2,14.");
    }

    [FactIf(Has.Linux)]
    public async Task Locks_that_were_turned_off_stay_off_and_other_values_are_refused()
    {
        _succeededSettings = "1||false";
        Assert.Contains("SYNOD_DEPLOYED_LOCKS=false", (await RunAsync()).Saved);

        _variables["SYNOD_LOCKS"] = "no";
        AssertRefused(await RunAsync(), "SYNOD_LOCKS is true or false");
    }

    [FactIf(Has.Linux)]
    public async Task A_deployed_file_share_is_refused_until_the_operator_gives_it_up()
    {
        _succeededSettings = "3||false|100";
        AssertRefused(await RunAsync(), "'azd env set SYNOD_INDEX_GIB 0'");

        _variables["SYNOD_INDEX_GIB"] = "200";
        AssertRefused(await RunAsync(), "SYNOD_INDEX_GIB is 200");

        _variables["SYNOD_INDEX_GIB"] = "0";
        Assert.Equal(0, (await RunAsync()).ExitCode);
    }

    [FactIf(Has.Linux)]
    public async Task A_list_that_is_not_of_numbers_is_refused()
    {
        _succeededSettings = "3|";
        _variables["SYNOD_ACCEPTOR_NUMBERS"] = "2,3,*";

        AssertRefused(await RunAsync(), "which '2,3,*' is not");
    }

    [FactIf(Has.Linux)]
    public async Task Accounts_whose_deployment_is_gone_from_the_history_need_their_count_and_numbers()
    {
        _accounts = AccountsOf(2, 3, 4);
        _variables["SYNOD_ACCEPTOR_ACCOUNTS"] = "";
        AssertRefused(await RunAsync(), "'azd env set': SYNOD_ACCEPTOR_ACCOUNTS SYNOD_ACCEPTOR_NUMBERS");

        _variables["SYNOD_ACCEPTOR_ACCOUNTS"] = "3";
        _variables["SYNOD_ACCEPTOR_NUMBERS"] = "2,3,4";

        Assert.Equal(0, (await RunAsync()).ExitCode);
    }

    [FactIf(Has.Linux)]
    public async Task A_first_provisioning_that_failed_can_be_repeated_with_its_accounts()
    {
        _accounts = AccountsOf(1, 3);
        _failedSettings = "3||false";

        var run = await RunAsync();

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("SYNOD_DEPLOYED_ACCEPTOR_ACCOUNTS=3", run.Saved);
    }

    private static void AssertRefused(HookRun run, string words)
    {
        Assert.Equal(1, run.ExitCode);
        Assert.Contains(words, run.Output, StringComparison.Ordinal);
        Assert.Empty(run.Saved);
    }

    private static string AccountsOf(params int[] numbers) => string.Join('|', numbers.Select(number => $"stsynod{number}2bcdefghijklm"));

    // With carriage returns, as a Windows az prints under WSL.
    private static string PrintLines(string lines) => $@"printf '{lines.Replace("|", @"\r\n", StringComparison.Ordinal)}\r\n'";

    private async Task<HookRun> RunAsync()
    {
        var saved = _scratch.Write("saved", "");
        var azd = _scratch.Write("azd", $"#!/bin/sh\necho \"$3=$4\" >>'{saved}'");
        var accounts = _accounts ?? (_succeededSettings.Length == 0 ? "" : AccountsOf(1, 2, 3, 4, 5));
        var az = _scratch.Write("az", $"""
            #!/bin/sh
            case $* in
              deployment*Succeeded*) {PrintLines(_succeededSettings)} ;;
              deployment*) {PrintLines(_failedSettings)} ;;
              'group exists'*rg-bank*) echo true ;;
              'group show'*rg-bank*) echo synod ;;
              storage*rg-bank*) {PrintLines(accounts)} ;;
              containerapp*rg-bank*) {_listSilos} ;;
              provider*) echo registered ;;
            esac
            """);
        await Tool.RunAsync("chmod", "+x", az, azd);

        var start = new ProcessStartInfo("sh", [Checkout.PathOf("infra/preprovision.sh")]);
        start.Environment.Clear();
        start.Environment["PATH"] = $"{_scratch.Root}:{Environment.GetEnvironmentVariable("PATH")}";
        foreach (var (name, value) in _variables)
        {
            start.Environment[name] = value;
        }

        var (exitCode, output, error) = await Tool.TryAsync(start);
        return new HookRun(exitCode, output + error, await File.ReadAllLinesAsync(saved));
    }

    private sealed record HookRun(int ExitCode, string Output, string[] Saved);
}
