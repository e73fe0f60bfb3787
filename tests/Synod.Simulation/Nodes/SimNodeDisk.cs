using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>What a machine's disk holds. The votes of one chain are checked, those of the others only kept.</summary>
/// <param name="checker">Sees every write of a vote.</param>
internal sealed class SimNodeDisk(TextChecker checker)
{
    private readonly SortedSet<ulong> _rotten = [];
    private Dictionary<ulong, StoredSlot> _rows = [];
    private NodeNotes? _notes;
    private SortedDictionary<string, StoreNote> _storeNotes = new(StringComparer.Ordinal);

    // The store and the acceptor that the file was made for; null while there is no file.
    private string? _file;
    private int _acceptor;
    private Dictionary<(ShardKey, ulong), StoredSlot> _others = [];
    private int _writes;

    public NodeDescription? Description { get; private set; }

    public bool IsRotten => _rotten.Count > 0;

    /// <summary>True if its newest record is a promise without a vote.</summary>
    public bool HasOpenPromise => _rows.Count > 0 && _rows[_rows.Keys.Max()].State.Vote is null;

    public SimNodeDisk Clone() => new(checker)
    {
        Description = Description,
        _rows = new(_rows),
        _others = new(_others),
        _notes = _notes,
        _storeNotes = new(_storeNotes, StringComparer.Ordinal),
        _file = _file,
        _acceptor = _acceptor,
        _writes = _writes,
    };

    /// <summary>The disk as a process uses it. Time passes before and after each change, so that a crash can fall on either side.</summary>
    public INodeDisk OpenIn(SimProcess process, SimRandom random) => new Opened(this, process, random);

    public bool HasAllDecided() =>
        Enumerable.Range(1, (int)checker.NewestOf(_file!)).All(slot => _rows.GetValueOrDefault((ulong)slot)?.State.Vote is not null);

    /// <summary>True if the notes have a slot of another acceptor that a copy of its disk lacks.</summary>
    public bool RemembersMoreThan(SimNodeDisk copy, int acceptor) =>
        _notes?.Heard.ElementAtOrDefault(acceptor - 1)?.TryGetValue(ReplicatedValue.Silos, out var mark) == true
        && !copy._rows.ContainsKey(mark.Slot);

    /// <summary>Makes a record unreadable, most often one of the newest.</summary>
    public void RotOne(SimRandom random)
    {
        if (_rows.Count > 0)
        {
            _rotten.Add(random.Pick([.. _rows.Keys.OrderDescending().Take(random.Pick([2, _rows.Count]))]));
        }
    }

    /// <summary>Makes all records unreadable but the newest.</summary>
    public void RotOld() => _rotten.UnionWith(_rows.Keys.Order().SkipLast(1));

    private bool Create(NodeDescription description)
    {
        if (_file is null || _acceptor != description.Place)
        {
            (_file, _acceptor, _rows, _others, _writes) = (description.Store, description.Place, [], [], 0);
            _storeNotes.Clear();
        }

        return true;
    }

    private SlotWrite WriteOther(ShardKey chain, Slot slot, SlotState state, SlotVersion expected)
    {
        if ((_others.GetValueOrDefault((chain, slot.Number))?.Version ?? SlotVersion.None) != expected)
        {
            return SlotWrite.Conflict;
        }

        if (chain == NodeAcceptors.Plans && state.Vote is { } vote)
        {
            checker.Planned(vote.Value);
        }

        var version = new SlotVersion($"{state.Promised} {state.Vote?.Ballot}");
        _others[(chain, slot.Number)] = new StoredSlot(state, version);
        return new SlotWrite(true, version);
    }

    private SlotWrite Write(Slot slot, SlotState state, SlotVersion expected)
    {
        if ((_rows.GetValueOrDefault(slot.Number)?.Version ?? SlotVersion.None) != expected)
        {
            return SlotWrite.Conflict;
        }

        if (_rotten.Remove(slot.Number))
        {
            checker.Rewritten(_file!, _acceptor, slot, _rows[slot.Number].State, state);
        }

        checker.Written(_file!, _acceptor, ++_writes, slot, state);
        var version = new SlotVersion(_writes.ToString(CultureInfo.InvariantCulture));
        _rows[slot.Number] = new StoredSlot(state, version);
        return new SlotWrite(true, version);
    }

    private sealed class Opened(SimNodeDisk disk, SimProcess process, SimRandom random) : INodeDisk, ISlotStore, INoteStore
    {
        private readonly DamagedRecords _damaged = new();
        private readonly int _acceptor = disk._acceptor;

        // The file that was opened is gone once another acceptor is made.
        private SimNodeDisk File => disk._acceptor == _acceptor ? disk : throw new StoreException("The acceptor was replaced.");

        public INoteStore Notes => this;

        public async ValueTask DescribeAsync(NodeDescription description) => await ChangeAsync(() => disk.Description = description);

        public async ValueTask CreateVotesAsync(NodeDescription description, CancellationToken cancellationToken) =>
            await ChangeAsync(() => disk.Create(description));

        public ValueTask<ISlotStore> OpenVotesAsync(NodeDescription description) =>
            (disk._file, disk._acceptor) == (description.Store, description.Place)
                ? new(new Opened(disk, process, random))
                : throw new CorruptRecordException("The file is missing, or another store's.");

        public ValueTask<NodeNotes?> ReadNotesAsync() => new(disk._notes);

        public async ValueTask WriteNotesAsync(NodeNotes notes) => await ChangeAsync(() => disk._notes = notes);

        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            new(Read(shard, slot.Number));

        public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) => new(Enumerable.Range(0, limit)
            .Select(i => first.Number + (ulong)i).Select(slot => Read(shard, slot)).TakeWhile(row => row is not null).ToArray()!);

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken) =>
            ChangeAsync(() => shard == ReplicatedValue.Silos
                ? File.Write(slot, state, expected)
                : File.WriteOther(shard, slot, state, expected));

        public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
            new(File._storeNotes.GetValueOrDefault(name));

        public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
            string after, string before, int limit, CancellationToken cancellationToken) => new(File._storeNotes.Values
            .Where(note => string.CompareOrdinal(after, note.Name) < 0 && string.CompareOrdinal(note.Name, before) < 0)
            .Take(limit).ToArray());

        public async ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
            await ChangeAsync(() => File._storeNotes[note.Name] = note);

        public async ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
            await ChangeAsync(() => File._storeNotes.Remove(name));

        public IReadOnlyList<DamagedRecord> TakeDamaged() => _damaged.Take();

        private StoredSlot? Read(ShardKey chain, ulong slot) => chain != ReplicatedValue.Silos
            ? File._others.GetValueOrDefault((chain, slot))
            : File._rotten.Contains(slot)
            ? throw _damaged.Note(
                new DamagedRecord(ReplicatedValue.Silos, new Slot(slot), disk._rows[slot].Version), $"Slot {slot}",
                new FormatException("Rot."))
            : disk._rows.GetValueOrDefault(slot);

        private async ValueTask<T> ChangeAsync<T>(Func<T> change)
        {
            await process.PassAsync(TimeSpan.FromMilliseconds(3 * random.Fraction()));
            var result = change();
            await process.PassAsync(TimeSpan.FromMilliseconds(random.Fraction()));
            return result;
        }
    }
}
