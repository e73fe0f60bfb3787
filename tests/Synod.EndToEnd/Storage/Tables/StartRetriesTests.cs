using System.Globalization;
using System.Net;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Ports;
using Synod.Silo;

namespace Synod.Storage.Tables.Tests;

public sealed class StartRetriesTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 4)]
    public async Task An_outage_ends_a_step_at_its_limit_and_a_wait_for_others_does_not(bool hasLimit, int expected)
    {
        var (said, attempts) = (new List<string>(), 0);
        var retries = new StartRetries(said.Add) { Time = _clock };

        var run = retries.RunAsync(StepAsync, default);
        await Eventually.TrueAsync(() =>
        {
            _clock.Advance(Timeouts.DatabaseStart);
            return run.IsCompleted;
        });

        Assert.Equal((expected, hasLimit), (attempts, await Record.ExceptionAsync(() => run) is TableStoreException));
        Assert.Equal(["Waiting for the store. Away."], said);

        Task StepAsync()
        {
            retries.NoteOutage(hasLimit);
            return ++attempts < 4 ? throw new TableStoreException("Away.") : Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_refusal_and_damage_end_a_step_at_once()
    {
        var retries = new StartRetries(why => Assert.Fail(why));
        await Assert.ThrowsAsync<StoreException>(() => retries.RunAsync(() => throw new StoreException("No permission."), default));

        retries.NoteOutage();

        await Assert.ThrowsAsync<TableStoreException>(() => retries.RunAsync(() => throw new TableStoreException("Wrong key."), default));
        await Assert.ThrowsAsync<CorruptRecordException>(() => retries.RunAsync(() => throw new CorruptRecordException("Bad."), default));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_whose_tables_are_down_waits_live_and_unready()
    {
        using var scratch = new Scratch();
        using var closed = new ClosedPort();
        using var output = new WaitLine();
        using var stop = new CancellationTokenSource();
        using var http = new HttpClient { BaseAddress = new Uri("http://127.0.0.1:" + Ports.Free()) };
        var options = new SiloOptions([closed.Tables], scratch["signing.key"], http.BaseAddress.OriginalString)
        {
            Advertise = IPAddress.Loopback,
            SiloPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
            GatewayPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
        };

        var start = SynodSilo.StartAsync(options, output, stop.Token);

        await await Task.WhenAny(output.Text, start);
        Assert.Contains("cannot be reached", await output.Text, StringComparison.Ordinal);
        await Eventually.ReadAsync(() => Record.ExceptionAsync(() => http.GetStringAsync("/health/live")), error => error is null);
        using var ready = await http.GetAsync("/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
    }
}
