using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Synod.Cli;

/// <summary>The parts of <c>chains/LEDGER/SHARD/FIRST-LAST.GENERATION-RANDOM.KIND</c>.</summary>
internal sealed partial record ObjectName(ShardKey Shard, ulong First, ulong Last, long Generation, string Kind)
{
    public const string Prefix = "chains/";
    public const string Blocks = "blocks";
    public const string State = "state";
    public const string InDoubt = "in-doubt";
    public const string Access = "access";
    public const string Grains = "grains";
    public const string Page = "page";

    private const int RandomDigits = 16;

    /// <summary>Null for a name of another form.</summary>
    public static ObjectName? Parse(string name)
    {
        var match = Form().Match(name);
        return match.Success && LedgerName.TryParse(match.Groups[1].Value, out var ledger) && Number(2) < ShardKey.MaxShards
            ? new(new ShardKey(ledger, (int)Number(2)), (ulong)Number(3), (ulong)Number(4), Number(5), match.Groups[6].Value)
            : null;

        long Number(int group) => long.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
    }

    /// <summary>The beginning of the names of a ledger's objects.</summary>
    public static string PrefixOf(LedgerName ledger) => $"{Prefix}{ledger}/";

    /// <summary>The random part of a valid name.</summary>
    public static ulong RandomOf(string name) =>
        ulong.Parse(name.AsSpan(name.LastIndexOf('.') - RandomDigits, RandomDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>A name with these parts that no other upload has.</summary>
    public string Draw()
    {
        var random = RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);
        return $"{PrefixOf(Shard.Ledger)}{Shard.Number}/{First}-{Last}.{Generation}-{random}.{Kind}";
    }

    [GeneratedRegex(
        @"^chains/([^/]+)/([0-9]{1,9})/([0-9]{1,18})-([0-9]{1,18})\.([0-9]{1,18})-[0-9a-f]{16}"
        + @"\.(blocks|state|in-doubt|access|grains|page)\z")]
    private static partial Regex Form();
}
