using System.Text;

namespace Synod.Engine.Ports;

/// <summary>
/// A text under which the index can find an entry. Different criteria may produce the same text, so a search checks every entry that the
/// index returns.
/// </summary>
/// <param name="Utf8">Its text. The index stores a hash of it.</param>
public readonly record struct SearchTerm(ReadOnlyMemory<byte> Utf8)
{
    /// <summary>The term with this text.</summary>
    public SearchTerm(string text)
        : this(Encoding.UTF8.GetBytes(text))
    {
    }

    /// <summary>Its text.</summary>
    public string Text => Encoding.UTF8.GetString(Utf8.Span);

    /// <summary>Returns the search term that finds transactions by the reference that the client gave them.</summary>
    public static SearchTerm Of(Reference reference) => new TermTexts().OfReference(Encoding.UTF8.GetBytes(reference.Value));

    /// <summary>Returns the search term that finds transactions by one key and value of their metadata.</summary>
    public static SearchTerm Of(KeyValuePair<string, string> pair) =>
        new TermTexts().OfPair(Encoding.UTF8.GetBytes(pair.Key), Encoding.UTF8.GetBytes(pair.Value));

    /// <summary>
    /// Returns the search term that finds entries that involve an account of another shard. The shard's own accounts need no term, because
    /// their statements list their entries.
    /// </summary>
    public static SearchTerm Of(AccountId account) => new((byte[])[.. "account "u8, .. account.AsSpan()]);

    /// <summary>Returns the search term that finds the entries that record an account's balance.</summary>
    public static SearchTerm OfBalance(AccountId account) => new("balance " + account.Value);

    /// <summary>
    /// Returns the search term that finds the entry that records an account's balance at a date up to which the books are closed.
    /// </summary>
    public static SearchTerm OfClosedBalance(AccountId account, Timestamp before) => new($"closed {account} {before}");

    /// <inheritdoc/>
    public bool Equals(SearchTerm other) => Utf8.Span.SequenceEqual(other.Utf8.Span);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Utf8.Span);
        return hash.ToHashCode();
    }
}

/// <summary>
/// Builds the search terms of a block. Their bytes are placed in a few shared arrays, to avoid an allocation for each term.
/// </summary>
internal sealed class TermTexts
{
    private readonly BlockArena<byte> _texts = new(smallest: 128, largest: 64 * 1024);

    public SearchTerm OfReference(ReadOnlySpan<byte> reference)
    {
        var prefix = "reference "u8;
        var text = _texts.Take(prefix.Length + reference.Length);
        prefix.CopyTo(text);
        reference.CopyTo(text.AsSpan(prefix.Length));
        return new SearchTerm(text);
    }

    public SearchTerm OfPair(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var prefix = "metadata "u8;
        var text = _texts.Take(prefix.Length + key.Length + 1 + value.Length);
        prefix.CopyTo(text);
        key.CopyTo(text.AsSpan(prefix.Length));
        text[prefix.Length + key.Length] = (byte)'=';
        value.CopyTo(text.AsSpan(text.Count - value.Length));
        return new SearchTerm(text);
    }
}
