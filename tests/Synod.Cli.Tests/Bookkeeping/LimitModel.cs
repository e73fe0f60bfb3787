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
            if (terms with { StartDay = limit.Terms.StartDay } != limit.Terms)
            {
                limit.Warned.Clear();
            }

            limit.Terms = terms;
            limit.End = NextStartOf(terms);
            _limits.Add(limit);
        }
    }

    public void ChangePeriod(AccountId account, PeriodChange change)
    {
        var limit = LimitsOf(account).Single(one => one.Terms.Per == change.Per);
        var extra = (int?)change.Extra?.Value ?? limit.Extra;
        if (change.Reset || extra != limit.Extra)
        {
            limit.Warned.Clear();
        }

        limit.Extra = extra;
        if (change.Reset)
        {
            limit.Since = Step;
            limit.Posted = 0;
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

        // The other shard holds its leg first, so its refusal comes first.
        var before = _coins.Count;
        if ((Take(transaction, [.. debits[true]]) ?? Take(transaction, [.. debits[false]])) is { } refusing)
        {
            _coins.RemoveRange(before, _coins.Count - before);
            return refusing;
        }

        Release(transaction.Replaces);
        WarnOfPostings();
        return null;
    }

    /// <summary>Warns for each limit that has more posted coins than at the last call, and has thereby reached a new threshold.</summary>
    public void WarnOfPostings()
    {
        foreach (var limit in _limits)
        {
            var posted = _coins.Count(coin => coin.Payer == limit.Account && coin.Step > limit.Since && coin.Reservation is null);
            var reached = limit.Terms.Thresholds().LastOrDefault(percent => 100 * posted >= percent * limit.Allowed);
            if (posted > limit.Posted && reached > 0 && !limit.Warned.Exists(earlier => earlier.Percent == reached))
            {
                Warn(limit, reached);
            }

            limit.Posted = posted;
        }
    }

    public void Post(TransactionId reservation, AccountId payer, int amount) => Move(payer, reservation, amount, to: null);

    public void Release(TransactionId? reservation) => _coins.RemoveAll(coin => reservation is not null && coin.Reservation == reservation);

    private AccountDebitLimit? Take(SubmitTransaction transaction, Debit[] debits)
    {
        var counted = debits.Where(debit => debit.New > 0 && !transaction.PastLimits).ToArray();
        if (!transaction.PastOverdraft && counted.Select(FindRefusing).FirstOrDefault(limit => limit is not null) is { } refusing)
        {
            var isQuiet = refusing.Warned is [.., (null, var time)] && Now < time.AddHours(1);
            if (!isQuiet && refusing.Terms.Thresholds().Count > 0)
            {
                Warn(refusing, percent: null);
            }

            return Describe(refusing);
        }

        TransactionId? reservation = transaction.Pending is null ? null : transaction.Id;
        var step = transaction.PastLimits ? -1 : Step;
        foreach (var (payer, kept, count) in debits)
        {
            Move(payer, transaction.Replaces, kept, reservation);
            _coins.AddRange(Enumerable.Range(0, count).Select(_ => new Coin(payer, step) { Reservation = reservation }));
        }

        return null;
    }

    private void Warn(Limit limit, int? percent)
    {
        limit.Warned.Add((percent, Now));
        Warnings.Add(Describe(limit) with { ReachedPercent = percent, HasRefused = percent is null });
    }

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
            WarnAtPercents = limit.Terms.WarnAtPercents,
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

        public int Posted { get; set; }

        /// <summary>Its warnings since it was armed. That of a refusal has no percent.</summary>
        public List<(int? Percent, DateTime Time)> Warned { get; } = [];

        public int Allowed => (int)Terms.Amount.Value + Extra;
    }
}
