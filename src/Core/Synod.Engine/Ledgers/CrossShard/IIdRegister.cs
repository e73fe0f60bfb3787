namespace Synod.Engine.Ledgers;

/// <summary>
/// Keeps transaction ids unique across the shards of a ledger, although each shard knows only its own ids. Before a new id is sent to its
/// coordinator shard (its home), it is reserved (claimed) here for that shard, so it cannot reach two shards at once
/// (docs/internals/cross-shard.md, "Unique ids"). The implementation is an <see cref="IdRegister"/>, or a proxy to one in another process.
/// </summary>
public interface IIdRegister
{
    /// <summary>
    /// Reserves (claims) each transaction id for its coordinator shard, unless the id is already reserved for another shard.
    /// </summary>
    /// <exception cref="UnavailableException">
    /// The register must first write a new fencing number (term) to every shard, and a shard does not respond.
    /// </exception>
    ValueTask<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken);

    /// <summary>
    /// Releases a claim (a reservation of transaction ids). Repeating a release is harmless. If a release is lost, the claim lasts until
    /// the register begins a new term, which voids all claims.
    /// </summary>
    /// <exception cref="UnavailableException">The register was not reached.</exception>
    ValueTask ReleaseAsync(IdRelease release);
}

/// <summary>The new transaction ids to claim, and the coordinator shard (home) of each, as two parallel arrays.</summary>
/// <param name="Hashes">The <see cref="HashOf">hash</see> of each id.</param>
/// <param name="Homes">The number of each id's coordinator shard.</param>
public sealed record IdsAndHomes(ReadOnlyMemory<ulong> Hashes, ReadOnlyMemory<byte> Homes)
{
    /// <summary>
    /// Returns a 64-bit hash of an id, which is the same in every process. A collision is harmless: if both ids are in flight to different
    /// shards at the same time, one merely has to wait for the other.
    /// </summary>
    internal static ulong HashOf(TransactionId id) => Fnv.Of(id.AsSpan());
}

/// <summary>A reservation (claim) of transaction ids, as the <see cref="IIdRegister"/> granted it.</summary>
/// <param name="Term">
/// The register's fencing number. The commands carry it, and a shard refuses them if it has recorded a newer term.
/// </param>
/// <param name="Number">The claim's number in this term.</param>
/// <param name="Heights">
/// For each shard, the height that a lookup of the ids must cover. Every id that the shard has accepted, and that is no longer claimed, is
/// in a block up to this height.
/// </param>
/// <param name="Denied">The indexes of the requested ids that are already claimed for other shards.</param>
public sealed record IdClaim(long Term, long Number, IReadOnlyList<ulong> Heights, IReadOnlyList<int> Denied);

/// <summary>A request to release reserved transaction ids (an <see cref="IdClaim"/>), with the outcome of their commands.</summary>
/// <param name="Term">The claim's term.</param>
/// <param name="Heights">For each shard, the height of the newest block that contains one of the claimed ids; 0 if there is none.</param>
/// <param name="Unknown">The indexes of the claimed ids whose commands may still take effect. Those ids stay claimed.</param>
/// <param name="IsTermOver">True if a shard refused a command because it has a newer term. The register must then begin a new term.</param>
public sealed record IdRelease(long Term, long Number, IReadOnlyList<ulong> Heights, IReadOnlyList<int> Unknown, bool IsTermOver);
