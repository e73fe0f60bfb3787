namespace Synod.Ledger;

/// <content>Checks signed checkpoints against the blocks, and whether the auditor trusts the keys that the chain names for them.</content>
public sealed partial class ChainAuditor
{
    private int _checkpoints;
    private ulong _signedHeight;

    /// <summary>The height up to which a signed checkpoint vouches for the blocks; 0 for none.</summary>
    public ulong SignedHeight => _signedHeight;

    /// <summary>Checks a signed checkpoint of the chain as it is so far, or as it was after any earlier block.</summary>
    /// <param name="note">The signed note, text.</param>
    /// <exception cref="AuditException">It is not signed by the shard's key, or does not fit the chain.</exception>
    public void AddCheckpoint(string note)
    {
        Guard(() => Check(note));
    }

    /// <summary>
    /// Checks a signed checkpoint of a block beyond those audited so far. It vouches for all earlier blocks too.
    /// </summary>
    /// <param name="note">The signed note, text.</param>
    /// <param name="later">
    /// The headers of the blocks that are not in this audit, up to the one that is signed. Only their links are checked.
    /// </param>
    /// <exception cref="AuditException">It is not signed by the shard's key, or the headers do not lead to it.</exception>
    public void AddCheckpoint(string note, IReadOnlyList<BlockHeader> later)
    {
        Guard(() => Check(note, later));
    }

    private void Check(string text, IReadOnlyList<BlockHeader> later)
    {
        if (later.Count == 0 || _doubt is not null)
        {
            Check(text);
            return;
        }

        var checkpoint = Open(text);
        var height = _state.Height;
        var hash = _state.HeadHash;
        foreach (var header in later)
        {
            height++;
            if (header.Shard != _shard || header.Height != height || header.Previous != hash)
            {
                throw Fault(height, null, $"Its header does not name block {hash} as the one before.");
            }

            hash = header.Hash();
        }

        if (checkpoint.Height != height || checkpoint.BlockHash != hash)
        {
            throw Fault(checkpoint.Height, null, $"The checkpoint signs block {checkpoint.BlockHash}, and block {height} is {hash}.");
        }

        _checkpoints++;
        _signedHeight = _state.Height;
    }

    private void Check(string text)
    {
        var checkpoint = Open(text);
        var height = checkpoint.Height;
        if (_doubt is { } doubt && height >= doubt.Height)
        {
            var isConfirmed = height == doubt.Height && checkpoint.BlockHash == doubt.Hash;
            throw Fault(height == doubt.Height ? doubt.Resolve(isConfirmed, "its checkpoint") : doubt.Leave());
        }

        if (height > _state.Height)
        {
            throw Fault(height, null, $"The checkpoint is of a block that is missing: the chain ends with block {_state.Height}.");
        }

        if (_blocks[height].Difference(checkpoint) is { } difference)
        {
            throw Fault(height, null, difference);
        }

        _checkpoints++;
        _signedHeight = Math.Max(_signedHeight, height);
        if (_doubt is { } stillDoubtful && height == stillDoubtful.Height - 1)
        {
            throw Fault(stillDoubtful.Resolve(isConfirmed: false, "the checkpoint of the block before it"));
        }
    }

    private Checkpoint Open(string text)
    {
        if (_state.Height == 0)
        {
            throw Fault(null, null, "There is a checkpoint and no block.");
        }

        try
        {
            var note = SignedNote.Parse(text);
            var checkpoint = Checkpoint.Parse(note.Text);
            var signer = _state.Signers.Of(checkpoint.TreeSize) ?? _state.Signers[0];
            note.Open([VerifierKey.For(signer.Origin, signer.Key)]);
            return checkpoint.Origin == signer.Origin
                ? checkpoint
                : throw Fault(
                    checkpoint.Height, null, $"The checkpoint is of '{checkpoint.Origin}', and the chain is '{signer.Origin}'.");
        }
        catch (Exception e) when (e is FormatException or ProofException or ArgumentException)
        {
            throw Fault(null, null, $"A checkpoint does not hold. {e.Message}", e);
        }
    }

    /// <summary>The newest key vouches for the whole chain, and each key vouches for a successor that it has signed.</summary>
    private void CheckSigners()
    {
        var signers = _state.Signers;
        var isTrusted = signers.Select((_, i) => IsTrusted(i)).ToArray();
        if (TrustedKeys.Count == 0 || isTrusted[^1])
        {
            return;
        }

        // Two restores of one backup have the same signed note, so only the keys' names say which of them counts.
        var missing = TrustedKeys.Select(key => Timeline.Of(key.Name)).FirstOrDefault(one => !one.IsFirst && signers.EndOf(one) == 0);
        if (!missing.IsFirst && signers.Setbacks().LastOrDefault() is { } setback)
        {
            throw FaultAt(setback.Position, $"The chain goes on in {setback.Timeline}, and the trusted keys in {missing}.");
        }

        var unsigned = signers.Count - 1;
        while (unsigned > 0 && !signers[unsigned].Signature.IsEmpty)
        {
            if (isTrusted[--unsigned])
            {
                return;
            }
        }

        if (unsigned > 0 && Array.IndexOf(isTrusted, true) >= 0)
        {
            throw FaultAt(
                signers[unsigned].Position,
                "Another key signs from here on, and the one before has not signed for it: it was lost, or the store is a copy. If you "
                + $"know the new key to be the right one, trust it: {VerifierKey.For(signers[unsigned].Origin, signers[unsigned].Key)}");
        }

        throw Fault(
            1, 0,
            $"The chain is not signed by the key that it must have, '{TrustedKeys[0].Name}': it is '{signers[0].Origin}', or has another.");
    }

    // An old key can sign a second successor, for example when it is stolen. Only the successor in the chain counts.
    private bool IsTrusted(int index)
    {
        var signers = _state.Signers;
        return TrustedKeys.Any(key => key.Name == signers[index].Origin && key.PublicKey.Span.SequenceEqual(signers[index].Key.Span)
            && (key.Replacement is not { } known
                || (index + 1 < signers.Count ? signers.ChangeAt(index + 1) == known : _state.TreeSize <= known.TreeSize)));
    }
}
