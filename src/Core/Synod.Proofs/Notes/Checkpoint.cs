using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>
/// A shard's statement of its tree's size and root, and of its newest block (C2SP tlog-checkpoint with one extension line;
/// docs/reference/formats.md, "Checkpoint"). It is the text of a <see cref="SignedNote"/>, and proves nothing without the signature.
/// </summary>
/// <param name="Origin">The name of the key that signs. No spaces, no control characters, no '+'.</param>
/// <param name="TreeSize">How many entries the tree has.</param>
/// <param name="Root">The root of the tree.</param>
/// <param name="Height">The height of the newest block, from 1.</param>
/// <param name="BlockHash">The hash of its header.</param>
/// <exception cref="ArgumentException">The origin cannot be a key's name, or the height is 0.</exception>
public sealed record Checkpoint(string Origin, ulong TreeSize, Hash256 Root, ulong Height, Hash256 BlockHash)
{
    private const string BlockPrefix = "block ";
    private const int Lines = 4;

    /// <summary>The name of the key that signs.</summary>
    public string Origin { get; } = NoteSyntax.IsKeyName(Origin)
        ? Origin
        : throw new ArgumentException($"An origin is {NoteSyntax.KeyNameRule}.", nameof(Origin));

    /// <summary>The height of the newest block, from 1; 0 in a checkpoint <see cref="WithoutBlock"/>.</summary>
    public ulong Height { get; private init; } = Height > 0
        ? Height
        : throw new ArgumentOutOfRangeException(nameof(Height), "The first block has height 1.");

    /// <summary>Reads a checkpoint of four lines; false if <paramref name="text"/> is not one in canonical form.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out Checkpoint? checkpoint)
    {
        checkpoint = null;
        return text is not null && Read(text, needsBlock: true, out checkpoint) is null;
    }

    /// <summary>Reads a checkpoint of four lines.</summary>
    /// <exception cref="FormatException">The text is not a checkpoint: the message says which line is wrong.</exception>
    public static Checkpoint Parse(string text) => Parse(text, needsBlock: true);

    /// <summary>Reads a checkpoint of four lines, or one <see cref="WithoutBlock"/>.</summary>
    /// <exception cref="FormatException">The text is not a checkpoint: the message says which line is wrong.</exception>
    public static Checkpoint ParseAny(string text) => Parse(text, needsBlock: false);

    /// <summary>The checkpoint of three lines that witnesses get, since some refuse a fourth. Its height is 0.</summary>
    public Checkpoint WithoutBlock() => this with { Height = 0, BlockHash = default };

    /// <summary>The text to sign: three or four lines, each with its newline.</summary>
    public string ToText() => string.Create(CultureInfo.InvariantCulture, $"{Origin}\n{TreeSize}\n{Root.ToBase64()}\n")
        + (Height == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"{BlockPrefix}{Height} {BlockHash.ToBase64()}\n"));

    /// <summary>Reads a checkpoint's text. Returns its first fault, or null.</summary>
    internal static TextFault? Read(string text, bool needsBlock, out Checkpoint? checkpoint)
    {
        checkpoint = null;
        var lines = text.Split('\n');
        if (!NoteSyntax.IsKeyName(lines[0]))
        {
            return new TextFault(1, $"an origin is {NoteSyntax.KeyNameRule}.");
        }

        if (!NoteSyntax.TryReadNumber(lines.ElementAtOrDefault(1), out var size))
        {
            return new TextFault(2, "the tree's size is a decimal number below 2^64 without leading zeros.");
        }

        if (!StrictBase64.TryDecode(lines.ElementAtOrDefault(2), out var root))
        {
            return new TextFault(3, "the root is not base64 of 32 bytes.");
        }

        if (!needsBlock && lines is [_, _, _, ""])
        {
            checkpoint = new Checkpoint(lines[0], size, root, 1, default).WithoutBlock();
            return null;
        }

        if (!TryReadBlock(lines.ElementAtOrDefault(3), out var height, out var blockHash))
        {
            return new TextFault(4, "the block is 'block', a height from 1, and base64 of 32 bytes.");
        }

        if (lines.Length != Lines + 1 || lines[Lines].Length != 0)
        {
            return new TextFault(
                Math.Min(lines.Length, Lines + 1), $"a checkpoint has {Lines} lines, each of them ended by a newline.");
        }

        checkpoint = new Checkpoint(lines[0], size, root, height, blockHash);
        return null;
    }

    private static Checkpoint Parse(string text, bool needsBlock)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Read(text, needsBlock, out var checkpoint) is { } fault ? throw fault.ToFormatException() : checkpoint!;
    }

    private static bool TryReadBlock(string? line, out ulong height, out Hash256 hash)
    {
        height = 0;
        hash = default;
        return line is not null
            && line.StartsWith(BlockPrefix, StringComparison.Ordinal)
            && line[BlockPrefix.Length..].Split(' ') is [var number, var base64]
            && NoteSyntax.TryReadNumber(number, out height)
            && height > 0
            && StrictBase64.TryDecode(base64, out hash);
    }
}
