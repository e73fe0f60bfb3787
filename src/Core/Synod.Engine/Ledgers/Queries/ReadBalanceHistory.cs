using System.Globalization;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Reads an account's balance at the end of each day or month in which something was posted to it, by effective date and newest first; null
/// if the account does not exist. The cost depends on the number of such days or months, and not on the number of postings.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="IsByMonth">True for months, false for days.</param>
/// <param name="Dates">
/// Only days or months with a posting effective in this range are listed. Balances include all earlier postings.
/// </param>
/// <param name="Limit">At most this many days or months, 1 to <see cref="ReadStatement.MaxLimit"/>.</param>
/// <param name="TimeZone">The time zone in which days begin. This machine must know it.</param>
/// <param name="Before">The <see cref="BalanceHistory.Next"/> of the page before; null for the first page.</param>
/// <param name="Height">The <see cref="BalanceHistory.Height"/> of the page before, so that all pages are of one moment.</param>
[WireName("read-balance-history")]
public sealed record ReadBalanceHistory(
    [Field(1)] AccountId Id, [Field(2)] bool IsByMonth, [Field(3)] DateRange Dates, [Field(4)] int Limit, [Field(5)] string TimeZone,
    [Field(6)] ulong? Before = null, [Field(7)] ulong? Height = null)
    : ShardOperation<BalanceHistory?>, ILedgerQuery<BalanceHistory?>
{
    // Into how many parts a round splits a range of periods. More parts need fewer rounds, but more dates if postings are rare.
    private const int Parts = 4;

    private static readonly DateOnly Epoch = DateOnly.FromDateTime(DateTime.UnixEpoch);

    /// <inheritdoc/>
    public string Kind => "read-balance-history";

    // The strong read first posts the account's parts of any cross-shard transactions that other shards have decided.
    async ValueTask<BalanceHistory?> ILedgerQuery<BalanceHistory?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) => await ledger.RunAsync(new FindAccount(Id), cancellationToken) is null
        ? null
        : await ledger.ShardOf(Id).RunAsync(this, cancellationToken);

    internal override async ValueTask<BalanceHistory?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        if (await shard.Reads.FindStatementAsync(Id, Height, cancellationToken) is not { } head)
        {
            return null;
        }

        var calendar = LedgerCalendars.OfZone(TimeZone);

        // Search one day or month beyond the current one, because a cross-shard posting gets its date from the deciding shard, whose clock
        // may be ahead.
        var end = (int)Math.Min(Before ?? ulong.MaxValue, (ulong)NumberOf(calendar.DayOf(shard.Read(state => state.HeadTimestamp))) + 2);
        var steps = await FindStepsAsync(end, calendar, dates => shard.Reads.TotalsBeforeAsync(head, dates, cancellationToken));
        return new BalanceHistory(
            head.Account, [.. steps.Take(Limit).Select(step => new BalanceStep(NameOf(step.First), step.Totals))],
            steps.Count > Limit ? (ulong)steps[Limit - 1].First : null, head.Seen.Height);
    }

    // Finds the periods with postings before the one numbered `end`, newest first: all, or more than the limit. Totals only grow, so a
    // range with equal totals at both ends has no posting and is dropped. Each round splits the newest ranges that are left, and reads the
    // totals at all new boundaries together.
    private async ValueTask<List<Periods>> FindStepsAsync(
        int end, LedgerCalendar calendar, Func<Timestamp[], ValueTask<Totals[]>> readTotals)
    {
        var totals = new Dictionary<int, Totals>();
        var ranges = new List<Periods>();
        List<(int First, int End)> parts = [(0, end)];
        var taken = 0;
        while (true)
        {
            int[] unknown = [.. parts.SelectMany(part => new[] { part.First, part.End }).Where(n => !totals.ContainsKey(n)).Distinct()];
            var begins = Array.ConvertAll(unknown, number => BeginOf(number, calendar));

            // All boundaries outside the requested dates share two dates.
            Timestamp[] dates = [.. begins.Distinct().Order()];
            var read = await readTotals(dates);
            foreach (var (number, begin) in unknown.Zip(begins))
            {
                totals.Add(number, read[Array.BinarySearch(dates, begin)]);
            }

            ranges.RemoveRange(0, taken);
            ranges.InsertRange(0, parts
                .Select(part => new Periods(part.First, part.End, new StatementPeriod(totals[part.First], totals[part.End])))
                .Where(range => range.Totals.Opening != range.Totals.Closing));

            // Takes only as many ranges as can fill the page, since the older ones may never be needed.
            taken = 0;
            for (var count = 0; taken < ranges.Count && count <= Limit; taken++)
            {
                count += ranges[taken].PartCount;
            }

            parts = [.. ranges.Take(taken).SelectMany(range => range.Split())];
            if (parts.Count == taken)
            {
                return ranges[..taken];
            }
        }
    }

    // Returns the start of the day or month with this number (counted from 1970), clamped to the requested dates. Number 0 starts at
    // timestamp 0 in every time zone.
    private Timestamp BeginOf(int number, LedgerCalendar calendar)
    {
        var begin = number > 0 && calendar.TryFind(FirstDayOf(number).ToDateTime(TimeOnly.MinValue), out var moment) ? moment : default;
        return Dates.From is { } from && begin < from ? from : Dates.Before is { } before && begin > before ? before : begin;
    }

    private int NumberOf(DateOnly day) =>
        Math.Max(0, IsByMonth ? (12 * (day.Year - Epoch.Year)) + day.Month - 1 : day.DayNumber - Epoch.DayNumber);

    private DateOnly FirstDayOf(int number) => IsByMonth ? Epoch.AddMonths(number) : Epoch.AddDays(number);

    private string NameOf(int number) => FirstDayOf(number).ToString(IsByMonth ? "yyyy-MM" : "yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>The days or months from one number up to another, and the account's totals before and after them.</summary>
    private sealed record Periods(int First, int End, StatementPeriod Totals)
    {
        public int PartCount => Math.Min(Parts, End - First);

        /// <summary>Splits the range into parts of about equal length, newest first.</summary>
        public IEnumerable<(int First, int End)> Split() =>
            Enumerable.Range(0, PartCount).Reverse().Select(part => (StartOf(part), StartOf(part + 1)));

        private int StartOf(int part) => First + ((End - First) * part / PartCount);
    }
}
