namespace Synod.Ledger;

/// <content>The limit on the state that a block's commands add.</content>
public sealed partial class BlockDraft
{
    // Asked once, at the first command that adds state. A recreated draft inherits it, so that its commands have the same outcomes.
    private long? _room;
    private long _addedBytes;
    private Refusal? _beyondRoom;

    /// <summary>Null for no limit.</summary>
    public IStateLimit? StateLimit { get; set; }

    /// <summary>True for a successor with no more transfers than its reservation. It needs no room, even with longer ids.</summary>
    private bool FitsInPlaceOf(PendingVoided? release, Entry entry) => release is not null && entry is TransactionEntry successor
        && Overlay.Pendings.TryGetOpen(release.Id, out var replaced) && successor.Transfers.Count <= replaced.Transfers.Count;

    private Refusal? RefusalOfGrowth(long bytes)
    {
        if (bytes == 0 || StateLimit is null)
        {
            return null;
        }

        _room ??= StateLimit.FindRoom();
        return _addedBytes + bytes > _room ? _beyondRoom ??= StateLimit.Refuse() : null;
    }
}
