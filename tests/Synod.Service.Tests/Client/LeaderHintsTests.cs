using System.Net;
using Synod.Ledger;

namespace Synod.Client.Tests;

/// <summary>A client with the addresses a, b and c. Their silos have the aliases A, B and C, and C leads.</summary>
public sealed class LeaderHintsTests : IDisposable
{
    private const int Search = 16;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly ManualTimeProvider _clock = new();
    private readonly Silos _silos = new();
    private readonly SynodClient _client;

    public LeaderHintsTests() => _client = new(new HttpClient(_silos), new SynodClientOptions
    {
        Addresses = [new("http://a"), new("http://b"), new("http://c")],
        Clock = _clock,
        Retry = new() { MaxAttempts = 1 },
    });

    public void Dispose() => _silos.Dispose();

    [Fact]
    public async Task One_search_finds_the_leaders_of_all_ledgers_also_after_they_move()
    {
        Assert.Equal(("a", ""), (await CallAsync(Search - 1), _silos.Asked));
        Assert.Equal("ac", await CallAsync(2));

        _silos.Leader = "B";
        Assert.Equal("ab", await CallAsync(2, "other"));
        Assert.Equal(("cb", "abc"), (await CallAsync(2), _silos.Asked));
    }

    [Fact]
    public async Task A_failed_leader_gets_requests_again_only_after_a_pause_and_a_response()
    {
        await CallAsync(Search);
        _clock.Advance(Pause);
        _silos.Down = "c";
        Assert.Equal(("ca", "abcab"), (await CallAsync(3 * Search), _silos.Asked));

        _clock.Advance(Pause);
        Assert.Equal(("a", "abcababc"), (await CallAsync(3 * Search), _silos.Asked));

        _silos.Down = null;
        _clock.Advance(Pause);
        Assert.Equal("ac", await CallAsync(Search + 1));
    }

    [Fact]
    public async Task A_read_replica_gets_no_request_and_is_seldom_asked()
    {
        _silos.Aliases.Remove("c");

        Assert.Equal(("a", "abc"), (await CallAsync(10 * Search), _silos.Asked));
    }

    [Theory]
    [InlineData("B")]
    [InlineData(null)]
    public async Task An_address_at_which_another_process_responds_is_left(string? alias)
    {
        await CallAsync(Search);
        _silos.Aliases["c"] = alias;

        Assert.Equal(("c", "a"), (await CallAsync(1), await CallAsync(3 * Search)));
    }

    [Fact]
    public async Task A_new_silo_at_an_unused_address_is_found()
    {
        await CallAsync(Search);
        _silos.Aliases["b"] = _silos.Leader = "D";
        _clock.Advance(Pause);

        Assert.Equal("cab", await CallAsync(Search + 1));
    }

    [Fact]
    public async Task A_client_that_is_at_the_leader_does_not_search()
    {
        _silos.Leader = "A";

        Assert.Equal(("a", ""), (await CallAsync(3 * Search), _silos.Asked));
    }

    [Fact]
    public async Task Only_ten_thousand_ledgers_are_remembered()
    {
        await CallAsync(Search);
        for (var i = 1; i < 10_000; i++)
        {
            await CallAsync(1, $"tenant-{i}");
        }

        Assert.Equal("c", await CallAsync(2));
        await CallAsync(1, "one-more");
        Assert.Equal("ac", await CallAsync(2));
    }

    // Returns the addresses that got the calls, in the order of their first call.
    private async Task<string> CallAsync(int times, string ledger = "shop")
    {
        _silos.Called = "";
        for (var i = 0; i < times; i++)
        {
            var failure = await Record.ExceptionAsync(() => _client.ReadKeyHistoryAsync(LedgerName.Parse(ledger)));
            Assert.True(failure is null or SynodUnavailableException, failure?.Message);
        }

        return string.Concat(_silos.Called.Distinct());
    }

    /// <summary>Responds synchronously, so a search has ended when the call that began it returns.</summary>
    private sealed class Silos : HttpMessageHandler
    {
        public Dictionary<string, string?> Aliases { get; } = new() { ["a"] = "A", ["b"] = "B", ["c"] = "C" };

        public string Leader { get; set; } = "C";

        public string? Down { get; set; }

        public string Called { get; set; } = "";

        public string Asked { get; private set; } = "";

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var host = request.RequestUri!.Host;
            (Asked, Called) = request.RequestUri.AbsolutePath == "/v1/caller" ? (Asked + host, Called) : (Asked, Called + host);
            if (host == Down)
            {
                throw new HttpRequestException("refused");
            }

            var response = new HttpResponseMessage(HttpStatusCode.OK);
            if (Aliases.GetValueOrDefault(host) is { } alias)
            {
                response.Headers.Add("Synod-Silo", alias);
                response.Headers.Add("Synod-Leader", Leader);
            }

            return Task.FromResult(response);
        }
    }
}
