using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Collects cosignatures for a shard that this process leads (docs/operate/witnesses.md, "Monitor witnesses"). Witnesses are independent
/// servers that cosign only one history of a shard, so a quorum of them protects clients against a forked chain. The collector works in
/// rounds: it offers one checkpoint to all witnesses, and keeps the newest checkpoint that a quorum has cosigned. It only reads the shard,
/// so no write waits for it. Only its own loop changes its state; any thread may read the volatile fields.
/// </summary>
internal sealed partial class WitnessCollector(ShardReads shard, IWitnesses port, ILogger log)
{
    private const long Never = long.MinValue;

    // Period is the usual time between two checkpoints offered to the witnesses, and also the longest pause after a witness has failed.
    // While a request for a receipt waits for cosignatures, shorter times apply: Pace between checkpoints, and UrgentPause after a failure.
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UrgentPause = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan IdleWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    private readonly List<(WitnessLink Link, WitnessRound Round, Task<NoteSignature?> Answer)> _calls = [];
    private readonly BackgroundFailures _failures = new(log, shard.Key);
    private (WitnessPolicy Policy, ShardSigner Signer)? _adopted;
    private WitnessRound? _round;
    private Trouble? _policyTrouble;

    // One client for each witness that has an address; null while the witness policy does not list this shard.
    private volatile WitnessLink[]? _links;
    private volatile WitnessRound? _witnessed;
    private volatile Trouble[] _troubles = [];
    private volatile bool _hasPolicy;
    private long _behindSince = Never;

    // _waiting counts the requests for receipts that wait for cosignatures. Such a request sets _wake to wake the collector's loop. The
    // loop in turn signals the requests when a checkpoint reaches a quorum, when the witness policy changes, and when the loop ends.
    private int _waiting;
    private Signal _wake = new();
    private Signal _progress = new();

    public IEnumerable<Trouble> Troubles => [.. Trouble.Of(BackgroundWork.Witnesses, port.Warning), .. _failures.Troubles, .. _troubles];

    /// <summary>How long this leader has had entries that no quorum of witnesses has cosigned; zero if there are none.</summary>
    public TimeSpan Unwitnessed
    {
        get
        {
            var since = Volatile.Read(ref _behindSince);
            return since == Never ? TimeSpan.Zero : port.Time.GetElapsedTime(since);
        }
    }

    /// <summary>True if no quorum of witnesses has cosigned the newest entry, or the witness policy has not been read yet.</summary>
    public bool IsBehind => !_hasPolicy || (_links is not null && _witnessed?.Size != TreeSize);

    /// <summary>
    /// A status line that says how many entries are cosigned, and by whom; null if the witness policy does not list the shard.
    /// </summary>
    public string? Summary
    {
        get
        {
            if (_links is not { } links)
            {
                return null;
            }

            if (_witnessed is not { } round)
            {
                return $"{shard.Key}: its leader has no checkpoint with a quorum yet.";
            }

            var cosigners = string.Join(", ", round.Cosigners.Select(witness => witness.Name).DefaultIfEmpty("no witness"));
            var slowness = string.Concat(links.Select(link => link.Slowness));
            return $"{shard.Key}: {round.Size} of {TreeSize} entries are cosigned by {cosigners}.{slowness}";
        }
    }

    private ulong TreeSize => shard.Observe(state => state.TreeSize);

    /// <summary>
    /// Waits until a quorum of witnesses has cosigned a checkpoint that includes the entry at <paramref name="position"/>. Returns null if
    /// the witness policy does not list the shard.
    /// </summary>
    /// <exception cref="UnavailableException">No such checkpoint is cosigned in time, or the shard is unavailable.</exception>
    public async ValueTask<WitnessRound?> CoverAsync(ulong position, CancellationToken cancellationToken)
    {
        var start = port.Time.GetTimestamp();
        while (true)
        {
            var news = Volatile.Read(ref _progress);
            var policy = port.Policy;
            await shard.ReadyAsync(position < TreeSize ? ReadConsistency.Local : ReadConsistency.Strong, cancellationToken);
            if (!policy.Origins.Contains(shard.Read(state => state.Signers.Newest!.Origin)))
            {
                return null;
            }

            if (_witnessed is { } round && round.Policy == policy && position < round.Size)
            {
                return round;
            }

            Interlocked.Increment(ref _waiting);
            try
            {
                Wake();
                var left = MaxWait - port.Time.GetElapsedTime(start);
                await news.Task.WaitAsync(left.Ticks > 0 ? left : TimeSpan.Zero, port.Time, cancellationToken);
            }
            catch (TimeoutException)
            {
                throw new UnavailableException(
                    UnavailableReason.NotWitnessed,
                    $"Entry {position} of {shard.Key} is recorded, but too few witnesses have cosigned it. The service's status says why.");
            }
            finally
            {
                Interlocked.Decrement(ref _waiting);
            }
        }
    }

    /// <summary>Collects cosignatures until the shard's loop has ended. It never throws.</summary>
    public async Task RunAsync(Task shardLoop)
    {
        using var stop = new CancellationTokenSource();
        while (!shardLoop.IsCompleted)
        {
            Interlocked.Exchange(ref _wake, new Signal());
            var wait = await TryStepAsync(stop.Token);
            using var timer = port.Time.CreateTimer(_ => Wake(), null, wait, Timeout.InfiniteTimeSpan);
            await Task.WhenAny([shardLoop, _wake.Task, .. _calls.Select(call => call.Answer)]);
        }

        stop.Cancel();
        Announce();

        // Wait for the running witness requests, since they read the index, which the host closes next. Their results no longer matter.
        await Task.WhenAny(Task.WhenAll(_calls.Select(call => call.Answer)));
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> TryStepAsync(CancellationToken stop)
    {
        var wait = Pace;
        try
        {
            await TakeAnswersAsync();
            await shard.ReadyAsync(ReadConsistency.Local, stop);
            var policy = Adopt();
            wait = _links is { } links ? await OfferAsync(policy, links, stop) : IdleWait;
            _failures.Clear(this);
        }
        catch (Exception e) when (e is UnavailableException or NoQuorumException)
        {
            // The shard's own status reports the reason.
            _failures.Clear(this);
        }
        catch (Exception e)
        {
            var text = $"The witnesses get no checkpoint of {shard.Key}. {e.Message}";
            _failures.Report(this, new Trouble(BackgroundWork.Witnesses, text) { Cause = "shard" }, e);
        }

        var isBehind = _links is not null && _witnessed?.Size != TreeSize;
        if (!isBehind)
        {
            Volatile.Write(ref _behindSince, Never);
        }
        else if (_behindSince == Never)
        {
            Volatile.Write(ref _behindSince, port.Time.GetTimestamp());
        }

        Trouble[] troubles = [.. new[] { _policyTrouble }.OfType<Trouble>(), .. (_links ?? []).SelectMany(link => link.Troubles)];
        foreach (var trouble in troubles.ExceptBy(_troubles.Select(known => known.Cause), trouble => trouble.Cause))
        {
            LogTrouble(log, trouble.Text, shard.Key);
        }

        _troubles = troubles;
        return wait;
    }

    private async Task TakeAnswersAsync()
    {
        foreach (var call in _calls.FindAll(call => call.Answer.IsCompleted))
        {
            _calls.Remove(call);
            if (await call.Answer is { } line)
            {
                call.Round.Add(call.Link.Witness, line);
                KeepIfWitnessed(call.Round);
            }
        }
    }

    // Applies the current witness policy and signing key. If the key is new, the checkpoint that is being offered to the witnesses is
    // discarded. If only the policy is new, that checkpoint is kept with the cosignatures that still count, since most policy changes only
    // add another ledger.
    private WitnessPolicy Adopt()
    {
        var policy = port.Policy;
        var signer = shard.Read(state => state.Signers.Newest!);
        if (_adopted == (policy, signer))
        {
            return policy;
        }

        var kept = _witnessed?.Under(policy);
        _witnessed = kept is { HasQuorum: true } ? kept : null;
        _round = _adopted?.Signer == signer ? _round?.Under(policy) : null;
        _policyTrouble = FindPolicyTrouble(policy, signer.Origin);
        _adopted = (policy, signer);
        _links = policy.Origins.Contains(signer.Origin) ? LinksFor(policy) : null;
        _hasPolicy = true;
        Announce();
        return policy;
    }

    /// <summary>Returns a client for each witness that has an address, reusing the existing clients.</summary>
    private WitnessLink[] LinksFor(WitnessPolicy policy) =>
    [
        .. policy.Witnesses.Where(witness => witness.Address is not null)
            .Select(witness => _links?.FirstOrDefault(link => link.Witness == witness) ?? new WitnessLink(witness, shard, port)),
    ];

    private Trouble? FindPolicyTrouble(WitnessPolicy policy, string origin)
    {
        var end = $"/{shard.Key}";
        var lines = $"the lines of 'synod witness logs --ledger {shard.Key.Ledger}'";
        if (policy.Origins.Contains(origin))
        {
            return policy.Logs.Contains(shard.LogSigners().First().Key)
                ? null
                : Of(
                    "key",
                    $"The policy lacks the present key of {origin}. Give it and the witnesses {lines} before you forget the old key.");
        }

        return policy.Origins.Any(listed => listed.EndsWith(end, StringComparison.Ordinal) && Timeline.AreOfOneShard(listed, origin))
            ? Of("timeline", $"{origin} is a new timeline, and is not witnessed. Give the policy, the witnesses and the verifiers {lines}.")
            : null;

        static Trouble Of(string cause, string text) => new(BackgroundWork.Witnesses, text) { Cause = cause };
    }

    private async Task<TimeSpan> OfferAsync(WitnessPolicy policy, WitnessLink[] links, CancellationToken stop)
    {
        // All witnesses of a quorum must cosign the same checkpoint. So even while a receipt waits, a checkpoint that may still reach a
        // quorum is not replaced early, however slow the witnesses are.
        var isUrgent = Volatile.Read(ref _waiting) > 0;
        var pace = isUrgent && (_round?.HasQuorum == true || _calls.Count == 0) ? Pace : Period;
        var age = _round is null ? default : port.Time.GetElapsedTime(_round.Began);
        if (_round is null || (_round.Size < TreeSize && age >= pace))
        {
            _round = new WitnessRound(policy, await shard.SignForWitnessesAsync(stop), port.Time.GetTimestamp());
        }

        KeepIfWitnessed(_round);
        var lacking = links.ExceptBy(_round.Cosigners, link => link.Witness).Except(_calls.Select(call => call.Link)).ToList();
        foreach (var link in lacking.Where(link => link.IsDue(isUrgent ? UrgentPause : Period)))
        {
            var answer = link.AskAsync(_round, stop);
            _calls.Add((link, _round, answer));
        }

        if (isUrgent && age < Pace)
        {
            // Timers count whole milliseconds: a shorter wait would end at once, again and again.
            return Pace - age + TimeSpan.FromMilliseconds(1);
        }

        return isUrgent || lacking.Count > 0 ? Pace : IdleWait;
    }

    private void KeepIfWitnessed(WitnessRound round)
    {
        if (round != _witnessed && round.Policy == _adopted?.Policy && round.Size >= (_witnessed?.Size ?? 0) && round.HasQuorum)
        {
            _witnessed = round;
            Volatile.Write(ref _behindSince, round.Began);
            Announce();
        }
    }

    private void Wake() => Volatile.Read(ref _wake).Set();

    private void Announce() => Interlocked.Exchange(ref _progress, new Signal()).Set();

    /// <summary>A witness does not cosign, or the policy does not match the log.</summary>
    /// <seealso href="docs/operate/witnesses.md#monitor-witnesses"/>
    [LoggerMessage(EventId = 2710, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogTrouble(ILogger log, string trouble, ShardKey Shard);

    /// <summary>A one-time signal. All waiters share one task, so a waiter that gives up leaks no continuation.</summary>
    private sealed class Signal
    {
        private readonly TaskCompletionSource _source = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Task => field ??= _source.StayOnScheduler();

        public void Set() => _source.TrySetResult();
    }
}
