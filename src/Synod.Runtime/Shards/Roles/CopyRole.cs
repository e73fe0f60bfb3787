using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// A read replica's copy of a shard (docs/operate/followers.md). It has no loop: the read replica writes the votes and the chain, and the
/// shard answers reads from them, however old they are.
/// </summary>
internal sealed class CopyRole(ShardIncarnation shard, ShardParts parts) : IShardRole
{
    /// <summary>The role of a read replica's shard.</summary>
    public static CopyRole Of(Shard shard) => (CopyRole)shard.Role;

    public Task RunAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("A follower's copy has no loop.");

    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        Shard.AnswerAll(commands, new CommandResult.Failed(Shard.OnlyFollows));

    // Only a block shows that a time is past, and a copy cannot make one.
    public Task ConfirmAsync(Timestamp time)
    {
        var newest = parts.Chain.Read(state => state.HeadTimestamp);
        if (time > newest)
        {
            throw new UnavailableException(
                UnavailableReason.Follower,
                $"This read replica knows shard {shard.Key.Number} only up to {newest}: ask the service it follows.");
        }

        return Task.CompletedTask;
    }

    // A copy makes no blocks, so its clock needs no guard.
    public ClockReading ReadClock(bool accepts = false) =>
        ClockReading.Unguarded(parts.Ports.Time, parts.Chain.Observe(state => state.HeadTimestamp));

    /// <summary>Lets a copy answer, as soon as it has its first block.</summary>
    public void Open()
    {
        if (parts.Chain.State.Height > 0)
        {
            parts.Life.Open();
        }
    }

    /// <summary>Stops a copy permanently, because of a fault that needs an operator.</summary>
    public void Stop(Exception why) => parts.Life.Stop(why);

    /// <summary>Ends the reads of a copy that is to be purged.</summary>
    public void Close()
    {
        parts.Life.End(UnavailableException.Deleted(shard.Key.Ledger));
        parts.Blocks.Forget();
    }

    /// <summary>Frees the cached blocks of an idle copy that was closed.</summary>
    public void Forget() => parts.Blocks.Forget();

    /// <summary>The leaf hash of an entry that the copy has.</summary>
    public async ValueTask<Hash256> LeafAsync(ulong position) =>
        MerkleHash.Leaf((await parts.Blocks.OfEntryAsync(position, CancellationToken.None)).BytesOf(position).Span);

    /// <summary>True if a copy begins with a tree, false if with another one; null if it is still shorter after a wait.</summary>
    public async ValueTask<bool?> HasCopiedAsync(Checkpoint tree, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (!await UntilAsync(state => state.TreeSize >= tree.TreeSize, wait, cancellationToken))
        {
            return null;
        }

        var (size, root) = parts.Chain.Read(state => (state.TreeSize, state.TreeRoot));
        var path = await parts.Reads.ProveGrowthAsync(tree.TreeSize, size, cancellationToken);
        return ConsistencyProof.Verify(tree.TreeSize, size, tree.Root, root, path);
    }

    /// <summary>Repeats an erasure that the source has recorded. Repeating it again is harmless.</summary>
    /// <exception cref="StoreException">Some of the metadata may be left.</exception>
    public async ValueTask EraseAsync(MetadataErased erased)
    {
        if (!await shard.TryRepeatErasureAsync(erased))
        {
            throw new StoreException($"The remains of the metadata of the {erased.Owner} cannot be destroyed now.");
        }
    }

    /// <summary>Waits until a copy has the source's entries for these steps, which a reader needs and cannot write here.</summary>
    /// <exception cref="UnavailableException">They do not arrive in time.</exception>
    public async ValueTask AwaitCopiedAsync(IReadOnlyList<Command> steps, CancellationToken cancellationToken)
    {
        if (!await UntilAsync(state => !steps.Any(step => IsOpen(step, state)), parts.Options.SubmitTimeout, cancellationToken))
        {
            throw new UnavailableException(
                UnavailableReason.Follower, "This read replica has a part of a transaction across shards, and the rest does not arrive.");
        }

        static bool IsOpen(Command step, ShardState state) => step switch
        {
            CommitHold commit => state.TryGetHold(commit.Id, out var hold) && hold.Awaits(commit),
            ReleaseHold release => state.TryGetHold(release.Id, out var hold) && hold.Position == release.Position,
            _ => false,
        };
    }

    private async ValueTask<bool> UntilAsync(Func<ShardState, bool> condition, TimeSpan wait, CancellationToken cancellationToken)
    {
        var start = parts.Ports.Time.GetTimestamp();
        while (true)
        {
            var (isMet, size) = parts.Chain.Read(state => (condition(state), state.TreeSize));
            if (isMet)
            {
                return true;
            }

            var left = wait - parts.Ports.Time.GetElapsedTime(start);
            if (left <= TimeSpan.Zero || !await parts.Reads.GrowthAsync(size, left, cancellationToken))
            {
                return false;
            }
        }
    }
}
