using System.Buffers;
using System.Globalization;

namespace Synod;

/// <summary>Methods that .NET has from version 9 on.</summary>
internal static class MissingMethods
{
    extension(Convert)
    {
        public static string ToHexStringLower(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes).ToLowerInvariant();

        public static OperationStatus FromHexString(ReadOnlySpan<char> text, Span<byte> bytes, out int read, out int written)
        {
            read = 0;
            written = 0;
            for (; read + 2 <= text.Length; read += 2, written++)
            {
                if (written == bytes.Length)
                {
                    return OperationStatus.DestinationTooSmall;
                }

                if (!char.IsAsciiHexDigit(text[read]) || !char.IsAsciiHexDigit(text[read + 1]))
                {
                    return OperationStatus.InvalidData;
                }

                bytes[written] = byte.Parse(text.Slice(read, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            }

            return read == text.Length ? OperationStatus.Done : OperationStatus.NeedMoreData;
        }
    }

    public static IEnumerable<(int Index, T Item)> Index<T>(this IEnumerable<T> items) => items.Select((item, index) => (index, item));

    public static async IAsyncEnumerable<T> ToAsyncEnumerable<T>(this IEnumerable<T> items)
    {
        foreach (var item in items)
        {
            yield return item;
        }
    }
}
