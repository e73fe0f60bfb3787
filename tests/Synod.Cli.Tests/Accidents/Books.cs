using System.Net;
using System.Net.Http.Json;

namespace Synod.Cli.Tests.Accidents;

/// <summary>Pays at a service, and remembers all that any service has signed and revoked.</summary>
internal sealed class Books : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private readonly Dictionary<(string Origin, string Size), string> _roots = [];
    private readonly List<(string Origin, string Id)> _payments = [];

    /// <summary>The secrets of the revoked keys that a backup knows of.</summary>
    public List<string> RevokedInBackup { get; } = [];

    /// <summary>The origins, each with its timeline, that have signed a payment.</summary>
    public int OriginCount => _payments.DistinctBy(payment => payment.Origin).Count();

    /// <summary>Runs a command as the administrator, and requires its success.</summary>
    public static async Task<CliRun> RunAsync(string url, params string[] arguments)
    {
        var run = await TryRunAsync(url, arguments);
        Assert.True(run.Code == ExitCode.Ok, $"{string.Join(' ', arguments)}: {run}");
        return run;
    }

    public static Task<CliRun> TryRunAsync(string url, params string[] arguments)
    {
        var variables = new Dictionary<string, string>
        {
            ["SYNOD_SERVER"] = url,
            ["SYNOD_LEDGER"] = "bank",
            ["SYNOD_API_KEY"] = Site.AdminKey,
        };
        return CliRun.Of(arguments, environment: variables);
    }

    /// <summary>Declares the ledger, as an application does at a start. Then it pays, and compares with all earlier signatures.</summary>
    public async Task PayAsync(string url)
    {
        await RunAsync(url, "ledger", "create", "bank");
        await RunAsync(url, "account", "open", "cash", "--asset", "USD/2", "--normal-side", "debit", "--overdraft", "unlimited");
        await RunAsync(url, "account", "open", "ada", "--asset", "USD/2");
        var id = $"payment-{_payments.Count}";
        await RunAsync(url, "transfer", "--debit", "cash", "--credit", "ada", "--amount", "0.01", "--id", id);

        var checkpoint = (await SendAsync(HttpMethod.Get, $"{url}/v1/ledgers/bank/shards/0/checkpoint", Site.AdminKey)).Body.Split('\n');
        var place = (Origin: checkpoint[0], Size: checkpoint[1]);
        Assert.StartsWith(Site.Origin, place.Origin, StringComparison.Ordinal);
        Assert.True(_roots.TryAdd(place, checkpoint[2]), $"{place} was signed before, without {id}.");
        _payments.Add((place.Origin, id));
        foreach (var (_, earlier) in _payments.Where(payment => payment.Origin == place.Origin))
        {
            var (status, _) = await SendAsync(HttpMethod.Get, $"{url}/v1/ledgers/bank/transactions/{earlier}", Site.AdminKey);
            Assert.True(status == HttpStatusCode.OK, $"{place.Origin} has signed {earlier}, and now answers {status}.");
        }
    }

    public async Task AssertRevokedKeysDoNotPayAsync(string url)
    {
        foreach (var secret in RevokedInBackup)
        {
            var payment = new { id = "stolen", transfers = new[] { new { debit = "cash", credit = "ada", amount = "1" } } };
            var (status, _) = await SendAsync(HttpMethod.Post, $"{url}/v1/ledgers/bank/transactions", secret, JsonContent.Create(payment));
            Assert.Equal(HttpStatusCode.Unauthorized, status);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<(HttpStatusCode Status, string Body)> SendAsync(HttpMethod method, string url, string key, HttpContent? body = null)
    {
        using var request = new HttpRequestMessage(method, url) { Content = body, Headers = { Authorization = new("Bearer", key) } };
        using var response = await _http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
