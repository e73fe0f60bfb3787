using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>The plan, and each acceptor's record of the explored slot. It is immutable, and equal worlds are the same object.</summary>
internal sealed class SlotWorld
{
    private const int Acceptors = 6;

    private static readonly Interned<SlotWorld> All = new();

    private readonly ConcurrentDictionary<Request, (SlotWorld, Response)> _next = new();

    // From acceptor 1 on; null for a damaged record.
    private readonly SlotState?[] _records;

    // Until a block is chosen: each vote that was ever cast, since a higher one may have replaced it.
    private readonly (Ballot Ballot, int Acceptor)[] _cast;
    private readonly string _text;

    private SlotWorld(int id, string text, AcceptorPlan plan, SlotState?[] records, (Ballot, int)[] cast, string? chosen, string? fault)
    {
        (Id, _text, Plan, _records, _cast, Chosen) = (id, text, plan, records, cast, chosen);
        Fault = fault ?? (chosen is not null && FindOtherValue(plan.Acceptors) is { } other ? $"{chosen} is chosen, but {other}." : null);
    }

    public static ShardKey Key { get; } = new(LedgerName.Parse("bank"), 0);

    public static Slot Slot { get; } = new(1);

    public int Id { get; }

    public AcceptorPlan Plan { get; }

    /// <summary>The first block that a majority has accepted on one ballot; null for none.</summary>
    public string? Chosen { get; }

    /// <summary>A rule that holds in every scene, and that this world breaks; null for none.</summary>
    public string? Fault { get; }

    /// <summary>An acceptor's record; null if it is damaged.</summary>
    public SlotState? this[int number] => _records[number - 1];

    public static SlotWorld Empty(AcceptorPlan plan) => Of(plan, [.. Enumerable.Repeat(SlotState.Empty, Acceptors)], [], null);

    public (SlotWorld World, Response Response) Apply(Request request) =>
        _next.GetOrAdd(request, static (one, world) => one.ApplyTo(world), this);

    public SlotWorld With(AcceptorPlan plan) => Of(plan, _records, _cast, Chosen);

    public SlotWorld With(int number, SlotState? record)
    {
        SlotState?[] records = [.. _records];
        records[number - 1] = record;
        var (cast, chosen) = (_cast, Chosen);
        if (chosen is null && record?.Vote is { } vote)
        {
            cast = [.. cast.Append((vote.Ballot, number)).Distinct().OrderBy(one => $"{one}", StringComparer.Ordinal)];
            var isChosen = 2 * cast.Count(one => one.Ballot == vote.Ballot) > Plan.Acceptors.Count;
            chosen = isChosen ? SlotWords.BlockOf(vote.Value) : null;
        }

        var losesStub = SlotStub.Is(this[number]) && record != this[number];
        return Of(Plan, records, chosen is null ? cast : [], chosen, losesStub ? $"Acceptor {number} has replaced its stub." : null);
    }

    public SlotWorld WithFault(string fault) => Of(Plan, _records, _cast, Chosen, fault);

    /// <summary>Names a majority of a set from which an attempt would not adopt the chosen block or a stub; null for none.</summary>
    public string? FindOtherValue(IReadOnlyList<AcceptorPlace> set)
    {
        int[] sound = [.. set.Select(place => place.Number).Where(number => this[number] is not null)];
        foreach (var some in SlotWords.SubsetsOf(sound).Where(some => 2 * some.Length > set.Count))
        {
            var highest = some.Select(number => this[number]!.Vote).OfType<Vote>()
                .MaxBy(vote => (vote.Ballot.Round, vote.Ballot.Proposer.Value));
            if (highest is null || (highest.Ballot != SlotStub.Ballot && SlotWords.BlockOf(highest.Value) != Chosen))
            {
                return $"the acceptors {string.Join(", ", some)} could choose a second block";
            }
        }

        return null;
    }

    public override string ToString() => _text;

    private static SlotWorld Of(AcceptorPlan plan, SlotState?[] records, (Ballot, int)[] cast, string? chosen, string? fault = null)
    {
        var rows = records.Take(plan.Highest).Select((record, i) => $"{i + 1} [{SlotWords.Of(record)}]");
        var text = $"{SlotWords.Of(plan)}; {string.Join(", ", rows)}; {chosen ?? "nothing"} is chosen";
        return All.Of(text + string.Concat(cast) + fault, id => new SlotWorld(id, text, plan, records, cast, chosen, fault));
    }
}
