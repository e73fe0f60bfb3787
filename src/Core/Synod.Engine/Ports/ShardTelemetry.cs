using System.Diagnostics;
using System.Diagnostics.Metrics;
using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>
/// Creates a shard's tracing spans: one for the block that contains a request's commands, and one for each acceptor's vote on that block.
/// </summary>
/// <remarks>
/// A shard's loop runs outside of any request, so each command carries its caller's activity. A block's span is a child of the activity of
/// the first traced command, and has links to the activities of the others.
/// </remarks>
public static class ShardTracing
{
    /// <summary>The name of the <see cref="ActivitySource"/>.</summary>
    public const string Name = "Synod.Runtime";

    private static readonly ActivitySource Source = new(Name);

    /// <summary>The caller's current activity; null if tracing is off, and for background work.</summary>
    internal static Activity? Caller => Source.HasListeners() && !BackgroundTrace.Contains(Activity.Current) ? Activity.Current : null;

    /// <summary>Makes the rest of the calling method background work, which belongs to no trace. That method must be async.</summary>
    public static void BeginBackground()
    {
        if (Source.HasListeners())
        {
            BackgroundTrace.Begin();
            return;
        }

        // Under any current activity, HttpClient creates an activity and a header for each request, such as a vote's.
        Activity.Current = null;
    }

    /// <summary>
    /// Starts the tracing span for one caller's commands, when they arrive in a message that batches the commands of several callers; null
    /// if that caller is not traced.
    /// </summary>
    /// <param name="caller">The id of the caller's activity; null for none.</param>
    /// <param name="state">Its trace state.</param>
    public static Activity? StartSubmission(string? caller, string? state) =>
        ActivityContext.TryParse(caller, state, isRemote: true, out var parent)
            ? Source.StartActivity("submit", ActivityKind.Server, parent)
            : null;

    /// <summary>Starts the span for deciding a block; null if none of its callers is traced.</summary>
    /// <param name="callers">The activities of the traced callers whose commands are in the block.</param>
    /// <param name="commands">The number of its commands.</param>
    internal static Activity? StartBlock(ShardKey shard, IEnumerable<Activity> callers, int commands)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        var parents = callers.Select(caller => caller.Context).Distinct().ToArray();
        return parents.Length == 0 ? null : Source
            .StartActivity("block", ActivityKind.Internal, parents[0], links: parents.Skip(1).Select(other => new ActivityLink(other)))
            ?.SetTag("synod.shard", shard.ToString()).SetTag("synod.commands", commands);
    }

    /// <summary>Starts the span of an acceptor's vote on a traced block.</summary>
    /// <param name="acceptor">The acceptor's number, from 1.</param>
    /// <param name="request">The request; null for a read, which is no vote and has no span.</param>
    internal static Activity? StartVote(int acceptor, SlotRequest? request)
    {
        if (request is null || Activity.Current?.Source != Source)
        {
            return null;
        }

        return Source.StartActivity("vote")?.SetTag("synod.acceptor", acceptor).SetTag("synod.slot", (long)request.Slot.Number)
            .SetTag("synod.ballot", request.Ballot.ToString()).SetTag("synod.phase", request is PrepareRequest ? "prepare" : "accept");
    }

    /// <summary>Tags the span of a vote with the acceptor's response. If there was no response, the span is marked as failed.</summary>
    internal static void NoteOutcome(Activity? vote, SlotAnswer? answer) =>
        vote?.SetStatus(answer is null ? ActivityStatusCode.Error : ActivityStatusCode.Unset).SetTag("synod.outcome", answer switch
        {
            Promise => "promised",
            Accepted => "accepted",
            Rejected => "rejected",
            _ => "unreachable",
        });
}

/// <summary>A process's metrics of blocks and votes, under the name <see cref="ShardTracing.Name"/>.</summary>
internal static class ShardMetrics
{
    // The buckets range from a commit on a fast disk to a store that hardly answers.
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10],
    };

    private static readonly Meter Meter = new(ShardTracing.Name);

    private static readonly Histogram<long> Sizes = Meter.CreateHistogram<long>(
        "synod.block.commands", "{command}", "Commands of a block.", tags: null,
        new InstrumentAdvice<long> { HistogramBucketBoundaries = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000] });

    private static readonly Histogram<double> Decisions = Meter.CreateHistogram(
        "synod.block.duration", "s", "How long it took to decide a block.", tags: null, Seconds);

    private static readonly Histogram<double> Votes = Meter.CreateHistogram(
        "synod.vote.duration", "s", "How long an acceptor took to answer, its write included.", tags: null, Seconds);

    private static readonly Counter<long> Gathered = Meter.CreateCounter<long>(
        "synod.payments.gathered", "{payment}", "Single payments that shared their steps with others, in ledgers of several shards.");

    private static readonly Counter<long> Declined = Meter.CreateCounter<long>(
        "synod.link.declined", "{call}", "Calls that took a message of their own, because the link to the other silo was full.");

    private static readonly Counter<long> MissedWarnings = Meter.CreateCounter<long>(
        "synod.limit.warnings.missed", "{refusal}", "Refusals by a debit limit that could not be reported to the limit's shard.");

    public static void CountDeclinedByFullLink() => Declined.Add(1);

    public static void CountMissedWarning() => MissedWarnings.Add(1);

    /// <summary>
    /// Adds to the metric of payments that were submitted separately and then batched into a group. A group of only one payment adds
    /// nothing.
    /// </summary>
    public static void CountGroup(int payments) => Gathered.Add(payments > 1 ? payments : 0);

    /// <summary>Counts a block that was decided.</summary>
    public static void CountBlock(int commands, TimeSpan took)
    {
        // Adding 0 makes the counter appear in the exported metrics even if no payments have been grouped yet.
        Gathered.Add(0);
        Sizes.Record(commands);
        Decisions.Record(took.TotalSeconds);
    }

    /// <summary>Counts an acceptor's answer.</summary>
    /// <param name="acceptor">The acceptor's number, from 1.</param>
    /// <param name="isAnswered">False if it failed, or did not answer in time.</param>
    /// <param name="took">How long it took.</param>
    public static void CountVote(int acceptor, bool isAnswered, TimeSpan took) => Votes.Record(
        took.TotalSeconds, KeyValuePair.Create("acceptor", (object?)acceptor), KeyValuePair.Create("answered", (object?)isAnswered));
}
