using System.Collections.Concurrent;
using Synod.Client;
using Synod.EndToEnd;
using Synod.Histories;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Concurrent clients of a ledger with several shards. All their calls are recorded, and checked for linearizability.</summary>
internal sealed class RecordedClients : IDisposable
{
    private const int Clients = 4;
    private const int Shards = 4;
    private const long StepLimit = 10 * LedgerHistory.DefaultStepLimit;

    private static readonly LedgerName Ledger = LedgerName.Parse("history");

    // That of CommandSender, less what a timer may round off.
    private static readonly TimeSpan SendersPause = TimeSpan.FromMilliseconds(90);

    // A retry inside the client would hide from the history that the first attempt may have had an effect.
    private static readonly RetryPolicy Once = new() { MaxAttempts = 1, AttemptTime = TimeSpan.FromSeconds(3) };

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly HistoryRecorder _recorder = new() { ResendsAfter = SendersPause };
    private readonly ConcurrentQueue<Call> _serverErrors = new();
    private readonly Workload _workload = new();
    private readonly HashSet<TransactionId> _reversals = [];
    private readonly Lock _lock = new();
    private readonly IReadOnlyList<Uri> _urls;
    private readonly LedgerCaller[] _callers;
    private Task _running = Task.CompletedTask;
    private volatile bool _isOver;

    /// <param name="urls">The address of each machine's HTTP API. Each call goes to a random one.</param>
    public RecordedClients(IReadOnlyList<Uri> urls)
    {
        _urls = urls;
        _callers =
        [
            .. urls.Select(
                url => new LedgerCaller(new SynodClient(_http, new SynodClientOptions { Addresses = [url], Retry = Once }), Ledger)),
        ];
    }

    private Call[] Calls => [.. _recorder.Calls, .. _serverErrors];

    /// <summary>Creates the ledger, and starts the clients.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await new SynodClient(_http, new SynodClientOptions { Addresses = _urls }).CreateLedgerAsync(Ledger, Shards, cancellationToken);
        _running = Task.WhenAll(Enumerable.Range(1, Clients).Select(RunAsync));
    }

    /// <summary>Ends the clients. Then reads every transaction whose outcome is unknown, and all accounts.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        _isOver = true;
        await _running;
        foreach (var read in HistoryRecorder.ClosingReads(Calls))
        {
            await Pause.UntilAsync(async () => await CallAsync(client: 0, read) == CallEnd.Answered, cancellationToken);
        }
    }

    /// <summary>Checks the history. A search that reaches its limit is no pass.</summary>
    public Finding Check()
    {
        var calls = Calls;
        var result = LedgerHistory.Check(calls, StepLimit);
        return new Finding(
            !result.IsLinearizable,
            $"History: {result.Text} {calls.Count(call => call.Answer is null)} calls had an unknown outcome, "
            + $"{_serverErrors.Count} of them by a 500. The check took {result.Steps:N0} steps.");
    }

    public void Dispose()
    {
        _isOver = true;
        _http.Dispose();
    }

    private async Task RunAsync(int client)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        var (operation, isOpen) = (Next(), false);
        while (await pace.WaitForNextTickAsync() && !_isOver)
        {
            // A write of unknown outcome is repeated until it is answered. The answer keeps the checker's search short.
            var end = await CallAsync(client, operation);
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
                var operation = _workload.Next(Random.Shared);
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

    private async Task<CallEnd> CallAsync(int client, Operation operation)
    {
        try
        {
            return await _recorder.CallAsync(client, operation, _callers[Random.Shared.Next(_callers.Length)]);
        }
        catch (SynodProblemException e) when (e.Status == 500)
        {
            // The recorder has not kept the time of the call. An earlier one only allows more orders.
            _serverErrors.Enqueue(new Call(client, Invoked: 0, Returned: null, operation, Answer: null));
            return CallEnd.Unknown;
        }
    }
}
