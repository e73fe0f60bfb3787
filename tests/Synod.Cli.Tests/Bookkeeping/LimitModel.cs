using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>
/// Debit limits as coins. Each debited unit is a coin that remembers when it was accepted, and a limit's use is the number of coins of
/// its period and its lifetime. A posting takes a reservation's oldest coins, and a release destroys its newest.
/// </summary>
/// <remarks>It has no counters and no time zone data: its calendar is that of Prague in the spring of 2027, written out.</remarks>
internal sealed class LimitModel
{
    private static readonly DateTime SummerTime = new(2027, 3, 28, 1, 0, 0, DateTimeKind.Utc);

    private readonly List<Coin> _coins = [];
    private readonly Dictionary<(AccountId Account, LimitPeriod Per), (int Amount, int Since)> _limits = [];

    /// <summary>The present, in UTC.</summary>
    public DateTime Now { get; set; } = new(2027, 3, 26, 9, 0, 0, DateTimeKind.Utc);

    /// <summary>Orders coins and limits.</summary>
    public int Step { get; set; }

    private DateTime Today => (Now + TimeSpan.FromHours(Now < SummerTime ? 1 : 2)).Date;

    public DateTime EndOf(LimitPeriod per)
    {
        var midnight = per == LimitPeriod.Day ? Today.AddDays(1) : new DateTime(Today.Year, Today.Month, 1).AddMonths(1);
        return DateTime.SpecifyKind(midnight.AddHours(midnight.AddHours(-1) < SummerTime ? -1 : -2), DateTimeKind.Utc);
    }

    public int? LimitOf(AccountId account, LimitPeriod per) => _limits.TryGetValue((account, per), out var limit) ? limit.Amount : null;

    public void SetLimit(AccountId account, LimitPeriod per, int? amount)
    {
        var since = _limits.Remove((account, per), out var before) ? before.Since : Step;
        if (amount is { } most)
        {
            _limits[(account, per)] = (most, since);
        }
    }

    public int Used(AccountId account, LimitPeriod per) => _coins.Count(coin =>
        coin.Payer == account && coin.Step > _limits[(account, per)].Since
        && (per == LimitPeriod.Day ? coin.Day == Today : coin.Day.Month == Today.Month));

    public int Posted(AccountId account) => _coins.Count(coin => coin.Payer == account && coin.Reservation is null);

    public int Reserved(AccountId account, TransactionId? id = null) =>
        _coins.Count(coin => coin.Payer == account && coin.Reservation is not null && (id is null || coin.Reservation == id));

    /// <summary>Accepts a transaction, unless a limit refuses it.</summary>
    /// <param name="transaction">It debits each account at most once.</param>
    /// <param name="isAway">Whether an account is on another shard than the transaction.</param>
    public bool TrySubmit(SubmitTransaction transaction, Func<AccountId, bool> isAway)
    {
        var debits = transaction.Transfers.Select(transfer =>
        {
            var amount = (int)transfer.Amount.Value;
            var kept = transaction.Replaces is { } id && !isAway(transfer.Debit) ? Math.Min(amount, Reserved(transfer.Debit, id)) : 0;
            return (Payer: transfer.Debit, Kept: kept, New: amount - kept);
        }).ToArray();
        if (!transaction.PastOverdraft && debits.Any(debit => debit.New > 0 && !HasRoom(debit.Payer, debit.New)))
        {
            return false;
        }

        TransactionId? reservation = transaction.Pending is null ? null : transaction.Id;
        foreach (var (payer, kept, count) in debits)
        {
            Move(payer, transaction.Replaces, kept, reservation);
            _coins.AddRange(Enumerable.Range(0, count).Select(_ => new Coin(payer, Step, Today) { Reservation = reservation }));
        }

        Release(transaction.Replaces);
        return true;
    }

    public void Post(TransactionId reservation, AccountId payer, int amount) => Move(payer, reservation, amount, to: null);

    public void Release(TransactionId? reservation) => _coins.RemoveAll(coin => reservation is not null && coin.Reservation == reservation);

    private bool HasRoom(AccountId payer, int amount) =>
        Enum.GetValues<LimitPeriod>().All(per => LimitOf(payer, per) is not { } limit || Used(payer, per) + amount <= limit);

    private void Move(AccountId payer, TransactionId? from, int count, TransactionId? to) =>
        _coins.Where(coin => coin.Payer == payer && coin.Reservation == from).Take(count).ToList().ForEach(coin => coin.Reservation = to);

    private sealed record Coin(AccountId Payer, int Step, DateTime Day)
    {
        /// <summary>Null once it is posted.</summary>
        public TransactionId? Reservation { get; set; }
    }
}
