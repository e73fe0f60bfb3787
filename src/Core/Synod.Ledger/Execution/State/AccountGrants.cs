using System.Collections;
using System.Collections.Immutable;

namespace Synod.Ledger;

/// <summary>
/// An account's grants in the order of drawing. It never changes, so drafts and copies of the state share it. It is a tree with running
/// sums, so that a draw neither copies nor reads all grants.
/// </summary>
internal sealed class AccountGrants : IReadOnlyCollection<Grant>
{
    private static readonly Comparer<Grant> Order = Comparer<Grant>.Create((one, other) => one.CompareOrder(other));

    private readonly ImmutableList<Grant> _grants;

    // The place of Next. The grants before it are reserved in full.
    private readonly int _next;
    private readonly Sums _sums;

    // A list asks for one expiry after another, and would otherwise search for the same end each time.
    private ClaimEnd? _lastClaimEnd;

    private AccountGrants(ImmutableList<Grant> grants, int next, Sums sums, int changedCount)
    {
        for (; next < grants.Count; next++)
        {
            if (grants[next] is { Left.IsZero: false } grant)
            {
                Next = grant;
                break;
            }
        }

        _grants = grants;
        _next = next;
        _sums = sums;
        ChangedCount = changedCount;
    }

    public static AccountGrants None { get; } = new([], 0, default, 0);

    public int Count => _grants.Count;

    /// <summary>The first grant with an amount left; null for none.</summary>
    public Grant? Next { get; }

    /// <summary>The sum of the amounts left.</summary>
    public UInt128 Left => _sums.Left;

    /// <summary>The sum of the amounts that expired grants keep for estimates.</summary>
    public UInt128 Kept => _sums.Kept;

    /// <summary>The first grant with an amount left that estimates may draw; null for none.</summary>
    public Grant? NextUsable => Next is { IsUsable: false } ? _grants.Find(grant => grant is { IsUsable: true, Left.IsZero: false }) : Next;

    /// <summary>How many have another expiry than they were given with.</summary>
    public int ChangedCount { get; }

    /// <summary>The present state of a grant, if it has the expiry of the given state; otherwise null.</summary>
    public Grant? At(Grant grant)
    {
        var place = PlaceOf(grant);
        return place >= 0 ? _grants[place] : null;
    }

    /// <summary>The present state of a grant, whatever its expiry is now; null if the account lacks it.</summary>
    public Grant? Find(Grant grant) => At(grant) ?? (ChangedCount == 0 ? null : _grants.Find(grant.IsSameAs));

    /// <summary>The grants of one expiry that have an amount left, in order.</summary>
    public IEnumerable<Grant> LeftAt(Timestamp expiry)
    {
        // No grant has an empty id, so the search ends before the first one of this expiry.
        var first = ~_grants.BinarySearch(new Grant(default, expiry, default, default, default), Order);
        for (var place = Math.Max(first, _next); place < Count && _grants[place].ExpiresAt == expiry; place++)
        {
            if (!_grants[place].Left.IsZero)
            {
                yield return _grants[place];
            }
        }
    }

    /// <summary>The grants that keep an amount, in the order in which they began to.</summary>
    public Grant[] ListKept() => _sums.KeptCount == 0
        ? []
        : [.. _grants.Where(grant => grant.Keep is not null).Take(_sums.KeptCount).OrderBy(grant => grant.Keep!.Position)];

    /// <summary>The part of the account's estimates for which no grant is kept.</summary>
    /// <param name="estimated">The sum of the estimates.</param>
    public UInt128 ClaimOf(UInt128 estimated) => estimated - UInt128.Min(estimated, Kept);

    /// <summary>The part of the account's estimates that permanent money must cover.</summary>
    /// <param name="estimated">The sum of the estimates.</param>
    public UInt128 UncoveredOf(UInt128 estimated) => ClaimOf(estimated) - UInt128.Min(ClaimOf(estimated), _sums.Usable);

    /// <summary>The part of <see cref="Left"/> that the account's estimates do not need.</summary>
    /// <param name="estimated">The sum of the estimates.</param>
    public UInt128 SpareBeside(UInt128 estimated) => Left - UInt128.Min(ClaimOf(estimated), _sums.Usable);

    /// <summary>The grants as reads show them: the amounts that the estimates would draw now count as reserved.</summary>
    /// <param name="estimated">The sum of the estimates.</param>
    public IEnumerable<Grant> ShownBeside(UInt128 estimated) => _grants.Select(FindClaimEnd(estimated).Show);

    /// <summary><see cref="LeftAt"/> as reads show them. The estimates may reserve all of a grant.</summary>
    /// <param name="estimated">The sum of the estimates.</param>
    public IEnumerable<Grant> ShownLeftAt(Timestamp expiry, UInt128 estimated)
    {
        if (estimated == 0)
        {
            return LeftAt(expiry);
        }

        var end = _lastClaimEnd is { } last && last.Estimated == estimated ? last : FindClaimEnd(estimated);
        _lastClaimEnd = end;
        return LeftAt(expiry).Select(end.Show);
    }

    /// <summary>Sets the state of a grant whose expiry stays. A spent grant leaves.</summary>
    /// <param name="grant">The new state.</param>
    /// <param name="before">The state that it replaces; null if the account lacks the grant.</param>
    public AccountGrants With(Grant grant, out Grant? before)
    {
        var found = PlaceOf(grant);
        var place = found >= 0 ? found : ~found;
        before = found >= 0 ? _grants[place] : null;
        var grants = (before, grant.IsSpent) switch
        {
            (null, true) => _grants,
            (null, false) => _grants.Insert(place, grant),
            (_, true) => _grants.RemoveAt(place),
            _ => _grants.SetItem(place, grant),
        };
        var added = grants.Count - Count;
        var next = place < _next && grant.Left.IsZero ? _next + added : Math.Min(place, _next);
        var sums = _sums.Replace(Sums.Of(before), Sums.Of(grant));
        return new AccountGrants(grants, next, sums, grant.OriginalExpiresAt is null ? ChangedCount : ChangedCount + added);
    }

    public IEnumerator<Grant> GetEnumerator() => _grants.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // Nearly every change concerns the next grant, which needs no search.
    private int PlaceOf(Grant grant) => Next?.CompareOrder(grant) == 0 ? _next : _grants.BinarySearch(grant, Order);

    private ClaimEnd FindClaimEnd(UInt128 estimated)
    {
        var rest = ClaimOf(estimated);
        foreach (var grant in _grants.Where(grant => grant.IsUsable))
        {
            if (rest < grant.Left.Value)
            {
                return new ClaimEnd(estimated, grant, rest);
            }

            rest -= grant.Left.Value;
        }

        return new ClaimEnd(estimated, Boundary: null, Part: 0);
    }

    /// <summary>How far the estimates would draw now.</summary>
    /// <param name="Estimated">The sum of the estimates.</param>
    /// <param name="Boundary">The first usable grant that they would not use up; null for none.</param>
    /// <param name="Part">The amount that they would draw from it.</param>
    private sealed record ClaimEnd(UInt128 Estimated, Grant? Boundary, UInt128 Part)
    {
        public Grant Show(Grant grant)
        {
            var claimed = grant.IsUsable ? ClaimOn(grant) : 0;
            return claimed == 0 && grant.Keep is null
                ? grant
                : grant with { Left = new(grant.Left.Value - claimed), Reserved = new(grant.Reserved.Value + claimed), Keep = null };
        }

        private UInt128 ClaimOn(Grant grant) => Boundary?.CompareOrder(grant) switch
        {
            null or > 0 => grant.Left.Value,
            0 => Part,
            < 0 => 0,
        };
    }

    private readonly record struct Sums(UInt128 Left, UInt128 Usable, UInt128 Kept, int KeptCount)
    {
        public static Sums Of(Grant? grant) => grant is null
            ? default
            : new(grant.Left.Value, grant.IsUsable ? grant.Left.Value : 0, grant.Keep?.Amount ?? 0, grant.Keep is null ? 0 : 1);

        public Sums Replace(Sums before, Sums after) => new(
            Left - before.Left + after.Left, Usable - before.Usable + after.Usable, Kept - before.Kept + after.Kept,
            KeptCount - before.KeptCount + after.KeptCount);
    }
}
