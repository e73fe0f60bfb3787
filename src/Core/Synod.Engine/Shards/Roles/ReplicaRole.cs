using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// The role of a shard on a read replica (docs/operate/followers.md). It runs no loop: the replication code stores the source's blocks and
/// applies them to the chain. The shard serves reads from that state, however stale it is, and refuses all commands.
/// </summary>
internal sealed class ReplicaRole(LoadedShard shard, ShardParts parts) : IShardRole
{
    /// <summary>Returns the role of a shard that is known to belong to a read replica.</summary>
    public static ReplicaRole Of(Shard shard) => (ReplicaRole)shard.Role;

    public Task RunAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("A follower's copy has no loop.");

    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        Shard.AnswerAll(commands, new CommandResult.Failed(Shard.OnlyFollows));

    // A read as of a time is final only once a block of that time or later exists. A read replica cannot make one, so it refuses later
    // times.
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

    // A read replica makes no blocks, so it needs no protection against jumps of the system clock.
    public ClockReading ReadClock(bool accepts = false) =>
        ClockReading.Unguarded(parts.Ports.Time, parts.Chain.Observe(state => state.HeadTimestamp));

    /// <summary>Makes the replica's shard available for reads, provided that it has at least one block.</summary>
    public void Open()
    {
        if (parts.Chain.State.Height > 0)
        {
            parts.Life.Open();
        }
    }

    /// <summary>Stops the replica's shard permanently, because of a fault that needs an operator.</summary>
    public void Stop(Exception why) => parts.Life.Stop(why);

    /// <summary>Stops serving reads from the replica's shard, because its ledger was deleted and its data is about to be purged.</summary>
    public void Close()
    {
        parts.Life.End(UnavailableException.Deleted(shard.Key.Ledger));
        parts.Blocks.Forget();
    }

    /// <summary>Frees the cached blocks of a replica's shard that was closed for being idle.</summary>
    public void Forget() => parts.Blocks.Forget();

    /// <summary>Returns the Merkle leaf hash of an entry, which must already be replicated.</summary>
    public async ValueTask<Hash256> LeafAsync(ulong position) =>
        MerkleHash.Leaf((await parts.Blocks.OfEntryAsync(position, CancellationToken.None)).BytesOf(position).Span);

    /// <summary>
    /// Checks whether the tree of a checkpoint is a prefix of the replicated chain. Returns true if it is, false if the histories differ,
    /// and null if the replica still has too few entries after <paramref name="wait"/>.
    /// </summary>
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

    /// <summary>Applies to this replica an erasure of metadata that its source has recorded. It is safe to call again.</summary>
    /// <exception cref="StoreException">Some of the metadata may be left.</exception>
    public async ValueTask EraseAsync(MetadataErased erased)
    {
        if (!await shard.Eraser.TryRepeatAsync(erased))
        {
            throw new StoreException($"The remains of the metadata of the {erased.Owner} cannot be destroyed now.");
        }
    }

    /// <summary>
    /// Waits until the entries for these steps have been replicated from the source. Each step commits or releases this shard's prepared
    /// part of a cross-shard transaction. A read of cross-shard data needs the steps, and a read replica cannot execute them itself.
    /// </summary>
    /// <exception cref="UnavailableException">The entries do not arrive in time.</exception>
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
