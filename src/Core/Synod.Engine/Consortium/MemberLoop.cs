using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Consortium;

/// <summary>
/// The main loop of a consortium member's shard (docs/internals/consortium.md). In a consortium, parties that do not trust each other
/// decide each block by Byzantine fault-tolerant voting. The loop runs a <see cref="MemberSeat"/> for each member list that this server has
/// (two during a change of the members), and stores the blocks that are decided. After any failure the loop is discarded, and a new one
/// recovers from the journal, as after a crash.
/// </summary>
/// <param name="change">This server's member lists, and the state of any change between them.</param>
/// <param name="mailbox">The waiting commands and reads.</param>
/// <param name="newProbes">Creates the <see cref="MemberProbes"/> for a member list.</param>
/// <param name="erase">Carries out an erasure in the stored blocks.</param>
/// <param name="log">The log, which gets each lasting warning once.</param>
internal sealed partial class MemberLoop(
    ShardKey shard, ListChange change, MemberChain chain, Mailbox mailbox, OwnBatches orders, Func<MemberContext, MemberProbes> newProbes,
    Func<MetadataErased, ValueTask> erase, ILogger log)
{
    // A warning is logged only after it has lasted this many seconds, counted in the loop's once-a-second reminders. Every start and every
    // change of the members causes brief warnings, which are not worth logging.
    private const int QuietReminders = 3;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromSeconds(1);

    private readonly IMemberJournal _journal = change.Given.Journal;
    private List<MemberSeat> _seats = [];
    private Dictionary<string, int> _warnings = [];
    private bool _lacksCheckpoint;
    private TimeSpan _remindAt;

    /// <summary>Restores the member's state from its journal, at a start or after a failure.</summary>
    /// <param name="lacksCheckpoint">True if this member has no signature for its newest block. That is always so for block 1.</param>
    public void Recover(IReadOnlyList<byte[]> records, bool lacksCheckpoint)
    {
        _lacksCheckpoint = lacksCheckpoint;
        var next = chain.State.Height + 1;
        if (records.Any(record => MemberCodec.DecodeRecord(record).Slot > next) || _journal.FindDecision(next + 1) is not null)
        {
            // The journal has records of later slots than the stored chain has reached, so this member's acceptors have lost blocks. The
            // member has voted on the lost blocks, but its journal no longer has those ballots, so voting again could contradict them. So
            // mark the journal as new, which makes the member abstain until voting is safe.
            _journal.Write(IMemberJournal.FirstSlot, null);
        }

        orders.Recover(change.Given.Membership.List);
        change.Load();
    }

    /// <summary>
    /// Runs one iteration of the loop: handles received messages, advances the voting, stores a decided block, and resends messages if that
    /// is due.
    /// </summary>
    /// <returns>How long the caller may wait at most before the next iteration.</returns>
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

    /// <summary>
    /// Ends this loop. Strong reads that are not confirmed yet go back into the shard's work queue, for the loop that replaces this one.
    /// </summary>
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
        // Remove the metadata that this block records as erased. Normally the caller that requested the erasure does that once it gets its
        // result, so it is done here only if no such caller is waiting. For example, this member may be catching up after a restore from a
        // backup that still has the metadata.
        foreach (var erased in block.ErasuresOf(change.Given.Name).Where(_ => !orders.AnswersAll(block)))
        {
            await erase(erased);
        }

        // Save the signature before the block. Otherwise a crash could leave a stored block for which no receipt can be issued.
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
