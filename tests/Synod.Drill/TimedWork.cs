using System.Collections.Concurrent;
using System.Text.Json;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>
/// Timers and webhooks. Each timer is the expiry of a pending transaction, in a ledger of its own that gets no further call. A call would
/// wake that ledger, so only its webhook shows that the timer has fired.
/// </summary>
internal sealed class TimedWork(FaultyCluster cluster) : IAsyncDisposable
{
    private readonly ConcurrentQueue<JsonElement> _received = new();
    private readonly List<LedgerName> _hooked = [];
    private readonly List<LedgerName> _timers = [];
    private WebhookReceiver? _receiver;

    /// <summary>Gives a ledger a webhook, before its first event.</summary>
    public async Task HookAsync(LedgerName ledger)
    {
        if (_receiver is null)
        {
            _ = ReceiveAsync(_receiver = await WebhookReceiver.StartAsync(PrivateNetwork.Router));
        }

        await cluster.CallAsync(client => client.CreateWebhookAsync(ledger, new NewWebhook("drill", _receiver.Url)));
        _hooked.Add(ledger);
    }

    /// <summary>Sets a timer that is due in a few seconds.</summary>
    public Task SetTimerAsync(bool mayShareLedger) =>
        SetTimerAsync(LedgerName.Parse($"timer-{(mayShareLedger ? 0 : _timers.Count)}"), seconds: 4);

    /// <summary>Sets a timer on each machine. They are due after the next strike has begun.</summary>
    public async Task SetTimersEverywhereAsync()
    {
        foreach (var machine in cluster.Machines.Members)
        {
            var names = Enumerable.Range(0, int.MaxValue).Select(number => LedgerName.Parse($"timer-{_timers.Count}-{number}"));
            await SetTimerAsync(names.First(ledger => cluster.PlaceOf(ledger, shard: 0) == machine), seconds: 30);
        }
    }

    /// <summary>Describes the timers that have not fired.</summary>
    public IEnumerable<string> FindUnfired()
    {
        var fired = _received.Where(one => $"{one.GetProperty("type")}" == "synod.pending-expired").DistinctBy(NameOf)
            .ToLookup(one => $"{one.GetProperty("source")}");
        return _timers.CountBy(ledger => ledger).Where(set => fired[$"/v1/ledgers/{set.Key}"].Count() < set.Value)
            .Select(set => $"No webhook has reported the expiry in {set.Key}.");
    }

    /// <summary>The same. If all timers have fired, it describes the events that no webhook has got.</summary>
    public async Task<IEnumerable<string>> FindUndoneAsync()
    {
        List<string> undone = [.. FindUnfired()];
        foreach (var ledger in undone.Count == 0 ? _hooked : [])
        {
            if ((await ReadEventsAsync(ledger)).Except(_received.Select(NameOf)).ToArray() is [var first, ..] missing)
            {
                undone.Add($"{missing.Length} events have not reached their webhook, such as {first}.");
            }
        }

        return undone;
    }

    public override string ToString() => $"{_timers.Count} timers were set. Webhooks got {_received.DistinctBy(NameOf).Count()} events.";

    public ValueTask DisposeAsync() => _receiver?.DisposeAsync() ?? default;

    private static string NameOf(JsonElement cloudEvent) => $"{cloudEvent.GetProperty("id")} of {cloudEvent.GetProperty("source")}";

    private async Task SetTimerAsync(LedgerName ledger, uint seconds)
    {
        if (!_timers.Contains(ledger))
        {
            await cluster.CallAsync(client => client.CreateLedgerAsync(ledger));
            await HookAsync(ledger);
            await cluster.CallAsync(client => client.OpenAccountsAsync(ledger, Payments.Accounts));
        }

        _timers.Add(ledger);
        try
        {
            await cluster.CallAsync(client => client.SubmitAsync(ledger, Payments.Of(_timers.Count, new PendingTerms(seconds))));
        }
        catch (SynodProblemException late) when (late.Problem.Code == ProblemCodes.AlreadyExpired)
        {
            // An earlier attempt made the reservation, and it expired during an outage.
        }
    }

    private async Task ReceiveAsync(WebhookReceiver receiver)
    {
        while (true)
        {
            _received.Enqueue((await receiver.NextAsync()).Json);
        }
    }

    private async Task<List<string>> ReadEventsAsync(LedgerName ledger)
    {
        var (names, after) = (new List<string>(), "start");
        while (true)
        {
            var path = $"/v1/ledgers/{ledger}/events?limit=1000&wait=0&after={Uri.EscapeDataString(after)}";
            var text = await Eventually.ReadAsync(() => cluster.TryGetAsync(cluster.Machines[1], path), read => read is not null);
            var page = JsonElement.Parse(text!);
            if (page.GetProperty("events").GetArrayLength() == 0)
            {
                return names;
            }

            names.AddRange(page.GetProperty("events").EnumerateArray().Select(NameOf));
            after = page.GetProperty("next").GetString()!;
        }
    }
}
