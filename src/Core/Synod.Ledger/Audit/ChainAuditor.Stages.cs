using System.ComponentModel;

namespace Synod.Ledger;

/// <content>
/// The checks of <see cref="Add"/> in three stages: hashing, executing and booking. Each takes the blocks in order, and may run on a thread
/// of its own, ahead of the next stage. No other member may be used meanwhile.
/// </content>
public sealed partial class ChainAuditor
{
    /// <summary>The first stage: a hasher for the blocks of a shard from the first on. It decodes every entry, as an audit must.</summary>
    public static BlockHasher CreateHasher(ShardKey shard) => new(new ShardState(shard), bytes =>
    {
        var frame = BlockFrame.Read(bytes);
        var entries = new Entry[frame.EntryBytes.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            entries[i] = EntryCodec.Decode(frame.EntryBytes[i]);
        }

        return new Block(frame.Header, frame.EntryBytes, entries, frame.Attachments);
    });

    /// <summary>The second stage: executes the next block.</summary>
    /// <returns>
    /// Null if it has a fault. Then book the earlier blocks, and give this one and all later ones to <see cref="Add"/>, which locates it.
    /// </returns>
    public AppliedBlock? TryApply(HashedBlock block)
    {
        BlockDraft draft;
        try
        {
            draft = _state.Replay(block);
        }
        catch (Exception e) when (e is FormatException or BlockRefusedException)
        {
            return null;
        }

        var kept = _leafHashes?.Invoke(_state.TreeSize, draft.EntryCount);
        return kept is null || kept.SequenceEqual(draft.LeafHashes) ? Apply(draft) : null;
    }

    /// <summary>The third stage: books the next block a second time, and compares the results.</summary>
    /// <exception cref="AuditException">A fault was found.</exception>
    public void Book(AppliedBlock block) => Guard(() => CheckBooks(block));
}

/// <summary>A block that an auditor has executed, and a copy of the parts of the state that the books are compared with.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AppliedBlock
{
    internal AppliedBlock(BlockDraft draft, ShardState state)
    {
        Draft = draft;
        Stage = state.Stage;
        Signers = state.Signers;
        Limits = draft.Overlay.Limits.Touched is { } limits ? LimitsOf(state, limits.Keys) : null;
        for (var i = 0; i < draft.Effects.Count; i++)
        {
            foreach (var touched in draft.Effects[i].Accounts)
            {
                if (state.TryGetAccount(touched.Id, out var account))
                {
                    Touched.Add((i, account));
                }
            }
        }
    }

    /// <summary>The block.</summary>
    public Block Block => Draft.Block;

    /// <inheritdoc cref="BlockDraft.Feature"/>
    public StoreFeature? Feature => Draft.Feature;

    /// <inheritdoc cref="ShardState.Stage"/>
    public ShardStage Stage { get; }

    /// <inheritdoc cref="ShardState.Signers"/>
    public SignerHistory Signers { get; }

    internal BlockDraft Draft { get; }

    /// <summary>The accounts that each entry has touched.</summary>
    internal List<(int Entry, Account Account)> Touched { get; } = [];

    /// <summary>The accounts whose debit limits it has touched; null for none.</summary>
    internal (AccountId Id, LimitCounter[] Counters)[]? Limits { get; }

    internal static (AccountId Id, LimitCounter[] Counters)[] LimitsOf(ShardState state, IEnumerable<int> places) =>
        [.. places.Select(place => (state.AccountBook.IdAt(place), state.LimitBook.Of(place)))];
}
