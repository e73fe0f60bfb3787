using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Engine.Ports;

/// <summary>
/// A circuit breaker for each acceptor of a store, shared by all chains of a process (docs/internals/consensus.md, "An absent acceptor").
/// Any thread may use it.
/// </summary>
/// <remarks>Reads and writes count separately, since an acceptor with a full disk still answers reads.</remarks>
internal sealed partial class AcceptorPresence
{
    /// <summary>After this many failed requests in a row, an acceptor counts as absent: its circuit breaker opens.</summary>
    public const int MaxFailures = 3;

    // An acceptor that keeps leaving and returning is logged no more often than this.
    private static readonly TimeSpan LogPeriod = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<int, Breaker> _breakers = new();
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private (ILogger Log, TimeProvider Time)? _output;

    /// <summary>Starts logging each time that an acceptor becomes absent or comes back.</summary>
    public void LogTo(ILogger log, TimeProvider time)
    {
        lock (_lock)
        {
            _output = (log, time);
        }
    }

    public bool IsAbsent(int number, bool isWrite) => BreakerOf(number).Of(isWrite).Failures == MaxFailures;

    /// <summary>
    /// Claims the right to send a trial request (a probe) to an acceptor that keeps failing. Returns false if another probe is in flight.
    /// After true, the caller must call <see cref="EndProbe"/>.
    /// </summary>
    public bool TryBeginProbe(int number, bool isWrite) => Interlocked.Exchange(ref BreakerOf(number).Of(isWrite).Probes, 1) == 0;

    public void EndProbe(int number, bool isWrite) => Volatile.Write(ref BreakerOf(number).Of(isWrite).Probes, 0);

    public void NoteAnswer(int number, bool isWrite)
    {
        var breaker = BreakerOf(number);
        if (breaker.Of(isWrite).Failures == 0)
        {
            return;
        }

        lock (_lock)
        {
            var wasAbsent = IsAbsent(number, isWrite);
            breaker.Of(isWrite).Failures = 0;
            if (!wasAbsent)
            {
                return;
            }

            // The acceptor answers again, so reset its failure counts for both reads and writes. An idle process sends only reads, so a
            // successful read must be able to end an outage of writes too.
            breaker.Of(!isWrite).Failures = 0;
            if (breaker.IsLoggedAbsent)
            {
                breaker.IsLoggedAbsent = false;
                if (_output is var (log, _))
                {
                    LogBack(log, number);
                }
            }
        }
    }

    public void NoteFailure(int number, bool isWrite, StoreException failure)
    {
        var breaker = BreakerOf(number);
        lock (_lock)
        {
            breaker.Of(isWrite).Failures = Math.Min(breaker.Of(isWrite).Failures + 1, MaxFailures);
            if (IsAbsent(number, isWrite) && !breaker.IsLoggedAbsent && _output is var (log, time)
                && (breaker.LoggedAt is not { } last || time.GetElapsedTime(last) >= LogPeriod))
            {
                breaker.LoggedAt = time.GetTimestamp();
                breaker.IsLoggedAbsent = true;
                LogAbsent(log, number, Describe(failure));
            }
        }
    }

    // Appends the inner exception's message for the log. Some store exceptions omit the cause from their own message, because clients may
    // see that message.
    private static string Describe(StoreException failure) =>
        failure.InnerException is { Message: var cause } and not OperationCanceledException
        && !failure.Message.Contains(cause, StringComparison.Ordinal)
            ? $"{failure.Message} {cause}"
            : failure.Message;

    private Breaker BreakerOf(int number) => _breakers.GetOrAdd(number, static _ => new Breaker());

    /// <seealso href="docs/operate/runbooks.md#an-acceptor-is-absent"/>
    [LoggerMessage(EventId = 2310, Level = LogLevel.Warning, Message = "Acceptor {Number} is absent. {Reason}")]
    private static partial void LogAbsent(ILogger log, int number, string reason);

    /// <seealso href="docs/operate/repair.md#after-an-outage"/>
    [LoggerMessage(EventId = 2311, Level = LogLevel.Warning, Message = "Acceptor {Number} is back.")]
    private static partial void LogBack(ILogger log, int number);

    private sealed class Breaker
    {
        private readonly Counts _reads = new();
        private readonly Counts _writes = new();

        public bool IsLoggedAbsent { get; set; }

        public long? LoggedAt { get; set; }

        public Counts Of(bool isWrite) => isWrite ? _writes : _reads;
    }

    private sealed class Counts
    {
        // Written under _lock.
        public volatile int Failures;
        public int Probes;
    }
}
