using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>Keeps books in euros at the terminal, with one mapping for each bank account. Tests share its server.</summary>
public sealed partial class Bookkeeper : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;
    private int _ledgers;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_directory.Data);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    /// <summary>Begins a new ledger, with the accounts "bank" and "shop".</summary>
    internal async Task BeginAsync()
    {
        await _server.RunAsync($"ledger create books-{++_ledgers}");
        await RunAsync("account open bank --asset EUR/2 --normal-side debit --overdraft unlimited");
        await RunAsync("account open shop --asset EUR/2 --overdraft unlimited");
    }

    /// <summary>Books money into or out of "bank", by default with its id as reference.</summary>
    internal Task PayAsync(string id, int euros, string day, string? reference = null) => RunAsync(
        $"transfer {(euros > 0 ? "--debit bank --credit" : "--credit bank --debit")} shop --amount {Math.Abs(euros)}.00 --id {id} "
        + $"--effective {day} --reference {reference ?? id}");

    internal Task SuggestAsync(string account, string file, string answers = "--positive in") => RunAsync(
        $"import {_directory.Write("file", file)} --suggest {MapOf(account)} --account {account} --asset EUR --yes {answers}");

    /// <summary>Suggests the mapping of "bank" with only some options: by default, it neither names the account nor confirms.</summary>
    internal Task<CliRun> SuggestPlainlyAsync(string file, string answers = "") =>
        RunAsync($"import {_directory.Write("file", file)} --suggest {MapOf("bank")} --asset EUR {answers}".TrimEnd());

    /// <summary>Runs a command on a file by an account's mapping. A null code accepts open and refused lines.</summary>
    internal Task<CliRun> RunAsync(string command, string account, string file, int? code, params string[] prints) =>
        RunAsync($"{command} --map {MapOf(account)} {_directory.Write("file", file)}", code, prints);

    internal async Task<CliRun> RunAsync(string line, int? code = 0, params string[] prints)
    {
        var run = await _server.RunAsync($"{line} --ledger books-{_ledgers}");
        var text = Spaces().Replace(run.Out + run.Error, " ");
        var isExpected = code is null ? run.Code is ExitCode.Ok or ExitCode.LinesRefused : (int)run.Code == code;
        Assert.True(isExpected && prints.All(part => text.Contains(part, StringComparison.Ordinal)), $"{line}: {run}");
        return run;
    }

    internal async Task<decimal> BalanceAsync(string account) => decimal.Parse(
        (await RunAsync($"account show {account} --json")).Json.GetProperty("balance").GetString()!, CultureInfo.InvariantCulture) / 100;

    private string MapOf(string account) => _directory[account.Replace(':', '-')];

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
