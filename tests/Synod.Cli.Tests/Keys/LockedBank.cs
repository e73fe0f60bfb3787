using System.Net;
using Synod.Engine.Access;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>A server that requires API keys, and checks of who gets into its successors.</summary>
internal static class LockedBank
{
    /// <summary>The secret of <c>--first-key</c>.</summary>
    public const string First = "synod_the-first-key";

    public static ServerOptions Options(string? data) => new(data, "http://127.0.0.1:0");

    public static ServerOptions WithFirstKey(ServerOptions options) => options with { FirstKey = AccessKey.HashOf(First) };

    public static async Task<RunningServer> StartAsync(string data)
    {
        var server = await RunningServer.StartAsync(WithFirstKey(Options(data)));
        server.Key = First;
        await server.OpenBankAsync();
        return server;
    }

    public static string SecretIn(CliRun created) => created.Json.GetProperty("secret").GetString()!;

    /// <summary>The status of a read of a customer's account.</summary>
    public static async Task<HttpStatusCode> ReadAsync(string url, string key = "")
    {
        using var answer = await GetAsync(url + "/v1/ledgers/bank/accounts/customers:42", key);
        return answer.StatusCode;
    }

    /// <summary>Checks that a caller without a key neither reads nor pays.</summary>
    public static async Task AssertLockedAsync(string url, HttpStatusCode status = HttpStatusCode.Unauthorized)
    {
        Assert.Equal(status, await ReadAsync(url));
        var payment = await Assert.ThrowsAsync<HttpRequestException>(() => SendAsync(
            HttpMethod.Post, url + "/v1/ledgers/bank/transactions",
            new { id = "of-a-stranger", transfers = new[] { new { debit = "cash", credit = "customers:42", amount = "1000000" } } }));
        Assert.Equal(status, payment.StatusCode);
    }

    /// <summary>Runs the <c>key create</c> that a command has advised, and returns the secret.</summary>
    /// <param name="advising">The command.</param>
    /// <param name="option"><c>--data</c> or <c>--store</c>.</param>
    /// <param name="place">That option's value.</param>
    public static async Task<string> CreateAdvisedKeyAsync(CliRun advising, string option, string place)
    {
        Assert.Contains($"'synod key create NAME --may administer {option} ", advising.Error, StringComparison.Ordinal);
        return SecretIn(await RunAsync("", $"key create rescue --may administer {option} {place} --json"));
    }
}
