namespace Synod.Proofs;

/// <summary>Messages to be hashed. Each is put together from the items only when it is copied.</summary>
/// <typeparam name="TItem">The type of the items.</typeparam>
/// <typeparam name="TForm">Builds a message from items. It is a struct, so that its methods are inlined.</typeparam>
internal readonly ref struct Messages<TItem, TForm>(ReadOnlySpan<TItem> items)
    where TForm : struct, IMessageForm<TItem>
{
    private readonly ReadOnlySpan<TItem> _items = items;

    /// <summary>How many there are.</summary>
    public int Count => _items.Length / TForm.Items;

    /// <summary>How many bytes a message has.</summary>
    public int LengthOf(int message) => TForm.LengthOf(ItemsOf(message));

    /// <summary>Writes a message.</summary>
    /// <param name="message">Which message, from 0.</param>
    /// <param name="destination">The destination, as long as the message.</param>
    public void CopyTo(int message, scoped Span<byte> destination) => TForm.Write(ItemsOf(message), destination);

    private ReadOnlySpan<TItem> ItemsOf(int message) => _items.Slice(message * TForm.Items, TForm.Items);
}

/// <summary>How a message is made of items.</summary>
internal interface IMessageForm<TItem>
{
    /// <summary>How many items make one message.</summary>
    static abstract int Items { get; }

    /// <summary>How many bytes their message has.</summary>
    static abstract int LengthOf(ReadOnlySpan<TItem> items);

    /// <summary>Writes their message to a destination of its length.</summary>
    static abstract void Write(ReadOnlySpan<TItem> items, Span<byte> destination);
}

/// <summary>A message that is hashed as it is.</summary>
internal readonly struct WholeForm : IMessageForm<ReadOnlyMemory<byte>>
{
    public static int Items => 1;

    public static int LengthOf(ReadOnlySpan<ReadOnlyMemory<byte>> items) => items[0].Length;

    public static void Write(ReadOnlySpan<ReadOnlyMemory<byte>> items, Span<byte> destination) => items[0].Span.CopyTo(destination);
}
