using System.Text;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>Checks that setbacks give no origin two trees, no event id two entries, and no reader a gap that it is not told of.</summary>
internal sealed class TimelineChecker
{
    private readonly Dictionary<(string Origin, ulong Height), Hash256> _blocks = [];
    private readonly Dictionary<Hash256, string> _origins = [];
    private readonly Dictionary<(int Shard, ulong Index, Timeline Timeline), Entry> _ids = [];
    private readonly List<LedgerEvent> _read = [];
    private readonly List<(TransactionId Id, string File)> _receipts = [];

    public int Blocks => _blocks.Count;

    public int Events => _ids.Count;

    /// <summary>The entries that a disk has of a shard.</summary>
    public static IEnumerable<Entry> EntriesIn(SlotDisk disk, ShardKey shard) =>
        SimSource.BlocksIn(disk, shard).SelectMany(block => BlockCodec.Decode(block).Entries);

    /// <summary>A record is durable on any disk. With one acceptor, its block is chosen.</summary>
    public void Written(SlotDisk disk, ShardKey shard, ReadOnlyMemory<byte>? value)
    {
        if (value is not { } bytes)
        {
            return;
        }

        var block = BlockCodec.Decode(bytes);
        var (first, hash) = (block.Entries.Count > 0 ? block.Entries[0] : null, block.Header.Hash());
        var origin = _origins[hash] = (first as ShardOpened)?.Origin ?? (first as SignerChanged)?.Origin ?? _origins[block.Header.Previous];
        _blocks.TryAdd((origin, block.Header.Height), hash);
        Require(_blocks[(origin, block.Header.Height)] == hash, Checkers.OneHistory, $"{origin} has two blocks {block.Header.Height}.");
        foreach (var vote in block.Entries.SelectMany(entry => (entry as TransactionEntry)?.Agreement?.Votes.AsEnumerable() ?? []))
        {
            var named = EntriesIn(disk, shard with { Number = vote.Shard }).ElementAtOrDefault((int)vote.Prepared.Position);
            Require(
                named is not null && MerkleHash.Leaf(EntryCodec.Encode(named)) == vote.Prepared.Leaf, Checkers.ChainAudits,
                $"Block {block.Header.Height} of {shard} names an entry that shard {vote.Shard} does not have on the same disk.");
        }
    }

    /// <summary>A client has got a receipt.</summary>
    public void Issued(TransactionId id, string receipt) => _receipts.Add((id, receipt));

    /// <summary>The reader has got an event.</summary>
    public void Read(LedgerEvent happened)
    {
        var id = (happened.Place.Shard, happened.Place.Index, happened.Timeline);
        _ids.TryAdd(id, happened.Entry);
        Require(_ids[id] == happened.Entry, Checkers.OneHistory, $"The event id {id} has two entries.");
        _read.Add(happened);
    }

    /// <summary>The reader was told of a loss, and undoes its events from these positions on.</summary>
    public void Undo(IReadOnlyList<ulong> after) => _read.RemoveAll(happened => happened.Place.Index >= after[happened.Place.Shard]);

    /// <summary>The reader must have exactly the events of the last history, and its keys must verify exactly its receipts.</summary>
    public void CheckEnd(SlotDisk disk, IEnumerable<ShardKey> shards, string keyHistory)
    {
        var kept = shards.SelectMany(shard => EntriesIn(disk, shard)).Where(entry => entry is AccountOpened or TransactionEntry).ToArray();
        Require(
            _read.OrderBy(happened => happened.Place.Shard).Select(happened => happened.Entry).SequenceEqual(kept), Checkers.OneHistory,
            $"The reader has {_read.Count} events, which are not the ledger's {kept.Length}.");
        var keys = TrustedKeys.Parse(keyHistory);
        foreach (var (id, file) in _receipts)
        {
            var isKept = kept.Any(entry => (entry as TransactionPosted)?.Id == id);
            Require(
                KeyOf(file, keys) is not null == isKept, Checkers.ReceiptsVerify,
                $"The receipt of {id} {(isKept ? "is refused" : "verifies")}.");
        }
    }

    /// <summary>
    /// Every payment must have a receipt. If it had one in the same timeline before, a verifier that has only that one's key must take it.
    /// </summary>
    public async Task CheckReceiptsAsync(SlotDisk disk, IEnumerable<ShardKey> shards, ILedgerService ledgers)
    {
        var keys = TrustedKeys.Parse(await ledgers.RunAsync(Topology.Ledger, new ReadKeyHistory(), default));
        foreach (var id in shards.SelectMany(shard => EntriesIn(disk, shard)).OfType<TransactionPosted>().Select(one => one.Id).ToArray())
        {
            var now = KeyOf(await ledgers.RunAsync(Topology.Ledger, new FindReceipt(id), default), keys);
            var before = KeyOf(_receipts.Find(issued => issued.Id == id).File, keys);
            Require(now is not null, Checkers.ReceiptsVerify, $"{id} has no receipt that verifies.");
            Require(
                before?.Name != now!.Name || before.KeyId == now.KeyId, Checkers.ReceiptsVerify,
                $"{id} has no receipt of the key that has signed its block.");
        }
    }

    // Null for a receipt that is missing or does not verify.
    private static VerifierKey? KeyOf(string? receipt, IReadOnlyList<VerifierKey> keys)
    {
        try
        {
            return receipt is null ? null : LedgerReceipt.Verify(Encoding.UTF8.GetBytes(receipt), keys).Subject.Proof.Key;
        }
        catch (ProofException)
        {
            return null;
        }
    }

    private static void Require(bool holds, string checker, string otherwise)
    {
        if (!holds)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }
}
