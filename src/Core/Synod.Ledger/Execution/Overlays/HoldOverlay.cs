using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>The changes of a block to holds, over those of the state.</summary>
internal sealed class HoldOverlay(HoldBook holds)
{
    private readonly ChunkedList<HoldDraft> _touched = new();

    // The rows of _touched by the hashes of their ids. A transaction has several if it is held again after an abort.
    private readonly RowHashes _rows = new();

    // The accounts whose holds the block changed, by place, with their sums after it. Null until a sum is needed: most blocks need none.
    private Dictionary<int, Held>? _sums;
    private bool _hasMadeOthers;

    /// <summary>The holds that the block made, reduced or ended, in the order of first touch.</summary>
    public ChunkedList<HoldDraft> Touched => _touched;

    /// <summary>True if no account has a hold.</summary>
    public bool AreNone => holds.Count == 0 && _touched.Count == 0;

    /// <summary>True if every hold, if there is any, is a <see cref="PlacedHold.IsSmallCredit">small credit</see>.</summary>
    public bool AreSmallCredits => holds.AreSmallCredits && !_hasMadeOthers;

    /// <summary>Finds the open hold of a transaction.</summary>
    public bool TryGet(TransactionId id, [NotNullWhen(true)] out Hold? hold)
    {
        hold = TryGet(id, id.GetHashCode(), out var placed) ? placed.Hold : null;
        return hold is not null;
    }

    /// <summary>Finds the open hold of a transaction, for a caller that has the id's hash.</summary>
    public bool TryGet(TransactionId id, int hash, out PlacedHold placed)
    {
        var row = FindNewest(id, hash);
        if (row < 0)
        {
            return holds.TryGet(id, out placed);
        }

        placed = _touched[row].Placed;
        return _touched[row].IsOpen;
    }

    /// <summary>True if the account at a place has an open hold that was prepared at or after a position.</summary>
    public bool HasFrom(int place, ulong position)
    {
        var untouched = holds.Of(place).TakeWhile(hold => hold.Position >= position)
            .Where(hold => FindNewest(hold.Id, hold.Id.GetHashCode()) < 0);
        var touched =
            from row in Enumerable.Range(0, _touched.Count)
            let draft = _touched[row]
            where draft.IsOpen && draft.Placed.Concerns(place) && draft.Placed.Hold.Position >= position
            select draft;
        return untouched.Any() || touched.Any();
    }

    /// <summary>The sum of the holds on the account at a place.</summary>
    public Held HeldOf(int place)
    {
        if (AreNone)
        {
            return default;
        }

        return Sums().TryGetValue(place, out var sum) ? sum : holds.HeldOf(place);
    }

    /// <summary>Records a new hold.</summary>
    /// <param name="placed">The hold.</param>
    /// <param name="hash">The hash of its id.</param>
    public void Make(in PlacedHold placed, int hash)
    {
        Append(new HoldDraft(placed, IsNew: true, IsOpen: true), hash);
        _hasMadeOthers |= !placed.IsSmallCredit;
        Add(placed);
    }

    /// <summary>Ends an open hold.</summary>
    /// <param name="placed">The hold.</param>
    /// <param name="hash">The hash of its id.</param>
    public void End(in PlacedHold placed, int hash)
    {
        Touch(placed, hash, isOpen: false);
        Subtract(placed);
    }

    /// <summary>Stores the rest of an open hold after a part of it is posted.</summary>
    public void Reduce(in PlacedHold placed, in PlacedHold left)
    {
        Touch(left, left.Hold.Id.GetHashCode(), isOpen: true);
        Subtract(placed);
        Add(left);
    }

    /// <summary>Applies the block's changes to the state.</summary>
    public void MergeInto(HoldBook target)
    {
        // In this order an aborted attempt is removed before the next one is added.
        for (var row = 0; row < _touched.Count; row++)
        {
            ref readonly var draft = ref _touched[row];
            switch (draft)
            {
                case { IsNew: true, IsOpen: true }:
                    target.Add(draft.Placed);
                    break;
                case { IsNew: false, IsOpen: true }:
                    target.Reduce(draft.Placed);
                    break;
                case { IsNew: false, IsOpen: false }:
                    target.Remove(draft.Placed.Hold.Id);
                    break;
            }
        }
    }

    private int FindNewest(TransactionId id, int hash)
    {
        var newest = -1;
        for (var row = _rows.First(hash, out var at); row >= 0; row = _rows.Next(hash, ref at))
        {
            if (row > newest && _touched[row].Placed.Hold.Id == id)
            {
                newest = row;
            }
        }

        return newest;
    }

    private void Touch(in PlacedHold placed, int hash, bool isOpen)
    {
        var row = FindNewest(placed.Hold.Id, hash);
        if (row >= 0)
        {
            _touched[row] = new HoldDraft(placed, _touched[row].IsNew, isOpen);
        }
        else
        {
            Append(new HoldDraft(placed, IsNew: false, isOpen), hash);
        }
    }

    private void Append(in HoldDraft draft, int hash)
    {
        _rows.Add(hash, _touched.Count);
        _touched.Add() = draft;
    }

    private Dictionary<int, Held> Sums()
    {
        if (_sums is not null)
        {
            return _sums;
        }

        _sums = [];
        for (var row = 0; row < _touched.Count; row++)
        {
            var (placed, isNew, isOpen) = _touched[row];
            if (!isNew && holds.TryGet(placed.Hold.Id, out var before))
            {
                Subtract(before);
            }

            if (isOpen)
            {
                Add(placed);
            }
        }

        return _sums;
    }

    private void Add(in PlacedHold placed)
    {
        if (_sums is null)
        {
            return;
        }

        for (var i = 0; i < placed.Count; i++)
        {
            var (place, held) = placed[i];
            SumOf(place) += held;
        }
    }

    private void Subtract(in PlacedHold placed)
    {
        if (_sums is null)
        {
            return;
        }

        for (var i = 0; i < placed.Count; i++)
        {
            var (place, held) = placed[i];
            SumOf(place) -= held;
        }
    }

    private ref Held SumOf(int place)
    {
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_sums!, place, out var exists);
        if (!exists)
        {
            sum = holds.HeldOf(place);
        }

        return ref sum;
    }
}

/// <summary>A hold that a block made, reduced or ended.</summary>
/// <param name="Placed">The hold.</param>
/// <param name="IsNew">True if this block made it.</param>
/// <param name="IsOpen">False if this block ended it.</param>
internal readonly record struct HoldDraft(PlacedHold Placed, bool IsNew, bool IsOpen);
