using Synod.Proofs;

namespace Synod.Client;

/// <summary>The progress of a ledger's deletion.</summary>
/// <param name="Name">The ledger.</param>
/// <param name="State">Its state: open if it was never deleted, or if that was undone.</param>
/// <param name="By">The author id of the caller who deleted it; null if it is open, or access control was off.</param>
/// <param name="ByName">The name of that caller's key; null if it is not known.</param>
/// <param name="At">When it was sealed; null if it is open.</param>
/// <param name="PurgeAfter">The end of its grace period; null if it is open.</param>
/// <param name="Checkpoints">The last block of each shard; empty until the state is <c>deleted</c>.</param>
/// <param name="MissingAcceptors">The numbers of the acceptors that the purge still waits for.</param>
/// <param name="RetiredAcceptors">A sentence about each retired acceptor that may still have the ledger.</param>
/// <param name="Followers">The known read replicas. One that is offline keeps its copy until it is back.</param>
public sealed record DeletionDetails(
    LedgerName Name, LedgerState State, string? By, string? ByName, Timestamp? At, Timestamp? PurgeAfter,
    IReadOnlyList<FinalCheckpoint> Checkpoints, IReadOnlyList<int> MissingAcceptors, IReadOnlyList<string> RetiredAcceptors,
    IReadOnlyList<string> Followers);

/// <summary>The last block of a deleted ledger's shard, as its tombstone records it.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Origin">The first line of its checkpoints.</param>
/// <param name="Height">The block's height.</param>
/// <param name="Hash">The hash of its header.</param>
/// <param name="Previous">The hash of the block before it, with which a complete export ends.</param>
/// <param name="Entries">How many entries the shard's tree had.</param>
/// <param name="Root">The tree's root.</param>
public sealed record FinalCheckpoint(int Shard, string Origin, ulong Height, Hash256 Hash, Hash256 Previous, ulong Entries, Hash256 Root);
