using System.Numerics;

namespace Synod.Ledger;

/// <content>The terms that a ledger's owner and clients set: the chart, totals, bounds, dates to post at, and closed books.</content>
internal sealed partial class AuditBooks
{
    private readonly List<(ulong Position, ClosedBalanceStated Entry)> _closedBalances = [];
    private readonly Dictionary<string, string> _freezeNotes = new(StringComparer.Ordinal);
    private (string[] Pattern, ChartRule Rule)[] _rules = [];
    private Timestamp _closedBefore;

    /// <summary>Recounts the closed balances by effective dates, in one pass over the history. Returns the first fault, or null.</summary>
    public HistoryFault? RecountClosedBalances()
    {
        var numbers = Enumerable.Range(0, _closedBalances.Count).ToLookup(number => _closedBalances[number].Entry.Id);
        var debits = new BigInteger[_closedBalances.Count];
        var credits = new BigInteger[_closedBalances.Count];
        foreach (var entry in numbers.Count == 0 ? [] : history.Entries)
        {
            IEnumerable<Transfer>? posted =
                (entry as TransactionPosted)?.Transfers ?? (entry as PendingPosted)?.Transfers ?? (entry as HoldCommitted)?.Transfers;
            foreach (var (debit, credit, amount) in posted ?? [])
            {
                Count(debits, debit, amount, entry.EffectiveAt);
                Count(credits, credit, amount, entry.EffectiveAt);
            }
        }

        return _closedBalances.Where((stated, i) => debits[i] != stated.Entry.Debits.Value || credits[i] != stated.Entry.Credits.Value)
            .Select(stated => (HistoryFault?)new HistoryFault(
                stated.Position, $"The postings of '{stated.Entry.Id}' before {stated.Entry.Before} add up to another balance."))
            .FirstOrDefault();

        void Count(BigInteger[] sums, AccountId account, Amount amount, Timestamp date)
        {
            foreach (var number in numbers[account])
            {
                sums[number] += date < _closedBalances[number].Entry.Before ? amount.Value : 0;
            }
        }
    }

    /// <summary>Checks an entry before it is booked, or notes the terms that it sets.</summary>
    private string? TermsProblem(Entry entry, ulong position)
    {
        switch (entry)
        {
            case ChartSet set:
                _rules = [.. set.Chart.Rules.Select(rule => (rule.Accounts.Split(':'), rule))];
                return null;
            case BooksClosed { IsSettled: false } closed:
                _closedBefore = closed.Before;
                return null;
            case ClosedBalanceStated stated:
                _closedBalances.Add((position, stated));
                return null;
            case AccountOpened opened when _rules is not []:
                return RuleOf(opened.Id) is { } found
                    && (found.Asset is null || (found.Asset == opened.Asset && found.NormalSide == opened.NormalSide))
                    ? null
                    : $"The chart does not allow the account '{opened.Id}'.";
            case TransactionEntry { Parent: null, IsLapse: false } made:
                return _rules is not [] && made.Transfers.Any(t => !Admits(t.Debit, t.Credit) || !Admits(t.Credit, t.Debit))
                    ? "The chart does not allow one of its transfers."
                    : TotalProblem(made);
            case ResolutionEntry end when _reserved.GetValueOrDefault(end.Id) is { Additions.PostAt: { } date } reserved:
                var isPostedAsDue = end is PendingPosted posted && posted.Transfers.Equals(reserved.Transfers)
                    && end.EffectiveAt == (date > _closedBefore ? date : _closedBefore);
                var isByClient = end is not PendingExpired && (end.Timestamp < date || PaysFromFrozen(reserved));
                return isByClient || (end.Timestamp >= date && isPostedAsDue) ? null : $"'{end.Id}' is to post at {date}.";
            case SettingChanged note when note.Name.StartsWith("freezes/", StringComparison.Ordinal):
                _freezeNotes[note.Name] = note.Value;
                return null;
            default:
                return null;
        }
    }

    private bool PaysFromFrozen(TransactionReserved reserved) => reserved.Transfers
        .SelectMany(one => new[] { one.Debit, one.Credit })
        .Any(id => reserved.Transfers.NetDebitOf(id).Sign switch
        {
            > 0 => IsFrozen(id, NormalSide.Credit, "debit"),
            < 0 => IsFrozen(id, NormalSide.Debit, "credit"),
            _ => false,
        });

    private bool IsFrozen(AccountId id, NormalSide normalSide, string side) => _accounts.TryGetValue(id, out var account)
        ? account.IsFrozen && account.NormalSide == normalSide
        : _freezeNotes.ContainsValue($"{id} {side}");

    private string? TotalProblem(TransactionEntry entry)
    {
        if (entry.Additions?.Total is not { } total)
        {
            return null;
        }

        BigInteger rest = total.Value;
        var credited = new Dictionary<AccountId, BigInteger>();
        foreach (var (debit, credit, amount) in entry.Transfers.SkipLast(1))
        {
            var moved = credited.GetValueOrDefault(debit);
            if (!_accounts.TryGetValue(debit, out var account)
                || amount.Value != BigInteger.Clamp(
                    account.Range.Lowest + (account.NormalSide == NormalSide.Credit ? moved : -moved), 0, rest))
            {
                return $"It does not take the available amount of '{debit}' first.";
            }

            credited[debit] = moved - amount.Value;
            credited[credit] = credited.GetValueOrDefault(credit) + amount.Value;
            rest -= amount.Value;
        }

        return entry.Transfers[^1].Amount.Value == rest ? null : "Its transfers do not come to its total.";
    }

    /// <summary>Checks an entry after it is booked.</summary>
    private string? BoundsProblem(Entry entry) => entry.Additions?.Bounds?
        .Where(bound => !_accounts.TryGetValue(bound.Account, out var account)
            || (bound.AtLeast is { } least && account.Range.Lowest < least.Value)
            || (bound.AtMost is { } most && account.Range.Highest > most.Value))
        .Select(bound => $"It leaves the account '{bound.Account}' outside its bounds.")
        .FirstOrDefault();

    private bool Admits(AccountId account, AccountId other) =>
        RuleOf(account)?.With?.Any(pattern => Fits(other.Value.Split(':'), pattern.Split(':'))) ?? true;

    private ChartRule? RuleOf(AccountId account)
    {
        var id = account.Value.Split(':');
        return Array.Find(_rules, rule => Fits(id, rule.Pattern)).Rule;
    }

    private static bool Fits(ReadOnlySpan<string> id, ReadOnlySpan<string> pattern) => id.IsEmpty || pattern.IsEmpty
        ? id.IsEmpty && pattern.IsEmpty
        : pattern is ["*"] || ((pattern[0] == "*" || pattern[0] == id[0]) && Fits(id[1..], pattern[1..]));
}
