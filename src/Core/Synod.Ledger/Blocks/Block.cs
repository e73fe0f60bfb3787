using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The value that is chosen in a slot: a header, entries, and the metadata that they commit to.</summary>
/// <param name="EntryBytes">The entries' canonical bytes, in order, which the tree's leaves hash.</param>
/// <param name="Entries">The decoded entries.</param>
/// <param name="Attachments">The metadata that is not erased, in the order of the entries.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Block(
    BlockHeader Header,
    IReadOnlyList<ReadOnlyMemory<byte>> EntryBytes,
    IReadOnlyList<Entry> Entries,
    IReadOnlyList<Attachment> Attachments)
{
    /// <summary>The most entries of a block.</summary>
    public const int MaxEntries = 8_192;

    /// <summary>The most bytes of a block, so that it fits one Azure table entity together with the rest of a vote.</summary>
    public const int MaxBytes = 921_600;

    /// <summary>The author of an entry.</summary>
    /// <param name="index">The entry's position in the shard's tree.</param>
    public AuthorId AuthorOf(ulong index) =>
        Entries[^1] is AuthorsNamed named ? named.AuthorOf((int)(index + (ulong)Entries.Count - Header.TreeSize)) : AuthorId.None;

    /// <summary>True if an entry does nothing but post a new transaction without metadata.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public bool IsPosting(int position) => Entries is BlockEntries entries && entries.IsBarePosting(position);

    /// <summary>True if an entry does nothing but post a new transaction, with or without metadata. The entry is not decoded.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public bool OnlyPosts(int position) => Entries is BlockEntries entries && entries.IsPosting(position);
}

/// <summary>The metadata of an entry, beside it so that it can be erased.</summary>
/// <param name="Position">The entry's position in its block, from 0.</param>
/// <param name="Salt">The salt of the entry's commitment.</param>
/// <param name="Metadata">The metadata, not empty.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Attachment(int Position, MetadataSalt Salt, Metadata Metadata);
