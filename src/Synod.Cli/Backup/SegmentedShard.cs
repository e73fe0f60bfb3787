using Synod.Engine.Repair;

namespace Synod.Cli;

/// <summary>A shard's objects in a segmented backup. Only its saved state and the segments from there on are downloaded.</summary>
internal sealed class SegmentedShard : ShardCopy
{
    private readonly SegmentWriter _writer;
    private readonly ProgressBar _progress;
    private readonly List<ReadOnlyMemory<byte>> _buffer = [];
    private long _bufferBytes = BlockFile.HeaderBytes;
    private long _bytesSinceState;

    public SegmentedShard(SegmentWriter writer, ShardKey key, ProgressBar progress)
        : base(key)
    {
        _writer = writer;
        _progress = progress;
        progress.Expect(-(double)Listed.Height);
        foreach (var segment in Listed.Segments)
        {
            RequireStored(segment);
        }

        var saved = ReadState();
        if (saved is null)
        {
            Listed = Listed with { State = null };
        }

        var from = saved?.Height ?? 0;
        var blocks = Listed.Segments.Where(segment => segment.Last >= from).SelectMany(Download);
        foreach (var block in blocks.SkipWhile(block => HeaderOf(block).Height < from))
        {
            if (saved is not null && State.Height == 0)
            {
                Resume(saved, block);
            }
            else if (TryExecute(new FoundBlock(block, IsInDoubt: false)))
            {
                _bytesSinceState += block.Length;
            }
            else
            {
                break;
            }
        }
    }

    public override bool HasBlockInDoubt => Listed.InDoubt is not null;

    private ListedChain Listed
    {
        get => _writer.ChainOf(Key);
        set => _writer.Update(value);
    }

    public override async Task CopyAsync(ChosenChain chain, ChainProgress? until = null)
    {
        var known = State.TreeSize;
        await base.CopyAsync(chain, until);
        if (Key == ShardKey.Directory && State.Height > 0)
        {
            _writer.RequireOrigin(State.Origin);
            foreach (var purged in State.Deletions.Values.Where(deletion => deletion.IsDeleted && deletion.Position >= known))
            {
                _writer.SweepLater(purged.Name);
            }
        }

        Seal();
        if (InDoubt is var (block, _))
        {
            Listed = Listed with { InDoubt = Upload(ObjectName.InDoubt, [block]) };
        }
        else if (Listed.InDoubt is { } kept)
        {
            RequireStored(kept);
        }
    }

    public override void Finish()
    {
        if (State.Head is not { } head)
        {
            return;
        }

        if (!Erasures.IsEmpty)
        {
            var all = Listed.Segments;
            Listed = Listed with { Segments = [.. all.Select((segment, i) => Erase(segment, i == 0 ? 0 : all[i - 1].TreeSize))] };
            _writer.NoteErasure(Key.Ledger);
        }

        // So states cost no more than blocks. A state after an erasure keeps later runs from repeating it.
        if (!Erasures.IsEmpty || _bytesSinceState > (Listed.State?.Bytes ?? 0))
        {
            using var bytes = new MemoryStream();
            SnapshotCodec.Encode(State, bytes);
            Listed = Listed with { State = _writer.Upload(ObjectName.State, 1, head, bytes.ToArray()) };
        }

        Listed = Listed with { Head = State.HeadHash.ToString() };
        _writer.CommitIfDue();
    }

    protected override void Append(ReadOnlyMemory<byte> block)
    {
        if (_bufferBytes + sizeof(int) + block.Length > _writer.SegmentBytes)
        {
            Seal();

            // Nothing is committed until the list of ledgers has shown the store's origin.
            if (Key != ShardKey.Directory)
            {
                _writer.CommitIfDue();
            }
        }

        _progress.Advance();
        _buffer.Add(block);
        _bufferBytes += sizeof(int) + block.Length;
        _bytesSinceState += block.Length;
    }

    // The saved state may be the cause. Without it, the next backup executes all blocks again.
    protected override void OnRefused() => Listed = Listed with { State = null, Head = null };

    private static BlockHeader HeaderOf(ReadOnlyMemory<byte> block) => BlockCodec.FindHeader(block.Span)!;

    private ShardState? ReadState()
    {
        try
        {
            return Listed.State is { } state && _writer.Download(state) is { } bytes ? SnapshotCodec.Decode(new MemoryStream(bytes)) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    // Absorbing predecessors of similar size keeps the number of small segments, and of uploads of each block, logarithmic.
    private void Seal()
    {
        if (_buffer.Count == 0)
        {
            return;
        }

        var kept = Listed.Segments.ToList();
        while (kept is [.., var last] && last.Bytes <= 2 * _bufferBytes && last.Bytes + _bufferBytes <= _writer.SegmentBytes)
        {
            _buffer.InsertRange(0, Download(last));
            _bufferBytes += last.Bytes - BlockFile.HeaderBytes;
            kept.RemoveAt(kept.Count - 1);
        }

        Listed = Listed with { Segments = [.. kept, Upload(ObjectName.Blocks, _buffer)], Head = null, InDoubt = null };
        _buffer.Clear();
        _bufferBytes = BlockFile.HeaderBytes;
    }

    private ListedObject Erase(ListedObject segment, ulong firstEntry)
    {
        if (!Erasures.HasAnyIn(firstEntry, segment.TreeSize))
        {
            return segment;
        }

        var blocks = Download(segment);
        var erased = blocks.ConvertAll(Erasures.ApplyTo);
        return erased.Sum(block => block.Length) == blocks.Sum(block => block.Length) ? segment : Upload(ObjectName.Blocks, erased);
    }

    // A lost segment is not copied again. The store may lack its blocks too, and the later segments are then their only copy.
    private void RequireStored(ListedObject listed)
    {
        if (_writer.IsAbsent(listed) && _writer.Download(listed) is null)
        {
            throw listed.DamageIn(_writer.Place);
        }
    }

    private List<ReadOnlyMemory<byte>> Download(ListedObject segment) =>
        BlockFile.Decode(_writer.Download(segment) ?? throw segment.DamageIn(_writer.Place));

    private ListedObject Upload(string kind, List<ReadOnlyMemory<byte>> blocks) =>
        _writer.Upload(kind, HeaderOf(blocks[0]).Height, HeaderOf(blocks[^1]), BlockFile.Encode(blocks));
}
