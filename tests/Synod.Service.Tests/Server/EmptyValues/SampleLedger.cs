using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.Server.Tests;

/// <summary>The result of a write.</summary>
/// <param name="Effect">The response and the ledger afterwards, without the values that differ between runs.</param>
/// <param name="Moved">The money that all transactions have posted, and that the new one has reserved.</param>
internal sealed record WriteOutcome(int Status, string Effect, long Moved = 0)
{
    public bool IsRefused => Status is >= 400 and < 500;
}

/// <summary>
/// Sends each write to a ledger with <see cref="WriteSamples.Books"/>. In a request, <c>#</c> is the ledger's number, <c>@</c> is the URL
/// of the server, and <c>~</c> is the end of the present period of a limit.
/// </summary>
internal sealed partial class SampleLedger(HttpClient http)
{
    private const string Route = "/v1/ledgers/l#";

    private int _number = 70_000_000;
    private string? _resetsAt;

    public async Task<WriteOutcome> SendAsync(WriteSample sample, string body)
    {
        _resetsAt ??= await CreateAsync();
        var write = DocumentedWrites.ById[sample.Operation];
        var path = new StringBuilder(write.Route)
            .Replace("{ledger}", sample.Operation == "CreateLedger" ? "new#" : "l#").Replace("{name}", "key#").Replace("{id}", sample.Id);
        var (status, response) = await AskAsync(write.Method, path.ToString(), body);
        status = (int?)response["results"]?[0]?["status"] ?? status;
        if (status >= 400)
        {
            return new(status, response.ToJsonString());
        }

        var (_, accounts) = await AskAsync(HttpMethod.Get, Route + "/accounts");
        var (_, limited) = await AskAsync(HttpMethod.Get, Route + "/accounts?limitUsedPercent=0");
        var (_, list) = await AskAsync(HttpMethod.Get, Route + "/transactions");
        var ledger = accounts.ToJsonString() + limited.ToJsonString() + list.ToJsonString();
        var effect = Varying().Replace(response.ToJsonString() + ledger, "?");

        // Only a refused write leaves its ledger for the next one.
        _resetsAt = null;
        return new(status, effect, list["transactions"]!.AsArray().Sum(transaction => MovedBy(transaction!)));
    }

    private static long MovedBy(JsonNode transaction)
    {
        var isOfBooks = transaction["id"]!.ToString() is "order" or "job";
        var transfers = isOfBooks ? transaction["resolution"]?["transfers"] : transaction["transfers"];
        return (transfers?.AsArray() ?? []).Sum(transfer => long.Parse(transfer!["amount"]!.ToString(), CultureInfo.InvariantCulture));
    }

    // Ledgers' numbers, times of the clock, and random values.
    [GeneratedRegex("""700\d{5}|\d{4}-\d\d-\d\dT(?!00:00:00\.000000)[\d:.]+Z|"(hash|metadataSalt|secret|author|next)":"[^"]*""")]
    private static partial Regex Varying();

    private async Task<string> CreateAsync()
    {
        _number++;
        await RequireAsync(HttpMethod.Put, "", "{}");
        await RequireAsync(HttpMethod.Post, "/batches", WriteSamples.Books);
        await RequireAsync(HttpMethod.Put, "/webhooks/hook", "{'url': '@', 'prefix': 'nobody'}");
        var limited = await RequireAsync(HttpMethod.Patch, "/accounts/sales", $"{{'debitLimits': [{WriteSamples.Limit}]}}");
        return limited["debitLimits"]![0]!["resetsAt"]!.ToString();
    }

    private async Task<JsonNode> RequireAsync(HttpMethod method, string path, string body)
    {
        var (status, response) = await AskAsync(method, Route + path, body);
        Assert.True(status < 300, response.ToJsonString());
        return response;
    }

    private async Task<(int Status, JsonNode Body)> AskAsync(HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, Fill(path));
        request.Content = body is null ? null : new StringContent(Fill(body), Encoding.UTF8, "application/json");
        using var response = await http.SendAsync(request);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    private string Fill(string text) => new StringBuilder(text)
        .Replace('\'', '"').Replace("#", $"{_number}").Replace("@", $"{http.BaseAddress}hook").Replace("~", _resetsAt).ToString();
}
