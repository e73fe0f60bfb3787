using System.Net;
using System.Text;

namespace Synod.EndToEnd;

/// <summary>A server with a small heap takes large requests, one after another.</summary>
[Trait("Tier", "Long")]
public sealed class SmallHeapTests
{
    private const string Chart =
        """{"rules":[{"accounts":"bank","asset":"EUR/2","normalSide":"debit"},{"accounts":"*","asset":"EUR/2"}]}""";

    [FactIf(Has.Linux)]
    public async Task A_batch_for_each_of_150_tenants_fits_into_225_MiB()
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartWithLittleMemoryAsync(scratch.Data, mebibytes: 225);
        using var http = new HttpClient { BaseAddress = new Uri(server.Url), Timeout = Timeout.InfiniteTimeSpan };
        var batch = Array(8_000, n => $$"""{"id":"p{{n}}","transfers":[{{Move(n)}}],"reference":"r{{n}}","metadata":{"k":"{{n}}"} }""");

        for (var tenant = 0; tenant < 150; tenant++)
        {
            await CreateAsync(http, $"t{tenant}", shards: 1);
            await PayAsync(http, $"t{tenant}", batch);
        }

        Assert.DoesNotContain(nameof(OutOfMemoryException), server.Output, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task The_largest_payout_runs_across_16_shards_fit_into_128_MiB()
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartWithLittleMemoryAsync(scratch.Data, mebibytes: 128);
        using var http = new HttpClient { BaseAddress = new Uri(server.Url), Timeout = Timeout.InfiniteTimeSpan };
        await CreateAsync(http, "wide", shards: 16);
        var transfers = Array(1_000, Move);

        for (var request = 0; request < 8; request++)
        {
            await PayAsync(http, "wide", Array(250, n => $$"""{"id":"run-{{request}}-{{n}}","transfers":{{transfers}}}"""));
        }

        Assert.DoesNotContain(nameof(OutOfMemoryException), server.Output, StringComparison.Ordinal);
    }

    private static string Move(int number) => $$"""{"debit":"bank","credit":"customers:{{number % 1_000:D8}}","amount":"1000"}""";

    private static string Array(int count, Func<int, string> item) => $"[{string.Join(',', Enumerable.Range(0, count).Select(item))}]";

    private static StringContent Json(string body) => new(body, Encoding.UTF8, "application/json");

    private static async Task CreateAsync(HttpClient http, string ledger, int shards)
    {
        (await http.PutAsync($"/v1/ledgers/{ledger}", Json($$"""{"shards":{{shards}}}"""))).EnsureSuccessStatusCode();
        (await http.PutAsync($"/v1/ledgers/{ledger}/chart", Json(Chart))).EnsureSuccessStatusCode();
    }

    private static async Task PayAsync(HttpClient http, string ledger, string body)
    {
        using var response = await http.PostAsync($"/v1/ledgers/{ledger}/transactions", Json(body));
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }
}
