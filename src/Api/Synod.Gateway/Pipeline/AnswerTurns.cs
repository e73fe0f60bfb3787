using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// Limits how many answers that may be large are made at the same time. <see cref="BodyLimits"/> can count an answer only when its length
/// is known, and making it takes several times that memory.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and no wait handle of the semaphore is used.")]
internal sealed class AnswerTurns(GatewayOptions options, TimeProvider time)
{
    /// <summary>A turn ends after this time at the latest, also if its ledger hangs.</summary>
    public static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(5);

    /// <summary>The heap for each turn. A sixteenth of it is for <see cref="HeapPlan.Pages"/>: one page and its JSON.</summary>
    private const long MemoryPerTurn = 64 << 20;

    // The JSON of a block takes some twenty times the block's size while it is made. So that of a small block fits into a turn.
    private const int SmallBlock = 128 << 10;
    private const long MemoryPerLargeBlock = 20 << 20;

    private readonly SemaphoreSlim _free = new(CountOf(options));
    private readonly SemaphoreSlim _largeBlocks = new((int)Math.Max(1, new HeapPlan(options.Memory).BlocksAsJson / MemoryPerLargeBlock));
    private readonly ScanTurns _scans = new(options.MaxScans);
    private readonly TimeProvider _time = time;

    // One ledger gets three quarters of the turns at most, so that the readers of one that hangs leave some to the others and to the
    // metrics.
    private readonly LedgerPermits _shares = new(CountOf(options) * 3 / 4);

    /// <summary>Creates a request's turn, not yet taken. The turn ends when the response starts: its memory is counted by then.</summary>
    public Turn For(HttpContext httpContext)
    {
        var turn = new Turn(this, httpContext.RequestAborted);
        httpContext.Response.RegisterForDispose(turn);
        httpContext.Response.OnStarting(() =>
        {
            turn.End();
            return Task.CompletedTask;
        });
        return turn;
    }

    private static int CountOf(GatewayOptions options) => (int)Math.Max(2, options.Memory / MemoryPerTurn);

    /// <summary>The turn of one request. A request that waits for news takes it once for each read.</summary>
    internal sealed class Turn(AnswerTurns? turns, CancellationToken aborted) : IDisposable
    {
        private Lease? _scan;
        private Lease? _memory;
        private Lease? _largeBlock;

        /// <summary>A turn that never waits, and holds nothing.</summary>
        public static Turn Unlimited { get; } = new(turns: null, CancellationToken.None);

        /// <summary>Waits for the turn, first come first served.</summary>
        /// <param name="ledger">The ledger that is read.</param>
        /// <param name="scanner">The caller, if the read needs one of the <see cref="ScanTurns"/> too; otherwise null.</param>
        public async Task TakeAsync(LedgerName ledger, string? scanner = null)
        {
            if (turns is null)
            {
                return;
            }

            End();
            if (scanner is not null)
            {
                await turns._scans.TakeAsync(scanner, aborted);
                _scan = new Lease(turns._time, turns._scans.Release);
            }

            var share = turns._shares.Of(ledger);
            await share.WaitAsync(aborted);
            try
            {
                await turns._free.WaitAsync(aborted);
            }
            catch (OperationCanceledException)
            {
                share.Release();
                throw;
            }

            _memory = new Lease(turns._time, () =>
            {
                turns._free.Release();
                share.Release();
            });
        }

        /// <summary>Waits for the further memory to show a block of this size as JSON. The request has its turn.</summary>
        public async Task ExtendForBlockAsync(int bytes)
        {
            if (turns is not null && bytes > SmallBlock)
            {
                await turns._largeBlocks.WaitAsync(aborted);
                _largeBlock = new Lease(turns._time, () => turns._largeBlocks.Release());
            }
        }

        /// <summary>Gives the turn to the next request, if this one has it.</summary>
        public void End()
        {
            _largeBlock?.Dispose();
            _memory?.Dispose();
            _scan?.Dispose();
        }

        public void Dispose() => End();
    }

    /// <summary>Releases something once: when it is disposed of, or after the <see cref="MaxTurn"/> time.</summary>
    private sealed class Lease : IDisposable
    {
        private readonly ITimer _lapse;
        private Action? _release;

        public Lease(TimeProvider time, Action release)
        {
            _release = release;
            _lapse = time.CreateTimer(static lease => ((Lease)lease!).Release(), this, MaxTurn, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _lapse.Dispose();
            Release();
        }

        private void Release() => Interlocked.Exchange(ref _release, null)?.Invoke();
    }
}
