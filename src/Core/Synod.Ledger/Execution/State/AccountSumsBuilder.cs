using System.ComponentModel;
using System.Numerics;
using System.Text;

namespace Synod.Ledger;

/// <summary>Adds accounts up, by asset and by the first parts of their ids.</summary>
/// <param name="parts">How many leading parts of the ids make a group; 0 for one group.</param>
/// <param name="most">The maximum number of sums; null for no limit.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AccountSumsBuilder(int parts, int? most = null)
{
    private readonly Dictionary<(string Group, Asset Asset), RunningSum> _sums = [];

    // Caches the last sum, since consecutive accounts mostly belong to the same one.
    private byte[] _group = [];
    private Asset _asset;
    private RunningSum? _sum;

    /// <summary>Prefixes of ids that each make a group of their own; null for none.</summary>
    public IReadOnlyList<string>? Under { get; init; }

    /// <summary>Only accounts that fit this pattern are added; null for all.</summary>
    public IdPattern? Match { get; init; }

    /// <summary>True if there are more sums than are wanted: the caller can stop.</summary>
    public bool IsTooMany => _sums.Count > most;

    /// <summary>Adds an account, unless there are too many sums.</summary>
    /// <param name="accounts">The shard's accounts.</param>
    /// <param name="place">The account's place among them.</param>
    public void Add(AccountNames accounts, int place, in Totals totals)
    {
        ArgumentNullException.ThrowIfNull(accounts);
        if (IsTooMany || !accounts.Fits(place, Match))
        {
            return;
        }

        var group = AccountSum.GroupOf(accounts[place], parts, Under);
        var asset = accounts.AssetAt(place);
        if (_sum is null || asset != _asset || !group.SequenceEqual(_group))
        {
            _group = group.ToArray();
            _asset = asset;
            var key = (Encoding.ASCII.GetString(group), asset);
            if (!_sums.TryGetValue(key, out _sum))
            {
                _sum = new RunningSum();
                _sums.Add(key, _sum);
            }
        }

        _sum.Add(totals);
    }

    /// <summary>The sums.</summary>
    public IReadOnlyList<AccountSum> ToList() =>
        [.. _sums.Select(s => new AccountSum(s.Key.Group, s.Key.Asset, s.Value.Accounts, s.Value.Debits, s.Value.Credits))];

    // Sums in 128 bits with a carry, since BigInteger is many times slower.
    private sealed class RunningSum
    {
        private UInt128 _debits;
        private UInt128 _credits;
        private ulong _debitCarries;
        private ulong _creditCarries;

        public long Accounts { get; private set; }

        public BigInteger Debits => ((BigInteger)_debitCarries << 128) + _debits;

        public BigInteger Credits => ((BigInteger)_creditCarries << 128) + _credits;

        public void Add(in Totals totals)
        {
            Accounts++;
            _debits += totals.DebitsPosted.Value;
            _debitCarries += _debits < totals.DebitsPosted.Value ? 1UL : 0;
            _credits += totals.CreditsPosted.Value;
            _creditCarries += _credits < totals.CreditsPosted.Value ? 1UL : 0;
        }
    }
}

/// <summary>The sum of the posted totals of accounts of one asset.</summary>
/// <param name="Group">The first parts that their ids have in common; empty if they are not grouped.</param>
/// <param name="Asset">The asset.</param>
/// <param name="Accounts">How many accounts there are.</param>
/// <param name="Debits">All debits ever posted, or those of the period that was asked for, in minor units.</param>
/// <param name="Credits">The same of credits.</param>
public sealed record AccountSum(string Group, Asset Asset, long Accounts, BigInteger Debits, BigInteger Credits)
{
    private const byte Separator = (byte)':';

    /// <summary>Credits less debits, so that the balances of all accounts of a ledger come to zero.</summary>
    public BigInteger Balance => Credits - Debits;

    /// <summary>Credits less debits of the time before the period; 0 if no period was asked for.</summary>
    public BigInteger Opening { get; init; }

    /// <summary>Credits less debits at the end of the period.</summary>
    public BigInteger Closing => Opening + Balance;

    /// <summary>Merges the sums of the same group and asset, and orders the result by group and asset.</summary>
    public static IReadOnlyList<AccountSum> Merge(IEnumerable<AccountSum> sums) =>
    [
        .. sums.GroupBy(sum => (sum.Group, sum.Asset), (key, same) => same.Aggregate((one, other) => one with
            {
                Accounts = one.Accounts + other.Accounts,
                Opening = one.Opening + other.Opening,
                Debits = one.Debits + other.Debits,
                Credits = one.Credits + other.Credits,
            }))
            .OrderBy(sum => sum.Group, StringComparer.Ordinal).ThenBy(sum => sum.Asset.Value, StringComparer.Ordinal),
    ];

    /// <summary>The first parts of an account's id, which colons separate: <c>sellers:eu</c> of <c>sellers:eu:17</c>.</summary>
    /// <param name="parts">How many parts. An id that has fewer is a group of its own.</param>
    public static ReadOnlySpan<byte> GroupOf(ReadOnlySpan<byte> id, int parts)
    {
        var end = 0;
        for (; parts > 0; parts--)
        {
            var next = id[end..].IndexOf(Separator);
            if (next < 0)
            {
                return id;
            }

            end += next + 1;
        }

        return id[..Math.Max(end - 1, 0)];
    }

    /// <summary>The longest of some prefixes that an account's id has; if it has none of them, its leading parts.</summary>
    /// <param name="parts">How many parts.</param>
    /// <param name="beginnings">The beginnings; null for none.</param>
    public static ReadOnlySpan<byte> GroupOf(ReadOnlySpan<byte> id, int parts, IReadOnlyList<string>? beginnings)
    {
        var longest = 0;
        for (var i = 0; i < beginnings?.Count; i++)
        {
            var length = beginnings[i].Length;
            if (length > longest && length <= id.Length && Ascii.Equals(id[..length], beginnings[i]))
            {
                longest = length;
            }
        }

        return longest > 0 ? id[..longest] : GroupOf(id, parts);
    }
}
