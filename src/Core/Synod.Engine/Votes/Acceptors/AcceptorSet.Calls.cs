using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>Sends one request to the acceptors, with a timeout for each.</content>
internal sealed partial class AcceptorSet
{
    /// <summary>
    /// How long a call waits for the next response before it also sends the request to the failing acceptors that it skipped at first.
    /// </summary>
    internal static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The circuit breakers that tell which acceptors keep failing, so that calls can skip them; null if no acceptor is ever skipped.
    /// </summary>
    internal AcceptorPresence? Presence { get; init; }

    /// <summary>Runs the timeouts of the requests. A shard gives all its sets the same one.</summary>
    internal TimeoutQueue TimeoutQueue { get; init; } = new(time);

    private Call<T> AskAll<T>(
        Func<IAcceptor, CancellationToken, ValueTask<T>> ask, CancellationToken cancellationToken, SlotRequest? request = null)
        where T : class =>
        new([.. Enumerable.Range(0, Count).Select(position => AskOneAsync(position, ask, request, cancellationToken))]);

    /// <summary>
    /// Sends a request like <see cref="AskAll"/>, but spares the acceptors that keep failing, provided that the healthy ones form a
    /// majority. A failing acceptor gets the request only as a probe, and is skipped while an earlier probe is still running.
    /// </summary>
    private Call<T> AskPresent<T>(
        Func<IAcceptor, CancellationToken, ValueTask<T>> ask, CancellationToken cancellationToken, SlotRequest? request = null)
        where T : class
    {
        var absent = 0;
        for (var position = 0; position < Count; position++)
        {
            var isAbsent = acceptors[position] is null || Presence?.IsAbsent(Numbers[position], request is not null) == true;
            absent |= isAbsent ? 1 << position : 0;
        }

        return absent == 0 || Count - int.PopCount(absent) < Quorum.Majority(Count)
            ? AskAll(ask, cancellationToken, request)
            : AskSkippingAbsent(absent, ask, request, cancellationToken);
    }

    /// <summary>
    /// Sends a request to the healthy acceptors. A failing acceptor gets it as a probe if its circuit breaker allows one. Otherwise its
    /// request is kept back, to be sent only if the healthy acceptors do not suffice.
    /// </summary>
    /// <param name="absent">A bit mask of the acceptors that keep failing or are lost, by their position in this set.</param>
    private Call<T> AskSkippingAbsent<T>(
        int absent, Func<IAcceptor, CancellationToken, ValueTask<T>> ask, SlotRequest? request, CancellationToken cancellationToken)
        where T : class
    {
        var call = new Call<T>([]) { Expected = ((1 << Count) - 1) & ~absent };
        foreach (var position in Enumerable.Range(0, Count))
        {
            var number = Numbers[position];
            if (call.Expects(position) || acceptors[position] is null)
            {
                call.Sent.Add(AskOneAsync(position, ask, request, cancellationToken));
            }
            else if (Presence!.TryBeginProbe(number, request is not null))
            {
                call.Sent.Add(AskOneAsync(position, (acceptor, token) => ProbeAsync(number, acceptor, token), request, cancellationToken));
            }
            else
            {
                ShardMetrics.CountVote(number, isAnswered: false, TimeSpan.Zero);
                call.Skipped = [.. call.Skipped, () => AskOneAsync(position, ask, request, cancellationToken)];
            }
        }

        return call;

        // The probe counts as running until the store really returns, even after its timeout. This keeps further probes from queuing up
        // behind a disk that hangs and ignores the cancellation token.
        async ValueTask<T> ProbeAsync(int number, IAcceptor acceptor, CancellationToken token)
        {
            try
            {
                return await ask(acceptor, token);
            }
            finally
            {
                Presence!.EndProbe(number, request is not null);
            }
        }
    }

    // Returns a failure instead of throwing it. The caller may stop waiting once a majority has answered, and an exception would then go
    // unobserved.
    private async Task<(int Position, T? Answer, Exception? Failure)> AskOneAsync<T>(
        int position, Func<IAcceptor, CancellationToken, ValueTask<T>> ask, SlotRequest? request, CancellationToken cancellationToken)
        where T : class
    {
        if (acceptors[position] is not { } acceptor)
        {
            ShardMetrics.CountVote(Numbers[position], isAnswered: false, TimeSpan.Zero);
            return (position, null, Lost(position));
        }

        using var activity = ShardTracing.StartVote(Numbers[position], request);
        var start = time.GetTimestamp();
        T? answer = null;

        // One token source serves both the timeout and the caller's cancellation. A linked source would be one more allocation for each
        // block and acceptor. It is not disposed of, since it has no timer, and the timeout may expire just as the response arrives.
        var limit = new CancellationTokenSource();
        using var late = TimeoutQueue.Start(timeout, static limit => ((CancellationTokenSource)limit).Cancel(), limit);
        using var caller = cancellationToken.UnsafeRegister(static limit => ((CancellationTokenSource)limit!).Cancel(), limit);
        Requests?.Begin();
        try
        {
            // A store that hangs on its disk ignores the token, so the wait is cancelled instead.
            answer = await ask(acceptor, limit.Token).AsTask().WaitAsync(limit.Token);
            Presence?.NoteAnswer(Numbers[position], request is not null);
            if (answer is Accepted)
            {
                Verified?.AddAccepted(Numbers[position], request!.Slot.Number);
            }

            return (position, answer, null);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            var failure = e as StoreException ?? NoAnswer.From($"Acceptor {Numbers[position]}", timeout, e);
            if (failure is not CorruptRecordException && !cancellationToken.IsCancellationRequested)
            {
                Presence?.NoteFailure(Numbers[position], request is not null, failure);
            }

            return (position, null, failure);
        }
        finally
        {
            ShardTracing.NoteOutcome(activity, answer as SlotAnswer);
            ShardMetrics.CountVote(Numbers[position], answer is not null, time.GetElapsedTime(start));
            Requests?.End();
        }
    }

    /// <summary>
    /// Waits for the next acceptor's response or failure. Acceptors that keep failing were skipped at first. They now get the request too
    /// if a healthy acceptor has failed or is late, or if all healthy acceptors have already responded.
    /// </summary>
    private async ValueTask<(int Position, T? Answer)> NextAsync<T>(Call<T> call, List<Exception> failures)
        where T : class
    {
        if (call.Skipped.Length > 0 && (call.Expected == 0 || await IsLateAsync(Task.WhenAny(call.Sent))))
        {
            call.Sent.AddRange(call.Skipped.Select(send => send()));
            call.Skipped = [];
        }

        // WhenAny is not needed for a single pending acceptor.
        var done = call.Sent.Count == 1 ? call.Sent[0] : await Task.WhenAny(call.Sent);
        call.Sent.Remove(done);
        var (position, answer, failure) = await done;
        call.Expected = failure is not null && call.Expects(position) ? 0 : call.Expected & ~(1 << position);
        if (failure is not null)
        {
            failures.Add(failure);
        }

        return (position, answer);
    }

    private async ValueTask<bool> IsLateAsync(Task answer)
    {
        try
        {
            await answer.WaitAsync(LateAfter, time);
            return false;
        }
        catch (TimeoutException)
        {
            return true;
        }
    }

    /// <summary>
    /// One request to several acceptors: the responses that the caller has not consumed yet, and the sends that were skipped.
    /// </summary>
    private sealed class Call<T>(List<Task<(int Position, T? Answer, Exception? Failure)>> sent)
        where T : class
    {
        public List<Task<(int Position, T? Answer, Exception? Failure)>> Sent => sent;

        public Func<Task<(int Position, T? Answer, Exception? Failure)>>[] Skipped { get; set; } = [];

        /// <summary>
        /// A bit mask, by position, of the healthy acceptors whose responses are still awaited. Once it is 0, the failing acceptors that
        /// were skipped at first get the request too.
        /// </summary>
        public int Expected { get; set; }

        public int Count => sent.Count + Skipped.Length;

        public bool Expects(int position) => (Expected & (1 << position)) != 0;
    }
}
