using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>
/// The last entry of a block, with the authors of all others. A block without it was made while access control was off. It touches no
/// account.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Runs">The authors, in the order of the entries.</param>
public sealed record AuthorsNamed(Timestamp Timestamp, ValueList<AuthorRun> Runs) : Entry(Timestamp)
{
    internal const string Rule = "it names the authors of 1 to 8,191 entries in as few runs as can be, and one at least is known";

    /// <summary>How many entries it covers, all directly before it.</summary>
    public int Entries => Runs.Sum(run => run.Entries);

    internal bool IsValid => Runs.Any(run => run.Author != AuthorId.None) && Entries < Block.MaxEntries
        && Runs.All(run => run.Entries > 0) && Runs.Zip(Runs.Skip(1)).All(pair => pair.First.Author != pair.Second.Author);

    /// <summary>The author of an entry of its block.</summary>
    /// <param name="position">The entry's position in the block.</param>
    public AuthorId AuthorOf(int position)
    {
        foreach (var (entries, author) in Runs)
        {
            if (position < entries)
            {
                return author;
            }

            position -= entries;
        }

        return AuthorId.None;
    }
}

/// <summary>Consecutive entries of one author.</summary>
/// <param name="Entries">How many.</param>
/// <param name="Author">The author.</param>
public readonly record struct AuthorRun(int Entries, AuthorId Author);

/// <summary>
/// Identifies the author of an entry in a chain. It is random: the author's name is stored elsewhere, and can be erased there.
/// </summary>
/// <param name="Value">The id; 0 for no author, or an unknown one.</param>
public readonly record struct AuthorId(UInt128 Value)
{
    /// <summary>How many bytes it has.</summary>
    public const int Size = 16;

    /// <summary>No author, or an unknown one.</summary>
    public static AuthorId None => default;

    /// <summary>Makes an id from the first of some random bytes.</summary>
    public static AuthorId Of(ReadOnlySpan<byte> random) => new(BinaryPrimitives.ReadUInt128BigEndian(random));

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out AuthorId author)
    {
        author = UInt128.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value) ? new(value) : None;
        return author != None && author.ToString() == text;
    }

    /// <summary>32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);
}
