using Synod.Consensus;
using Synod.Engine.Consortium;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A change that the operators of a run make.</summary>
/// <param name="Old">The list before it.</param>
/// <param name="Members">The members of the new list.</param>
/// <param name="IsAfterStop">False for a planned change.</param>
/// <param name="LiarStays">True if it is after a stop, and the new list has a liar, who can block it and hand out lost blocks.</param>
internal sealed record Handover(MemberList Old, IReadOnlyList<SimMember> Members, bool IsAfterStop, bool LiarStays)
{
    /// <summary>The change that each member has flushed.</summary>
    public Dictionary<string, MemberMessage.Change> Kept { get; } = [];

    /// <summary>The change that a quorum has signed; null until then.</summary>
    public MemberMessage.Change? Signed { get; set; }
}

/// <summary>An acknowledged payment.</summary>
internal sealed record Payment(TransactionId Id, ulong Index)
{
    public string? Receipt { get; set; }

    /// <summary>True if a later strong read has not found it.</summary>
    public bool WasMissed { get; set; }
}

/// <summary>Sees all that the members' programs store, send and answer, before a liar changes it.</summary>
internal sealed class MemberChecker(World world)
{
    // Each block that any member has stored, with the list that has decided it.
    private readonly Dictionary<Hash256, (Block Block, Hash256 List)> _blocks = [];
    private readonly Dictionary<(Hash256 List, ulong Height), Hash256> _slots = [];
    private readonly Dictionary<MemberFolder, Hash256> _newest = [];
    private readonly Dictionary<(uint Key, ulong Slot, int Round), HashSet<MemberVote>> _ballots = [];
    private readonly Dictionary<Hash256, ulong> _lastVotedSlots = [];
    private readonly List<Payment> _payments = [];

    public List<Handover> Handovers { get; } = [];

    /// <summary>Members whose forged ballots come back to their programs, which then repeat them.</summary>
    public HashSet<SimMember> Forgers { get; } = [];

    public int Blocks => _blocks.Count;

    public int Payments => _payments.Count;

    public Payment? LastPayment => _payments.LastOrDefault();

    public Block NewestIn(MemberFolder folder) => _blocks[_newest[folder]].Block;

    public ulong SizeOf(Hash256 block) => _blocks[block].Block.Header.TreeSize;

    public bool MayStop(Exception? why) =>
        Handovers is [.., { LiarStays: true }] && why?.Message.Contains("without this member's block", StringComparison.Ordinal) == true;

    public Payment Acknowledged(TransactionId id, ulong index)
    {
        _payments.Add(new Payment(id, index));
        return _payments[^1];
    }

    public void Stored(MemberFolder folder, ShardKey shard, ReadOnlyMemory<byte>? bytes)
    {
        if (shard == ShardKey.Directory || bytes is null)
        {
            return;
        }

        var block = BlockCodec.Decode(bytes.Value);
        var (hash, height) = (_newest[folder] = block.Header.Hash(), block.Header.Height);
        var key = (block.Entries[0] as ShardOpened)?.SignerKey ?? (block.Entries[0] as SignerChanged)?.SignerKey;
        var list = key is { } named ? Hash256.Of(named.Span) : _blocks[block.Header.Previous].List;
        world.Log($"{folder.Membership?.Name} stores block {height} {hash} of the list {list}");
        Require(!_blocks.TryAdd(hash, (block, list)) || _slots.TryAdd((list, height), hash), Checkers.OneValueASlot, "A slot has two.");
        Handovers.ForEach(CheckLastBlock);
    }

    public void Sent(SimMember member, Letter letter)
    {
        if (letter.Message is not MemberMessage.Cast { Ballot: var ballot } || Forgers.Contains(member))
        {
            return;
        }

        Require(!member.Folder.IsStoppedIn(letter.List), Checkers.ListsEnd, "A stopped member gives a ballot.");
        var key = (letter.List.Members[ballot.Member].Key.KeyId, ballot.Slot, ballot.Round);
        var (given, bare) = (_ballots[key] = _ballots.GetValueOrDefault(key) ?? [], ballot with { Member = 0, Proof = default });
        if (given.Add(bare))
        {
            world.Log($"{member.Name} says {ballot.Kind} in slot {ballot.Slot}, round {ballot.Round}");
            Require(!given.Any(bare.Contradicts), Checkers.BallotsAgree, "The ballot contradicts an earlier one of its key.");
            _lastVotedSlots[letter.List.Hash] = Math.Max(ballot.Slot, _lastVotedSlots.GetValueOrDefault(letter.List.Hash));
            Handovers.ForEach(CheckLastBlock);
        }
    }

    public void Kept(SimMember member, MemberMessage.Change change)
    {
        var handover = Handovers[^1];
        handover.Kept.TryAdd(member.Name, change);
        Require(handover.Kept[member.Name].IsSame(change), Checkers.OneChangeAList, "A member signs a second change.");
        if (change.Signatures.Count >= handover.Old.Quorum)
        {
            Require((handover.Signed ??= change).IsSame(change), Checkers.OneChangeAList, "Two changes have a quorum.");
            CheckLastBlock(handover);
        }
    }

    /// <summary>Audits the newest chain with the first list, and compares all answers with it.</summary>
    public void CheckEnd(MemberList first)
    {
        var chain = new Stack<Block>([_blocks.Values.Last(one => one.List == _slots.Keys.DistinctBy(slot => slot.List).Last().List).Block]);
        while (chain.Peek().Header is { Height: > 1, Previous: var previous })
        {
            chain.Push(_blocks[previous].Block);
        }

        var auditor = new ChainAuditor(new ShardKey(Topology.Ledger, 0), VerifierKey.For(first.Origin, first.Key));
        chain.ToList().ForEach(block => auditor.Add(BlockCodec.Encode(block)));
        var keys = TrustedKeys.Parse(auditor.Signers.ToTrustedKeys());
        foreach (var payment in _payments)
        {
            // CheckLastBlock has limited the blocks that are not in the chain.
            var isKept = chain.Any(block => Has(block, payment));
            Require(_blocks.Values.Any(one => Has(one.Block, payment)), Checkers.AcknowledgedOnce, $"No block has {payment.Id}.");
            Require(!(isKept && payment.WasMissed), Checkers.Linearizable, $"A strong read has missed {payment.Id}.");
            Require(payment.Receipt is null || Verifies(payment.Receipt, keys) == isKept, Checkers.ReceiptsVerify, $"{payment.Id}");
        }
    }

    private static bool Has(Block block, Payment payment) => payment.Index < block.Header.TreeSize
        && (block.Entries.ElementAtOrDefault(^(int)(block.Header.TreeSize - payment.Index)) as TransactionEntry)?.Id == payment.Id;

    private static bool Verifies(string receipt, IReadOnlyList<VerifierKey> keys)
    {
        try
        {
            LedgerReceipt.Verify(receipt, keys);
            return true;
        }
        catch (ProofException)
        {
            return false;
        }
    }

    private static void Require(bool holds, string checker, string otherwise)
    {
        if (!holds)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }

    private void CheckLastBlock(Handover handover)
    {
        if (handover.Signed is not { TreeSize: var size })
        {
            return;
        }

        var ofList = _slots.Where(slot => slot.Key.List == handover.Old.Hash).ToLookup(slot => SizeOf(slot.Value) > size);
        var (last, lost) = (ofList[false].Max(slot => slot.Key.Height), ofList[true].Select(slot => slot.Value).ToArray());
        Require(handover.IsAfterStop || _lastVotedSlots[handover.Old.Hash] <= last, Checkers.ListsEnd, "A ballot follows the last block.");
        Require(lost.Length <= (handover.IsAfterStop ? 1 : 0), Checkers.ChangesKeepBlocks, "Too many blocks are lost.");
        Require(
            handover.LiarStays || !handover.Members.Any(member => lost.Contains(_newest.GetValueOrDefault(member.Folder))),
            Checkers.ChangesKeepBlocks, "A member of the new list has a lost block.");
    }
}
