using System.Text;

namespace Synod.Runtime;

/// <summary>A search term of an entry. Different terms may have the same text: a search checks every entry that it finds.</summary>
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

    /// <summary>The client's own reference.</summary>
    public static SearchTerm Of(Reference reference) => new TermTexts().OfReference(Encoding.UTF8.GetBytes(reference.Value));

    /// <summary>A pair of the metadata.</summary>
    public static SearchTerm Of(KeyValuePair<string, string> pair) =>
        new TermTexts().OfPair(Encoding.UTF8.GetBytes(pair.Key), Encoding.UTF8.GetBytes(pair.Value));

    /// <summary>An account of another shard: those of the shard itself have statements.</summary>
    public static SearchTerm Of(AccountId account) => new((byte[])[.. "account "u8, .. account.AsSpan()]);

    /// <summary>An entry that states the balance of an account.</summary>
    public static SearchTerm OfBalance(AccountId account) => new("balance " + account.Value);

    /// <summary>An entry that states the balance of an account at a date whose books are closed.</summary>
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

/// <summary>Makes the terms of a block, whose texts share a few arrays.</summary>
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
