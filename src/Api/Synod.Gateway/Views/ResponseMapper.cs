using Riok.Mapperly.Abstractions;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// Converts the runtime's results to the client's models. The gateway writes them as JSON, and an embedded ledger returns them.
/// </summary>
/// <remarks>
/// Mapperly generates the partial methods, and fails the build for a member of either type that is neither mapped nor ignored. It matches
/// members by name, and prefers a further parameter of that name. A model whose members are mostly computed is built by hand.
/// </remarks>
[Mapper(
    AutoUserMappings = false,
    EnabledConversions = MappingConversionType.Enumerable | MappingConversionType.EnumToEnum,
    EnumMappingStrategy = EnumMappingStrategy.ByName,
    PreferParameterlessConstructors = false,
    ThrowOnPropertyMappingNullMismatch = true)]
internal static partial class ResponseMapper
{
    [MapProperty(nameof(LedgerInfo.State), nameof(LedgerSummary.State), Use = nameof(UnlessOpen))]
    [MapperIgnoreSource(nameof(LedgerInfo.Deletion)), MapperIgnoreSource(nameof(LedgerInfo.IsDeleted))]
    [MapperIgnoreSource(nameof(LedgerInfo.Members)), MapperIgnoreSource(nameof(LedgerInfo.MarksEventIds))]
    [MapperIgnoreSource(nameof(LedgerInfo.FirstSet)), MapperIgnoreSource(nameof(LedgerInfo.Layout))]
    public static partial LedgerSummary Of(LedgerInfo info);

    public static LedgerDetails Of(LedgerView view) => Map(view, state: UnlessOpen(view.Heads.Max(head => head.State)));

    public static DeletionDetails Of(DeletionStatus status, AccessKeys? keys)
    {
        var begun = status.Deletion.State == LedgerState.Open ? null : status.Deletion;
        var (by, name) = Of(begun?.By ?? AuthorId.None, keys);
        return new(
            status.Deletion.Name, status.Deletion.State, by, name, begun?.At, begun?.PurgeAfter, [.. status.Deletion.Ends.Select(Of)],
            status.MissingAcceptors, status.RetiredAcceptors, status.Replicas);
    }

    public static FinalCheckpoint Of(ShardEnd end) => new(
        end.Header.Shard.Number, end.Origin, end.Header.Height, end.Header.Hash(), end.Header.Previous, end.Header.TreeSize,
        end.Header.TreeRoot);

    public static ConsortiumDetails Of(ConsortiumView view) => new(
        view.List.ToString(), view.Self is { } self ? view.List.Members[self].Name : null, view.Spare, [.. view.Members.Select(Of)])
    {
        Next = view.Next is { } next ? new NextMembersDetails(next.List.ToString(), next.Agreed, next.Missing) : null,
    };

    public static ChartDetails Of(ChartView view) => Map(view, warnings: view.Chart.Warnings() is [_, ..] warnings ? warnings : null);

    [MapperIgnoreTarget(nameof(ErasureDetails.Followers))]
    public static partial ErasureDetails Of(MetadataErasure erasure);

    public static AuthorDetails Of(AuthorId author, AccessKeys? keys) =>
        author == AuthorId.None ? new(null, null) : new(author.ToString(), keys?.NameOf(author));

    [MapNestedProperties(nameof(LedgerView.Info))]
    [MapProperty(nameof(LedgerView.Setbacks), nameof(LedgerDetails.Timelines))]
    private static partial LedgerDetails Map(LedgerView view, LedgerState? state);

    [MapNestedProperties(nameof(ShardHead.Seen))]
    [MapProperty(nameof(ShardHead.AheadOfClock), nameof(HeadDetails.SecondsAhead), Use = nameof(WholeSeconds))]
    [MapperIgnoreSource(nameof(ShardHead.Closing)), MapperIgnoreSource(nameof(ShardHead.State))]
    [MapperIgnoreSource(nameof(ShardHead.Timeline)), MapperIgnoreSource(nameof(ShardHead.Now))]
    private static partial HeadDetails Of(ShardHead head);

    [UserMapping]
    private static TimelineDetails Of(Setback setback) => new(setback.Timeline.Id!, setback.Began, [.. setback.KeptEntries]);

    [MapNestedProperties(nameof(ChartView.Chart))]
    [MapProperty(nameof(ChartView.IsComplete), nameof(ChartDetails.Complete))]
    private static partial ChartDetails Map(ChartView view, IReadOnlyList<string>? warnings);

    private static MemberDetails Of(MemberView view) => new(
        view.Member.Name, view.IsConnected, view.TakesPart, view.Height, view.LastVote, (long?)view.AnswersIn?.TotalMilliseconds,
        view.Evidence is { } evidence ? new LieDetails(evidence.Lie, evidence.Slot, evidence.Text) : null)
    {
        ClockAheadSeconds = view.ClockAhead is { } ahead ? (long)Math.Round(ahead.TotalSeconds) : null,
    };

    private static LedgerState? UnlessOpen(LedgerState state) => state == LedgerState.Open ? null : state;

    private static long WholeSeconds(TimeSpan time) => (long)time.TotalSeconds;

    private static partial SeenBlock Of(Seen seen);

    [UserMapping]
    private static byte[]? SaltOf(ReadOnlyMemory<byte>? salt) => salt is { IsEmpty: false } bytes ? bytes.ToArray() : null;
}
