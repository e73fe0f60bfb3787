using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// The loop of a shard whose blocks a consortium decides (docs/operate/consortium.md): it runs a <see cref="MemberSeat"/> for each given
/// list, and stores their blocks. After any failure it is dropped, and a new one begins from the journal, as after a crash.
/// </summary>
/// <param name="change">The member's lists.</param>
/// <param name="mailbox">The waiting commands and reads.</param>
/// <param name="newProbes">Makes the probes of a seat.</param>
/// <param name="erase">Carries out an erasure in the stored blocks.</param>
/// <param name="log">Gets each warning when it begins.</param>
internal sealed partial class MemberLoop(
    ShardKey shard, ListChange change, MemberChain chain, Mailbox mailbox, OwnOrders orders, Func<MemberContext, MemberProbes> newProbes,
    Func<MetadataErased, ValueTask> erase, ILogger log)
{
    // The seconds that a warning lasts before it is logged. Each start and each change has some for a moment.
    private const int QuietReminders = 3;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromSeconds(1);

    private readonly IMemberJournal _journal = change.Given.Journal;
    private List<MemberSeat> _seats = [];
    private Dictionary<string, int> _warnings = [];
    private bool _lacksCheckpoint;
    private TimeSpan _remindAt;

    /// <summary>Continues from the journal.</summary>
    /// <param name="lacksCheckpoint">True if the newest block has no signature here, as block 1 never has.</param>
    public void Recover(IReadOnlyList<byte[]> records, bool lacksCheckpoint)
    {
        _lacksCheckpoint = lacksCheckpoint;
        var next = chain.State.Height + 1;
        if (records.Any(record => MemberCodec.DecodeRecord(record).Slot > next) || _journal.FindDecision(next + 1) is not null)
        {
            // The acceptors have lost blocks. This member has given ballots in their slots, which the journal no longer has.
            _journal.Write(IMemberJournal.FirstSlot, null);
        }

        orders.Recover(change.Given.Membership.List);
        change.Load();
    }

    /// <summary>Does all that is due.</summary>
    /// <returns>The longest wait before the next turn.</returns>
    public async ValueTask<TimeSpan> TurnAsync(CancellationToken cancellationToken)
    {
        if (!change.IsLoaded)
        {
            change.Load();
        }

        MatchSeats();
        var isBusy = false;
        foreach (var seat in _seats)
        {
            seat.FollowChange();
            if (!await seat.ReadAsync(cancellationToken))
            {
                change.Given.Signal.Wake();
            }

            isBusy |= await seat.WorkAsync(_lacksCheckpoint, cancellationToken);
            if (seat.Decided is var (block, signature))
            {
                await CommitAsync(block, signature, cancellationToken);
            }
        }

        await change.SignIfDueAsync(cancellationToken);
        _seats.ForEach(seat => seat.FollowChange());
        RemindIfDue();
        return isBusy ? Tick : ReminderPeriod / 4;
    }

    /// <summary>Puts back the reads that wait.</summary>
    public void End()
    {
        change.IsLoaded = false;
        _seats.ForEach(seat => seat.Leave());
    }

    private void MatchSeats()
    {
        if (_seats.Select(seat => seat.Context).SequenceEqual(change.Given.Contexts))
        {
            return;
        }

        var before = _seats;
        _seats =
        [
            .. change.Given.Contexts.Select(context =>
                before.Find(seat => seat.Context == context) ?? new(context, chain, change, mailbox, orders, newProbes(context))),
        ];
        before.Except(_seats).ToList().ForEach(seat => seat.Leave());
        _remindAt = default;
    }

    private async ValueTask CommitAsync(Candidate block, byte[] signature, CancellationToken cancellationToken)
    {
        // A caller that gets its answer erases by itself. But this member may be restored from a backup that still has the metadata.
        foreach (var erased in block.ErasuresOf(change.Given.Name).Where(_ => !orders.AnswersAll(block)))
        {
            await erase(erased);
        }

        // The signature first: a stored block without it would have no receipt.
        _journal.KeepDecision(block.Draft.Height, signature);
        orders.AttachTo(block);
        await chain.CommitAsync(block, cancellationToken);
        _lacksCheckpoint = false;
        await orders.SettleAsync(block);
        _journal.Clear();
        change.Advance();
        MatchSeats();
        foreach (var seat in _seats)
        {
            await seat.AdvanceAsync(cancellationToken);
        }

        change.Given.Signal.Wake();
    }

    private void RemindIfDue()
    {
        var now = _seats[0].Context.Now;
        if (now < _remindAt)
        {
            return;
        }

        _remindAt = now + ReminderPeriod;
        _seats.ForEach(seat => seat.Remind());
        change.Remind();
        mailbox.RemoveFinished();
        _warnings = change.Warnings.ToDictionary(warning => warning, warning => _warnings.GetValueOrDefault(warning) + 1);
        foreach (var (warning, _) in _warnings.Where(warning => warning.Value == QuietReminders))
        {
            LogTrouble(log, warning, shard);
        }
    }

    /// <summary>A warning of a consortium ledger's status has lasted three seconds.</summary>
    /// <seealso href="docs/operate/consortium.md#failures-and-recovery"/>
    [LoggerMessage(EventId = 2701, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogTrouble(ILogger log, string trouble, ShardKey Shard);
}
