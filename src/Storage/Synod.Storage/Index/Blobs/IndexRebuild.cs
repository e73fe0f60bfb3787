using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// Writes a shard's index anew while the service runs. The blocks go into a new generation with a manifest of its own, which replaces the
/// manifest in use once it has reached its height.
/// </summary>
/// <param name="open">Opens the index of a new generation.</param>
/// <param name="options">The options of that index.</param>
internal sealed class IndexRebuild(Func<string, BlobShardIndex> open, BlobIndexOptions options)
{
    private const int MaxStarts = 10;

    /// <summary>Rebuilds a shard's index.</summary>
    /// <param name="replay">Appends the chosen blocks to an index: up to a given one at least, unless the votes end before it.</param>
    /// <param name="force">True to replace a manifest that is ahead of the votes.</param>
    /// <returns>The height of the new index.</returns>
    /// <exception cref="StoreException">The blobs or the votes fail, or the index is ahead of the votes.</exception>
    public async Task<ulong> RunAsync(ShardKey shard, Func<IShardIndex, BlockRow?, Task> replay, bool force)
    {
        var erasures = new RebuildErasures();
        for (var starts = 0; starts < MaxStarts; starts++)
        {
            var generation = options.DrawName();
            await using var index = open(generation);
            erasures.BeginPass();
            index.Erasures = erasures;
            await index.ProbeAsync();
            var draft = new Draft(index, index.BlobsOf(shard), generation);
            if (await TryAsync(draft, replay, force) is { } height)
            {
                return height;
            }
        }

        throw new StoreException($"Erasures or other rebuilds keep overtaking the rebuild of {shard}. Run it again later.");
    }

    // Null if the rebuild must start over: it may have indexed a term that is erased.
    private static async Task<ulong?> TryAsync(Draft draft, Func<IShardIndex, BlockRow?, Task> replay, bool force)
    {
        var start = (await draft.Blobs.ReadManifestAsync(ShardBlobs.Manifest)).Manifest;
        try
        {
            while (true)
            {
                var current = (await draft.Blobs.ReadManifestAsync(ShardBlobs.Manifest)).Manifest;
                if (!IsSameLineage(start, current))
                {
                    return null;
                }

                var built = await BuildAsync(draft, index => replay(index, current?.Newest?.ToRow()));
                if (draft.Index.Erasures is { HasErasedTerms: true })
                {
                    return null;
                }

                if (built.Height < current?.Height && !force)
                {
                    throw new StoreException(
                        $"The index of {draft.Blobs.Shard} has block {current.Height}, and the votes end at block {built.Height}. "
                        + "Votes were lost: restore them. To replace the index anyway, add --force.");
                }

                if (await TryPromoteAsync(draft, built, start, current?.Height ?? 0))
                {
                    return built.Height;
                }
            }
        }
        catch (StoreException) when (!draft.MayBeInUse)
        {
            // An erasure deletes the generations of running rebuilds.
            if (IsSameLineage(start, (await draft.Blobs.ReadManifestAsync(ShardBlobs.Manifest)).Manifest))
            {
                throw;
            }

            return null;
        }
        finally
        {
            await draft.Index.CloseAsync(draft.Blobs.Shard, CancellationToken.None);
            await draft.Blobs.DeleteAsync(draft.MayBeInUse ? [] : [$"{draft.Generation}/"]);
        }
    }

    // Holders may publish the first generation meanwhile. Any other is that of a rebuild, which has deleted this one's.
    private static bool IsSameLineage(BlobManifest? start, BlobManifest? current) => (start?.Erasures ?? 0) == (current?.Erasures ?? 0)
        && (start?.Generation == current?.Generation || (start is null && current?.Generation == BlobShard.FirstGeneration));

    private static async Task<BlobManifest> BuildAsync(Draft draft, Func<IShardIndex, Task> replay)
    {
        await replay(draft.Index);
        var held = await draft.Index.OpenAsync(draft.Blobs.Shard, CancellationToken.None);
        await held.MakeRoomAsync(() => true);
        await held.WhenIdleAsync();

        // A job whose answer was lost may still replace this manifest. It deletes nothing, so this one stays valid.
        return held.Manifest;
    }

    // False if the manifest in use has changed too much since the chain was read, or during the write.
    private static async Task<bool> TryPromoteAsync(Draft draft, BlobManifest built, BlobManifest? start, ulong knownHeight)
    {
        var (current, version) = await draft.Blobs.ReadManifestAsync(ShardBlobs.Manifest);
        if (!IsSameLineage(start, current) || current?.Height > Math.Max(built.Height, knownHeight))
        {
            return false;
        }

        // From here on only the holders may change the generation. Other generations are listed first, as for any manifest.
        await draft.Index.CloseAsync(draft.Blobs.Shard, CancellationToken.None);
        var folders = await draft.Blobs.ListAsync("");
        draft.MayBeInUse = true;
        var next = built with { Erasures = current?.Erasures ?? 0 };
        if (await draft.Blobs.WriteManifestAsync(ShardBlobs.Manifest, next, version) is null)
        {
            // A write whose response was lost conflicts with its own retry.
            var (stored, _) = await draft.Blobs.ReadManifestAsync(ShardBlobs.Manifest);
            if (stored?.Generation != draft.Generation)
            {
                draft.MayBeInUse = false;
                return false;
            }
        }

        await draft.Blobs.DeleteAsync(
            [$"{draft.Generation}/{ShardBlobs.Manifest}", .. folders.Except([ShardBlobs.Manifest, $"{draft.Generation}/"])]);
        return true;
    }

    private sealed record Draft(BlobShardIndex Index, ShardBlobs Blobs, string Generation)
    {
        /// <summary>True once the manifest in use may name the generation.</summary>
        public bool MayBeInUse { get; set; }
    }
}
