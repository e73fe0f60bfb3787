using System.Collections.Concurrent;
using System.Diagnostics;
using Synod.Client;
using Synod.EndToEnd;
using Synod.Histories;
using Synod.Ledger;
using LedgerHistory = Synod.Histories.LedgerHistory;

namespace Synod.Drill;

/// <summary>Concurrent clients of a ledger on a cluster. All their calls are recorded, and checked for linearizability.</summary>
internal sealed class RecordedClients : IDisposable
{
    private const long StepLimit = 10 * LedgerHistory.DefaultStepLimit;

    // That of CommandSender, less what a timer may round off.
    private static readonly TimeSpan SendersPause = TimeSpan.FromMilliseconds(90);

    // A retry inside the client would hide from the history that the first attempt may have had an effect.
    private static readonly RetryPolicy Once = new() { MaxAttempts = 1, AttemptTime = TimeSpan.FromSeconds(3) };

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly HistoryRecorder _recorder;
    private readonly ConcurrentQueue<Call> _serverErrors = new();
    private readonly Workload _workload = new();
    private readonly HashSet<TransactionId> _reversals = [];
    private readonly Lock _lock = new();
    private readonly SynodClientOptions _options;
    private readonly Dictionary<Uri, SynodClient> _clients;
    private Task[] _running = [];
    private volatile bool _isOver;

    /// <param name="urls">The address of each machine's HTTP API. Each call goes to a random one.</param>
    /// <param name="apiKey">The clients' key, if the service needs one.</param>
    /// <param name="failed">Gets the error of each call without an answer.</param>
    public RecordedClients(IReadOnlyList<Uri> urls, string? apiKey = null, Action<SynodException>? failed = null)
    {
        _recorder = new HistoryRecorder { ResendsAfter = SendersPause, Failed = failed };
        _options = new SynodClientOptions { Addresses = urls, ApiKey = apiKey };
        _clients = urls.ToDictionary(url => url, url => new SynodClient(_http, _options with { Addresses = [url], Retry = Once }));
    }

    public LedgerName Ledger { get; init; } = LedgerName.Parse("history");

    public int Shards { get; init; } = 4;

    public int Clients { get; init; } = 4;

    /// <summary>Chooses the calls and their machines. It is used only under the lock.</summary>
    public Random Random { private get; init; } = new(Effort.Seed);

    /// <summary>About the time between two calls of a client.</summary>
    public TimeSpan Pace { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Selects the machines whose calls count in <see cref="Waits"/>. The history has all calls.</summary>
    public Func<Uri, bool> IsMeasured { get; init; } = _ => true;

    public CallWaits Waits { get; } = new();

    /// <summary>How many calls got the status 500.</summary>
    public int ServerErrors => _serverErrors.Count;

    private Call[] Calls => [.. _recorder.Calls, .. _serverErrors];

    /// <summary>Starts the clients on a ledger that exists, also after a stop.</summary>
    public void Start()
    {
        _isOver = false;
        _running = [.. Enumerable.Range(1, Clients).Select(RunAsync)];
    }

    /// <summary>Completes after so many more answers, or fails with a client's unexpected error.</summary>
    public Task MoreAsync(int answers) => Task.WhenAny(_running.Append(_recorder.MoreAsync(answers))).Unwrap();

    public Task StopAsync()
    {
        _isOver = true;
        return Task.WhenAll(_running);
    }

    /// <summary>Ends the clients. Then reads every transaction whose outcome is unknown, and all accounts.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        await StopAsync();
        using var pace = new PeriodicTimer(Pace);
        foreach (var read in HistoryRecorder.ClosingReads(Calls))
        {
            while (await CallAsync(client: 0, read, AnyUrl()) != CallEnd.Answered)
            {
                await pace.WaitForNextTickAsync(cancellationToken);
            }
        }
    }

    /// <summary>Checks the history. A search that reaches its limit is no pass.</summary>
    public HistoryResult Check()
    {
        var calls = Calls;
        var result = LedgerHistory.Check(calls, StepLimit);
        return result with
        {
            Text = $"History: {result.Text} {calls.Count(call => call.Answer is null)} calls had an unknown outcome, "
                + $"{ServerErrors} of them by a 500. The check took {result.Steps:N0} steps.",
        };
    }

    public void Dispose()
    {
        _isOver = true;
        _http.Dispose();
    }

    private async Task RunAsync(int client)
    {
        // The periods differ, so that calls sometimes meet, and otherwise cover the time between.
        using var pace = new PeriodicTimer(Pace * (0.9 + (0.04 * client)));
        long? waitingSince = null;
        var (operation, isOpen) = (Next(), false);
        while (await pace.WaitForNextTickAsync() && !_isOver)
        {
            var (url, start) = (AnyUrl(), Stopwatch.GetTimestamp());
            var wasMeasured = IsMeasured(url);
            var end = await CallAsync(client, operation, url);
            if (wasMeasured && IsMeasured(url))
            {
                Waits.Add(end, Stopwatch.GetElapsedTime(waitingSince ??= start));
            }

            waitingSince = end == CallEnd.Answered ? null : waitingSince;

            // A write of unknown outcome is repeated until it is answered. The answer keeps the checker's search short.
            isOpen = end == CallEnd.Unknown || (isOpen && end == CallEnd.Nothing);
            operation = isOpen ? operation : Next();
        }
    }

    // No other transaction takes a reversal's id. If the original is missing too, several shards answer 404 and the model 409.
    private Operation Next()
    {
        lock (_lock)
        {
            while (true)
            {
                var operation = _workload.Next(Random);
                if (operation is Operation.Do { Command: ReverseTransaction reverse })
                {
                    _reversals.Add(reverse.Id);
                }

                if (operation is not Operation.Do { Command: SubmitTransaction submit } || !_reversals.Contains(submit.Id))
                {
                    return operation;
                }
            }
        }
    }

    private Uri AnyUrl()
    {
        lock (_lock)
        {
            return _options.Addresses[Random.Next(_options.Addresses.Count)];
        }
    }

    private async Task<CallEnd> CallAsync(int client, Operation operation, Uri url)
    {
        try
        {
            return await _recorder.CallAsync(client, operation, new LedgerCaller(_clients[url], Ledger));
        }
        catch (SynodProblemException e) when (e.Status == 500)
        {
            _recorder.Failed?.Invoke(e);

            // The recorder has not kept the time of the call. An earlier one only allows more orders.
            _serverErrors.Enqueue(new Call(client, Invoked: 0, Returned: null, operation, Answer: null));
            return CallEnd.Unknown;
        }
    }
}
