using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Checks the chains of one ledger against each other (docs/internals/cross-shard.md, "Auditing across shards"). Every entry that one chain
/// names must exist in the other, and no transaction may be half done.
/// </summary>
/// <remarks>
/// Growing chains are not read at one moment, so one may name entries that were appended to another after it was read. That is not a fault,
/// and is reported in <see cref="LedgerAuditReport.Missing"/>: add more blocks to the audit of that chain, and check again.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LedgerAuditor
{
    // By their numbers.
    private readonly ChainAuditor[] _chains;

    /// <summary>An audit of a ledger. It reads the audits of its chains, and changes nothing in them.</summary>
    /// <param name="chains">
    /// The audits of its shards, each once, all with scratch space or all without. A missing shard counts as an empty chain.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The list is empty, has a duplicate, spans several ledgers, or only some audits have scratch space.
    /// </exception>
    public LedgerAuditor(IReadOnlyCollection<ChainAuditor> chains)
    {
        _chains = [.. chains.OrderBy(chain => chain.Shard.Number)];
        if (_chains.Length == 0)
        {
            throw new ArgumentException("There is no shard.", nameof(chains));
        }

        if (_chains.DistinctBy(chain => chain.Shard.Number).Count() < _chains.Length
            || _chains.Any(chain => chain.Shard.Ledger != _chains[0].Shard.Ledger))
        {
            throw new ArgumentException("Each shard of one ledger is given once.", nameof(chains));
        }

        if (_chains.DistinctBy(chain => chain.Books.History.GetType()).Count() > 1)
        {
            throw new ArgumentException("Either all chains are audited with scratch space or none.", nameof(chains));
        }
    }

    /// <summary>Checks the chains as they are now. It can be called again after more blocks were added.</summary>
    /// <exception cref="AuditException">A chain has a fault of its own, or they do not fit each other.</exception>
    public LedgerAuditReport Check()
    {
        foreach (var chain in _chains)
        {
            _ = chain.Finish();
        }

        var first = _chains[0];
        if (_chains.FirstOrDefault(chain => chain.Layout != first.Layout) is { } other)
        {
            throw other.FaultAt(0, $"It says that the ledger has {other.Layout}, and shard {first.Shard} says {first.Layout}.");
        }

        var byNumber = new ChainAuditor?[first.Shards];
        foreach (var chain in _chains)
        {
            byNumber[chain.Shard.Number] = chain;
        }

        return new LedgerCheck(byNumber, first.Layout).Run(FindMissing());
    }

    /// <summary>
    /// Entries that a chain depends on and that the other chain still lacks, as in <see cref="LedgerAuditReport.Missing"/>. This is quick:
    /// nothing is compared.
    /// </summary>
    /// <exception cref="AuditException">A chain names an entry that no chain can have.</exception>
    public IReadOnlyList<MissingEntries> FindMissing()
    {
        var missing = new SortedDictionary<(int Shard, bool IsClosing), MissingEntries>();
        foreach (var ((entry, shard, needed, named), block) in _chains.SelectMany(chain => chain.Dependencies))
        {
            if (named?.Position == ulong.MaxValue)
            {
                throw new AuditException(block.Shard, block.Height, entry, $"It names an entry of shard {shard} that no chain can have.");
            }

            var other = Array.Find(_chains, chain => chain.Shard.Number == shard);
            var kind = (shard, named is null);
            if (other?.Progress.Covers(needed) != true && missing.GetValueOrDefault(kind)?.Needed.Covers(needed) != true)
            {
                missing[kind] = new MissingEntries(block.Shard with { Number = shard }, needed.TreeSize, block.Shard, block.Height, entry)
                {
                    ClosedBefore = named is null ? needed.ClosedBefore : null,
                    IsSkippedClosing = named is null && other?.HeadTimestamp > block.Timestamp,
                };
            }
        }

        return [.. missing.Values];
    }
}

/// <summary>The result of auditing all shards of a ledger together.</summary>
/// <param name="Shards">How many shards it has.</param>
/// <param name="Transactions">How many transactions across shards were posted or reserved.</param>
/// <param name="UndecidedHolds">How many legs are held although their home has not decided.</param>
/// <param name="ReservedHolds">How many legs are held since their home has reserved them.</param>
/// <param name="UnsettledHolds">How many legs are still held although their home has posted or released them.</param>
/// <param name="Assets">
/// The sums over all accounts of all shards, one item for each asset, in the order of their names. Decided legs count even if they are not
/// recorded yet. Empty if <paramref name="Missing"/> has a named entry.
/// </param>
/// <param name="Missing">
/// Entries that a shard lacks although other chains depend on them: for each shard the last named entry, and the last closing. Its chain
/// was read before the others, or was truncated.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LedgerAuditReport(
    LedgerName Ledger,
    int Shards,
    ulong Transactions,
    ulong UndecidedHolds,
    ulong ReservedHolds,
    ulong UnsettledHolds,
    IReadOnlyList<AssetTotals> Assets,
    IReadOnlyList<MissingEntries> Missing)
{
    /// <summary>True if every entry that a chain depends on is there.</summary>
    public bool IsComplete => Missing.Count == 0;

    /// <summary>Legs that can never be posted. Each is a fault of the ledger, although its chains are valid and can be restored.</summary>
    public IReadOnlyList<RefusedCommit> RefusedCommits { get; init; } = [];
}

/// <summary>A leg that its home has decided with a date for which the participant's books are settled.</summary>
/// <param name="Shard">The participant.</param>
/// <param name="Id">The transaction, or the captured part.</param>
/// <param name="EffectiveAt">The date of the decision.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RefusedCommit(ShardKey Shard, TransactionId Id, Timestamp EffectiveAt);

/// <summary>A chain that ends before an entry that another chain depends on.</summary>
/// <param name="Shard">The shard whose chain is too short.</param>
/// <param name="TreeSize">How many entries it must have at least; 0 if it lacks a closing.</param>
/// <param name="NamedBy">The shard that names the last of them.</param>
/// <param name="Height">The height of the block with the naming entry.</param>
/// <param name="EntryPosition">The position in that block, from 0, of the naming entry.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MissingEntries(ShardKey Shard, ulong TreeSize, ShardKey NamedBy, ulong Height, int EntryPosition)
{
    /// <summary>The date of the closing whose first step it lacks; null if it lacks a named entry.</summary>
    public Timestamp? ClosedBefore { get; init; }

    /// <summary>
    /// True if it lacks a closing, and has blocks of a later time than the other shard's last step. As far as clocks can show, it was not
    /// read too early: the ledger went on without the step.
    /// </summary>
    public bool IsSkippedClosing { get; init; }

    /// <summary>How far it must be.</summary>
    public ChainProgress Needed => new(TreeSize, ClosedBefore ?? default);
}
