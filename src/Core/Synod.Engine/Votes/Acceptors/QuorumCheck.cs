using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Checks whether the acceptors answer, for health and status. An idle shard does not notice by itself that they are gone.
/// </summary>
/// <remarks>
/// Each acceptor stores the votes of all shards, so reading one small vote checks that acceptor for all shards. Concurrent checks share one
/// read through a <see cref="CachedCall{T}"/>, so that a hanging disk does not block a thread for every check.
/// </remarks>
internal sealed class QuorumCheck
{
    private static readonly Slot First = new(1);

    private readonly (int Number, CachedCall<StoreException?> Question)[] _acceptors;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    /// <summary>Creates a check of the given acceptors, which are numbered from 1.</summary>
    /// <param name="acceptors">The acceptors of one shard, in the order of their numbers; null for one whose store is lost.</param>
    /// <param name="timeout">How long one acceptor may take to answer.</param>
    /// <param name="time">The clock for the time-out.</param>
    public QuorumCheck(IReadOnlyList<IAcceptor?> acceptors, TimeSpan timeout, TimeProvider time)
        : this(acceptors.Select((acceptor, i) => (i + 1, acceptor)), timeout, time)
    {
    }

    /// <summary>Creates a check of those acceptors of a store that <paramref name="places"/> lists.</summary>
    public QuorumCheck(IStoreAcceptors store, IReadOnlyList<AcceptorPlace> places, TimeSpan timeout, TimeProvider time)
        : this(places.Select(place => (place.Number, store.Open(place.Number, ShardKey.Directory))), timeout, time)
    {
    }

    private QuorumCheck(IEnumerable<(int Number, IAcceptor? Acceptor)> acceptors, TimeSpan timeout, TimeProvider time)
    {
        _timeout = timeout;
        _time = time;
        _acceptors = [.. acceptors.Select(
            one => (one.Number, new CachedCall<StoreException?>(() => ReadAsync(one.Number, one.Acceptor, timeout, time), time)))];
    }

    /// <summary>Returns null if a majority of the acceptors answers, and otherwise an exception that says why not.</summary>
    public async ValueTask<UnavailableException?> FindProblemAsync(CancellationToken cancellationToken)
    {
        var pending = AskAll(cancellationToken);
        var answers = 0;
        var failures = new List<Exception>();
        while (answers < Quorum.Majority(_acceptors.Length))
        {
            if (pending.Count == 0)
            {
                return new UnavailableException(UnavailableReason.NoQuorum, new NoQuorumException(failures).Message);
            }

            var done = await Task.WhenAny(pending);
            pending.Remove(done);
            if (await done is { } failure)
            {
                failures.Add(failure);
            }
            else
            {
                answers++;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns one item for each acceptor, in the order of their numbers: null if it answers, and otherwise the reason why not.
    /// </summary>
    public async ValueTask<IReadOnlyList<string?>> FindProblemsAsync(CancellationToken cancellationToken) =>
        [.. (await Task.WhenAll(AskAll(cancellationToken))).Select(failure => failure?.Message)];

    private List<Task<StoreException?>> AskAll(CancellationToken cancellationToken) =>
        [.. _acceptors.Select(one => AskAsync(one.Number, one.Question, cancellationToken))];

    private async Task<StoreException?> AskAsync(int number, CachedCall<StoreException?> question, CancellationToken cancellationToken)
    {
        var (answer, start) = question.Ask();
        var left = _timeout - _time.GetElapsedTime(start);
        try
        {
            return await answer.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return NoAnswer.From($"Acceptor {number}", _timeout);
        }
    }

    private static async Task<StoreException?> ReadAsync(int number, IAcceptor? acceptor, TimeSpan timeout, TimeProvider time)
    {
        var start = time.GetTimestamp();
        StoreException? failure = null;
        using var limit = new CancellationTokenSource(timeout, time);
        try
        {
            if (acceptor is null)
            {
                throw new StoreException($"Acceptor {number} is lost.");
            }

            await acceptor.ReadAsync(First, 1, limit.Token);
        }
        catch (OperationCanceledException e)
        {
            failure = NoAnswer.From($"Acceptor {number}", timeout, e);
        }
        catch (CorruptRecordException)
        {
            // A damaged record still shows that the acceptor answers. The damage is reported when its slot is really needed.
        }
        catch (StoreException e)
        {
            failure = e;
        }

        ShardMetrics.CountVote(number, failure is null, time.GetElapsedTime(start));
        return failure;
    }
}
