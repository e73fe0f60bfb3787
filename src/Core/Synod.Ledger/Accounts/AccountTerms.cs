using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The properties of an account that the rules check. Many accounts share one instance.</summary>
/// <param name="Asset">The asset that it counts.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far its balance may go below zero.</param>
internal sealed record AccountTerms(Asset Asset, NormalSide NormalSide, Overdraft Overdraft)
{
    /// <summary>Whether the account is open, frozen or closed.</summary>
    public AccountStatus Status { get; init; }

    /// <summary>True if the account has counters in the <see cref="LimitBook"/>. Other accounts need no lookup there.</summary>
    public bool HasDebitLimits { get; init; }

    /// <summary>
    /// True if the totals respect the overdraft. Pending amounts that would lower the balance count; those that would raise it do
    /// not.
    /// </summary>
    /// <param name="held">The sum of the holds that would lower the balance.</param>
    public bool Permit(in Totals totals, UInt128 held)
    {
        // These sums cannot overflow: the caller has checked that posted, pending and held amounts of a side stay below 2^128.
        return NormalSide == NormalSide.Credit
            ? Allow(totals.DebitsPosted.Value + totals.DebitsPending.Value + held, totals.CreditsPosted.Value)
            : Allow(totals.CreditsPosted.Value + totals.CreditsPending.Value + held, totals.DebitsPosted.Value);
    }

    /// <summary>True if totals with nothing pending and no holds respect the overdraft.</summary>
    public bool Permit(PostedTotals totals) => NormalSide == NormalSide.Credit
        ? Allow(totals.Debits, totals.Credits)
        : Allow(totals.Credits, totals.Debits);

    // Subtracts, since the sum of inFavour and the limit could overflow.
    private bool Allow(UInt128 against, UInt128 inFavour) =>
        against <= inFavour || Overdraft.Limit is not { } limit || against - inFavour <= limit.Value;
}

/// <summary>The side on which an account's balance grows. Liabilities, equity and income are credit; assets and expenses debit.</summary>
[JsonConverter(typeof(WordConverter<NormalSide>))]
public enum NormalSide
{
    /// <summary>Balance = credits - debits. The default: the bank owes a customer's deposit.</summary>
    [JsonStringEnumMemberName("credit")]
    Credit = 0,

    /// <summary>Balance = debits - credits.</summary>
    [JsonStringEnumMemberName("debit")]
    Debit = 1,
}

/// <summary>How far an account's balance, pending reservations included, may go against its normal side.</summary>
/// <param name="Limit">The limit in minor units; null for unlimited.</param>
[JsonConverter(typeof(TextConverter<Overdraft>)), TypeConverter(typeof(TextTypeConverter<Overdraft>))]
public readonly record struct Overdraft(Amount? Limit) : ITextValue<Overdraft>
{
    /// <summary>The balance must never fall below zero: the default of the API.</summary>
    public static Overdraft None { get; } = new(Amount.Zero);

    /// <summary>No limit: for accounts of the outside world, cash and fees.</summary>
    public static Overdraft Unlimited { get; } = new(null);

    /// <summary>Reads "unlimited" or an amount; false for anything else.</summary>
    public static bool TryParse(string? text, out Overdraft overdraft)
    {
        if (text == "unlimited")
        {
            overdraft = Unlimited;
            return true;
        }

        var valid = Amount.TryParse(text, out var limit);
        overdraft = new Overdraft(limit);
        return valid;
    }

    /// <summary>"unlimited", or the limit in decimal digits.</summary>
    public override string ToString() => Limit?.ToString() ?? "unlimited";
}

/// <summary>Whether an account is open, frozen or closed.</summary>
[JsonConverter(typeof(WordConverter<AccountStatus>))]
public enum AccountStatus
{
    /// <summary>It accepts all transactions. Accounts begin with this status.</summary>
    [JsonStringEnumMemberName("open")]
    Open = 0,

    /// <summary>It accepts only postings that raise its balance, and the end of earlier reservations.</summary>
    [JsonStringEnumMemberName("frozen")]
    Frozen = 1,

    /// <summary>It accepts no transactions. Its balance is zero, and nothing is reserved or held.</summary>
    [JsonStringEnumMemberName("closed")]
    Closed = 2,
}
