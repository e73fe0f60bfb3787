namespace Synod.Consensus;

/// <summary>How long a member waits in a round. Progress depends on it, and safety does not. It lasts from slot to slot.</summary>
/// <param name="committee">The members.</param>
/// <param name="self">This member's number.</param>
public sealed class RoundTimes(Committee committee, int self)
{
    private const double MaxSeconds = 30;

    // Leaders whose last turn was skipped, and who have sent nothing since.
    private readonly HashSet<int> _away = [];

    /// <summary>The length of a timer.</summary>
    public TimeSpan Of(ulong slot, MemberEffect.StartTimer timer)
    {
        var time = TimeSpan.FromSeconds(Math.Min(1 + (timer.Round / 2.0), MaxSeconds));

        // With more than f leaders skipped at once, rounds could race for ever.
        return timer.IsForFinals ? time / 3
            : _away.Contains(committee.LeaderOf(slot, timer.Round)) && _away.Count <= committee.MaxFaulty ? TimeSpan.Zero
            : time;
    }

    /// <summary>Notes how the round before a certificate has ended.</summary>
    public void Entered(RoundCertificate certificate)
    {
        if (certificate.Quorums is [.., [{ Kind: VoteKind.Skip } skip, ..]] && committee.LeaderOf(skip.Slot, skip.Round) is var leader
            && leader != self)
        {
            _away.Add(leader);
        }
    }

    /// <summary>Notes that a member has sent a ballot or a proposal.</summary>
    public void Heard(int member) => _away.Remove(member);
}
