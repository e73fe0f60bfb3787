using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <content>Leaves erased metadata out of the blocks, since an acceptor that has missed an erasure still returns it.</content>
internal sealed partial class ChosenBlocks
{
    // Guarded by _lock. By a block's height, the positions in it whose erased metadata an acceptor may still have.
    private readonly Dictionary<ulong, HashSet<int>> _hidden = [];

    /// <summary>
    /// True if the notes of missed erasures could not be read. A metadata update could then copy erased pairs into a new entry, so it
    /// needs <see cref="HideNotedAsync"/> first. Only for the shard's loop.
    /// </summary>
    public bool LacksNotes { get; private set; }

    /// <summary>
    /// Leaves the metadata of some entries out of a block, whichever acceptor it is read from. Call <see cref="Forget"/> afterwards.
    /// </summary>
    public void Hide(ulong height, IEnumerable<int> positions)
    {
        lock (_lock)
        {
            _hidden[height] = [.. _hidden.GetValueOrDefault(height) ?? [], .. positions];
        }
    }

    /// <summary>After a recovery, hides what earlier processes have erased, or sets <see cref="LacksNotes"/>.</summary>
    public async ValueTask HideEarlierErasuresAsync(ShardState state, CancellationToken cancellationToken)
    {
        // A consortium member records its erasures under a name with its own prefix.
        if (!state.Settings.Keys.Any(name => name.EndsWith(MetadataErased.SettingName, StringComparison.Ordinal)))
        {
            return;
        }

        try
        {
            await HideNotedAsync(cancellationToken);
        }
        catch (NoQuorumException)
        {
            // The notes are in other tables than the votes, and payments must not depend on those.
            LacksNotes = true;
        }
    }

    /// <summary>Reads the notes of missed erasures, hides the entries that they list, and clears the cache.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask HideNotedAsync(CancellationToken cancellationToken)
    {
        foreach (var (_, missed) in await new ErasureNotes(acceptors.Store, time).ReadAsync(cancellationToken))
        {
            if (missed?.Ledger == shard.Ledger.Value && missed.Shard == shard.Number)
            {
                Hide(missed.Slot, missed.Positions);
            }
        }

        Forget();
        LacksNotes = false;
    }

    private HashSet<int>? FindHidden(ulong height)
    {
        lock (_lock)
        {
            return _hidden.GetValueOrDefault(height);
        }
    }
}
