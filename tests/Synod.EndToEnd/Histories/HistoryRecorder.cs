using System.Diagnostics;
using Synod.Client;
using Synod.Histories;
using Synod.Ledger;

namespace Synod.EndToEnd;

/// <summary>What became of a call, for the client who made it.</summary>
public enum CallEnd
{
    /// <summary>It was answered.</summary>
    Answered,

    /// <summary>Its outcome is unknown.</summary>
    Unknown,

    /// <summary>It did not happen, says the client's contract.</summary>
    Nothing,
}

/// <summary>
/// Records the answers that clients got. A call that the client reports as not done is left out of the history: if it was done
/// after all, the checker finds an effect without a cause. Many clients may share one recorder.
/// </summary>
internal sealed class HistoryRecorder
{
    private readonly Lock _lock = new();
    private readonly List<Call> _calls = [];
    private readonly AnswerCount _answers = new();

    // A logical clock: it ticks at each invocation and return, so no two of them have the same time.
    private long _time;

    /// <summary>The least time after which a silo sends a command again whose answer it has lost; null if none does.</summary>
    public TimeSpan? ResendsAfter { get; init; }

    /// <summary>Gets the error of each call without an answer.</summary>
    public Action<SynodException>? Failed { get; init; }

    /// <summary>The calls so far.</summary>
    public IReadOnlyList<Call> Calls
    {
        get
        {
            lock (_lock)
            {
                return [.. _calls];
            }
        }
    }

    /// <summary>The reads that end a history: of every transaction whose outcome is unknown, and of all accounts.</summary>
    public static Operation[] ClosingReads(IEnumerable<Call> calls) =>
    [
        .. calls.Where(call => call.Answer is null).SelectMany(call => TransactionsOf(call.Operation)).Distinct()
            .Select(id => new Operation.ReadTransaction(id)),
        .. Workload.Accounts.Select(id => new Operation.ReadAccount(id)),
    ];

    /// <summary>Calls once, and writes it down.</summary>
    public async Task<CallEnd> CallAsync(int client, Operation operation, LedgerCaller caller)
    {
        var (invoked, start) = (Interlocked.Increment(ref _time), Stopwatch.GetTimestamp());
        try
        {
            var answer = await caller.CallAsync(operation);
            Write(new Call(client, invoked, Interlocked.Increment(ref _time), operation, answer));
            if (answer is Answer.Done { IsRepeat: true } && Stopwatch.GetElapsedTime(start) >= ResendsAfter)
            {
                // The repeat may be that of the call's own first copy.
                Write(new Call(client, invoked, null, operation, null));
            }

            return CallEnd.Answered;
        }
        catch (SynodOutcomeUnknownException exception)
        {
            Failed?.Invoke(exception);
            Write(new Call(client, invoked, null, operation, null));
            return CallEnd.Unknown;
        }
        catch (SynodException exception) when (
            exception is SynodUnavailableException or SynodProblemException { Status: 429 or 503 }
            || (operation is not Operation.Do && exception is SynodProblemException { Status: 504 }))
        {
            Failed?.Invoke(exception);
            return CallEnd.Nothing;
        }
    }

    /// <summary>Completes when so many more calls have been answered. One waits at a time.</summary>
    public Task MoreAsync(int answers) => _answers.MoreAsync(answers);

    private static IEnumerable<TransactionId> TransactionsOf(Operation operation) => operation switch
    {
        Operation.Do { Command: SubmitTransaction submit } => [submit.Id],
        Operation.Do { Command: PostPending post } => [post.Id],
        Operation.Do { Command: VoidPending @void } => [@void.Id],
        Operation.Do { Command: ReverseTransaction reverse } => [reverse.Id, reverse.Reverses],
        _ => [],
    };

    private void Write(Call call)
    {
        lock (_lock)
        {
            _calls.Add(call);
        }

        if (call.Answer is not null)
        {
            _answers.Add();
        }
    }
}
