using System.Numerics;
using System.Runtime.InteropServices;
using Candidate = (Synod.Import.Item One, System.ArraySegment<Synod.Import.Item> Others);

namespace Synod.Import;

/// <summary>
/// Pairs lines with postings (docs/reference/matching.md). Each rule sees the items that the earlier ones left.
/// </summary>
/// <remarks>
/// Only a reference makes a match automatic, because amounts repeat. A study matched 49,102 real bank lines (PKDD'99), a month at a time,
/// against generated books with delays, gaps, batches, fees and mistyped references. None of 190,998 automatic matches was wrong, and up to
/// one proposal in 200 was. The automatic rules found 38 to 65 % of the booked lines, and none without references.
/// </remarks>
internal sealed class Matcher
{
    public const int DefaultDays = 5;

    /// <summary>The most lines of a match. Its mark lists them all.</summary>
    public const int MaxLines = 20;

    private const int LateDays = 21;
    private const int MaxFeePercent = 10;

    private readonly List<BankLine> _lines;
    private readonly List<Posting> _postings;
    private readonly int _days;

    // The references and amounts that several postings share, as those of a standing order do. Lazy, since few matches ask.
    private readonly Lazy<HashSet<(string, BigInteger)>> _repeated;

    private Matcher(List<BankLine> lines, List<Posting> postings, IEnumerable<Posting> books, int days)
    {
        _lines = lines;
        _postings = postings;
        _days = days;
        _repeated = new(() =>
            [.. books.Where(p => p.Reference.Length > 0).CountBy(p => (p.Reference, p.Amount)).Where(n => n.Value > 1).Select(n => n.Key)]);
    }

    /// <summary>The sure and the proposed matches.</summary>
    /// <param name="lines">The open lines.</param>
    /// <param name="postings">The open postings.</param>
    /// <param name="books">All postings that were read, also those that are matched already.</param>
    /// <param name="days">The window, in both directions.</param>
    public static List<Pairing> Match(IEnumerable<BankLine> lines, IEnumerable<Posting> postings, IEnumerable<Posting> books, int days) =>
        new Matcher([.. lines], [.. postings], books, days).Match();

    /// <summary>True if a fee can explain why the bank has less than the books.</summary>
    public static bool IsLessFee(BigInteger line, BigInteger booked) =>
        booked > line && (booked - line) * 100 <= BigInteger.Abs(booked) * MaxFeePercent;

    private List<Pairing> Match()
    {
        if (_lines.Count == 0 || _postings.Count == 0)
        {
            return [];
        }

        Naming.Link(_lines, _postings);
        var matches = new List<Pairing>();
        var round = TakeSure(matches, TakeByNames());

        // A mistake and its reversal are not rivals of the corrected posting. They get only the lines that are left in the end.
        var cancelled = Posting.CancelledAmong(_postings);
        if (_postings.RemoveAll(cancelled.Contains) > 0)
        {
            round = TakeSure(matches, TakeAgain(round));
        }

        matches.AddRange(round[MatchState.Proposed]);
        Propose(matches);
        if (cancelled.Count > 0)
        {
            _postings.Clear();
            _postings.AddRange(cancelled);
            Propose(matches);
        }

        return matches;
    }

    // A sure match may resolve an ambiguity. The rules repeat until they find none, so that a second run has nothing to save.
    private ILookup<MatchState, Pairing> TakeSure(List<Pairing> matches, ILookup<MatchState, Pairing> round)
    {
        for (; round.Contains(MatchState.New); round = TakeAgain(round))
        {
            matches.AddRange(round[MatchState.New]);
        }

        return round;
    }

    private ILookup<MatchState, Pairing> TakeAgain(ILookup<MatchState, Pairing> round)
    {
        _lines.AddRange(round[MatchState.Proposed].SelectMany(match => match.Lines));
        _postings.AddRange(round[MatchState.Proposed].SelectMany(match => match.Postings));
        return TakeByNames();
    }

    private void Propose(List<Pairing> matches)
    {
        matches.AddRange(Take(MatchRule.Late, Pairs(item => item.Names, LateDays)));
        matches.AddRange(Take(MatchRule.Late, Pairs(item => item.Names, DateOnly.MaxValue.DayNumber).Where(IsOverdue)));
        matches.AddRange(Remove(TransferRule.Match(_lines, _postings)));
        matches.AddRange(Take(MatchRule.Fee, Sets(_lines, _postings, item => item.Keys, IsLessFee)));
        matches.AddRange(Take(MatchRule.Amount, Pairs(_ => [""], _days)));
        matches.AddRange(Take(MatchRule.Day, DayTotals()));
    }

    // A cheque may be cashed at any time. Another month's payment of a standing order is not such a case.
    private bool IsOverdue(Candidate pair) =>
        pair.Others is [Posting posting] && posting.Day < pair.One.Day && !_repeated.Value.Contains((posting.Reference, posting.Amount));

    private ILookup<MatchState, Pairing> TakeByNames()
    {
        var single = Take(MatchRule.Reference, Pairs(item => item.Names, _days));
        var batches = Take(MatchRule.Batch, Sets(_lines, _postings, item => item.Keys, (a, b) => a == b).Where(c => c.Others.Count > 1));
        var parts = Take(
            MatchRule.Parts,
            Sets(_postings, _lines, item => item.Names, (a, b) => a == b).Where(c => c.Others.Count is > 1 and <= MaxLines));

        // A reference may be mistyped, or used twice. The true partner is then among the items that are left.
        var left = new DayIndex<BigInteger>(_lines.Concat<Item>(_postings), item => [item.Amount]);
        var named = new DayIndex<string>(_lines, line => line.Names);
        return single.Select(match => ProposeIf(match.Items.Any(HasEqual) || HasParts(match.Postings[0]) || MayBeAhead(match), match))
            .Concat(batches).Concat(parts.Select(match => ProposeIf(MayBeAhead(match), match))).ToLookup(match => match.State);

        bool HasEqual(Item item) => left.Near(item.Amount, item.Day, _days).Count > 0;

        // One of the parts may lack the reference.
        bool HasParts(Posting one) => one.Names.Any(name => named.Near(name, one.Day, _days) is [_, ..] some
            && one.Amount - named.SumOf(some) is var rest && (rest.IsZero || HasEqual(new Item(one.Day, rest))));

        static Pairing ProposeIf(bool isInDoubt, Pairing match) =>
            isInDoubt ? match with { Rule = MatchRule.Equal, State = MatchState.Proposed } : match;
    }

    // A repeated reference names a series, not a payment. A posting well after its line may be the next of the series, booked ahead.
    private bool MayBeAhead(Pairing match) => match.Postings is [var posting]
        && match.Lines.Any(line => posting.Day.DayNumber - line.Day.DayNumber > 1)
        && _repeated.Value.Contains((posting.Reference, posting.Amount));

    // Candidates that share an item are all dropped.
    private List<Pairing> Take(MatchRule rule, IEnumerable<Candidate> found)
    {
        var candidates = found.ToList();
        var uses = new Dictionary<Item, int>();
        candidates.ForEach(candidate => CollectionsMarshal.GetValueRefOrAddDefault(uses, candidate.One, out _)++);
        foreach (var (others, count) in candidates.CountBy(candidate => candidate.Others))
        {
            foreach (var item in others)
            {
                CollectionsMarshal.GetValueRefOrAddDefault(uses, item, out _) += count;
            }
        }

        var state = rule <= MatchRule.Parts ? MatchState.New : MatchState.Proposed;
        return Remove(candidates.FindAll(c => uses[c.One] == 1 && c.Others.All(item => uses[item] == 1))
            .ConvertAll(c => c.One is BankLine line
                ? new Pairing(rule, state, [line], [.. c.Others.Cast<Posting>()])
                : new Pairing(rule, state, [.. c.Others.Cast<BankLine>()], [(Posting)c.One])));
    }

    private List<Pairing> Remove(List<Pairing> matches)
    {
        var taken = matches.SelectMany(match => match.Items).ToHashSet();
        _lines.RemoveAll(taken.Contains);
        _postings.RemoveAll(taken.Contains);
        return matches;
    }

    // A line and a posting of one amount and key, each the other's only candidate.
    private IEnumerable<Candidate> Pairs(Func<Item, string[]> keysOf, int days)
    {
        var lines = IndexOf(_lines);
        var postings = IndexOf(_postings);
        return _lines.Select(line => (One: (Item)line, Others: Only(postings, line)))
            .Where(pair => pair.Others is [var posting] && Only(lines, posting).Count == 1);

        DayIndex<(string, BigInteger)> IndexOf(IEnumerable<Item> items) =>
            new(items, item => keysOf(item).Select(key => (key, item.Amount)));

        ArraySegment<Item> Only(DayIndex<(string, BigInteger)> index, Item item)
        {
            var only = ArraySegment<Item>.Empty;
            foreach (var key in keysOf(item))
            {
                var near = index.Near((key, item.Amount), item.Day, days);
                if (near.Count > 1 || (near is [var one] && only is [var other] && one != other))
                {
                    return ArraySegment<Item>.Empty;
                }

                if (near.Count == 1)
                {
                    only = near;
                }
            }

            return only;
        }
    }

    // For each item: all others that share one of its keys, and all others that share any of its names, if their sum fits its amount.
    private IEnumerable<Candidate> Sets(
        IEnumerable<Item> ones, IEnumerable<Item> others, Func<Item, string[]> keysOf, Func<BigInteger, BigInteger, bool> fits)
    {
        var byKey = new DayIndex<string>(others, keysOf);
        var byName = new DayIndex<string>(others, item => item.Names);
        foreach (var one in ones.Where(one => one.Keys.Length > 0))
        {
            var sets = keysOf(one).Select(key => byKey.Near(key, one.Day, _days))
                .Where(set => set.Count > 0 && fits(one.Amount, byKey.SumOf(set))).ToList();

            // A name of many items is not joined with others, which would take quadratic time.
            var named = one.Names.Select(name => byName.Near(name, one.Day, _days)).Where(set => set.Count > 0).ToList();
            if (named.TrueForAll(set => set.Count <= MaxLines) && named.SelectMany(set => set).Distinct().ToArray() is [_, ..] all
                && fits(one.Amount, Item.Sum(all)))
            {
                sets.Add(all);
            }

            // Several keys may lead to the same set.
            foreach (var set in sets.Where((set, i) => i == 0 || set.Count != sets[0].Count || set.Except(sets[0]).Any()))
            {
                yield return (one, set);
            }
        }
    }

    private IEnumerable<Candidate> DayTotals()
    {
        var totals = _postings
            .GroupBy(p => (
                p.Day, p.Amount.Sign,
                string.Join(' ', p.OtherSide.Select(id => id.Value.Split(':')[0]).Distinct().Order(StringComparer.Ordinal))))
            .Where(day => day.Count() > 1)
            .ToDictionary(day => new Item(day.Key.Day, Item.Sum(day)), day => new ArraySegment<Item>([.. day]));
        var index = new DayIndex<BigInteger>(totals.Keys, total => [total.Amount]);
        var lines = new DayIndex<BigInteger>(_lines, line => [line.Amount]);
        foreach (var line in _lines)
        {
            if (index.Near(line.Amount, line.Day, _days) is [var total] && lines.Near(total.Amount, total.Day, _days).Count == 1)
            {
                yield return (line, totals[total]);
            }
        }
    }
}
