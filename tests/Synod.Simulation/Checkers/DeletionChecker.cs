using System.Numerics;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>Follows the deletion of <see cref="Topology.Ledger"/> through the durable votes, and remembers the purged blocks.</summary>
/// <param name="key">The public key that signs all chains.</param>
/// <param name="stepped">Called when the directory has chosen a step.</param>
internal sealed class DeletionChecker(ReadOnlyMemory<byte> key, Action<LedgerState> stepped)
{
    private readonly Dictionary<ShardKey, ChainChecker> _chains = [];
    private readonly Dictionary<(ShardKey Shard, Slot Slot, Ballot Ballot), int> _voters = [];
    private readonly HashSet<int> _sets = [];
    private readonly List<LedgerState> _steps = [LedgerState.Open];
    private readonly Dictionary<ShardKey, int> _taken = [];

    /// <summary>Called with each entry when its block is chosen.</summary>
    public Action<ShardKey, Entry>? OnChosen { get; init; }

    /// <summary>The state that the directory has chosen.</summary>
    public LedgerState State => _steps[^1];

    public int Step => _steps.Count - 1;

    public int Blocks => _chains.Values.Sum(chain => chain.Blocks.Count);

    /// <summary>True if all shards have taken the directory's newest step.</summary>
    public bool IsSpread => Doomed.All(chain => _taken.GetValueOrDefault(chain.Shard) == Step);

    /// <summary>The decided slots of the ledger.</summary>
    public (ShardKey Shard, Slot Slot)[] Slots =>
        [.. Doomed.SelectMany(chain => chain.Blocks, (chain, chosen) => (chain.Shard, new Slot(chosen.Block.Header.Height)))];

    public IEnumerable<ChainChecker> Chains => _chains.Values;

    private ChainChecker[] Doomed => [.. _chains.Values.Where(chain => chain.Shard.Ledger == Topology.Ledger)];

    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Checkers.DeletionIsFinal, otherwise);
        }
    }

    public VerifierKey KeyOf(ShardKey shard) => VerifierKey.For($"{SimSource.Origin}/{shard}", key);

    /// <summary>True if this step or a later one meets a request, and all shards have taken it. A purge also meets a seal.</summary>
    public bool HasReached(LedgerState wish, int since) =>
        _steps.FindIndex(since, state => wish == LedgerState.Open ? state == wish : state >= wish) is >= 0 and var step
        && (_steps[step] >= LedgerState.Deleted || Doomed.All(chain => _taken.GetValueOrDefault(chain.Shard) >= step));

    public int HeightOf(ShardKey shard) => _chains[shard].Blocks.Count;

    public ChosenBlock NewestOf(ShardKey shard) => _chains[shard].Blocks[^1];

    /// <summary>These acceptors may decide slots from now on. All sets of a run have one size.</summary>
    public void Decides(IEnumerable<AcceptorPlace> set) => _sets.Add(set.Sum(place => 1 << (place.Number - 1)));

    /// <summary>An acceptor has made this state of a slot durable.</summary>
    public void Written(int acceptor, ShardKey shard, Slot slot, SlotState state)
    {
        if (IsStub(state))
        {
            Stubbed(shard);
        }
        else if (state.Vote is { } vote)
        {
            var voters = _voters[(shard, slot, vote.Ballot)] = _voters.GetValueOrDefault((shard, slot, vote.Ballot)) | (1 << acceptor);
            if (_sets.Any(set => 2 * BitOperations.PopCount((uint)(set & voters)) > BitOperations.PopCount((uint)set)))
            {
                Chosen(shard, slot, vote.Value);
            }
        }
    }

    /// <summary>A follower has made this state of a slot durable.</summary>
    public void Copied(SlotDisk disk, ShardKey shard, SlotState state)
    {
        var steps = SimSource.BlocksIn(disk, ShardKey.Directory).SelectMany(block => BlockCodec.Decode(block).Entries)
            .OfType<LedgerStateChanged>();
        if (IsStub(state))
        {
            Stubbed(shard);
            Require(steps.Any(step => step.State == LedgerState.Deleted), "The follower purges before it has the tombstone on its disk.");
        }
        else if (BlockCodec.Decode(state.Vote!.Value).Entries.OfType<ShardStateChanged>().LastOrDefault() is { } taken)
        {
            Require(steps.Any(step => step.Step == taken.Step), $"The follower has step {taken.Step} of {shard} before the directory's.");
        }
    }

    public void Acknowledged(LedgerName ledger, Command command, EntryPlace place) =>
        _chains[new ShardKey(ledger, place.Shard)].Acknowledged(command, place);

    /// <summary>True if a disk has a block of the ledger, or a damaged record that may be one.</summary>
    public bool HasRemains(SlotDisk disk)
    {
        try
        {
            return Slots.Concat(Slots.Select(one => (one.Shard, Slot: one.Slot.Next)))
                .Any(one => disk.Rows.Find(one.Shard, one.Slot)?.State is { Vote: not null } state && !IsStub(state));
        }
        catch (CorruptRecordException)
        {
            return true;
        }
    }

    public bool HasAllStubs(SlotDisk disk) => Slots.All(one => disk.Rows.Find(one.Shard, one.Slot) is { } row && IsStub(row.State));

    /// <summary>Ends the audit of all chains.</summary>
    public void Finish()
    {
        new LedgerChecker(() => Doomed).Check();
        _chains.Values.ToList().ForEach(chain => chain.Finish());
    }

    private static bool IsStub(SlotState state) => state.Promised.Round == uint.MaxValue;

    private void Stubbed(ShardKey shard) =>
        Require(shard.Ledger == Topology.Ledger && State >= LedgerState.Deleted, $"{shard} gets a stub without a chosen tombstone.");

    private void Chosen(ShardKey shard, Slot slot, ReadOnlyMemory<byte> value)
    {
        var chain = _chains.GetValueOrDefault(shard) ?? (_chains[shard] = new ChainChecker(shard, KeyOf(shard)));
        if (chain.Blocks.ElementAtOrDefault((int)slot.Number - 1) is { } known)
        {
            Require(BlockCodec.FindHeader(value.Span) == known.Block.Header, $"A second block is chosen in slot {slot} of {shard}.");
            return;
        }

        Require(StateOf(shard) != LedgerState.Ending, $"{shard} has a block after its last one.");
        chain.Chosen(value);
        foreach (var entry in chain.Blocks[^1].Block.Entries)
        {
            Take(shard, entry);
            OnChosen?.Invoke(shard, entry);
        }
    }

    private LedgerState StateOf(ShardKey shard) => _steps[_taken.GetValueOrDefault(shard)];

    private void Take(ShardKey shard, Entry entry)
    {
        switch (entry)
        {
            case LedgerStateChanged changed:
                Require(changed.State == State + 1 || (State, changed.State) == (LedgerState.Sealed, LedgerState.Open), "A wrong step.");
                Require(changed.State != LedgerState.Deleted || IsTombstone(changed), "The tombstone does not name the last blocks.");
                _steps.Add(changed.State);
                stepped(changed.State);
                break;
            case ShardStateChanged(_, var state, var step):
                Require(step > _taken.GetValueOrDefault(shard) && step <= Step && _steps[step] == state, $"{shard} takes a wrong step.");
                _taken[shard] = step;
                break;
            case TransactionEntry or TransactionPrepared or AccountOpened:
                Require(StateOf(shard) == LedgerState.Open, $"{shard} is sealed, and takes a {entry.GetType().Name}.");
                break;
        }
    }

    private bool IsTombstone(LedgerStateChanged entry) =>
        IsSpread && Doomed.All(chain => entry.Ends[chain.Shard.Number].Header == chain.Blocks[^1].Block.Header);
}
