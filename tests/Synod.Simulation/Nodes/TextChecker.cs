using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Simulation;

/// <summary>
/// Keeps its own record of the durable votes on a replicated value, which outlives the disks, and compares the callers' answers with it.
/// </summary>
/// <param name="acceptors">How many acceptors a store has.</param>
internal sealed class TextChecker(int acceptors)
{
    // docs/reference/formats.md, "Replicated values".
    private const int HeadBytes = 20;

    private readonly Dictionary<(string Store, int Acceptor), int> _writes = [];
    private readonly Dictionary<(string Store, ulong Slot, Ballot Ballot), HashSet<int>> _voters = [];
    private readonly Dictionary<(string Store, ulong Slot), ReadOnlyMemory<byte>> _chosen = [];
    private readonly HashSet<(string Store, ulong Slot)> _won = [];
    private readonly Dictionary<int, int[]> _sets = new() { [0] = [.. Enumerable.Range(1, acceptors)] };

    /// <summary>How many versions are decided, in all stores.</summary>
    public int Decided => _chosen.Count;

    /// <summary>The number of a store's newest decided version.</summary>
    public ulong NewestOf(string store) => (ulong)_chosen.Keys.Count(version => version.Store == store);

    /// <summary>An acceptor makes a state durable.</summary>
    /// <param name="store">Its store.</param>
    /// <param name="acceptor">Its number.</param>
    /// <param name="writes">How many writes its disk has seen, with this one.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="state">The state.</param>
    public void Written(string store, int acceptor, int writes, Slot slot, SlotState state)
    {
        var all = _writes[(store, acceptor)] = _writes.GetValueOrDefault((store, acceptor)) + 1;
        Require(writes == all, Checkers.VotesNeverGoBack, $"Acceptor {acceptor} writes on a disk that lacks {all - writes} records.");
        if (state.Vote is not { } vote)
        {
            return;
        }

        Require(slot.Number <= NewestOf(store) + 1, Checkers.SlotsFollowEachOther, $"The version before {slot} is not decided.");
        var key = (store, slot.Number, vote.Ballot);
        _voters.TryAdd(key, []);
        var set = _sets[_chosen.TryGetValue((store, slot.Number - 1), out var below) ? BinaryPrimitives.ReadInt32BigEndian(below.Span) : 0];
        Require(set.Contains(acceptor) || slot.Number <= NewestOf(store), Checkers.OneValueASlot, $"{acceptor} is of another set.");
        if (_voters[key].Add(acceptor) && 2 * set.Count(_voters[key].Contains) > set.Length
            && !_chosen.TryAdd((store, slot.Number), vote.Value))
        {
            Require(_chosen[(store, slot.Number)].Span.SequenceEqual(vote.Value.Span), Checkers.OneValueASlot, $"Two versions {slot}.");
        }
    }

    /// <summary>
    /// An acceptor overwrites a rotten record. Its state may go back only to a vote that a majority of other acceptors cast.
    /// </summary>
    /// <param name="store">Its store.</param>
    /// <param name="acceptor">Its number.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="lost">The state that the record had.</param>
    /// <param name="state">The new state.</param>
    public void Rewritten(string store, int acceptor, Slot slot, SlotState lost, SlotState state)
    {
        var goesBack = state.Promised < lost.Promised || (lost.Vote is { } old && !(state.Vote?.Ballot >= old.Ballot));
        var others = state.Vote is { } vote ? _voters.GetValueOrDefault((store, slot.Number, vote.Ballot))?.Count(n => n != acceptor) : 0;
        Require(
            !goesBack || 2 * others > acceptors, Checkers.VotesNeverGoBack,
            $"Acceptor {acceptor} goes back from {lost.Promised} to {state.Promised} in slot {slot}, without a majority of the others.");
    }

    /// <summary>An acceptor votes for a plan. No run cancels a change, so the first binding one names its set.</summary>
    public void Planned(ReadOnlyMemory<byte> value)
    {
        if (JsonSerializer.Deserialize<AcceptorPlan>(value.Span, JsonSerializerOptions.Web) is { Stage: ChangeStage.Binding } plan)
        {
            _sets[plan.Set + 1] = [.. plan.Next.Select(place => place.Number)];
        }
    }

    /// <summary>A read has returned.</summary>
    /// <param name="store">Its store.</param>
    /// <param name="decidedBefore">The newest version when it began.</param>
    /// <param name="read">Its answer.</param>
    public void Read(string store, ulong decidedBefore, TextVersion read) => Require(
        read.Number >= decidedBefore && read.Number <= NewestOf(store) && read.Text == TextOf(store, read.Number),
        Checkers.Linearizable, $"A read that began after version {decidedBefore} returns {read}.");

    /// <summary>A caller has tried to decide a version.</summary>
    public void Replaced(string store, ulong version, string text, bool isReplaced) => Require(
        version <= NewestOf(store) && (!isReplaced || (TextOf(store, version) == text && _won.Add((store, version)))),
        Checkers.AcknowledgedOnce, $"A caller is told {isReplaced} of version {version}, which is undecided or another caller's.");

    private static void Require(bool condition, string checker, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }

    private string? TextOf(string store, ulong version) =>
        _chosen.TryGetValue((store, version), out var value) && value.Length > HeadBytes
            ? Encoding.UTF8.GetString(value.Span[HeadBytes..])
            : null;
}
