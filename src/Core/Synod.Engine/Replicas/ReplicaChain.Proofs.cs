using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <content>Verifies the signatures of fetched blocks, and compares the replicated chain with a source's chain to detect forks.</content>
internal sealed partial class ReplicaChain
{
    /// <summary>Returns the height of a source's newest checkpoint of a shard. The checkpoint's signature is not verified.</summary>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    public static async ValueTask<ulong> ReadHeightAsync(IBlockSource source, ShardKey shard, CancellationToken stop) =>
        (await ProveAsync(source, shard, 0, null, stop)).Checkpoint.Height;

    /// <summary>Checks that a source's chain and the replicated chain have not forked: one must be a prefix of the other.</summary>
    /// <remarks>It may run while blocks are copied.</remarks>
    /// <returns>True if the source has all blocks that this replica has.</returns>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    /// <exception cref="DiscrepancyException">The two chains have forked.</exception>
    public async ValueTask<bool> CompareAsync(IBlockSource source, CancellationToken stop)
    {
        if (Chain.Read(state => state.Head) is not { } head)
        {
            return true;
        }

        var (proof, theirs) = await ProveAsync(source, 0, null, stop);
        if (theirs.Height > head.Height)
        {
            if (Continues((await ProveAsync(source, head.TreeSize, theirs.Height, stop)).Proof, head))
            {
                return true;
            }

            // The chains have forked. Prefer the source's checkpoint at this replica's height as evidence, since two different checkpoints
            // of one height contradict each other without any further proof.
            if (await ProveAsync(source, 0, head.Height, stop) is var same && same.Checkpoint.BlockHash != head.Hash())
            {
                (proof, theirs) = same;
            }
        }
        else if ((await Chain.Index.BlockAsync(Key, theirs.Height, CancellationToken.None))?.Hash == theirs.BlockHash)
        {
            return theirs.Height == head.Height;
        }

        var height = Math.Min(theirs.Height, head.Height);
        var signers = Shard.Read(state => state.Signers);
        var timeline = Timeline.Of(theirs.Origin);
        var guilt = signers.Members is null && timeline != signers.Newest!.Timeline
                ? $"It is in {timeline}, and this copy in {signers.Newest.Timeline}: one has blocks that the other lost in a recovery with "
                    + "data loss."
            : FindProblem(proof.Note, VerifiersOf(theirs.Origin, signers)) is null ? "The service's key has signed both."
            : "No trusted key has signed the other one.";
        throw await AccuseAsync(
            source, $"It has another history of {Key} than this copy, at block {height} or before. {guilt}", proof.Note.ToString(), height);
    }

    /// <summary>
    /// Returns the checkpoint with all signatures removed except those of trusted keys; null if no trusted key has signed it, or a trusted
    /// key's signature is invalid.
    /// </summary>
    public SignedNote? KeepTrusted(SignedNote checkpoint, string origin)
    {
        var keys = VerifiersOf(origin, Shard.Read(state => state.Signers));
        var lines = checkpoint.Signatures.Where(line => keys.Any(key => (key.Name, key.KeyId) == (line.Name, line.KeyId)));
        return FindProblem(checkpoint, keys) is null ? new SignedNote(checkpoint.Text, [.. lines.DistinctBy(line => line.KeyId)]) : null;
    }

    /// <summary>
    /// Verifies fetched blocks, and returns the longest prefix of them that is hash-linked and covered by a checkpoint from a trusted key.
    /// The result is never empty.
    /// </summary>
    /// <param name="source">The source that sent the blocks.</param>
    /// <param name="first">
    /// The result of executing the first block. Its signing key must have signed the checkpoints of all returned blocks.
    /// </param>
    /// <param name="stop">Stops the waiting.</param>
    private async ValueTask<List<VerifiedBlock>> VerifyAsync(
        IBlockSource source, BlockDraft first, SignedBlock[] blocks, CancellationToken stop)
    {
        var key = _trust.VerifierOf(Key, first.Origin, first.SignerKey);
        var run = new List<VerifiedBlock>();
        var hashes = BlockCodec.HashesOf(blocks.Select(block => block.Bytes));
        foreach (var (i, block) in blocks.Index())
        {
            var header = BlockCodec.FindHeader(block.Bytes.Span);
            if (header is null || (i > 0 && (header.Previous, header.Height) != (hashes[i - 1], run[^1].Header.Height + 1)))
            {
                break;
            }

            if (ReadCheckpoint(block.Checkpoint, header, key, out var note) is { } fault)
            {
                // A later block may have a new key. It is verified by the next call, in which it is the first block.
                if (run.Count > 0)
                {
                    break;
                }

                throw await AccuseAsync(source, $"Block {header.Height} of {Key} has a wrong checkpoint. {fault}", block.Checkpoint);
            }

            run.Add(new VerifiedBlock(block, header, note));
        }

        var signed = run.FindLastIndex(block => block.Note is not null) + 1;
        if (signed > 0 && ReplicaTrust.Has(_trust.KeysOf(Key, first.Signers, _ledger.Members), first.SignerKey))
        {
            return run[..signed];
        }

        await VerifyByNewestCheckpointAsync(source, run[^1].Header, first.Signers, stop);
        return run;
    }

    // Verifies a block by a consistency proof from the block to the source's newest checkpoint, which a trusted key must have signed. This
    // is needed when the block has no checkpoint because its signing key is gone, or when that key is older than the trusted keys.
    private async ValueTask VerifyByNewestCheckpointAsync(
        IBlockSource source, BlockHeader header, SignerHistory signers, CancellationToken stop)
    {
        var (proof, newest) = await ProveAsync(source, header.TreeSize, null, stop);
        if (FindProblem(proof.Note, VerifiersOf(newest.Origin, signers)) is not null)
        {
            throw new SourceException(
                $"It signs {Key} with the key {proof.Note.Signatures[0].KeyId:x8}, which the file of trusted keys does not allow.");
        }

        if (!Continues(proof, header))
        {
            throw await AccuseAsync(source, $"Its block {header.Height} of {Key} is not in the tree that it signs.", proof.Note.ToString());
        }
    }

    private ValueTask<(CheckpointProof Proof, Checkpoint Checkpoint)> ProveAsync(
        IBlockSource source, ulong oldSize, ulong? height, CancellationToken stop) => ProveAsync(source, Key, oldSize, height, stop);

    private static async ValueTask<(CheckpointProof Proof, Checkpoint Checkpoint)> ProveAsync(
        IBlockSource source, ShardKey shard, ulong oldSize, ulong? height, CancellationToken stop)
    {
        var file = await source.ProveAsync(shard, oldSize, height, stop);
        var proof = Parse(shard, () => CheckpointProof.Parse(file.Span));
        return (proof, Parse(shard, () => Checkpoint.Parse(proof.Note.Text)));
    }

    private VerifierKey[] VerifiersOf(string origin, SignerHistory signers) =>
        [.. _trust.KeysOf(Key, signers, _ledger.Members).Select(key => _trust.VerifierOf(Key, origin, key)).Distinct()];

    /// <summary>Builds the exception with the evidence against a source: its checkpoint, and this replica's checkpoint.</summary>
    /// <param name="source">The source that has sent false data or a forked history.</param>
    /// <param name="fault">A description of the discrepancy.</param>
    /// <param name="theirs">The checkpoint that the source has sent.</param>
    /// <param name="height">
    /// The height of the replicated block whose checkpoint contradicts the source's; null for the newest block.
    /// </param>
    private async ValueTask<DiscrepancyException> AccuseAsync(IBlockSource source, string fault, string theirs, ulong? height = null)
    {
        var newest = Shard.Read(state => state.Height);
        var row = await Chain.Index.BlockAsync(Key, height ?? newest, CancellationToken.None) is { Checkpoint.Length: > 0 } signed
            ? signed
            : await Chain.Index.BlockAsync(Key, newest, CancellationToken.None);

        // The source's checkpoint is untrusted text. It is shown to operators only if it parses as a signed note, which cannot contain
        // control characters.
        return new DiscrepancyException(
            new Discrepancy(source.Name, Key.ToString(), fault, row?.Checkpoint ?? "", SignedNote.TryParse(theirs, out _) ? theirs : ""));
    }

    /// <summary>
    /// Parses and verifies a block's checkpoint, and returns what is wrong with it; null if it is valid or the text is empty. For a valid
    /// checkpoint, <paramref name="note"/> receives it with only the signature of <paramref name="key"/>.
    /// </summary>
    private static string? ReadCheckpoint(string text, BlockHeader header, VerifierKey key, out SignedNote? note)
    {
        note = null;
        if (text.Length == 0)
        {
            return null;
        }

        if (!SignedNote.TryParse(text, out var read)
            || read.Text != new Checkpoint(key.Name, header.TreeSize, header.TreeRoot, header.Height, header.Hash()).ToText())
        {
            return "It is not that of the block.";
        }

        if (FindProblem(read, [key]) is { } fault)
        {
            return fault;
        }

        note = new SignedNote(read.Text, [read.Signatures.First(one => (one.Name, one.KeyId) == (key.Name, key.KeyId))]);
        return null;
    }

    private static string? FindProblem(SignedNote checkpoint, VerifierKey[] keys)
    {
        try
        {
            new CheckpointProof(0, [], checkpoint).Verify(keys);
            return null;
        }
        catch (ProofException e)
        {
            return e.Message;
        }
    }

    private static bool Continues(CheckpointProof proof, BlockHeader header)
    {
        var later = Checkpoint.Parse(proof.Note.Text);
        return ConsistencyProof.Verify(header.TreeSize, later.TreeSize, header.TreeRoot, later.Root, proof.Path);
    }

    /// <summary>A block that is not executed yet, with its verified checkpoint if it has one.</summary>
    private readonly record struct VerifiedBlock(SignedBlock Block, BlockHeader Header, SignedNote? Note);
}

/// <summary>A source has lied, or has another history than this read replica.</summary>
internal sealed class DiscrepancyException(Discrepancy evidence) : Exception(evidence.Fault)
{
    public Discrepancy Evidence => evidence;
}
