using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// Converts the runtime's results to the client's models. The gateway writes them as JSON, and an embedded ledger returns them.
/// </summary>
internal static partial class ResponseMapper
{
    public static LedgerSummary Of(LedgerInfo info) =>
        new(info.Name, info.Shards, info.CreatedAt) { TimeZone = info.TimeZone, Together = info.Together, State = UnlessOpen(info.State) };

    public static LedgerDetails Of(LedgerView view) => new(
        view.Info.Name, view.Info.Shards, view.Info.CreatedAt,
        [
            .. view.Heads.Select(head => new HeadDetails(
                head.Seen.Shard, head.Seen.Height, head.Seen.Hash, head.Entries, head.Root, head.StateDigest, head.Timestamp,
                head.Accounts)
            {
                SecondsAhead = (long)head.AheadOfClock.TotalSeconds,
            }),
        ])
    {
        TimeZone = view.Info.TimeZone,
        Together = view.Info.Together,
        State = UnlessOpen(view.Heads.Max(head => head.State)),
        ClosedBefore = view.ClosedBefore,
        Timelines = view.Setbacks?.Select(one => new TimelineDetails(one.Timeline.Id!, one.Began, [.. one.KeptEntries])).ToArray(),
    };

    public static DeletionDetails Of(DeletionStatus status, AccessKeys? keys)
    {
        var begun = status.Deletion.State == LedgerState.Open ? null : status.Deletion;
        var (by, name) = Of(begun?.By ?? AuthorId.None, keys);
        return new(
            status.Deletion.Name, status.Deletion.State, by, name, begun?.At, begun?.PurgeAfter, [.. status.Deletion.Ends.Select(Of)],
            status.MissingAcceptors, status.RetiredAcceptors, status.Followers);
    }

    public static FinalCheckpoint Of(ShardEnd end) => new(
        end.Header.Shard.Number, end.Origin, end.Header.Height, end.Header.Hash(), end.Header.Previous, end.Header.TreeSize,
        end.Header.TreeRoot);

    public static ConsortiumDetails Of(ConsortiumView view) => new(
        view.List.ToString(), view.Self is { } self ? view.List.Members[self].Name : null, view.Spare, [.. view.Members.Select(Of)])
    {
        Next = view.Next is { } next ? new NextMembersDetails(next.List.ToString(), next.Agreed, next.Missing) : null,
    };

    public static ChartDetails Of(ChartView view) => new(view.Chart.Revision, view.IsComplete, view.Chart.Rules)
    {
        Warnings = view.Chart.Warnings() is [_, ..] warnings ? warnings : null,
        Declaration = view.Declaration,
    };

    public static ErasureDetails Of(MetadataErasure erasure) =>
        new(erasure.Entries, erasure.MissingAcceptors) { RetiredAcceptors = erasure.RetiredAcceptors };

    public static AuthorDetails Of(AuthorId author, AccessKeys? keys) =>
        author == AuthorId.None ? new(null, null) : new(author.ToString(), keys?.NameOf(author));

    private static MemberDetails Of(MemberView view) => new(
        view.Member.Name, view.IsConnected, view.TakesPart, view.Height, view.LastVote, (long?)view.AnswersIn?.TotalMilliseconds,
        view.Evidence is { } evidence ? new LieDetails(evidence.Lie, evidence.Slot, evidence.Text) : null)
    {
        ClockAheadSeconds = view.ClockAhead is { } ahead ? (long)Math.Round(ahead.TotalSeconds) : null,
    };

    private static LedgerState? UnlessOpen(LedgerState state) => state == LedgerState.Open ? null : state;

    private static SeenBlock Of(Seen seen) => new(seen.Shard, seen.Height, seen.Hash);

    private static byte[]? SaltOf(ReadOnlyMemory<byte>? salt) => salt is { IsEmpty: false } bytes ? bytes.ToArray() : null;
}
