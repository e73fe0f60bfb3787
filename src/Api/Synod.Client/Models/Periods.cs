using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>
/// A range of effective dates. The default value includes all dates. <see cref="SynodPeriods.ReadMonthAsync"/> returns the range of a
/// month, and <see cref="SynodPeriods.ReadPeriodAsync"/> also that of a day, a quarter or a year.
/// </summary>
/// <param name="From">The first moment.</param>
/// <param name="Before">The first moment after it, which may be in the future; null for no end.</param>
public readonly record struct LedgerPeriod(Timestamp From, Timestamp? Before = null);

/// <summary>
/// The opening balance, turnover and closing balance of accounts of one asset, in minor units. Balances are credits less debits.
/// </summary>
/// <param name="Group">The common prefix of their ids; empty if they are not grouped.</param>
/// <param name="Asset">The asset.</param>
/// <param name="Accounts">How many accounts there are.</param>
/// <param name="Opening">The balance at the start of the period.</param>
/// <param name="Debits">The debits of the period.</param>
/// <param name="Credits">The credits of the period.</param>
/// <param name="Balance">The period's credits less its debits.</param>
/// <param name="Closing">The balance at the end of the period.</param>
public sealed record PeriodBalance(
    string Group, Asset Asset, long Accounts,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Opening,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Debits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Credits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Closing);

/// <summary>The sums of accounts, by the leading parts of their ids and by asset. Only sums of a period have opening and closing.</summary>
internal sealed record PeriodBalanceList(IReadOnlyList<PeriodBalance> Balances) : IPage<PeriodBalance>
{
    IReadOnlyList<PeriodBalance> IPage<PeriodBalance>.Items => Balances;

    string? IPage<PeriodBalance>.Next => null;
}

/// <summary>One side of a posted transfer.</summary>
/// <param name="Date">The day of <paramref name="EffectiveAt"/> in the ledger's time zone.</param>
/// <param name="EffectiveAt">When it takes effect.</param>
/// <param name="Transaction">The transaction.</param>
/// <param name="Account">The account of this side.</param>
/// <param name="Debit">The amount in the line of the debited account, else 0.</param>
/// <param name="Credit">The amount in the line of the credited account, else 0.</param>
/// <param name="Currency">The code of the asset, such as <c>EUR</c>.</param>
/// <param name="Asset">The asset.</param>
/// <param name="Reference">The transaction's reference. A capture has that of the first transaction.</param>
/// <param name="Text">Its metadata as <c>key=value, key=value</c>; empty if it has none, or if it was erased.</param>
public sealed record JournalLine(
    DateOnly Date, Timestamp EffectiveAt, TransactionId Transaction, AccountId Account, Amount Debit, Amount Credit, string Currency,
    Asset Asset, string Reference, string Text);

/// <summary>A page of the journal.</summary>
/// <param name="Lines">Two lines for each posted transfer, the oldest date first.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record JournalSlice(IReadOnlyList<JournalLine> Lines, string? Next) : IPage<JournalLine>
{
    IReadOnlyList<JournalLine> IPage<JournalLine>.Items => Lines;
}

/// <summary>The length of a step in an account's history.</summary>
public enum HistoryStep
{
    /// <summary>A day of the ledger.</summary>
    Day,

    /// <summary>A month of the ledger.</summary>
    Month,
}

/// <summary>A day or a month in which something was posted to an account, in minor units.</summary>
/// <param name="Period">Its name in the ledger's time zone: <c>2026-11-30</c> or <c>2026-11</c>.</param>
/// <param name="Debits">Its debits.</param>
/// <param name="Credits">Its credits.</param>
/// <param name="Balance">The posted balance at its end, on the account's normal side.</param>
public sealed record HistoryBalance(
    string Period,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Debits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Credits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance);

/// <summary>A page of an account's balance over time.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Balances">The days or months, newest first.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record HistoryPage(AccountId Account, Asset Asset, IReadOnlyList<HistoryBalance> Balances, string? Next)
    : IPage<HistoryBalance>
{
    IReadOnlyList<HistoryBalance> IPage<HistoryBalance>.Items => Balances;
}
