using Synod.Engine.Shards;

namespace Synod.Engine.Consortium;

/// <summary>
/// Sends probes, which ask the other consortium members for the newest slot that they have voted in. The responses have two uses. A strong
/// read waits until this member's chain has caught up with a quorum of them, so that it sees every decided block. And a member whose
/// journal of ballots is new, and so may have forgotten earlier ballots, learns from which slot on it can vote safely.
/// </summary>
/// <param name="context">The member.</param>
/// <param name="first">
/// A random start for the probe numbers, so that a response to a probe from before a restart is not mistaken for a current one.
/// </param>
/// <param name="timeout">How long a reader waits.</param>
internal sealed class MemberProbes(MemberContext context, ulong first, TimeSpan timeout)
{
    private readonly List<Poll> _reads = [];
    private readonly Poll _sinceStart = new(first + 1, default, []);
    private ulong _newest = first;
    private TimeSpan _sentAt;

    /// <summary>Removes and returns the strong reads that are not confirmed yet.</summary>
    public List<Confirmation> TakeWaiting()
    {
        List<Confirmation> waiting = [.. _reads.SelectMany(poll => poll.Reads)];
        _reads.Clear();
        return waiting;
    }

    /// <summary>
    /// Sends a probe (a request for their status) to all other members. A response to it also counts as a response to all earlier probes.
    /// </summary>
    public void Send()
    {
        _sentAt = context.Now;
        _newest++;
        context.Broadcast(new MemberMessage.Probe(_newest));
    }

    /// <summary>
    /// Asks the other members for their status, on behalf of a group of strong reads. <see cref="Confirm"/> releases the reads once this
    /// member has caught up with the responses.
    /// </summary>
    /// <param name="own">This member's own status, which counts towards the quorum.</param>
    public void Begin(List<Confirmation> reads, MemberMessage.Status own)
    {
        Send();
        _reads.Add(new Poll(_newest, _sentAt, reads) { Answers = { [context.Self] = own } });
    }

    public void Receive(int sender, MemberMessage.Status status)
    {
        context.NoteStatus(sender, status, status.Answers == _newest ? context.Now - _sentAt : null);
        foreach (var poll in _reads.Append(_sinceStart).Where(poll => poll.Probe <= status.Answers && status.Answers <= _newest))
        {
            // If a member responds more than once, any of its responses is safe to use. Keep the lowest slot, since this member's chain
            // reaches that slot first.
            if (!poll.Answers.TryGetValue(sender, out var before) || status.NewestSlot <= before.NewestSlot)
            {
                poll.Answers[sender] = status;
            }
        }
    }

    /// <summary>
    /// Releases the waiting strong reads for which the given state is recent enough, and drops those that have timed out.
    /// </summary>
    /// <returns>True if a read still waits only because it asks for a time after the newest block, so that a new block is needed.</returns>
    public bool Confirm(ShardState state)
    {
        var needsBlock = false;
        foreach (var poll in _reads.Where(
            poll => context.Committee.IsCurrent(state.Height, poll.Answers.Values.Select(one => one.NewestSlot))))
        {
            foreach (var read in poll.Reads.Where(read => read.Time <= state.HeadTimestamp))
            {
                read.Done.TrySetResult();
            }

            poll.Reads.RemoveAll(read => read.Done.Task.IsCompleted);
            needsBlock |= poll.Reads.Count > 0;
        }

        _reads.RemoveAll(poll => poll.Reads.Count == 0 || context.Now - poll.Since > timeout);
        return needsBlock;
    }

    /// <summary>
    /// Returns the first slot in which a member with a new (empty) journal can vote without contradicting ballots that it has forgotten;
    /// null until enough other members have responded and this member has caught up with them.
    /// </summary>
    /// <remarks>
    /// A member abstains for two blocks, because a ballot that it has forgotten is at most one slot beyond the newest decided slot. The
    /// exception is a member list that has decided nothing yet. All its members have new journals, so they must vote at once.
    /// </remarks>
    /// <param name="state">The member's state.</param>
    /// <param name="isFounder">
    /// True if the next slot is the first one that this member list decides, and this member's key was not in the previous list.
    /// </param>
    public ulong? FirstSlot(ShardState state, bool isFounder)
    {
        var answers = _sinceStart.Answers.Values;
        var height = state.Height;
        if (isFounder && answers.Count(answer => answer.Head == state.HeadHash) >= context.Committee.Quorum - 1)
        {
            return height + 1;
        }

        return context.Committee.IsCurrent(height, answers.Select(answer => answer.NewestSlot)) ? height + 3 : null;
    }

    private sealed record Poll(ulong Probe, TimeSpan Since, List<Confirmation> Reads)
    {
        public Dictionary<int, MemberMessage.Status> Answers { get; } = [];
    }
}
