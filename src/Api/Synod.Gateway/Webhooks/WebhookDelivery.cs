namespace Synod.Gateway;

/// <summary>
/// Sends the events of one webhook, up to 32 at a time, until the receiver accepts them. Progress is saved in the chain at whole minutes.
/// After a crash, the events since the last save are sent again.
/// </summary>
/// <remarks>
/// A receiver that accepts no new event is <em>away</em>: it gets one event every few seconds, until it accepts one. An event that fails
/// twice while the receiver is up is <em>refused</em>: <see cref="WebhookRetries"/> takes it over, so that other events do not wait.
/// Both send no faster than the receiver's answers allow (<see cref="WebhookPace"/>).
/// </remarks>
internal sealed class WebhookDelivery(
    ILedgerService ledgers, Webhooks webhooks, LedgerName ledger, WebhookState state, WebhookSender sender, TimeProvider time)
{
    // The most entries that are read again after a crash, if none of them was an event for this webhook.
    private const long MaxUnnoted = 100_000;

    // After this many events the progress is saved before the minute ends, though at most once in a BusyNotePeriod.
    private const int ManyEvents = 1_000;

    // When later events have passed the oldest one in this many rounds, an answer that postpones it is about the event, not the load.
    private const int MaxPassings = 5;

    // After this many reads without a new entry, the delivery rests. Thousands that wake every second would fill a processor.
    private const int IdleReads = 10;

    private static readonly EventFilter AnyEntry = new("", EventKinds.All);
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // Saving the position costs an entry, and a crash repeats the events after it. So only a busy webhook saves more than once a minute.
    private static readonly TimeSpan BusyNotePeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(3);
    private static readonly WebhookFailure Overtaken = new("It does not answer.");

    // A receiver that limits its rate is not failing while its pauses are this short. Each change of status is a permanent entry.
    private static readonly TimeSpan UsualPause = TimeSpan.FromMinutes(1);

    private readonly WebhookMessages _messages = new(ledgers, ledger);

    // Events that were read and not yet accepted, in order.
    private readonly List<Outgoing> _waiting = [];
    private WebhookState _state = state;
    private ValueList<ulong> _read = state.Progress.Next;
    private Timestamp? _failingSince = state.Progress.FailingSince;
    private bool _isAway = state.Progress.FailingSince is not null;
    private int _turn;
    private int _idleReads;
    private long? _accepted;
    private long _noted = time.GetTimestamp();

    // The events that were accepted or set aside since the last save, and the minute at whose end they are saved.
    private int _unnoted;
    private long _unnotedMinute;

    private long Minute => time.GetUtcNow().UtcTicks / TimeSpan.TicksPerMinute;

    // A wait ends with the minute, so that the saves of a ledger's webhooks can share a block.
    private TimeSpan ReadWait => time.GetUtcNow() is { Second: 59 } now ? TimeSpan.FromMilliseconds(1_000 - now.Millisecond) : LookPeriod;

    // The positions at which another process would resume.
    private ValueList<ulong> Next => _waiting is [var oldest, ..] ? oldest.Before : _read;

    private WebhookPace Pace => sender.PaceOf(_state.Webhook.Url);

    /// <summary>Runs until the webhook is deleted, another process leads the ledger, or it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        // The webhook may have been replayed since an earlier run.
        sender.Reset();
        try
        {
            while (await LookAsync(stop))
            {
                if (_state.Progress.IsDead)
                {
                    await Task.Delay(LookPeriod, time, stop);
                    continue;
                }

                if (Pace.Pause is var (cause, left))
                {
                    await (left > UsualPause ? FailAsync(cause, stop) : Task.Delay(LookPeriod, time, stop));
                    continue;
                }

                if (_waiting.Count > 0 && await SendAsync(stop) is { } failure)
                {
                    await FailAsync(failure, stop);
                }
                else
                {
                    await SucceedAsync(stop);
                }

                // This comes last, so that a reload lies between reading an event and sending it. The webhook may change during the wait.
                await ReadAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && _unnoted > 0)
        {
            await NoteAsync(_state.Progress with { Next = Next }, CancellationToken.None);
        }
    }

    /// <summary>Reloads the webhook's state; false if it was deleted, or is now sent by another process.</summary>
    private async Task<bool> LookAsync(CancellationToken stop)
    {
        if (await webhooks.LookAsync(ledger, _state, stop) is not { } now)
        {
            return false;
        }

        if (now.Noted != _state.Noted)
        {
            _waiting.Clear();
            _read = now.Progress.Next;
            _failingSince = now.Progress.FailingSince;
            _unnoted = 0;
            _isAway = _failingSince is not null;
            sender.Reset();
        }
        else if (now.Moves != _state.Moves)
        {
            // Answers of the earlier address no longer count, including those that are still to come.
            foreach (var waiting in _waiting)
            {
                waiting.Attempt = null;
                waiting.Failure = null;
            }

            _failingSince = null;
            _isAway = false;
            sender.Reset();
        }

        _state = now;
        return true;
    }

    /// <summary>Reads further events as far as there is room for them, and waits for the first if there is none.</summary>
    private async Task ReadAsync(CancellationToken stop)
    {
        var room = WebhookPace.MaxAtOnce - _waiting.Count;
        if (room == 0)
        {
            return;
        }

        try
        {
            var wait = _waiting.Count == 0 && _idleReads < IdleReads ? ReadWait : TimeSpan.Zero;
            var query = new ReadEvents(_state.Webhook.Filter, _read, room, wait) { MayMoveBack = true };
            var page = await ledgers.RunAsync(ledger, query, stop);
            var before = new ValueList<ulong>(page.From);
            var read = new List<Outgoing>();
            foreach (var happened in page.Events)
            {
                var next = new ValueList<ulong>(ShardPositions.After(before, happened));
                read.Add(new Outgoing(happened, before, next, await _messages.WriteAsync(_state, happened, next, stop)));
                before = next;
            }

            _waiting.AddRange(read);
            _idleReads = _waiting.Count + _unnoted == 0 && page.Next.SequenceEqual(_read) ? _idleReads + 1 : 0;
            _read = new(page.Next);
            if (_idleReads >= IdleReads)
            {
                // A change of the webhook is an entry too, and so ends the rest.
                await ledgers.RunAsync(ledger, new AwaitEvents(AnyEntry, page, MaxRest), stop);
            }
        }
        catch (HistoryLostException e)
        {
            // The first shard has kept a progress that is beyond what another shard has kept.
            _read = new(e.After!);
        }
        catch (UnavailableException)
        {
            // Events already read can still be sent. A restart would resend everything since the last saved progress.
            await Task.Delay(_waiting.Count == 0 ? LookPeriod : TimeSpan.Zero, time, stop);
        }
    }

    /// <summary>Sends all waiting events, or one while the receiver is away, and handles the answers that arrive within a second.</summary>
    /// <returns>The failure that calls for a pause; null if delivery can continue.</returns>
    private async Task<WebhookFailure?> SendAsync(CancellationToken stop)
    {
        Start(stop);
        Outgoing[] sent = [.. _waiting.Where(one => one.Attempt is not null)];
        if (sent.Length == 0)
        {
            // A retry's answer has just begun a pause.
            return null;
        }

        try
        {
            await Task.WhenAll(sent.Select(one => one.Attempt!)).WaitAsync(LookPeriod, time, stop);
        }
        catch (TimeoutException)
        {
            // Slow answers do not hold up events that come meanwhile.
        }

        Outgoing[] answered = [.. sent.Where(one => one.Attempt!.IsCompleted)];
        Outgoing[] taken = [.. answered.Where(one => one.Attempt!.Result is null)];
        return taken.Length == 0 && answered.Length < sent.Length ? null : await JudgeAsync(answered, taken, stop);
    }

    private void Start(CancellationToken stop)
    {
        Outgoing[] next = [.. _waiting.Where(one => one.Attempt is null)];
        var inFlight = _waiting.Count - next.Length;
        if (_isAway)
        {
            // An event that was never sent is the best probe, since the receiver may be refusing the others specifically.
            next = inFlight > 0 ? [] : [Array.Find(next, one => !one.WasSent) ?? next[_turn++ % next.Length]];
        }

        var secrets = webhooks.SecretsAt(ledger, _state, time.GetUtcNow());
        foreach (var one in next.Take(Pace.AtOnce - inFlight))
        {
            one.Attempt = sender.SendAsync(_state.Webhook.Url, secrets, one.Message, stop);
            one.WasSent = true;
        }
    }

    /// <summary>Finds out whether the receiver is away or refuses single events, which are then set aside.</summary>
    private async Task<WebhookFailure?> JudgeAsync(Outgoing[] answered, Outgoing[] taken, CancellationToken stop)
    {
        WebhookFailure[] failures = [.. answered.Select(one => one.Attempt!.Result).OfType<WebhookFailure>()];
        Outgoing[] postponed = [.. answered.Where(one => one.Attempt!.Result is { IsPostponed: true } && one.Passings < MaxPassings)];
        Outgoing[] again = [.. answered.Except(postponed).Where(one => one.Failure is not null)];
        Array.ForEach(postponed, one => one.Attempt = null);
        foreach (var one in answered.Except(postponed))
        {
            one.Failure = await one.Attempt!;
            one.Attempt = null;
        }

        if (taken.Length > 0)
        {
            _waiting[0].Passings++;
            _waiting.RemoveAll(taken.Contains);
            CountUnnoted(taken.Length);

            // A later request was accepted, so a failure of those still in flight does not mean that the receiver is away.
            _accepted = time.GetTimestamp();
            _waiting.ForEach(one => one.Failure ??= one.Attempt is null ? null : Overtaken);
        }

        _isAway = taken.Length == 0 && (_isAway || again.Length < answered.Length);
        Outgoing[] refused = _isAway ? [] : [.. again.Except(taken)];

        // If not all refused events can be set aside, the receiver counts as failing altogether.
        var isTooMuch = await SetAsideAsync(refused, stop) < refused.Length;
        var isRateLimit = postponed.Length == failures.Length && _accepted is { } last && time.GetElapsedTime(last) < UsualPause;
        return Array.Find(failures, failure => failure.IsFinal) ?? ((_isAway && !isRateLimit) || isTooMuch ? failures[0] : null);
    }

    /// <summary>Hands refused events to <see cref="WebhookRetries"/>.</summary>
    /// <returns>How many were handed over, counted from the first.</returns>
    private async Task<int> SetAsideAsync(Outgoing[] refused, CancellationToken stop)
    {
        if (refused.Length == 0)
        {
            return 0;
        }

        try
        {
            var now = Timestamp.From(time.GetUtcNow());
            var count = await webhooks.AddFailedAsync(ledger, _state, [.. refused.Select(one => one.ToFailed(now))], stop);
            _waiting.RemoveAll(refused.Take(count).Contains);
            CountUnnoted(count);
            return count;
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
        {
            return 0;
        }
    }

    /// <summary>Records that the receiver accepts nothing, and pauses.</summary>
    private async Task FailAsync(WebhookFailure failure, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        var since = _failingSince ??= Timestamp.From(now);
        var failing = now - since.ToDateTimeOffset();
        var isDead = failure.IsFinal || failing > WebhookRetries.MaxFailure;

        // Each save is a permanent entry. So a changed error message is saved less and less often as the failure lasts.
        var isNews = failure.Problem != _state.Progress.Problem && time.GetElapsedTime(_noted) > failing / 2;
        if (isDead || isNews || _state.Progress.FailingSince is null)
        {
            await NoteAsync(new WebhookProgress(Next, since, failure.Problem, isDead), stop);
        }

        await Task.Delay(WebhookRetries.DelayAfter(failing, MaxDelay), time, stop);
    }

    /// <summary>
    /// Saves the progress when due, and marks the receiver as healthy as soon as it has accepted the events that had failed.
    /// </summary>
    private async Task SucceedAsync(CancellationToken stop)
    {
        var isWell = !_isAway && !_waiting.Exists(one => one.Failure is not null);
        if (isWell)
        {
            _failingSince = null;
        }

        var next = Next;
        var noted = _state.Progress;
        var isDue = (_unnoted > 0 && Minute != _unnotedMinute)
            || (_unnoted >= ManyEvents && time.GetElapsedTime(_noted) > BusyNotePeriod)
            || Sum(next) - Sum(noted.Next) > MaxUnnoted;
        if ((isDue && !next.Equals(noted.Next)) || (isWell && noted.FailingSince is not null))
        {
            await NoteAsync(isWell ? new WebhookProgress(next) : noted with { Next = next }, stop);
        }
    }

    /// <summary>Saves the progress, unless the webhook has changed. The next reload finds such a change.</summary>
    private async Task NoteAsync(WebhookProgress progress, CancellationToken stop)
    {
        _noted = time.GetTimestamp();
        _unnotedMinute = Minute;
        try
        {
            if (await webhooks.NoteAsync(ledger, _state, progress, stop) is { } noted)
            {
                _state = noted;
                _unnoted = 0;
            }
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
        {
            // The ledger accepts no writes now. The next save includes this progress.
        }
    }

    private void CountUnnoted(int events)
    {
        if (_unnoted == 0)
        {
            _unnotedMinute = Minute;
        }

        _unnoted += events;
    }

    private static long Sum(ValueList<ulong> positions) => ShardPositions.Split(positions).Sum(position => (long)position.Entries);

    /// <summary>An event that is being delivered.</summary>
    private sealed class Outgoing(LedgerEvent happened, ValueList<ulong> before, ValueList<ulong> next, WebhookMessage message)
    {
        /// <summary>For each shard, the position at which the event was read.</summary>
        public ValueList<ulong> Before => before;

        public WebhookMessage Message => message;

        /// <summary>The request in flight; null for none.</summary>
        public Task<WebhookFailure?>? Attempt { get; set; }

        public bool WasSent { get; set; }

        /// <summary>In how many rounds the receiver accepted events while this one was the oldest.</summary>
        public int Passings { get; set; }

        /// <summary>The last failure; null if the event was not sent yet, was accepted, or was only postponed.</summary>
        public WebhookFailure? Failure { get; set; }

        public FailedEvent ToFailed(Timestamp now) => new(
            happened.Place.Shard, happened.Place.Index, happened.Kind, ResponseMapper.SubjectOf(happened), next, now, Failure!.Problem);
    }
}
