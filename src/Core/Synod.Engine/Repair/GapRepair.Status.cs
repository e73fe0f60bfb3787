using System.Globalization;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <content>
/// The status of the repair, which tells an operator whether votes are still missing before the next acceptor is taken down.
/// </content>
internal sealed partial class GapRepair
{
    // How long the status keeps reporting a shard that may have votes missing, after this process has stopped leading it. If the ledger
    // fell asleep, the process that repairs sleeping ledgers may need this long to find the stored reminder (GapNote).
    private static readonly TimeSpan TimeToHandOver = LeaderlessChains.SurveyPeriod + TimeSpan.FromSeconds(5);

    // A failure becomes a warning only after this long, because most failures come from an acceptor that is just going down.
    private static readonly TimeSpan TimeToWarn = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxReportAge = TimeSpan.FromMinutes(1);

    // Used by the loop only.
    private long? _handedOverAt;
    private long? _failingSince;

    // Written by the loop, read by any thread.
    private volatile RoundReport? _report;

    /// <summary>Why an acceptor may lack votes, in sentences; empty if none does. Any thread may read it.</summary>
    public IReadOnlyList<string> Missing
    {
        get
        {
            var report = _report;
            var plan = store.Plan;
            if (plan.Stage == ChangeStage.Binding)
            {
                return ["Repair waits for the change of acceptors."];
            }

            if (report?.Set != plan.Set)
            {
                return ["The search for missing votes has not begun."];
            }

            // An old report cannot be trusted: the repair loop may be blocked on a hanging disk, or may have stopped.
            if (HasPassed(report.At, MaxReportAge))
            {
                return ["The search for missing votes has stalled for over a minute."];
            }

            // Also report a shard that this process leads but that the last round of repair did not cover. A ledger that has just woken is
            // exempt: any votes that it lacks already have a stored reminder (GapNote), and frequent wakings would otherwise keep the
            // status from ever being clear.
            var untracked = led().Where(
                shard => !report.Led.ContainsKey(shard.Verified) && shard.Sleep?.HasJustWoken != true && !IsDeleted(shard));
            return [.. report.Lines, .. untracked.Take(1).Select(shard => $"The new leader of {shard.Key} has not verified its votes.")];
        }
    }

    /// <summary>A warning that repair has kept failing for a minute although all acceptors answer; null if it has not.</summary>
    public string? Warning { get; private set; }

    private void Report(AcceptorPlan plan)
    {
        TrackedChain[] unfinished = [.. Chains.Where(IsUnfinished)];
        var unread = unfinished.Count(chain => !chain.Votes.IsLoaded);
        var failure = _leaderless?.Failure ?? Chains.Select(chain => chain.Failure).FirstOrDefault(why => why is not null);
        var isHandingOver = !HasPassed(_handedOverAt, TimeToHandOver);
        string?[] lines =
        [
            .. plan.Acceptors.Select(place => Describe(place.Number, unfinished)),
            unread > 0 ? string.Create(CultureInfo.InvariantCulture, $"Chains whose gaps are not counted yet: {unread:N0}.") : null,
            _leaderless?.Unfinished,
            isHandingOver ? "A shard with unverified votes has just moved or fallen asleep." : null,
            failure,
        ];
        _report = new RoundReport(time.GetTimestamp(), plan.Set, _led, [.. lines.OfType<string>()]);

        // Clear the warning only when no work is left or an acceptor is down, and not after one round without a failure. Each pass over the
        // sleeping ledgers begins without failures, so the warning would otherwise come and go.
        if (IsAnyAbsent || _report.Lines.Length == 0)
        {
            _failingSince = null;
            Warning = null;
        }
        else if (failure is not null)
        {
            _failingSince ??= time.GetTimestamp();
            Warning = HasPassed(_failingSince, TimeToWarn) ? $"The repair of missed votes keeps failing. {failure}" : null;
        }
    }

    private string? Describe(int acceptor, TrackedChain[] unfinished)
    {
        if (_absent.Contains(acceptor))
        {
            return $"Acceptor {acceptor} does not answer. It gets its missed votes when it is back.";
        }

        var count = unfinished.Where(chain => chain.Votes.IsLoaded).Sum(chain => chain.Votes.CountUnverified(acceptor, chain.Last));
        return count == 0
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"Votes to verify or copy for acceptor {acceptor}: {count:N0}.");
    }

    private sealed record RoundReport(long At, int Set, IReadOnlyDictionary<VerifiedVotes, TrackedChain> Led, string[] Lines);
}
