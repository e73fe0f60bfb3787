using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Simulation;

namespace Synod.Gateway.Tests;

/// <content>What operators see of a webhook in trouble.</content>
public sealed partial class FailingWebhookTests
{
    [Fact]
    public async Task A_dead_webhook_is_in_the_log_the_status_and_the_gauge()
    {
        Assert.Equal(["failing 0", "dead 0"], Measure());
        await KillAsync(await FindAsync());

        await using var host = await GatewayHost.StartAsync(service: _ledgers);
        await UntilAsync(_ => host.Logs.Lines.Any(line => line.Level == LogLevel.Error));
        var status = await (await host.Client.GetAsync("/v1/status")).JsonAsync();

        var warning = Assert.Single(status.GetProperty("warnings").EnumerateArray()).GetString();
        Assert.StartsWith("The webhook 'orders' of 'bank' is dead", warning, StringComparison.Ordinal);
        Assert.Equal($"{warning} Last error: It is gone.", host.Logs.Lines.Single(line => line.Level == LogLevel.Error).Text);
        Assert.Equal(["failing 0", "dead 1"], Measure());
    }

    [SimulatedFact]
    public async Task A_webhook_that_fails_for_all_or_some_events_has_a_warning_until_it_is_mended()
    {
        await NoteAsync(_time.GetUtcNow());
        Assert.Contains("failing since 2026-01-31T12:00:00", Assert.Single(_ledgers.Warnings), StringComparison.Ordinal);
        Assert.Equal(["failing 1", "dead 0"], Measure());

        await NoteAsync(null);
        Assert.Empty(_ledgers.Warnings);

        await RefuseAsync("t-1", _time.GetUtcNow().AddDays(-4));
        Assert.Contains("that its receiver refuses", Assert.Single(_ledgers.Warnings), StringComparison.Ordinal);

        _address.Takes = _ => false;
        await RetryAsync();
        Assert.Contains("has given up events", Assert.Single(_ledgers.Warnings), StringComparison.Ordinal);
        Assert.Equal(["failing 1", "dead 0"], Measure());
    }

    [SimulatedFact]
    public async Task Of_many_webhooks_in_trouble_the_dead_come_first_and_the_rest_is_counted()
    {
        await NoteAsync(_time.GetUtcNow());
        var webhook = (await FindAsync()).Webhook;
        for (var i = 0; i < 11; i++)
        {
            await KillAsync((await Webhooks.CreateAsync(Bank, webhook with { Name = $"w-{i}" }, default)).State!);
        }

        var warnings = _ledgers.Warnings;

        Assert.Equal("Further webhooks with warnings: 2.", warnings[^1]);
        Assert.All(warnings.SkipLast(1), warning => Assert.Contains("is dead", warning, StringComparison.Ordinal));
    }

    private async Task KillAsync(WebhookState state) => await Webhooks.NoteAsync(
        Bank, state, new WebhookProgress(state.Progress.Next, Timestamp.From(_time.GetUtcNow()), "It is gone.", IsDead: true), default);

    private List<string> Measure()
    {
        var (measured, thread) = (new List<string>(), default(int?));
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            // Only the gauge that is made below: other tests have their own.
            if (instrument.Name == "synod.webhooks" && thread == Environment.CurrentManagedThreadId)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => measured.Add($"{tags[0].Value} {value}"));
        listener.Start();
        thread = Environment.CurrentManagedThreadId;
        using var gauges = new ShardGauges(() => [Shard], () => []);
        listener.RecordObservableInstruments();
        return measured;
    }
}
