using Synod.Proofs;

namespace Synod.Runtime;

/// <content>
/// A follower's copy of a shard (docs/operate/followers.md). Its loop never runs: the follower writes the votes and the chain, and the
/// shard answers reads from them, however old they are.
/// </content>
public sealed partial class Shard
{
    /// <summary>The refusal of everything that a follower cannot do.</summary>
    public static UnavailableException OnlyFollows => new(
        UnavailableReason.Follower, "This is a follower. It answers reads from its copy, which may be behind: ask the service it follows.");

    internal bool IsCopy => _ports.CopiedSignature is not null;

    /// <summary>The chain. Outside the loop only a follower writes it, and only that of a copy.</summary>
    internal ShardChain Chain => _chain;

    /// <summary>Lets a copy answer, as soon as it has its first block.</summary>
    internal void OpenCopy()
    {
        if (_chain.State.Height > 0)
        {
            _unavailable = null;
        }
    }

    /// <summary>Stops a copy for good, because of a fault that needs an operator.</summary>
    internal void StopCopy(Exception why) => Stop(why);

    /// <summary>Ends the reads of a copy that is to be purged.</summary>
    internal void CloseCopy()
    {
        End(UnavailableException.Deleted(Key.Ledger));
        _blocks.Forget();
    }

    /// <summary>The leaf hash of an entry that the copy has.</summary>
    internal async ValueTask<Hash256> LeafOfCopyAsync(ulong position) =>
        MerkleHash.Leaf((await _blocks.OfEntryAsync(position, CancellationToken.None)).BytesOf(position).Span);

    /// <summary>True if a copy begins with a tree, false if with another one; null if it is still shorter after a wait.</summary>
    internal async ValueTask<bool?> HasCopiedAsync(Checkpoint tree, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (!await AwaitCopyAsync(state => state.TreeSize >= tree.TreeSize, wait, cancellationToken))
        {
            return null;
        }

        var (size, root) = Read(state => (state.TreeSize, state.TreeRoot));
        var path = await _reads.ProveGrowthAsync(tree.TreeSize, size, cancellationToken);
        return ConsistencyProof.Verify(tree.TreeSize, size, tree.Root, root, path);
    }

    /// <summary>Repeats an erasure that the source has recorded. Repeating it again is harmless.</summary>
    /// <exception cref="StoreException">Some of the metadata may be left.</exception>
    internal async ValueTask EraseCopyAsync(MetadataErased erased)
    {
        if (!await TryRepeatAsync(erased))
        {
            throw new StoreException($"The remains of the metadata of the {erased.Owner} cannot be destroyed now.");
        }
    }

    /// <returns>False if an acceptor may still have some of the metadata.</returns>
    private async ValueTask<bool> TryRepeatAsync(MetadataErased erased)
    {
        // In a consortium, a faulty member may name the entries of others.
        var entries = new List<ulong>();
        foreach (var entry in erased.Entries.Where(entry => entry < _chain.State.TreeSize))
        {
            if (MetadataOwner.Of((await _blocks.OfEntryAsync(entry, CancellationToken.None)).Entry(entry)) == erased.Owner)
            {
                entries.Add(entry);
            }
        }

        return await EraseEntriesAsync(entries) is { Missing.Count: 0 };
    }

    /// <summary>Waits until a copy has the source's entries for these steps, which a reader needs and cannot write here.</summary>
    /// <exception cref="UnavailableException">They do not arrive in time.</exception>
    internal async ValueTask AwaitCopiedAsync(IReadOnlyList<Command> steps, CancellationToken cancellationToken)
    {
        if (!await AwaitCopyAsync(state => !steps.Any(step => IsOpen(step, state)), _options.SubmitTimeout, cancellationToken))
        {
            throw new UnavailableException(
                UnavailableReason.Follower, "This follower has a part of a transaction across shards, and the rest does not arrive.");
        }

        static bool IsOpen(Command step, ShardState state) => step switch
        {
            CommitHold commit => state.TryGetHold(commit.Id, out var hold) && hold.Position == commit.Position
                && !(hold.LastCapture >= commit.Decision.Position),
            ReleaseHold release => state.TryGetHold(release.Id, out var hold) && hold.Position == release.Position,
            _ => false,
        };
    }

    private async ValueTask<bool> AwaitCopyAsync(Func<ShardState, bool> isThere, TimeSpan wait, CancellationToken cancellationToken)
    {
        var start = _ports.Time.GetTimestamp();
        while (_chain.Read(state => isThere(state) ? default(ulong?) : state.TreeSize) is { } size)
        {
            var left = wait - _ports.Time.GetElapsedTime(start);
            if (left <= TimeSpan.Zero || !await _reads.GrowthAsync(size, left, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    // Only a block shows that a time is past, and a copy cannot make one.
    private void RequireCopied(Timestamp time)
    {
        if (_chain.Read(state => state.HeadTimestamp) is var newest && time > newest)
        {
            throw new UnavailableException(
                UnavailableReason.Follower, $"This follower knows shard {Key.Number} only up to {newest}: ask the service it follows.");
        }
    }
}
