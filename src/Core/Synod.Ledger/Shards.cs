using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace Synod.Ledger;

/// <summary>One shard of one ledger: a totally ordered chain of blocks.</summary>
/// <param name="Ledger">The ledger that the shard belongs to.</param>
/// <param name="Number">The shard's number, from 0.</param>
public readonly record struct ShardKey(LedgerName Ledger, int Number)
{
    /// <summary>The most shards that a ledger may be split into.</summary>
    public const int MaxShards = 256;

    /// <summary>The only shard of the ledger list.</summary>
    public static ShardKey Directory { get; } = new(LedgerName.Directory, 0);

    /// <summary><c>ledger/number</c>, as it stands in the origin of the shard's checkpoints.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Ledger}/{Number}");
}

/// <summary>
/// How the accounts of a ledger are spread over its shards (docs/reference/formats.md, "Primitives"). It never changes, since accounts do
/// not move.
/// </summary>
/// <param name="Shards">How many shards the ledger has, at least 1.</param>
/// <param name="Together">
/// <see cref="FirstPart"/> if accounts whose ids have the same first part are on one shard; null if the whole id decides.
/// </param>
public readonly record struct ShardLayout(int Shards, int? Together = null)
{
    /// <summary>The only value of <see cref="Together"/>: an id up to its first colon decides.</summary>
    public const int FirstPart = 1;

    /// <summary>The number of an account's shard, from 0.</summary>
    public int ShardOf(AccountId account) => ShardOf(account.AsSpan());

    /// <summary><c>4 shards</c>, or <c>4 shards (together 1)</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Shards} shards{(Together is null ? "" : $" (together {Together})")}");

    /// <summary>The number of the shard for the bytes of an account's id.</summary>
    internal int ShardOf(ReadOnlySpan<byte> account)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Shards, 1);
        var hash = Fnv.Of(Together is not null && account.IndexOf((byte)':') is >= 0 and var colon ? account[..colon] : account);

        // The low bits of FNV are its weakest, so the high half is folded into them.
        return (int)((hash ^ (hash >> 32)) % (ulong)Shards);
    }
}

/// <summary>The shard of an account in a ledger without <see cref="ShardLayout.Together"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Placement
{
    /// <summary>The number of the shard, from 0.</summary>
    /// <param name="shards">How many shards the ledger has, at least 1.</param>
    public static int ShardOf(AccountId account, int shards) => new ShardLayout(shards).ShardOf(account);
}

/// <summary>
/// The first line of a checkpoint, which names its shard: <c>prefix/ledger/number</c> (docs/reference/formats.md, "Checkpoint"). All shards
/// of a ledger have the same prefix.
/// </summary>
/// <param name="Prefix">The name of the store, at least one character.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ShardOrigin(string Prefix, ShardKey Shard)
{
    /// <summary>The timeline that a store's prefix names.</summary>
    public static Timeline TimelineOf(string prefix) => Timeline.Of(new ShardOrigin(prefix, ShardKey.Directory).ToString());

    /// <summary>Reads an origin; false if <paramref name="text"/> does not end in a ledger and the number of a shard.</summary>
    public static bool TryParse(string? text, out ShardOrigin origin)
    {
        origin = default;
        if (text?.Split('/') is not [.., var ledger, var number] parts || parts.Length < 3
            || !LedgerName.TryParse(ledger, out var name)
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            || shard >= ShardKey.MaxShards)
        {
            return false;
        }

        origin = new ShardOrigin(string.Join('/', parts[..^2]), new ShardKey(name, shard));
        return origin.Prefix.Length > 0 && origin.ToString() == text;
    }

    /// <summary>The origin of another shard of the same ledger.</summary>
    public ShardOrigin Of(int shard) => this with { Shard = Shard with { Number = shard } };

    /// <summary>The origin as it stands in a checkpoint.</summary>
    public override string ToString() => $"{Prefix}/{Shard}";
}

/// <summary>
/// The rule for the first line of a checkpoint: 1 to 255 bytes without white space, control characters and <c>+</c>, since it is also the
/// name of a key, and C2SP signed notes separate names by those.
/// </summary>
internal static class OriginSyntax
{
    public const string Rule = "an origin is 1 to 255 bytes of UTF-8 without white space, control characters and '+'";

    public static bool IsValid(string? text) => !string.IsNullOrEmpty(text) && WellFormedText.IsValid(text)
        && Encoding.UTF8.GetByteCount(text) <= byte.MaxValue && !text.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c == '+');
}
