using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Index;

/// <summary>The keys of an index in blobs, and the AES-GCM seal of each page: a random nonce, the encrypted page, and the tag.</summary>
/// <remarks>
/// A checksum is not enough, since no block header vouches for a snapshot's balances. Each blob has its own key, and the page's number is
/// associated data, so a page is accepted only at its own place.
/// </remarks>
internal sealed class BlobSeals(BlobIndexOptions options)
{
    /// <summary>How many bytes a seal adds to a page.</summary>
    public const int Bytes = NonceBytes + TagBytes;

    // Changes with any change of the bytes of a log, since holders of different versions overwrite each other's pieces.
    private const int Format = 1;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>The folder of the store's blobs.</summary>
    public string Root { get; } = $"{options.StoreId}/{Format}-{Convert.ToHexStringLower(Derive(options, "key id"), 0, 8)}/";

    /// <summary>The key that hashes ids and search terms.</summary>
    public SipKey HashKey { get; } = new(
        BinaryPrimitives.ReadUInt64LittleEndian(Derive(options, "hash key 1")),
        BinaryPrimitives.ReadUInt64LittleEndian(Derive(options, "hash key 2")));

    /// <summary>The name under which a manifest with split runs is sealed. Older programs find it damaged, and cannot misread it.</summary>
    public static string OfSplit(string manifest) => manifest + " split";

    /// <summary>The bytes of a blob.</summary>
    public byte[] Seal(string name, ReadOnlySpan<byte> plain)
    {
        using var cipher = CipherOf(name);
        var pages = Math.Max(1, (plain.Length + options.PageBytes - 1) / options.PageBytes);
        var blob = new byte[plain.Length + (pages * Bytes)];
        for (var page = 0; page < pages; page++)
        {
            var text = plain[(page * options.PageBytes)..Math.Min(plain.Length, (page + 1) * options.PageBytes)];
            var record = blob.AsSpan(page * (options.PageBytes + Bytes), text.Length + Bytes);
            options.Entropy.Fill(record[..NonceBytes]);
            cipher.Encrypt(record[..NonceBytes], text, record[NonceBytes..^TagBytes], record[^TagBytes..], DataOf(page));
        }

        return blob;
    }

    /// <summary>The pages in a range of a blob; null if a seal does not match.</summary>
    /// <param name="name">The blob.</param>
    /// <param name="page">The number of the page at which the range begins.</param>
    /// <param name="range">The bytes, up to the end of a page.</param>
    public List<byte[]>? Open(string name, int page, ReadOnlySpan<byte> range)
    {
        using var cipher = CipherOf(name);
        var pages = new List<byte[]>();
        do
        {
            var record = range[..Math.Min(range.Length, options.PageBytes + Bytes)];
            if (record.Length < Bytes)
            {
                return null;
            }

            pages.Add(new byte[record.Length - Bytes]);
            try
            {
                cipher.Decrypt(record[..NonceBytes], record[NonceBytes..^TagBytes], record[^TagBytes..], pages[^1], DataOf(page++));
            }
            catch (AuthenticationTagMismatchException)
            {
                return null;
            }

            range = range[record.Length..];
        }
        while (!range.IsEmpty);

        return pages;
    }

    private static byte[] Derive(BlobIndexOptions options, string purpose) =>
        HMACSHA256.HashData(options.Secret.Span, Encoding.UTF8.GetBytes(purpose));

    private static byte[] DataOf(int page) => [(byte)page, (byte)(page >> 8), (byte)(page >> 16), (byte)(page >> 24)];

    private AesGcm CipherOf(string name) => new(Derive(options, "blob " + name), TagBytes);
}
