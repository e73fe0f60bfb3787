using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Simulation;

/// <summary>The scenes of the <see cref="Explorer"/>: each pair of writers, in each situation in which they can meet.</summary>
public static class Scenes
{
    // One more makes a scene on three acceptors about ten times larger.
    private const int MaxDeviations = 2;

    private static readonly AcceptorPlan Three = AcceptorPlan.First(3);
    private static readonly SlotState Chosen = VoteOf(9, SlotWords.Values[0]);

    private static readonly (string Name, Func<WriterRun, Task<Claim>> Work)[] OfAnySet =
    [
        ("leader", run => SlotWriters.LeadAsync(run, 0)),
        ("erasure", run => SlotWriters.EraseAsync(run, 0)),
        ("purge", SlotWriters.PurgeAsync),
    ];

    private static readonly (string Name, Func<WriterRun, Task<Claim>> Work)[] Repairs =
    [
        ("slot repair", SlotWriters.RepairSlotAsync),
        ("range repair", run => SlotWriters.RepairRangeAsync(run, absent: 0)),
        ("bare repair", run => SlotWriters.RepairRangeAsync(run, absent: 1)),
        ("catch-up", SlotWriters.CatchUpAsync),
        ("erasure repair", SlotWriters.CompleteErasureAsync),
    ];

    /// <summary>Explores the scenes whose names begin with a text, with more deviations than their bounds if asked.</summary>
    public static IEnumerable<SceneResult> Explore(string prefix, int deeper = 0) => OfOpenSlot().Concat(OfDecidedSlot())
        .Concat(OfChanges()).Concat(OfRivalAttempts()).Where(scene => scene.Name.StartsWith(prefix, StringComparison.Ordinal))
        .Select(scene => new Explorer(scene with { MaxDeviations = scene.MaxDeviations + deeper }).Run());

    /// <summary>The first violation in those scenes; null for none. A seeded bug's world calls it.</summary>
    public static string? FindViolation(string prefix) => Explore(prefix).FirstOrDefault(one => one.Violation is not null)?.Violation;

    private static IEnumerable<Scene> OfOpenSlot()
    {
        SceneStart[] starts = [new(SlotWorld.Empty(Three))];
        foreach (var (name, work) in new (string, Func<WriterRun, Task<Claim>>)[] { OfAnySet[0], ("reader", SlotWriters.ReadAsync) })
        {
            foreach (var rank in new byte[] { 1, 3 })
            {
                Writer[] writers = [new(name, rank, Three, work), new("rival", 2, Three, run => SlotWriters.LeadAsync(run, 1))];
                yield return new Scene($"open: {name} {rank}, rival 2", starts, writers, MaxDeviations + 1);
            }
        }
    }

    // Acceptor 3 has missed the block, has one that lost, or has a damaged record.
    private static IEnumerable<Scene> OfDecidedSlot()
    {
        var decided = SlotWorld.Empty(Three).With(1, Chosen).With(2, Chosen);
        SceneStart[] starts = [new(decided), new(decided.With(3, VoteOf(8, SlotWords.Values[1]))), new(decided.With(3, null))];
        var all = OfAnySet.Concat(Repairs).ToArray();
        var lower = Array.ConvertAll(all, one => new Writer(one.Name, 1, Three, one.Work));
        var higher = Array.ConvertAll(
            all, one => new Writer(one.Name, 2, Three, one.Name == "erasure" ? run => SlotWriters.EraseAsync(run, 1) : one.Work));
        return lower.SelectMany(_ => higher, (first, second) =>
            new Scene($"decided: {first.Name} 1, {second.Name} 2", starts, [first, second], MaxDeviations));
    }

    private static IEnumerable<Scene> OfChanges() => new (int Size, int[] Removed)[] { (1, [1]), (3, [1]), (3, [3]), (3, [1, 2, 3]) }
        .SelectMany(change => OfChange(AcceptorPlan.First(change.Size), change.Removed));

    private static IEnumerable<Scene> OfChange(AcceptorPlan before, int[] removed)
    {
        var copying = before.RequestChange(removed, [""]).Advance();
        var name = $"{AcceptorPlan.NumbersOf(copying.Acceptors)} to {AcceptorPlan.NumbersOf(copying.Next)}";
        var decided = SlotWorld.Empty(copying).With(1, Chosen).With(Math.Min(2, before.Highest), Chosen);
        var settled = decided.With(copying.Highest, Chosen);
        var done = copying.Advance().Advance();
        var deviations = before.Highest == 1 ? 3 * MaxDeviations : MaxDeviations;
        SceneStart[] finished = [new(settled.With(done))];
        var erasure = new Writer("erasure", 2, copying, OfAnySet[1].Work);
        var finisher = new Writer("finisher", 4, copying, run => SlotWriters.FinishAsync(run, copying));
        Writer[] repairs = [.. (before.Highest == 1 ? [] : Repairs).Select(one => new Writer(one.Name, 2, copying, one.Work))];
        Writer[] during =
        [
            .. OfAnySet.Select(one => new Writer(one.Name, 2, copying, one.Work)), .. repairs,
            new("unaware erasure", 2, before, OfAnySet[1].Work), new("settler", 2, copying, run => SlotWriters.SettleAsync(run, true)),
        ];
        Writer[] after = [.. OfAnySet.Select(one => new Writer(one.Name, 2, done, one.Work))];
        foreach (var rank in new byte[] { 1, 3 })
        {
            var settler = new Writer("settler", rank, copying, run => SlotWriters.SettleAsync(run, true));
            foreach (var other in during)
            {
                yield return new($"change: {name}: settler {rank}, {other.Name} 2", [new(decided)], [settler, other], deviations);
            }

            // Another process finishes the change, or has finished it, and the settler has not read the plan since.
            yield return new($"late: {name}: settler {rank}, finisher", [new(settled)], [settler, erasure, finisher], deviations);
            foreach (var other in after)
            {
                yield return new($"late: {name}: settler {rank}, {other.Name} 2", finished, [settler, other], deviations);
            }
        }

        // A writer of the old set is anywhere in its work when another process finishes the change, and then erases.
        foreach (var rank in new byte[] { 1, 3 })
        {
            var next = new Writer("successor", rank, copying, async run =>
            {
                await SlotWriters.FinishAsync(run, copying);
                return await SlotWriters.EraseAsync(run, 1);
            });
            foreach (var other in repairs.Append(erasure))
            {
                yield return new($"late: {name}: {other.Name} 2, successor {rank}", [new(settled)], [other, next], deviations);
            }
        }
    }

    /// <summary>A settler alone, which has hundreds of starts instead.</summary>
    private static IEnumerable<Scene> OfRivalAttempts()
    {
        foreach (var (size, removed) in new (int, int[])[] { (3, [3]), (5, [3, 4, 5]) })
        {
            var copying = AcceptorPlan.First(size).RequestChange(removed, [""]).Advance();
            yield return new Scene(
                $"rivals: {AcceptorPlan.NumbersOf(copying.Acceptors)} to {AcceptorPlan.NumbersOf(copying.Next)}",
                RivalAttempts.OutcomesOf(copying),
                [new("settler", 1, copying, run => SlotWriters.SettleAsync(run, false))], MaxDeviations: 1);
        }
    }

    private static SlotState VoteOf(int rank, byte[] value) =>
        new(RivalAttempts.BallotOf(rank), new Vote(RivalAttempts.BallotOf(rank), value));
}
