namespace Synod.Index;

/// <summary>The file of a run of facts.</summary>
/// <param name="Epoch">The epoch of the process that wrote it.</param>
/// <param name="Sequence">Distinguishes the files of the process.</param>
/// <param name="Records">How many records it has.</param>
internal sealed record SavedRun(uint Epoch, uint Sequence, long Records)
{
    /// <inheritdoc cref="RunFile.Positions"/>
    public (ulong First, ulong Last) Positions { get; init; } = (0, ulong.MaxValue);

    /// <inheritdoc cref="RunFile.Shape"/>
    public RunShape Shape { get; init; }

    public static SavedRun Of(RunFile run) =>
        new(run.Name.Epoch, run.Name.Sequence, run.Records) { Shape = run.Shape, Positions = run.Positions };

    /// <summary>The file's name.</summary>
    public SegmentName Name(long shard) => new(SegmentKind.Run, shard, Epoch, Sequence);
}
