using System.Text;
using Synod.Consensus;
using Synod.Engine.Access;
using Synod.Engine.Votes;

namespace Synod.Simulation;

/// <summary>What the administrators were told about each key, against which the processes' keys are checked.</summary>
internal sealed class KeyChecker(World world)
{
    private readonly Dictionary<string, (string Secret, TimeSpan At)> _created = [];
    private readonly Dictionary<string, TimeSpan> _revoked = [];
    private readonly HashSet<string> _mayBeRevoked = [];

    public IReadOnlyList<string> Created => [.. _created.Keys];

    public IReadOnlyList<string> Revoked => [.. _revoked.Keys];

    public void NoteCreated(string name, string secret) =>
        Require(_created.TryAdd(name, (secret, world.Now)), Checkers.AcknowledgedOnce, $"Two keys were made as {name}.");

    public void NoteRevoking(string name) => _mayBeRevoked.Add(name);

    public void NoteRevoked(string name) => _revoked.TryAdd(name, world.Now);

    /// <summary>Requires that a process's keys reflect all changes that were acknowledged before a time.</summary>
    public void RequireAsOf(TimeSpan time, AccessKeys? keys, SimProcess process)
    {
        Require(keys is not null, Checkers.KeysHold, $"{process} is open to all.");
        foreach (var (name, (secret, at)) in _created.Where(key => key.Value.At < time))
        {
            var isValid = keys?.Find(secret) is not null;
            Require(isValid || _mayBeRevoked.Contains(name), Checkers.KeysHold, $"{process} lacks {name}, which was made at {at}.");
            Require(
                !isValid || _revoked.GetValueOrDefault(name, time) >= time, Checkers.KeysHold, $"{process} accepts the revoked {name}.");
        }
    }

    public void RequireErased(string name, SlotDisk disk, ulong slots)
    {
        for (var slot = new Slot(1); slot.Number <= slots; slot = slot.Next)
        {
            var text = Encoding.Latin1.GetString((disk.Rows.Find(ReplicatedValue.KeyLog, slot)?.State.Vote?.Value ?? default).Span);
            Require(
                !text.Contains($"\"{name}\"", StringComparison.Ordinal), Checkers.KeysHold,
                $"Slot {slot} of acceptor {disk.Acceptor + 1} has the erased name {name}.");
        }
    }

    private void Require(bool holds, string checker, string otherwise)
    {
        if (!holds && world.Failure is null)
        {
            world.Fail(new SimulationFailedException(checker, otherwise));
        }
    }
}
