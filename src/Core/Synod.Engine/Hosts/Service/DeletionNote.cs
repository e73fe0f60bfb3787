namespace Synod.Engine.Hosts;

/// <summary>
/// The progress record of <see cref="DeletionLoop"/>: how far the leaders of the ledger list have got with finishing deletions
/// (docs/reference/formats.md, "Alarms").
/// </summary>
/// <remarks>
/// The numbers are positions of entries in the ledger list's log. If the record is outdated or lost, work is only repeated.
/// </remarks>
/// <param name="Store">
/// The store's id in hex. After a restore, the table may still contain the record of another store, which is then ignored.
/// </param>
/// <param name="Origin">The name of the ledger list's log, which changes after a recovery with data loss.</param>
internal sealed record DeletionNote(string Store, string Origin)
{
    public const string Name = "deletions";

    /// <summary>
    /// All deletion steps up to this position have been applied to their shards, and the deleted ledgers' shared data, such as checkpoints,
    /// has been dropped.
    /// </summary>
    public ulong Done { get; init; }

    /// <summary>The data of the ledgers that were deleted up to this position has been dropped a second time.</summary>
    public ulong Repeated { get; init; }

    /// <summary>
    /// The value of <see cref="Done"/> at <see cref="MarkedAt"/>. A day after that time, the data of the ledgers that were deleted up to
    /// this position is dropped a second time.
    /// </summary>
    public ulong Marked { get; init; }

    public DateTimeOffset MarkedAt { get; init; }
}
