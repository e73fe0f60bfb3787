using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>
/// Finds and repairs damaged and lost records of the key log, the chain that records each change of an API key (docs/operate/repair.md).
/// </summary>
/// <remarks>
/// The key log has no hash chain against which a recovered slot could be verified. But a backup has all changes of the keys in order, so
/// the intact slots before and after a damaged slot show which of those changes the damaged slot contained.
/// </remarks>
/// <param name="acceptors">The votes of each acceptor; null for one that is lost.</param>
/// <param name="entropy">For the ballots of the new records.</param>
/// <param name="cancellationToken">Cancels at any point.</param>
internal sealed class KeyLogRepair(IReadOnlyList<ISlotStore?> acceptors, IEntropy entropy, CancellationToken cancellationToken)
{
    private const string GiveUp = "Use a backup that was made after this change. Without one, give up the log with "
        + "'synod key create NAME --may administer --start-over' and this command's --data or --store. "
        + "Then repeat this command, and run 'synod key import'.";

    /// <summary>Why the log was not repaired; null if it is sound now.</summary>
    public string? Problem { get; private set; }

    /// <summary>How many records were written anew.</summary>
    public long Mended { get; private set; }

    /// <summary>Repairs all damaged records, or none.</summary>
    /// <param name="texts">The store of the key document: the JSON text that names the slot at which readers of the key log begin.</param>
    /// <param name="readSaved">Reads the keys of a backup; null if it has none.</param>
    public async Task RunAsync(IAccessStore texts, Func<AccessKeys?> readSaved)
    {
        var slots = await ReadAsync();
        if (!slots.Exists(slot => slot.IsDamaged))
        {
            return;
        }

        try
        {
            var text = await texts.ReadAsync(cancellationToken) ?? throw new FormatException("Its marker is missing. " + GiveUp);

            // The key document names the slot at which readers of the log begin. They ignore the earlier slots, and all slots if the
            // document names none. So those slots can be repaired with an empty value.
            var first = AccessKeys.Parse(text).MovedTo ?? ulong.MaxValue;
            var counted = slots.FindAll(slot => slot.Number >= first);
            var lost = counted.Exists(slot => slot.Value is null) ? Recover(counted, [.. readSaved()?.History(0) ?? []]) : [];
            foreach (var slot in slots.Where(slot => slot.IsDamaged))
            {
                await WriteAsync(slot, lost.GetValueOrDefault(slot.Number)?.ToString() ?? "");
            }
        }
        catch (FormatException e)
        {
            Problem = $"The key log cannot be repaired. {e.Message}";
        }
    }

    /// <summary>
    /// Reconstructs the changes of the lost slots from the key history in a backup. If consecutive slots are lost, the first of them gets
    /// all their changes.
    /// </summary>
    /// <exception cref="FormatException">The backup does not show which changes a lost slot had.</exception>
    private static Dictionary<ulong, KeyBatch> Recover(List<LogSlot> slots, List<KeyRecord> saved)
    {
        var sound = slots.SelectMany(slot => ChangesOf(slot, slots[0].Number), (slot, record) => (slot.Number, Record: record)).ToList();
        var erased = sound.Select(one => one.Record).Concat(saved).Where(record => record.Step == KeyStep.Forgotten)
            .Select(record => record.Author).ToHashSet();
        var lost = new Queue<ulong>(slots.Where(slot => slot.Value is null).Select(slot => slot.Number));
        var batches = new Dictionary<ulong, KeyBatch>();
        var next = 0;
        foreach (var (number, record) in sound.TakeWhile(_ => lost.Count > 0))
        {
            var at = saved.FindIndex(next, one => one.Erased() == record.Erased());
            if (at < 0 && lost.Peek() < number)
            {
                break;
            }

            if (lost.Peek() > number && at != next)
            {
                throw Unproved(lost.Peek());
            }

            while (lost.TryPeek(out var slot) && slot < number)
            {
                Take(lost.Dequeue(), at);
            }

            next++;
        }

        // One lost slot remains, and the backup has no change from any later slot. A backup contains only whole slots, so its remaining
        // changes must be those of the lost slot. The exception is changes without an author: those were made before the keys moved into
        // this log.
        if (lost.Count == 1 && next > 0 && next < saved.Count && (saved[next].ImportedBy ?? saved[next].By) is not null
            && !saved.Skip(next).Select(one => one.Erased()).Intersect(sound.Select(one => one.Record.Erased())).Any())
        {
            Take(lost.Dequeue(), saved.Count);
        }

        return lost.Count == 0 ? batches : throw Unproved(lost.Peek());

        void Take(ulong slot, int end)
        {
            KeyRecord[] records = [.. saved[next..end].Select(record => erased.Contains(record.Author) ? record.Erased() : record)];
            batches[slot] = new KeyBatch(records, IsImport: slot == slots[0].Number);
            next = end;
        }
    }

    private static FormatException Unproved(ulong slot) =>
        new($"Its slot {slot} is damaged or lost, and the source does not show which change of the API keys that slot had. {GiveUp}");

    private static IReadOnlyList<KeyRecord> ChangesOf(LogSlot slot, ulong first) =>
        slot.Value is { } value && ReplicatedValue.TextOf(value) is { } text && KeyBatch.Parse(text) is var batch
        && batch.IsImport == (slot.Number == first) ? batch.Records : [];

    private async Task<List<LogSlot>> ReadAsync()
    {
        var slots = new List<LogSlot>();
        while (true)
        {
            var slot = new Slot((ulong)slots.Count + 1);
            var records = await ReadAsync(slot);
            if (records.All(HasNoVote))
            {
                if (!await HasLaterRecordAsync(slot))
                {
                    return slots;
                }

                // A running server may have decided it meanwhile.
                records = await ReadAsync(slot);
            }

            // If a slot is decided, then among the votes of any majority, the one with the highest ballot has the chosen value.
            var isKnown = !records.Any(record => record.IsDamaged)
                || records.Count(record => !record.IsDamaged) >= Quorum.Majority(acceptors.Count);
            var vote = isKnown ? records.Select(record => record.State?.Vote).MaxBy(one => one?.Ballot) : null;
            slots.Add(new LogSlot(slot.Number, records, vote?.Value));
        }
    }

    private static bool HasNoVote(AcceptorRecord record) => record is { IsDamaged: false, State: null or { Vote: null } };

    private Task<AcceptorRecord[]> ReadAsync(Slot slot) => Task.WhenAll(
        acceptors.OfType<ISlotStore>().Select(votes => AcceptorRecord.ReadAsync(votes, ReplicatedValue.KeyLog, slot, cancellationToken)));

    private async Task<bool> HasLaterRecordAsync(Slot slot)
    {
        var later = await Task.WhenAll(ReplicatedValue.GapProbes.Select(distance => ReadAsync(new Slot(slot.Number + distance))));
        return later.SelectMany(records => records).Any(record => record.IsDamaged || record.State is not null);
    }

    // Write to all acceptors, including undamaged ones, since they may have voted for a value that was not chosen.
    private async Task WriteAsync(LogSlot slot, string recovered)
    {
        var ballot = new Ballot(Ballot.AboveAllRounds, ProposerIds.Draw(entropy));
        var state = new SlotState(ballot, new Vote(ballot, slot.Value ?? ReplicatedValue.ValueOf(recovered, set: 0, entropy)));
        foreach (var record in slot.Records)
        {
            var result = await record.Votes.WriteAsync(
                ReplicatedValue.KeyLog, new Slot(slot.Number), state, record.Version, cancellationToken);
            Mended += result.Written && (record.IsDamaged || slot.IsLost) ? 1 : 0;
        }
    }

    /// <summary>
    /// One slot of the key log with each acceptor's record. Its value is null if too many records are damaged or lost to determine it.
    /// </summary>
    private sealed record LogSlot(ulong Number, AcceptorRecord[] Records, ReadOnlyMemory<byte>? Value)
    {
        public bool IsLost => Records.All(HasNoVote);

        public bool IsDamaged => IsLost || Records.Any(record => record.IsDamaged);
    }
}
