using System.Diagnostics;
using Synod.Client;
using Synod.Grains;

namespace Synod.HostedApp;

/// <summary>Takes one event in each call.</summary>
public interface ISingleInbox : ISynodSubscriber;

/// <summary>Takes many events in each call.</summary>
public interface IBatchInbox : ISynodBatchSubscriber;

/// <summary>
/// The grain of the benchmark "catch-up". It keeps the newest subjects and saves them in each call, as the template's inbox does. The
/// subjects count from 0. After as many as the variable EVENTS says, it prints their number, that of the calls, and the milliseconds.
/// </summary>
public sealed class InboxGrain([PersistentState("inbox")] IPersistentState<InboxState> inbox, IConfiguration settings)
    : Grain, ISingleInbox, IBatchInbox
{
    private const int Capacity = 100;

    private readonly long _activatedAt = Stopwatch.GetTimestamp();
    private readonly int _expected = settings.GetValue<int>("EVENTS");
    private int _calls;

    public async Task OnEventsAsync(IReadOnlyList<LedgerEvent> events)
    {
        // An event that is skipped or out of order keeps the count from reaching its end.
        foreach (var happened in events.Where(happened => happened.Subject == $"{inbox.State.Count}"))
        {
            inbox.State.Count++;
            inbox.State.Messages.Add($"{happened.Type} {happened.Subject}");
        }

        inbox.State.Messages.RemoveRange(0, Math.Max(0, inbox.State.Messages.Count - Capacity));
        await inbox.WriteStateAsync();
        _calls++;
        if (events[^1].Subject == $"{_expected - 1}")
        {
            Console.WriteLine($"Caught up: {inbox.State.Count} {_calls} {(long)Stopwatch.GetElapsedTime(_activatedAt).TotalMilliseconds}");
        }
    }
}

[GenerateSerializer, Alias("InboxState")]
public sealed class InboxState
{
    [Id(0)]
    public int Count { get; set; }

    [Id(1)]
    public List<string> Messages { get; init; } = [];
}
