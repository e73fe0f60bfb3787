using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>
/// Debit limits as coins. Each debited unit is a coin that remembers its step, and a limit's use is the number of coins since its period
/// began or was reset. A posting takes a reservation's oldest coins, and a release destroys its newest. The coins of a correction are older
/// than any limit.
/// </summary>
/// <remarks>It has no counters and no time zone data: its calendar is that of Prague in the spring of 2027, written out.</remarks>
internal sealed class LimitModel
{
    private static readonly DateTime SummerTime = new(2027, 3, 28, 1, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime FirstMonday = new(2027, 1, 4);

    private readonly List<Coin> _coins = [];
    private readonly List<Limit> _limits = [];

    /// <summary>The present, in UTC.</summary>
    public DateTime Now { get; private set; } = new(2027, 2, 26, 9, 0, 0, DateTimeKind.Utc);

    /// <summary>Orders coins and limits.</summary>
    public int Step { get; set; }

    /// <summary>The warnings so far.</summary>
    public List<AccountDebitLimit> Warnings { get; } = [];

    public DateTime Midnight => NextStartOf(new DebitLimit(LimitPeriod.Day, Amount.Zero));

    public void MoveTo(DateTime time)
    {
        Now = time;
        foreach (var ended in _limits.FindAll(limit => limit.End <= Now))
        {
            _limits[_limits.IndexOf(ended)] = Begin(ended.Account, ended.Terms, since: Step);
        }
    }

    /// <summary>An account's limits as the API must show them.</summary>
    public AccountDebitLimit[] Read(AccountId account) => [.. LimitsOf(account).Select(Describe)];

    /// <summary>Replaces an account's limits. Give them in the order day, week, month.</summary>
    public void SetLimits(AccountId account, IEnumerable<DebitLimit> limits)
    {
        var before = LimitsOf(account);
        _limits.RemoveAll(before.Contains);
        foreach (var terms in limits)
        {
            var limit = before.Find(old => old.Terms.Per == terms.Per) ?? Begin(account, terms, since: Step - 1);
            limit.HasWarned &= terms with { StartDay = limit.Terms.StartDay } == limit.Terms;
            limit.Terms = terms;
            limit.End = NextStartOf(terms);
            _limits.Add(limit);
        }
    }

    public void ChangePeriod(AccountId account, PeriodChange change)
    {
        var limit = LimitsOf(account).Single(one => one.Terms.Per == change.Per);
        var extra = (int?)change.Extra?.Value ?? limit.Extra;
        limit.HasWarned &= !change.Reset && extra == limit.Extra;
        limit.Extra = extra;
        if (change.Reset)
        {
            limit.Since = Step;
        }
    }

    public int Posted(AccountId account) => _coins.Count(coin => coin.Payer == account && coin.Reservation is null);

    public int Reserved(AccountId account, TransactionId? id = null) =>
        _coins.Count(coin => coin.Payer == account && coin.Reservation is not null && (id is null || coin.Reservation == id));

    /// <summary>Accepts a transaction and returns null, or returns the limit that refuses it.</summary>
    /// <param name="transaction">It debits each account at most once, and at most one on another shard.</param>
    /// <param name="isAway">Whether an account is on another shard than the transaction.</param>
    public AccountDebitLimit? Submit(SubmitTransaction transaction, Func<AccountId, bool> isAway)
    {
        var debits = transaction.Transfers.Select(transfer =>
        {
            var amount = (int)transfer.Amount.Value;
            var kept = transaction.Replaces is { } id && !isAway(transfer.Debit) ? Math.Min(amount, Reserved(transfer.Debit, id)) : 0;
            return new Debit(transfer.Debit, kept, amount - kept);
        }).ToLookup(debit => isAway(debit.Payer));

        // The other shard holds its leg first, and may warn although the home then refuses.
        var before = _coins.Count;
        if ((Take(transaction, [.. debits[true]]) ?? Take(transaction, [.. debits[false]])) is { } refusing)
        {
            _coins.RemoveRange(before, _coins.Count - before);
            return refusing;
        }

        Release(transaction.Replaces);
        return null;
    }

    public void Post(TransactionId reservation, AccountId payer, int amount) => Move(payer, reservation, amount, to: null);

    public void Release(TransactionId? reservation) => _coins.RemoveAll(coin => reservation is not null && coin.Reservation == reservation);

    private AccountDebitLimit? Take(SubmitTransaction transaction, Debit[] debits)
    {
        var counted = debits.Where(debit => debit.New > 0 && !transaction.PastLimits).ToArray();
        if (!transaction.PastOverdraft && counted.Select(FindRefusing).FirstOrDefault(limit => limit is not null) is { } refusing)
        {
            return Describe(refusing);
        }

        var wereAtThreshold = _limits.FindAll(IsAtThreshold);
        TransactionId? reservation = transaction.Pending is null ? null : transaction.Id;
        var step = transaction.PastLimits ? -1 : Step;
        foreach (var (payer, kept, count) in debits)
        {
            Move(payer, transaction.Replaces, kept, reservation);
            _coins.AddRange(Enumerable.Range(0, count).Select(_ => new Coin(payer, step) { Reservation = reservation }));
        }

        foreach (var limit in counted.SelectMany(debit => LimitsOf(debit.Payer)))
        {
            if (IsAtThreshold(limit) && !(limit.HasWarned && wereAtThreshold.Contains(limit)))
            {
                limit.HasWarned = true;
                Warnings.Add(Describe(limit));
            }
        }

        return null;
    }

    private bool IsAtThreshold(Limit limit) => 100 * Used(limit) >= limit.Terms.WarnAtPercent * limit.Allowed;

    private Limit? FindRefusing(Debit debit)
    {
        var exceeded = LimitsOf(debit.Payer).FindAll(limit => Used(limit) + debit.New > limit.Allowed);
        var hopeless = exceeded.FindAll(limit => debit.New > (int)limit.Terms.Amount.Value);
        return (hopeless.Count > 0 ? hopeless : exceeded).OrderBy(limit => limit.End).LastOrDefault();
    }

    private List<Limit> LimitsOf(AccountId account) => _limits.FindAll(limit => limit.Account == account);

    private int Used(Limit limit) => _coins.Count(coin => coin.Payer == limit.Account && coin.Step > limit.Since);

    private AccountDebitLimit Describe(Limit limit) =>
        new(limit.Account, Asset.Parse("EUR/2"), limit.Terms.Per, limit.Terms.Amount, new((uint)Used(limit)), Timestamp.From(limit.End))
        {
            StartDay = limit.Terms.StartDay,
            WarnAtPercent = limit.Terms.WarnAtPercent,
            Extra = new((uint)limit.Extra),
        };

    private Limit Begin(AccountId account, DebitLimit terms, int since) =>
        new(account) { Terms = terms, Since = since, End = NextStartOf(terms) };

    private DateTime NextStartOf(DebitLimit terms)
    {
        var offset = (terms.StartDay ?? 1) - 1;
        var starts = terms.Per switch
        {
            LimitPeriod.Day => Enumerable.Range(0, 180).Select(day => FirstMonday.AddDays(day)),
            LimitPeriod.Week => Enumerable.Range(0, 26).Select(week => FirstMonday.AddDays((7 * week) + offset)),

            // January has every start day, and AddMonths takes the last day of a shorter month.
            _ => Enumerable.Range(0, 7).Select(month => new DateTime(2027, 1, 1 + offset).AddMonths(month)),
        };
        return starts
            .Select(midnight => DateTime.SpecifyKind(midnight.AddHours(midnight.AddHours(-1) < SummerTime ? -1 : -2), DateTimeKind.Utc))
            .First(start => start > Now);
    }

    private void Move(AccountId payer, TransactionId? from, int count, TransactionId? to) => _coins
        .Where(coin => coin.Payer == payer && coin.Reservation == from).OrderBy(coin => coin.Step).Take(count).ToList()
        .ForEach(coin => coin.Reservation = to);

    private sealed record Debit(AccountId Payer, int Kept, int New);

    private sealed record Coin(AccountId Payer, int Step)
    {
        /// <summary>Null once it is posted.</summary>
        public TransactionId? Reservation { get; set; }
    }

    private sealed class Limit(AccountId account)
    {
        public AccountId Account => account;

        public DebitLimit Terms { get; set; }

        /// <summary>Only the coins of later steps count.</summary>
        public int Since { get; set; }

        public DateTime End { get; set; }

        public int Extra { get; set; }

        public bool HasWarned { get; set; }

        public int Allowed => (int)Terms.Amount.Value + Extra;
    }
}
