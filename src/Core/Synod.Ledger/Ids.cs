using System.Buffers;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The name of an account within a ledger: 1 to 128 of <c>A-Z a-z 0-9 : _ - . /</c>. Compared byte for byte.</summary>
[JsonConverter(typeof(TextConverter<AccountId>)), TypeConverter(typeof(TextTypeConverter<AccountId>)), DataContract]
public readonly record struct AccountId : ITextValue<AccountId>
{
    /// <summary>The most characters of an id.</summary>
    public const int MaxLength = IdSyntax.MaxLength;

    private readonly IdBytes _bytes;

    private AccountId(IdBytes bytes) => _bytes = bytes;

    /// <summary>The id as text; empty only for the default value.</summary>
    [DataMember(IsRequired = true)]
    public string Value { get => _bytes.ToString(); private init => _bytes = value.Length == 0 ? default : Parse(value)._bytes; }

    /// <summary>The id as ASCII.</summary>
    public ReadOnlySpan<byte> AsSpan() => _bytes.Span;

    /// <summary>Reads an id; false if <paramref name="text"/> is not one.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out AccountId id)
    {
        var valid = IdSyntax.IsValid(text);
        id = valid ? new AccountId(IdBytes.Of(text!)) : default;
        return valid;
    }

    /// <summary>Reads an id, and copies it; false if <paramref name="ascii"/> is not one.</summary>
    public static bool TryParse(ReadOnlySpan<byte> ascii, out AccountId id)
    {
        var valid = IdSyntax.IsValid(ascii);
        id = valid ? new AccountId(new IdBytes(ascii)) : default;
        return valid;
    }

    /// <summary>Reads an id. To put a user's text into one, use <see cref="IdPart.Of"/>.</summary>
    /// <exception cref="FormatException">The text is not an id.</exception>
    public static AccountId Parse(string text) =>
        TryParse(text, out var id) ? id : throw IdSyntax.Invalid(text, "An account id");

    /// <inheritdoc/>
    public override string ToString() => Value;

    /// <summary>An id within an array, without a copy. The array must not change.</summary>
    internal static AccountId OfChecked(byte[] array, int start, int length) => new(new IdBytes(array, start, length));
}

/// <summary>
/// The name that the client gave a transaction. It makes the transaction exactly-once within a ledger: 1 to 128 of <c>A-Z a-z 0-9
/// : _ - . /</c>. Compared byte for byte.
/// </summary>
[JsonConverter(typeof(TextConverter<TransactionId>)), TypeConverter(typeof(TextTypeConverter<TransactionId>)), DataContract]
public readonly record struct TransactionId : ITextValue<TransactionId>
{
    private readonly IdBytes _bytes;

    private TransactionId(IdBytes bytes) => _bytes = bytes;

    /// <summary>The id as text; empty only for the default value.</summary>
    [DataMember(IsRequired = true)]
    public string Value { get => _bytes.ToString(); private init => _bytes = value.Length == 0 ? default : Parse(value)._bytes; }

    /// <summary>The id as ASCII.</summary>
    public ReadOnlySpan<byte> AsSpan() => _bytes.Span;

    /// <summary>Reads an id; false if <paramref name="text"/> is not one.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out TransactionId id)
    {
        var valid = IdSyntax.IsValid(text);
        id = valid ? new TransactionId(IdBytes.Of(text!)) : default;
        return valid;
    }

    /// <summary>Reads an id, and copies it; false if <paramref name="ascii"/> is not one.</summary>
    public static bool TryParse(ReadOnlySpan<byte> ascii, out TransactionId id)
    {
        var valid = IdSyntax.IsValid(ascii);
        id = valid ? new TransactionId(new IdBytes(ascii)) : default;
        return valid;
    }

    /// <summary>Reads an id. To put a user's text into one, use <see cref="IdPart.Of"/>.</summary>
    /// <exception cref="FormatException">The text is not an id.</exception>
    public static TransactionId Parse(string text) =>
        TryParse(text, out var id) ? id : throw IdSyntax.Invalid(text, "A transaction id");

    /// <inheritdoc/>
    public override string ToString() => Value;

    /// <summary>An id within an array, without a copy. The array must not change.</summary>
    internal static TransactionId OfChecked(byte[] array, int start, int length) => new(new IdBytes(array, start, length));
}

/// <summary>The syntax of account ids and transaction ids: 1 to 128 of <c>A-Z a-z 0-9 : _ - . /</c>.</summary>
internal static class IdSyntax
{
    public const int MaxLength = 128;

    private const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789:_-./";

    private static readonly SearchValues<char> InText = SearchValues.Create(Characters);
    private static readonly SearchValues<byte> InAscii = SearchValues.Create(Encoding.ASCII.GetBytes(Characters));

    public static FormatException Invalid(string text, string subject) =>
        new(InvalidText.Message(text, $"{subject} must have 1 to 128 characters (A-Z a-z 0-9 : _ - . /)."));

    /// <summary>True if the bytes, as ASCII, are an id.</summary>
    public static bool IsValid(ReadOnlySpan<byte> ascii) =>
        ascii.Length is > 0 and <= MaxLength && !ascii.ContainsAnyExcept(InAscii);

    public static bool IsValid([NotNullWhen(true)] string? text) =>
        text?.Length is > 0 and <= MaxLength && !text.AsSpan().ContainsAnyExcept(InText);
}

/// <summary>
/// The bytes of an id, ASCII, within an array that never changes. Requests and blocks have thousands of ids as bytes. They are
/// not copied, and become a string only on demand.
/// </summary>
internal readonly struct IdBytes : IEquatable<IdBytes>
{
    private readonly byte[]? _array;
    private readonly int _start;
    private readonly int _length;

    /// <summary>A part of an array, which must not change.</summary>
    public IdBytes(byte[] array, int start, int length)
    {
        _array = array;
        _start = start;
        _length = length;
    }

    /// <summary>A copy.</summary>
    public IdBytes(ReadOnlySpan<byte> bytes)
        : this(bytes.ToArray(), 0, bytes.Length)
    {
    }

    public ReadOnlySpan<byte> Span => new(_array, _start, _length);

    public static IdBytes Of(string ascii) => new(Encoding.ASCII.GetBytes(ascii), 0, ascii.Length);

    public bool Equals(IdBytes other) => Span.SequenceEqual(other.Span);

    public override bool Equals(object? obj) => obj is IdBytes other && Equals(other);

    public override int GetHashCode() => IdHash.Of(Span);

    public override string ToString() => Encoding.ASCII.GetString(Span);
}
