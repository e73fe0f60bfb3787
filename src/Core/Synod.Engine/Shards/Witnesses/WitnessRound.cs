using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>A checkpoint that is offered to the witnesses, and their cosignatures so far. Only its collector's loop changes it.</summary>
/// <param name="policy">The witness policy, which says whose cosignatures make a quorum.</param>
/// <param name="offered">The checkpoint, with the log's own signatures.</param>
/// <param name="began">The monotonic timestamp at which the checkpoint was signed.</param>
internal sealed class WitnessRound(WitnessPolicy policy, SignedNote offered, long began)
{
    private volatile (Witness Witness, NoteSignature Line)[] _lines = [];

    public WitnessPolicy Policy => policy;

    public SignedNote Offered => offered;

    public long Began => began;

    public Checkpoint Checkpoint { get; } = Checkpoint.ParseAny(offered.Text);

    public ulong Size => Checkpoint.TreeSize;

    /// <summary>The witnesses that have cosigned, in the order of the policy.</summary>
    public IEnumerable<Witness> Cosigners => policy.Witnesses.Intersect(_lines.Select(one => one.Witness));

    public bool HasQuorum => policy.HasQuorum(Cosigners);

    /// <summary>The checkpoint with all signatures.</summary>
    public SignedNote Note => new(offered.Text, [.. offered.Signatures, .. _lines.Select(one => one.Line)]);

    /// <summary>Returns a copy of this round for another witness policy, with only the cosignatures of witnesses that it lists.</summary>
    public WitnessRound Under(WitnessPolicy next) =>
        new(next, offered, began) { _lines = Array.FindAll(_lines, one => next.Witnesses.Contains(one.Witness)) };

    /// <summary>Adds a verified cosignature.</summary>
    public void Add(Witness witness, NoteSignature line) => _lines = [.. _lines, (witness, line)];
}
